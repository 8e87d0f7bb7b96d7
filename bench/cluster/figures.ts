import { markdownTable } from '../compare/markdown.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'

/** What was measured of each side, round by round. */
export class Figures {
  readonly #values = new Map<string, Map<string, number[]>>()
  readonly #sides = new Set<string>()

  add(side: string, figure: string, value: number): void {
    progress(`${side}: ${figure}: ${rounded(value)}`)
    const bySide = this.#values.get(figure) ?? new Map<string, number[]>()
    this.#values.set(figure, bySide.set(side, [...(bySide.get(side) ?? []), value]))
    this.#sides.add(side)
  }

  /** Medians with the range of their rounds; of two sides also the second by the first. */
  table(): string {
    const sides = [...this.#sides]
    const hasRatio = sides.length === 2
    const rows = [...this.#values].map(([figure, bySide]) => {
      const values = sides.map((side) => bySide.get(side) ?? [])
      const ratio = hasRatio ? [ratioOf(median(values[1]!), median(values[0]!))] : []
      return [figure, ...values.map(cellOf), ...ratio]
    })
    return markdownTable([
      ['median (range; rounds)', ...sides, ...(hasRatio ? ['ratio'] : [])],
      ...rows,
    ])
  }
}

function ratioOf(value: number, base: number): string {
  return base === 0 ? '–' : (value / base).toFixed(2)
}

function cellOf(values: readonly number[]): string {
  if (values.length === 1) return rounded(values[0]!)
  const range = `${rounded(Math.min(...values))} – ${rounded(Math.max(...values))}`
  return `${rounded(median(values))} (${range}; ${values.length})`
}

function rounded(value: number): string {
  return value >= 99.95 || Number.isInteger(value) ? value.toFixed(0) : value.toPrecision(3)
}
