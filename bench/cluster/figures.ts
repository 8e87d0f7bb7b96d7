import { markdownTable } from '../compare/markdown.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'

/** Target range for Samsa's median, or for its ratio to the other broker's median. */
export interface Goal {
  readonly of: 'value' | 'ratio'
  readonly min?: number
  readonly max?: number
}

/** Collects the benchmark results of all rounds, for each broker being compared. */
export class Measurements {
  readonly #values = new Map<string, Map<string, number[]>>()
  readonly #sides = new Set<string>()
  readonly #goals = new Map<string, Goal>()
  readonly #notes: string[] = []

  /** Adds a sentence to print below the table. */
  addNote(text: string): void {
    progress(text)
    this.#notes.push(text)
  }

  add(side: string, figure: string, value: number, goal?: Goal): void {
    if (goal !== undefined) this.#goals.set(figure, goal)
    progress(`${side}: ${figure}: ${rounded(value)}`)
    const bySide = this.#values.get(figure) ?? new Map<string, number[]>()
    this.#values.set(figure, bySide.set(side, [...(bySide.get(side) ?? []), value]))
    this.#sides.add(side)
  }

  /**
   * Formats each measurement's median and range as a table. If two brokers are compared, adds the ratio of the
   * second's median to the first's.
   */
  table(): string {
    const sides = [...this.#sides]
    const hasRatio = sides.length === 2
    const hasGoals = this.#goals.size > 0
    const rows = [...this.#values].map(([figure, bySide]) => {
      const values = sides.map((side) => bySide.get(side) ?? [])
      const ratio = hasRatio ? [ratioOf(median(values[1]!), median(values[0]!))] : []
      const goal = hasGoals ? [goalText(this.#goals.get(figure), bySide)] : []
      return [figure, ...values.map(cellOf), ...ratio, ...goal]
    })
    const table = markdownTable([
      [
        'median (range; rounds)',
        ...sides,
        ...(hasRatio ? ['ratio'] : []),
        ...(hasGoals ? ['goal'] : []),
      ],
      ...rows,
    ])
    return this.#notes.length === 0 ? table : `${table}\n\n${this.#notes.join('\n')}`
  }
}

function goalText(goal: Goal | undefined, bySide: ReadonlyMap<string, number[]>): string {
  if (goal === undefined) return ''
  const { max, min, of } = goal
  const range = max === undefined ? `≥ ${min}` : `${min === undefined ? '≤' : `${min} –`} ${max}`
  const bounds = `${of === 'ratio' ? 'ratio ' : ''}${range}`
  const other = [...bySide].find(([side]) => side !== 'Samsa')?.[1] ?? []
  const value = median(bySide.get('Samsa') ?? []) / (of === 'ratio' ? median(other) : 1)
  if (Number.isNaN(value)) return bounds
  return `${bounds}: ${value <= (max ?? Infinity) && value >= (min ?? -Infinity) ? 'met' : 'missed'}`
}

function ratioOf(value: number, base: number): string {
  return base === 0 || Number.isNaN(value / base) ? '–' : (value / base).toFixed(2)
}

function cellOf(values: readonly number[]): string {
  if (values.length === 0) return '–'
  if (values.length === 1) return rounded(values[0]!)
  const range = `${rounded(Math.min(...values))} – ${rounded(Math.max(...values))}`
  return `${rounded(median(values))} (${range}; ${values.length})`
}

function rounded(value: number): string {
  return value >= 99.95 || Number.isInteger(value) ? value.toFixed(0) : value.toPrecision(3)
}
