import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { estimateRatio, estimateRatioOfMeans, median, type RatioEstimate } from './statistics.ts'
import type { WarmUp } from './warm-up.ts'

/** The side that runs the build of `--before`. */
export const BEFORE = 'Samsa before'

/** One round's values, by a name that ends with the unit. A figure that a side lacks is absent or NaN. */
export type Figures = Readonly<Record<string, number>>

/** A bound for a side's own figure, or with × for its ratio. */
export type Target = `${'≥' | '≤'} ${number}${'' | '×'}`
export type Targets = Readonly<Record<string, Target | readonly Target[]>>

/** Two sides by name, whose figures are divided. */
export interface Comparison {
  readonly side: string
  /** Empty for a side that has only targets of its own. */
  readonly base: string
  readonly targets?: Targets | undefined
}

/** One side's figure divided by another figure of another side. */
export interface Quotient extends Pick<Comparison, 'side' | 'base'> {
  readonly name: string
  readonly figure: string
  readonly baseFigure: string
  readonly target?: Target | undefined
}

/** How a measurement's figures are named and compared. */
export interface Presentation {
  readonly name: string
  /** A figure's name in a recorded table, with `{figure}` and `{side}` replaced. By default it is `NAME, {figure}`. */
  readonly label?: string | undefined
  /** By default, every other side is compared with the last one, under `targets`, and the first with `BEFORE`. */
  readonly comparisons?: readonly Comparison[] | undefined
  readonly targets?: Targets | undefined
  readonly quotients?: readonly Quotient[] | undefined
  /** The figures that are differences, and so can be negative in a round. */
  readonly differences?: readonly string[] | undefined
}

export interface SideResult {
  /** Absent unless the side was warmed up until it was steady, or its time was up. */
  readonly warmUp?: WarmUp | undefined
  /** Rounds with the same index were measured next to each other. */
  readonly rounds: Figures[]
}

export interface Result extends Presentation {
  readonly sides: Record<string, SideResult>
}

export function prefixFigures(prefix: string, figures: Figures): Figures {
  return Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [`${prefix}, ${name}`, value]),
  )
}

export function listValues({ sides }: Result, side: string, figure: string): number[] {
  return (sides[side]?.rounds ?? []).map((round) => round[figure]!).filter(Number.isFinite)
}

export function medianOf(result: Result, side: string, figure: string): number {
  return median(listValues(result, side, figure))
}

/** Returns undefined if no round has the figure on both sides. */
export function ratioOf(
  result: Result,
  { base, side }: Comparison,
  figure: string,
  baseFigure: string = figure,
): RatioEstimate | undefined {
  const pairs = (result.sides[side]?.rounds ?? [])
    .map(
      (round, at) =>
        [round[figure]!, result.sides[base]?.rounds[at]?.[baseFigure] ?? Number.NaN] as const,
    )
    .filter((pair) => pair.every(Number.isFinite))
  if (pairs.length === 0) return undefined
  return result.differences?.includes(figure) === true
    ? estimateRatioOfMeans(pairs)
    : estimateRatio(pairs)
}

export function quotientOf(result: Result, quotient: Quotient): RatioEstimate | undefined {
  return ratioOf(result, quotient, quotient.figure, quotient.baseFigure)
}

export function listFigures({ sides }: Result): string[] {
  const values = Object.values(sides).flatMap(({ rounds }) =>
    rounds.flatMap(Object.entries<number>),
  )
  return [
    ...new Set(values.filter(([, value]) => Number.isFinite(value)).map(([figure]) => figure)),
  ]
}

/** A lone side is compared with none, so that it still has its targets and its line in a recorded table. */
export function listComparisons({ comparisons, sides, targets }: Result): readonly Comparison[] {
  if (comparisons !== undefined)
    return comparisons.filter(({ base, side }) => side in sides && (base === '' || base in sides))
  const names = Object.keys(sides)
  const current = names.filter((name) => name !== BEFORE)
  const base = current.length > 1 ? current.at(-1)! : ''
  return [
    ...names.filter((side) => side !== base).map((side) => ({ side, base, targets })),
    ...(BEFORE in sides && current.length > 0 ? [{ side: current[0]!, base: BEFORE }] : []),
  ]
}

/** A target is undecided if it lies within the range. */
export function checkTarget(
  target: Target,
  range: readonly number[],
): 'met' | 'missed' | 'undecided' {
  const bound = Number.parseFloat(target.slice(2))
  const areMet = range.map((value) => (target.startsWith('≥') ? value >= bound : value <= bound))
  if (areMet.every(Boolean)) return 'met'
  return areMet.includes(true) ? 'undecided' : 'missed'
}

/** The results of one run, by the names of their measurements. With a path, they are saved as they arrive. */
export class Results {
  readonly byName: Map<string, Result> = new Map()
  #path = ''
  #setup: unknown

  saveTo(path: string): void {
    this.#path = path
  }

  /** Also loads the file if it exists, so that measurements add to its rounds. Throws if it has another setup. */
  continueFrom(path: string, setup: { readonly commit: string }): void {
    this.#path = path
    this.#setup = JSON.parse(JSON.stringify(setup))
    if (!existsSync(path)) return
    const saved = JSON.parse(readFileSync(path, 'utf8')) as { setup: unknown; results: Result[] }
    if (setup.commit.endsWith('-dirty') || !isDeepStrictEqual(saved.setup, this.#setup))
      throw new Error(
        `${path} is from a run with other packages or options, on another machine or with uncommitted changes: delete it, or name another file with --out`,
      )
    for (const result of saved.results) this.byName.set(result.name, result)
  }

  add(result: Result): void {
    this.byName.set(result.name, result)
    if (this.#path === '') return
    const saved = { setup: this.#setup, results: [...this.byName.values()] }
    writeFileSync(`${this.#path}.tmp`, `${JSON.stringify(saved, null, 2)}\n`)
    renameSync(`${this.#path}.tmp`, this.#path)
  }
}
