import type { Prng } from '@samsa/testkit'
import { kindOf, type Region, regionsOf } from './regions.ts'

export const damageKinds = ['flip', 'zero', 'cut'] as const
export type DamageKind = (typeof damageKinds)[number]

/** A corruption that the test applies to one region of a file. */
export interface Damage {
  readonly path: string
  readonly region: string
  readonly kind: DamageKind
  readonly at: number
  readonly bytes: Uint8Array
}

/** Maximum number of bytes that a test corruption overwrites with zeros, to mimic the start of a lost disk block. */
const ZEROS_MAX = 64

function pick<Item>(random: Prng, items: readonly Item[]): Item {
  return items[random.integer(items.length)]!
}

/**
 * Picks a random corruption. The kind of file is chosen first and then a region within it, so that rare kinds and
 * small regions are hit as often as the others.
 */
export function drawDamage(random: Prng, files: ReadonlyMap<string, Uint8Array>): Damage {
  const paths = [...files.keys()]
  for (;;) {
    const fileKind = pick(random, [...new Set(paths.map(kindOf))])
    const path = pick(
      random,
      paths.filter((file) => kindOf(file) === fileKind),
    )
    const original = files.get(path)!
    const regions = regionsOf(path, original).filter(({ from, to }) => from < to)
    const name = pick(random, [...new Set(regions.map((region) => region.name))])
    const region = pick(
      random,
      regions.filter((one) => one.name === name),
    )
    const kind = pick(random, damageKinds)
    const at = region.from + random.integer(region.to - region.from)
    const bytes = damaged(random, original, region, kind, at)
    if (Buffer.compare(bytes, original) === 0) continue
    return { path, region: `${fileKind}: ${name}`, kind, at, bytes }
  }
}

function damaged(
  random: Prng,
  original: Uint8Array,
  region: Region,
  kind: DamageKind,
  at: number,
): Uint8Array {
  if (kind === 'cut') return original.slice(0, at)
  const bytes = Uint8Array.from(original)
  if (kind === 'flip') bytes[at]! ^= 1 << random.integer(8)
  else bytes.fill(0, at, Math.min(region.to, at + 1 + random.integer(ZEROS_MAX)))
  return bytes
}
