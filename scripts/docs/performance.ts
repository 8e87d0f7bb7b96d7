/** Generates the tables and the chart of the performance page from recorded benchmark results. */
import { table } from './markdown.ts'

export const PERFORMANCE_RESULTS = 'bench/results.json'
export const PERFORMANCE_PAGE = 'docs/performance.md'
export const PERFORMANCE_CHART = 'docs/performance.svg'

/** This load runs at a fixed rate, so its throughput says nothing. */
const FIXED_RATE_LOAD = 'end-to-end 200B p100'

type Figure = 'megabytesPerSecond' | 'cpuSecondsPerGigabyte' | 'latencyP99Ms'

/** The geometric mean of the rounds' ratios, and its confidence interval. */
interface Ratio {
  readonly ratio: number
  readonly range: readonly [number, number] | null
}

/** The medians of one broker's rounds under one load. Kafka's tools do not report every figure. */
interface LoadResult extends Readonly<Record<Figure, number | null>> {
  readonly longestWaitMs: number | null
  readonly isSteady: boolean
}

export interface LoadRow {
  readonly load: string
  readonly samsa: LoadResult & { readonly ratios: Readonly<Record<Figure, Ratio>> }
  readonly apache: LoadResult
  readonly sink?: { readonly megabytesPerSecond: number }
  readonly isSinkDiskLimited?: boolean
}

interface FigureRow {
  readonly name: string
  readonly unit: string
  readonly samsa: number
  readonly apache: number
  /** The ratio from paired rounds, which can differ from the ratio of the two medians. */
  readonly ratio?: number
}

/** The run that `pnpm bench compare-targets --record` writes. */
export interface BrokerRun {
  readonly command: string
  readonly apacheVersion: string
  readonly rounds: number
  readonly seconds: number
  readonly rows: readonly LoadRow[]
  readonly operations: readonly FigureRow[]
}

type Table = readonly (readonly string[])[]

/** The products whose benchmarks record a finished table. Each has a section of the same name in the page. */
const PRODUCTS = [
  'shares',
  'tiered',
  'connect',
  'mirror',
  'bridge',
  'registry',
  'console',
  'balancer',
  'tools',
] as const

export interface BenchmarkResults extends Record<
  (typeof PRODUCTS)[number],
  { readonly table: Table }
> {
  readonly broker: BrokerRun
}

const ratioOf = ({ apache, ratio, samsa }: FigureRow): number => ratio ?? samsa / apache
const round = (value: number): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: 3 })

/** Returns `page` with its generated tables replaced. The rest of the page is written by hand. */
export function performancePage(page: string, results: BenchmarkResults): string {
  return PRODUCTS.reduce(
    (text, name) => replaceSection(text, name, formatTable(results[name].table)),
    replaceSection(page, 'broker', formatBrokerSection(results.broker)),
  )
}

/** Returns the README with its headline figures replaced, so that they are always those of the performance page. */
export function withHeadlines(readme: string, { broker }: BenchmarkResults): string {
  const fromLoad = (name: string, load: string, unit: 'MB/s' | 's'): FigureRow =>
    toFigureRow(
      broker.rows.find((row) => row.load === load)!,
      name,
      unit,
    )
  const rows = [
    ...broker.operations.slice(0, 3),
    fromLoad('Produce throughput', 'produce 1KiB p12', 'MB/s'),
    fromLoad('Produce CPU time per GB', 'produce 1KiB p12', 's'),
    fromLoad('Consume throughput', 'consume 1KiB p12', 'MB/s'),
    fromLoad('Produce throughput, three nodes, `acks=all`', '3 nodes acks=all', 'MB/s'),
  ]
  return replaceSection(readme, 'headlines', formatFigures(rows, broker.apacheVersion))
}

function toFigureRow({ apache, samsa }: LoadRow, name: string, unit: 'MB/s' | 's'): FigureRow {
  const key = unit === 's' ? 'cpuSecondsPerGigabyte' : 'megabytesPerSecond'
  return { name, unit, samsa: samsa[key]!, apache: apache[key]!, ratio: samsa.ratios[key].ratio }
}

const isAtSaturation = ({ load }: LoadRow): boolean => load !== FIXED_RATE_LOAD

function formatBrokerSection(run: BrokerRun): string[] {
  const { apacheVersion, command, operations, rounds, rows, seconds } = run
  const unsteady = (
    [
      ['samsa', 'Samsa'],
      ['apache', 'Apache Kafka'],
    ] as const
  ).flatMap(([side, name]) => {
    const loads = rows.filter((row) => !row[side].isSteady).map(({ load }) => load)
    return loads.length === 0
      ? []
      : `${name} was not yet steady after its warm-up for: ${loads.join(', ')}.`
  })
  return [
    `Both tables are from one run of \`${command}\`.`,
    '',
    ...formatFigures(operations, apacheVersion),
    '',
    `At saturation, as Samsa ÷ Apache Kafka, with medians of at least ${rounds} rounds of ${seconds} s. The ratio is the geometric mean of the`,
    "rounds' ratios, with its 95 % confidence interval. `p12` means 12 partitions, and `c1` one connection.",
    ...unsteady,
    '',
    ...formatTable([
      ['Load', 'MB/s', 'Bare sink, MB/s', 'CPU s/GB', 'p99 ms', 'Longest stall, ms'],
      ...rows.filter(isAtSaturation).map(formatLoadRow),
    ]),
    ...rows
      .filter((row) => !isAtSaturation(row))
      .flatMap((row) => [
        '',
        `At a fixed rate, end-to-end p99 in ms is ${formatComparison(row, 'latencyP99Ms')}, and CPU s/GB is ${formatComparison(row, 'cpuSecondsPerGigabyte')}.`,
      ]),
  ]
}

function formatLoadRow(row: LoadRow): readonly string[] {
  const { apache, isSinkDiskLimited = false, load, samsa, sink } = row
  return [
    load,
    formatComparison(row, 'megabytesPerSecond'),
    sink === undefined
      ? ''
      : `${round(sink.megabytesPerSecond)}${isSinkDiskLimited ? ' (disk)' : ''}`,
    formatComparison(row, 'cpuSecondsPerGigabyte'),
    formatComparison(row, 'latencyP99Ms'),
    samsa.longestWaitMs === null ? '' : `${samsa.longestWaitMs}; ${apache.longestWaitMs}`,
  ]
}

function formatComparison({ apache, samsa }: LoadRow, key: Figure): string {
  const [value, base] = [samsa[key], apache[key]]
  if (value === null || base === null) return ''
  const { range, ratio } = samsa.ratios[key]
  const ends = range === null ? '' : ` (${range.map((end) => end.toFixed(2)).join('–')})`
  return `${round(value)} ÷ ${round(base)}: **${ratio.toFixed(2)}**${ends}`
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

function replaceSection(page: string, name: string, lines: readonly string[]): string {
  const [begin, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`]
  const [from, to] = [page.indexOf(begin), page.indexOf(end)]
  if (from < 0 || to < from)
    throw new Error(
      `the section ${begin} … ${end} is missing from ${PERFORMANCE_PAGE} or README.md`,
    )
  return `${page.slice(0, from)}${begin}\n\n${lines.join('\n')}\n\n${page.slice(to)}`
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
  const rates = broker.rows.filter(isAtSaturation).map((row) => toFigureRow(row, row.load, 'MB/s'))
  const title = 'Samsa ÷ Apache Kafka (logarithmic scale)'
  const elements = [drawText(MARGIN, 28, title, 'font-size="15" font-weight="bold"'), drawLegend()]
  let y = PLOT_TOP
  for (const better of ['lower', 'higher'] as const) {
    const group = better === 'lower' ? broker.operations : rates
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
