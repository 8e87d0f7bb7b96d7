import { type Sweep, type SweepCase, type Classification, classifications } from './sweep.ts'

export interface SweepFinding {
  readonly number: number
  readonly one: SweepCase
  readonly why: string
}

export interface SweepReport {
  /** Number of corruption cases with each result, by file region. */
  readonly regions: ReadonlyMap<string, Readonly<Record<Classification, number>>>
  readonly total: Readonly<Record<Classification, number>>
  readonly slowestMs: number
  /** The corruptions that Samsa failed to detect although Apache Kafka would detect them. */
  readonly violations: readonly SweepFinding[]
  /** Examples of corruption that neither Samsa nor Apache Kafka detects, one for each region of a file. */
  readonly acceptedByApache: readonly SweepFinding[]
}

const none = (): Record<Classification, number> => ({
  detected: 0,
  harmless: 0,
  apache: 0,
  ours: 0,
})

/** Runs `count` cases starting at number `from`. Stops early after `violationsMax` violations. */
export async function runSweep(
  sweep: Sweep,
  from: number,
  count: number,
  violationsMax: number = 5,
): Promise<SweepReport> {
  const regions = new Map<string, Record<Classification, number>>()
  const total = none()
  const violations: SweepFinding[] = []
  const acceptedByApache = new Map<string, SweepFinding>()
  let slowestMs = 0
  for (let number = from; number < from + count; number += 1) {
    const one = sweep.caseOf(number)
    const startMs = cpuMs()
    const { classification, why } = await sweep.try(one)
    slowestMs = Math.max(slowestMs, cpuMs() - startMs)
    const { region } = one.damage
    const row = regions.get(region) ?? none()
    row[classification] += 1
    total[classification] += 1
    regions.set(region, row)
    if (classification === 'apache') acceptedByApache.set(region, { number, one, why })
    if (classification === 'ours') violations.push({ number, one, why })
    if (violations.length === violationsMax) break
  }
  return { regions, total, slowestMs, violations, acceptedByApache: [...acceptedByApache.values()] }
}

export function tableOf({ regions, total }: SweepReport): string {
  const line = (name: string, row: Readonly<Record<Classification, number>>): string =>
    name.padEnd(52) +
    classifications.map((classification) => String(row[classification]).padStart(10)).join('')
  const rows = [...regions].toSorted(([one], [other]) => (one < other ? -1 : 1))
  const head =
    'region'.padEnd(52) +
    classifications.map((classification) => classification.padStart(10)).join('')
  return [head, ...rows.map(([name, row]) => line(name, row)), line('all', total)].join('\n')
}

/** Describes a corruption test case in one line. */
export function describeFinding({ number, one, why }: SweepFinding): string {
  const { sample, start, damage } = one
  const { kind, at, path, region } = damage
  return `case ${number}: ${sample.name}, ${start} start, ${kind} at byte ${at} of ${path} (${region}): ${why}`
}

/** Measures CPU time instead of wall time, because this suite runs at the lowest priority alongside other tests. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
