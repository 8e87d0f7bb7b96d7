import { nearestName, type Random } from '@samsa/base'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import {
  type FaultKind,
  faultKinds,
  type FaultName,
  type Trait,
  type Trigger,
} from './fault-kinds.table.ts'

/**
 * A fault that begins at a client's `nth` request of one API, counted from the application's recovery from the
 * previous fault. Heartbeats and other clients therefore cannot shift it.
 */
export interface PlannedFault {
  readonly name: FaultName
  readonly on: Trigger
  readonly nth: number
}

/** What an application did with the first records, which decides the faults that apply to it. */
export type Profile = ReadonlySet<Trigger | Trait>

const NTH_MAX = 3
const SMALL_FAULTS_PER_SEED = 2

const kinds = Object.entries(faultKinds) as [FaultName, FaultKind][]

/**
 * Chooses a seed's faults. Consecutive seeds take consecutive faults from a shuffled list, so ten seeds from seed 1
 * try every kind of fault that applies.
 */
export function choosePlan(
  seed: number,
  profile: Profile,
  skipped: readonly string[],
): readonly PlannedFault[] {
  const random = new SeededRandom(seed)
  const applicable = kinds.filter(
    ([name, { isSlow, needs, on }]) =>
      !isSlow &&
      !skipped.includes(name) &&
      (needs === undefined || profile.has(needs)) &&
      on.some((trigger) => profile.has(trigger)),
  )
  const withTriggers = ([name, { on }]: [FaultName, FaultKind]): Omit<PlannedFault, 'nth'>[] =>
    on.filter((trigger) => profile.has(trigger)).map((trigger) => ({ name, on: trigger }))
  const small = applicable.filter(([, kind]) => !kind.isDisruptive).flatMap(withTriggers)
  const disruptive = applicable.filter(([, kind]) => kind.isDisruptive).map(withTriggers)
  const chosen = [
    ...take(small, seed, SMALL_FAULTS_PER_SEED),
    ...take(disruptive, seed, 1).map((variants) => variants[random.integer(variants.length)]!),
  ]
  return shuffle(chosen, random).map((it) => ({ ...it, nth: 1 + random.integer(NTH_MAX) }))
}

/** Takes a seed's share of an endless sequence that repeats the items, in another order each time. */
function take<Item>(items: readonly Item[], seed: number, count: number): readonly Item[] {
  if (items.length === 0) return []
  return Array.from({ length: count }, (_, index) => {
    const position = (seed - 1) * count + index
    const round = Math.floor(position / items.length)
    return shuffle(items, new SeededRandom(round))[position % items.length]!
  })
}

function shuffle<Item>(items: readonly Item[], random: Random): readonly Item[] {
  const left = [...items]
  return items.map(() => left.splice(random.integer(left.length), 1)[0]!)
}

export function formatFault({ name, on, nth }: PlannedFault): string {
  return `${name}:${on}:${nth}`
}

/** Parses the text of `formatFault`. Throws a `TypeError` that says what is wrong. */
export function parseFault(text: string): PlannedFault {
  const [, name, on, nth = '1'] = /^([^:]+):([^:]+)(?::([1-9]\d{0,5}))?$/.exec(String(text)) ?? []
  if (name === undefined || on === undefined) {
    throw new TypeError(
      `a fault must look like response-lost:Produce:2, not ${JSON.stringify(text)}.`,
    )
  }
  const known = checkFaultName(name)
  const triggers: readonly string[] = faultKinds[known].on
  if (triggers.includes(on)) return { name: known, on: on as Trigger, nth: Number(nth) }
  throw new TypeError(`the fault ${name} applies to ${triggers.join(', ')}, not to ${on}.`)
}

export function checkFaultName(name: string): FaultName {
  if (Object.hasOwn(faultKinds, name)) return name as FaultName
  const names = Object.keys(faultKinds)
  const near = nearestName(String(name), names)
  const hint = near === undefined ? `Valid names are ${names.join(', ')}.` : `Did you mean ${near}?`
  throw new TypeError(`unknown fault "${name}". ${hint}`)
}
