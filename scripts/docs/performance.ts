/** Generates the tables and the chart of the performance page from recorded benchmark results. */
import { replaceSection, table } from './markdown.ts'
import {
  type Figure,
  type ShownLoad,
  HEADLINES,
  COSTS,
  PRODUCT_ROWS,
  THROUGHPUTS,
} from './performance-rows.ts'

export const PERFORMANCE_RESULTS = 'bench/results.json'
export const PERFORMANCE_PAGE = 'docs/performance.md'
export const PERFORMANCE_CHART = 'docs/performance.svg'

/** The medians of one broker's rounds under one load. Kafka's tools do not report every figure. */
interface LoadResult extends Readonly<Record<Figure, number | null>> {
  readonly isSteady: boolean
}

interface LoadRow {
  readonly load: string
  readonly samsa: LoadResult
  readonly apache: LoadResult
}

interface FigureRow {
  readonly name: string
  readonly unit: string
  readonly samsa: number
  readonly apache: number
}

/** The run that `pnpm bench compare-targets --record` writes. */
export interface BrokerRun {
  readonly command: string
  readonly apacheVersion: string
  readonly rows: readonly LoadRow[]
  readonly operations: readonly FigureRow[]
  /** Present if `operations` are from an earlier run. */
  readonly operationsRun?: object
}

type Table = readonly (readonly string[])[]
type Product = keyof typeof PRODUCT_ROWS

export interface BenchmarkResults extends Record<Product, { readonly table: Table }> {
  readonly broker: BrokerRun
}

const UNITS = { megabytesPerSecond: 'MB/s', cpuSecondsPerGigabyte: 's', latencyP99Ms: 'ms' }

const round = (value: number): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: 3 })

/** Divides two figures as they are printed, so that a reader who divides the columns gets the same ratio. */
const divide = (value: string, base: string): number =>
  Number(value.replaceAll(',', '')) / Number(base.replaceAll(',', ''))

const ratioOf = ({ apache, samsa }: FigureRow): number => divide(round(samsa), round(apache))

/** Leaves out the frozen leader, which the table of hangs covers. */
const selectOperations = ({ operations }: BenchmarkResults['broker']): readonly FigureRow[] =>
  operations.filter(({ name }) => !name.includes('freezes'))

/** Returns `page` with its generated tables replaced. The rest of the page is written by hand. */
export function performancePage(page: string, results: BenchmarkResults): string {
  const { broker } = results
  const figures = [
    ...selectOperations(broker),
    ...selectSteadyLoads(broker, [...THROUGHPUTS, ...COSTS]),
  ]
  // A new benchmark's section stays empty until its first run is recorded.
  const products = (Object.keys(PRODUCT_ROWS) as Product[]).filter((name) => name in results)
  return products.reduce(
    (text, name) => replaceSection(text, name, formatProduct(name, results[name].table)),
    replaceSection(page, 'broker', [
      `These figures are from one run of \`${broker.command}\`.`,
      ...(broker.operationsRun === undefined
        ? []
        : [
            'The exceptions are start time, memory, failover and new partitions, which are from an earlier run.',
          ]),
      '',
      ...formatFigures(figures, broker.apacheVersion),
    ]),
  )
}

/** Returns the README with its headline figures replaced, so that they are always those of the performance page. */
export function withHeadlines(readme: string, { broker }: BenchmarkResults): string {
  const rows = [...broker.operations.slice(0, 3), ...selectSteadyLoads(broker, HEADLINES)]
  return replaceSection(readme, 'headlines', formatFigures(rows, broker.apacheVersion))
}

/** Leaves out each load under which a broker was not steady, because that understates the broker's speed. */
function selectSteadyLoads({ rows }: BrokerRun, shown: readonly ShownLoad[]): FigureRow[] {
  return shown.flatMap(([load, name, figure = 'megabytesPerSecond']) => {
    const row = rows.find((each) => each.load === load)
    // A load may be newer than the recorded run.
    if (row === undefined) return []
    const { apache, samsa } = row
    if (!apache.isSteady || !samsa.isSteady) return []
    return { name, unit: UNITS[figure], samsa: samsa[figure]!, apache: apache[figure]! }
  })
}

/** A recorded row "LOAD, warm-up" that says "not steady" excludes all rows whose names start with "LOAD, ". */
function formatProduct(product: Product, [head = [], ...rows]: Table): string[] {
  const unsteady = rows
    .filter((row) => row.some((cell) => cell.endsWith('not steady')))
    .map(([name]) => name!.replace(/warm-up$/, ''))
  const shown = PRODUCT_ROWS[product]
    .filter((name) => !unsteady.some((load) => name.startsWith(load)))
    .map((name) => {
      const [, value, base] = rows.find(([first]) => first === name) ?? []
      if (value === undefined)
        throw new Error(`${PERFORMANCE_RESULTS} has no row "${name}" for ${product}`)
      if (base === undefined) return [name, value]
      return head.length > 3
        ? [name, value, base, divide(value, base).toFixed(2)]
        : [name, value, base]
    })
  return formatTable([head, ...shown])
}

function formatFigures(rows: readonly FigureRow[], apacheVersion: string): string[] {
  return formatTable([
    ['Measurement', 'Samsa', `Apache Kafka ${apacheVersion}`, 'Ratio'],
    ...rows.map((row) => [
      row.name,
      ...[row.samsa, row.apache].map((value) => `${round(value)} ${row.unit}`),
      ratioOf(row).toFixed(2),
    ]),
  ])
}

function formatTable([head = [], ...rows]: Table): string[] {
  return [table(head, rows, 'right')]
}

/** A benchmark counts as a tie if the ratio of Samsa's result to Apache Kafka's is this close to 1. */
const TIE_MARGIN = 0.05
const COLORS = { Samsa: '#0969da', 'Apache Kafka': '#bc4c00', tie: '#6e7781' }

type Better = 'lower' | 'higher'

function findWinner(ratio: number, better: Better): keyof typeof COLORS {
  if (Math.abs(ratio - 1) <= TIE_MARGIN) return 'tie'
  const isSamsaBetter = better === 'lower' ? ratio < 1 : ratio > 1
  return isSamsaBetter ? 'Samsa' : 'Apache Kafka'
}

const CHART_WIDTH = 860
const MARGIN = 16
const LINE_HEIGHT = 22
const PLOT_TOP = 76
/** Chart geometry: the x coordinate at which the performance ratio is 1, and the width of a factor of ten. */
const BASELINE_X = 660
const DECADE_WIDTH = 170
const TICKS = [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10]

const scaleRatio = (ratio: number): number =>
  Math.round(BASELINE_X + DECADE_WIDTH * Math.log10(ratio))

/**
 * Draws a bar chart of Samsa's benchmark results relative to Apache Kafka's. Its opaque background keeps it legible
 * on light and dark pages.
 */
export function performanceChart({ broker }: BenchmarkResults): string {
  const rates = selectSteadyLoads(broker, THROUGHPUTS)
  const title = 'Samsa ÷ Apache Kafka (logarithmic scale)'
  const elements = [drawText(MARGIN, 28, title, 'font-size="15" font-weight="bold"'), drawLegend()]
  let y = PLOT_TOP
  for (const better of ['lower', 'higher'] as const) {
    const group = better === 'lower' ? selectOperations(broker) : rates
    const heading = better === 'lower' ? 'Lower is better' : 'Throughput: higher is better'
    elements.push(drawText(MARGIN, y, heading, 'font-weight="bold"'))
    elements.push(...TICKS.map((tick) => drawTick(tick, y, group.length)))
    elements.push(...group.map((row, index) => drawBar(row, better, y + (index + 1) * LINE_HEIGHT)))
    y += (group.length + 2) * LINE_HEIGHT
  }
  const height = y - LINE_HEIGHT
  const size = `width="${CHART_WIDTH}" height="${height}"`
  const font = 'font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328"'
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${CHART_WIDTH} ${height}" role="img" ${font}>`,
    `<title>${title}</title>`,
    `<rect ${size} rx="6" fill="#ffffff"/>`,
    ...elements,
    '</svg>\n',
  ].join('\n')
}

function drawLegend(): string {
  const entries = [
    { x: 440, color: COLORS.Samsa, label: 'Samsa is better' },
    { x: 584, color: COLORS['Apache Kafka'], label: 'Apache Kafka is better' },
    { x: 776, color: COLORS.tie, label: 'Tie' },
  ]
  return entries
    .map(({ x, color, label }) => drawBox(x, 28, 14, color) + drawText(x + 20, 28, label))
    .join('\n')
}

function drawTick(ratio: number, y: number, rowCount: number): string {
  const x = scaleRatio(ratio)
  const color = ratio === 1 ? '#1f2328' : '#e4e8ec'
  const line = `<path d="M${x} ${y + 6}v${rowCount * LINE_HEIGHT}" stroke="${color}"/>`
  return line + drawText(x, y, String(ratio), 'text-anchor="middle" fill="#57606a"')
}

/**
 * Draws one benchmark's bar in the chart. The bar starts at the vertical line that marks equal performance, and its
 * label is on the other side of that line.
 */
function drawBar(row: FigureRow, better: Better, y: number): string {
  const ratio = ratioOf(row)
  const x = scaleRatio(ratio)
  const color = COLORS[findWinner(ratio, better)]
  const label =
    ratio < 1
      ? drawText(BASELINE_X + 6, y, ratio.toFixed(2))
      : drawText(BASELINE_X - 6, y, ratio.toFixed(2), 'text-anchor="end"')
  const bar = drawBox(Math.min(x, BASELINE_X), y, Math.abs(x - BASELINE_X), color)
  return drawText(MARGIN, y, row.name) + bar + label
}

/** Draws a bar or a legend swatch. `y` is the baseline of the text beside it. */
function drawBox(x: number, y: number, width: number, color: string): string {
  return `<rect x="${x}" y="${y - 12}" width="${width}" height="14" fill="${color}"/>`
}

function drawText(x: number, y: number, text: string, attributes = ''): string {
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  return `<text ${`x="${x}" y="${y}" ${attributes}`.trim()}>${escaped}</text>`
}
