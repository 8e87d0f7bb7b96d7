/** Generates values of an Avro type, mostly at its extremes. */
import type { Random } from '@samsa/base'
import { narrowInteger } from '@samsa/serde'
import { type AvroType, branchNameOf, precisionOf, printedScaleOf } from '@samsa/serde/avro-schema'

/** Below this depth, unions and collections take their smallest values, so that recursion ends. */
const BRANCHING_DEPTH_MAX = 6
const DEPTH_MAX = 40
const FLOATS = [0, -0, 0.1, NaN, Infinity, -Infinity, 2 ** -149, 3.4028234663852886e38]
const INTS = [0, -1, 64, 2 ** 24 + 1, 86_399_999, 2 ** 31 - 2, 1 - 2 ** 31]
const LONGS = [
  86_399_999_999n,
  2n ** 53n - 1n,
  2n ** 53n + 1n,
  -62_135_596_800_000_001n,
  2n ** 63n - 1n,
  -(2n ** 63n),
]
const STRINGS = ['', 'a', 'null', 'NULL', '__proto__', '7', '\ufeffé😀 ', '"\\{,}\n']

const SCALARS = {
  null: [null],
  boolean: [true, false],
  int: INTS,
  long: [...INTS, ...LONGS.map(narrowInteger)],
  float: FLOATS.map(Math.fround),
  double: [...FLOATS, Math.PI, Number.MIN_VALUE, -Number.MAX_VALUE, 2 ** 63],
  string: STRINGS,
}

class NoValueError extends Error {}

/** Returns fewer values if the type has branches without one, such as a record that always contains itself. */
export function generateValues(type: AvroType, count: number, random: Random): unknown[] {
  return Array.from({ length: count }).flatMap(() => {
    try {
      return [generate(type, random, 0)]
    } catch (error) {
      if (error instanceof NoValueError) return []
      throw error
    }
  })
}

function generate(type: AvroType, random: Random, depth: number): unknown {
  const pick = <T>(items: readonly T[]): T => {
    if (items.length === 0) throw new NoValueError()
    return items[random.integer(items.length)]!
  }
  if (depth > DEPTH_MAX) throw new NoValueError()
  const isDeep = depth > BRANCHING_DEPTH_MAX
  const inner = (child: AvroType) => generate(child, random, depth + 1)
  const length = isDeep ? 0 : random.integer(3)
  if (type.kind === 'record')
    return Object.fromEntries(type.fields.values().map((field) => [field.name, inner(field.type)]))
  if (type.kind === 'array') return Array.from({ length }, () => inner(type.element))
  if (type.kind === 'map')
    return Object.fromEntries(Array.from({ length }, () => [pick(STRINGS), inner(type.element)]))
  if (type.kind === 'enum') return pick([...type.symbols])
  if (type.kind === 'union') {
    const branch =
      type.branches.find(({ kind }) => isDeep && kind === 'null') ?? pick(type.branches)
    return branch.kind === 'null' ? null : { [branchNameOf(branch)]: inner(branch) }
  }
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return pick<unknown>(SCALARS[type.kind])
  const size = type.kind === 'fixed' ? type.size : undefined
  if (printedScaleOf(type) === undefined) return Buffer.alloc(size ?? length, pick([0, 0x5c, 0xff]))
  const largest = 10n ** BigInt(precisionOf(type) || 1) - 1n
  const unscaled = pick([0n, -1n, largest, -largest])
  const bytes = size ?? (unscaled.toString(2).replace('-', '').length >> 3) + 1
  return Buffer.from(
    BigInt.asUintN(8 * bytes, unscaled)
      .toString(16)
      .padStart(2 * bytes, '0'),
    'hex',
  )
}
