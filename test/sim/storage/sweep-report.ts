import { type Sweep, type SweepCase, type Verdict, verdicts } from './sweep.ts'

export interface SweepFinding {
  readonly number: number
  readonly one: SweepCase
  readonly why: string
}

export interface SweepReport {
  /** Number of cases with each classification, by region. */
  readonly regions: ReadonlyMap<string, Readonly<Record<Verdict, number>>>
  readonly total: Readonly<Record<Verdict, number>>
  readonly slowestMs: number
  /** The cases classified as `ours`. */
  readonly violations: readonly SweepFinding[]
  /** One case per region that was classified as `apache`. */
  readonly believed: readonly SweepFinding[]
}

const none = (): Record<Verdict, number> => ({ detected: 0, harmless: 0, apache: 0, ours: 0 })

/** Runs `count` cases starting at number `from`. Stops early after `violationsMax` violations. */
export async function runSweep(
  sweep: Sweep,
  from: number,
  count: number,
  violationsMax: number = 5,
): Promise<SweepReport> {
  const regions = new Map<string, Record<Verdict, number>>()
  const total = none()
  const violations: SweepFinding[] = []
  const believed = new Map<string, SweepFinding>()
  let slowestMs = 0
  for (let number = from; number < from + count; number += 1) {
    const one = sweep.caseOf(number)
    const startMs = cpuMs()
    const { verdict, why } = await sweep.try(one)
    slowestMs = Math.max(slowestMs, cpuMs() - startMs)
    const { region } = one.damage
    const row = regions.get(region) ?? none()
    row[verdict] += 1
    total[verdict] += 1
    regions.set(region, row)
    if (verdict === 'apache') believed.set(region, { number, one, why })
    if (verdict === 'ours') violations.push({ number, one, why })
    if (violations.length === violationsMax) break
  }
  return { regions, total, slowestMs, violations, believed: [...believed.values()] }
}

export function tableOf({ regions, total }: SweepReport): string {
  const line = (name: string, row: Readonly<Record<Verdict, number>>): string =>
    name.padEnd(52) + verdicts.map((verdict) => String(row[verdict]).padStart(10)).join('')
  const rows = [...regions].toSorted(([one], [other]) => (one < other ? -1 : 1))
  const head = 'region'.padEnd(52) + verdicts.map((verdict) => verdict.padStart(10)).join('')
  return [head, ...rows.map(([name, row]) => line(name, row)), line('all', total)].join('\n')
}

/** Describes a case in one line. */
export function told({ number, one, why }: SweepFinding): string {
  const { sample, start, damage } = one
  const { kind, at, path, region } = damage
  return `case ${number}: ${sample.name}, ${start} start, ${kind} at byte ${at} of ${path} (${region}): ${why}`
}

/** Measures CPU time instead of wall time, because this suite runs at the lowest priority alongside other tests. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
