/** Paired rounds for measurements that are not loads, such as a start. Their figures are costs, so lower is better. */
import type { SamsaProgram } from '../compare/samsa-program.ts'
import { estimateRatio, estimateRatioOfMeans, type RatioEstimate } from '../loads/ratio.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { checkTarget, formatRatio } from './table.ts'

export interface Brokers {
  readonly samsa: SamsaProgram
  /** An earlier build of Samsa. */
  readonly before?: SamsaProgram | undefined
  /** With `--against`, another build of Samsa runs instead of Apache Kafka. */
  readonly apache?: 'apache' | SamsaProgram | undefined
}

/** `floorBefore` is the earlier build's floor, if each build has its own. */
export type SideName = keyof Brokers | 'floor' | 'floorBefore'

export interface OperationFigure {
  readonly name: string
  readonly unit: 's' | 'ms' | 'MB' | 's/GB'
  /** Whether each value is the difference of two measurements. */
  readonly isDifference?: boolean
  /** The target for Samsa ÷ the floor. */
  readonly floorRatioMax?: number
}

/** For each side, a function that runs one round and returns a value for each figure, or NaN if the side has none. */
export type OperationSides = Partial<Record<SideName, () => Promise<readonly number[]>>>

export interface Operation {
  readonly figures: readonly OperationFigure[]
  /** Prepares the sides, calls `use`, and removes them. */
  withSides(brokers: Brokers, use: (sides: OperationSides) => Promise<void>): Promise<void>
}

/** One figure's medians by side, and its ratios from paired rounds, as stored in bench/results.json. */
export interface OperationRow
  extends OperationFigure, Readonly<Partial<Record<SideName, number | undefined>>> {
  readonly rounds: number
  /** Samsa ÷ Apache Kafka. */
  readonly ratio: RatioEstimate | undefined
  readonly floorRatio: RatioEstimate | undefined
  /** The earlier build ÷ its floor. */
  readonly beforeFloorRatio: RatioEstimate | undefined
  /** Samsa ÷ its earlier build. */
  readonly change: RatioEstimate | undefined
}

export interface OperationPlan {
  readonly rounds: number
  /** Whether another round may follow, once `rounds` rounds are done and a ratio has not converged. */
  readonly allowsRound?: (roundsDone: number) => boolean
  /** The rounds of an earlier run of the same sides, to which the new ones are added. */
  readonly earlier?: Samples | undefined
}

/** Each side's values, by round and figure. */
type Samples = Partial<Record<SideName, (readonly number[])[]>>

export interface OperationResult {
  readonly operations: readonly OperationRow[]
  readonly samples: Samples
}

/** Measures the sides in interleaved rounds. The earlier build runs only in the first `plan.rounds` of them. */
export async function measureOperation(
  operation: Operation,
  brokers: Brokers,
  plan: OperationPlan,
): Promise<OperationResult> {
  const samples: Samples = structuredClone(plan.earlier ?? {})
  const buildRows = () => operation.figures.map((figure, at) => buildRow(figure, at, samples))
  const needsRound = (round: number): boolean =>
    round < plan.rounds || (plan.allowsRound?.(round) === true && !buildRows().every(isDecided))
  await operation.withSides(brokers, async (sides) => {
    for (let round = samples.samsa?.length ?? 0; needsRound(round); round++) {
      const names = (Object.keys(sides) as SideName[]).filter(
        (name) => round < plan.rounds || (name !== 'before' && name !== 'floorBefore'),
      )
      for (const name of orderOfRound(round, names.length).map((at) => names[at]!)) {
        const values = await sides[name]!()
        ;(samples[name] ??= []).push(values)
        const text = values.map(formatValue).join(', ')
        progress(`${operation.figures[0]!.name}: ${name}: round ${round + 1}: ${text}`)
      }
    }
  })
  return { operations: buildRows(), samples }
}

/** Whether the ratio to Apache Kafka has converged, and the ratio to the floor has too or is clear of its target. */
export function isDecided({ floorRatio, floorRatioMax, ratio }: OperationRow): boolean {
  if (ratio?.isConverged === false) return false
  if (floorRatio === undefined || floorRatioMax === undefined || floorRatio.isConverged) return true
  return checkTarget(floorRatio, (value) => value <= floorRatioMax) !== 'undecided'
}

function buildRow(figure: OperationFigure, at: number, samples: Samples): OperationRow {
  const valuesOf = (side: SideName): number[] =>
    (samples[side] ?? []).map((values) => values[at]!).filter(Number.isFinite)
  const estimate = (side: SideName, base: SideName): RatioEstimate | undefined => {
    const bases = valuesOf(base)
    const pairs = valuesOf(side)
      .slice(0, bases.length)
      .map((value, round) => [value, bases[round]!] as const)
    if (pairs.length === 0) return undefined
    return figure.isDifference === true ? estimateRatioOfMeans(pairs) : estimateRatio(pairs)
  }
  const medians = (Object.keys(samples) as SideName[])
    .filter((side) => valuesOf(side).length > 0)
    .map((side) => [side, Number(median(valuesOf(side)).toPrecision(4))] as const)
  return {
    ...figure,
    ...Object.fromEntries(medians),
    rounds: valuesOf('samsa').length,
    ratio: estimate('samsa', 'apache'),
    floorRatio: estimate('samsa', 'floor'),
    beforeFloorRatio: estimate('before', 'floorBefore') ?? estimate('before', 'floor'),
    change: estimate('samsa', 'before'),
  }
}

/** Returns the brokers that take part, with their sides' names. */
export function listSides(brokers: Brokers): (readonly [keyof Brokers, 'apache' | SamsaProgram])[] {
  return (['apache', 'samsa', 'before'] as const).flatMap((name) =>
    brokers[name] === undefined ? [] : [[name, brokers[name]] as const],
  )
}

function formatValue(value: number | undefined): string {
  return value === undefined || Number.isNaN(value) ? '–' : String(Number(value.toPrecision(3)))
}

/** Formats the rows with their head. */
export function formatOperationRows(rows: readonly OperationRow[]): readonly (readonly string[])[] {
  const cell = (ratio: RatioEstimate | undefined): string => (ratio ? formatRatio(ratio) : '')
  const sides = ['Samsa', 'before', 'Apache Kafka', 'floor']
  const ratios = ['Samsa ÷ floor', 'before ÷ floor', 'Samsa ÷ Apache Kafka', 'Samsa ÷ before']
  return [
    ['measurement', ...sides, ...ratios, 'rounds'],
    ...rows.map((row) => {
      const { floorRatio, floorRatioMax: max } = row
      const target =
        floorRatio && max ? `; ≤ ${max} ${checkTarget(floorRatio, (value) => value <= max)}` : ''
      return [
        `${row.name}, ${row.unit}`,
        ...[row.samsa, row.before, row.apache, row.floor].map(formatValue),
        cell(floorRatio) + target,
        ...[row.beforeFloorRatio, row.ratio, row.change].map(cell),
        `${row.rounds}${row.ratio?.isConverged === false ? ', not converged' : ''}`,
      ]
    }),
  ]
}
