/** Generates the tables and the chart of the performance page from recorded benchmark results. */

export const PERFORMANCE_RESULTS = 'bench/results.json'
export const PERFORMANCE_PAGE = 'docs/performance.md'
export const PERFORMANCE_CHART = 'docs/performance.svg'

/** One benchmark run that measured both brokers. */
interface BenchmarkRun {
  readonly id: string
  readonly command: string
  /** The Git commit that first recorded this benchmark run's results. */
  readonly commit: string
  readonly date: string
  readonly cpu: string
  readonly kernel: string
}

interface BenchmarkRow {
  readonly name: string
  /** The unit of measurement; empty if the value is a plain count. */
  readonly unit: string
  readonly samsa: number
  readonly apache: number
  readonly better: 'lower' | 'higher'
  /** ID of the benchmark run that produced this row. */
  readonly run: string
}

/** The medians of one broker under one load, or the bounds for Samsa ÷ Apache Kafka. */
interface LoadFigures {
  readonly megabytesPerSecond: number
  readonly cpuSecondsPerGigabyte: number
  readonly latencyP99Ms: number
}

interface LoadResult extends LoadFigures {
  readonly stalls: number
  readonly longestWaitMs: number
  readonly isSteady: boolean
}

interface TargetRow {
  readonly load: string
  readonly targets?: LoadFigures
  readonly apache: LoadResult
  readonly samsa: LoadResult
  readonly withoutNative?: LoadResult
}

/** The results that `pnpm bench compare-targets --record` writes. */
export interface TargetResults {
  readonly command: string
  readonly date: string
  readonly commit: string
  readonly variant: string
  readonly apacheVersion: string
  readonly cpu: string
  readonly rounds: number
  readonly seconds: number
  readonly rows: readonly TargetRow[]
}

export interface BenchmarkResults {
  readonly runs: readonly BenchmarkRun[]
  readonly rows: readonly BenchmarkRow[]
  readonly targets?: TargetResults
}

/** A benchmark counts as a tie if the ratio of Samsa's result to Apache Kafka's is this close to 1. */
const TIE_MARGIN = 0.05
const COLORS = { Samsa: '#0969da', 'Apache Kafka': '#bc4c00', tie: '#6e7781' }

const ratioOf = (row: BenchmarkRow): number => row.samsa / row.apache

function findWinner(row: BenchmarkRow): keyof typeof COLORS {
  const ratio = ratioOf(row)
  if (Math.abs(ratio - 1) <= TIE_MARGIN) return 'tie'
  const isSamsaBetter = row.better === 'lower' ? ratio < 1 : ratio > 1
  return isSamsaBetter ? 'Samsa' : 'Apache Kafka'
}

/** Returns `page` with its generated tables replaced. The rest of the page is written by hand. */
export function performancePage(page: string, results: BenchmarkResults): string {
  const withResults = replaceSection(page, 'results', formatResultsTable(results))
  const targets = results.targets === undefined ? [] : formatTargetsSection(results.targets)
  const withTargets = replaceSection(withResults, 'targets', targets)
  return replaceSection(withTargets, 'runs', formatRunsTable(results.runs))
}

const FIGURES = ['megabytesPerSecond', 'cpuSecondsPerGigabyte', 'latencyP99Ms'] as const

function formatTargetsSection(results: TargetResults): string[] {
  const { apacheVersion, command, commit, cpu, date, rounds, rows, seconds, variant } = results
  const unsteady = rows.flatMap(({ apache, load, samsa, withoutNative }) =>
    Object.entries({
      'Apache Kafka': apache,
      Samsa: samsa,
      'Samsa without native packages': withoutNative,
    })
      .filter(([, side]) => side?.isSteady === false)
      .map(([name]) => `${name} (${load})`),
  )
  const warmUp =
    unsteady.length === 0
      ? 'Each broker warmed up until its rate was steady.'
      : `Not steady at the end of the warm-up: ${unsteady.join(', ')}.`
  return [
    '## Saturation and targets',
    '',
    `Samsa ${variant} ÷ Apache Kafka ${apacheVersion}, medians of ${rounds} interleaved rounds of ${seconds} s, with the target in parentheses. ${warmUp}`,
    `A stall is a wait of another client over 50 ms. Measured with \`${command}\` (${date}, ${commit}, ${cpu}).`,
    '',
    '| Load | MB/s | CPU s/GB | p99 ms | Without native packages: MB/s, CPU, p99 | Stalls (longest wait): Samsa, Apache Kafka |',
    '| --- | --- | --- | --- | --- | --- |',
    ...rows.map(formatTargetRow),
  ]
}

function formatTargetRow({ apache, load, samsa, targets, withoutNative }: TargetRow): string {
  const formatRatio = (side: LoadFigures, key: keyof LoadFigures, hasBound: boolean): string => {
    const ratio = side[key] / apache[key]
    if (targets === undefined) return ratio.toFixed(2)
    const [sign, isMet] =
      key === 'megabytesPerSecond' ? ['≥', ratio >= targets[key]] : ['≤', ratio <= targets[key]]
    const bound = hasBound ? `${sign} ${targets[key]}: ` : ''
    return `${ratio.toFixed(2)} (${bound}${isMet ? 'met' : 'missed'})`
  }
  const round = (value: number): string =>
    value.toLocaleString('en-US', { maximumSignificantDigits: 3 })
  return formatCells([
    load,
    ...FIGURES.map(
      (key) => `${round(samsa[key])} ÷ ${round(apache[key])} = ${formatRatio(samsa, key, true)}`,
    ),
    withoutNative === undefined
      ? 'not measured'
      : FIGURES.map((key) => formatRatio(withoutNative, key, false)).join(', '),
    [samsa, apache]
      .map(({ longestWaitMs, stalls }) => `${stalls} (${longestWaitMs} ms)`)
      .join(', '),
  ])
}

function formatResultsTable({ rows, runs }: BenchmarkResults): string[] {
  const lines = rows.map((row) => {
    if (!runs.some((run) => run.id === row.run)) {
      throw new Error(`${PERFORMANCE_RESULTS}: "${row.name}" refers to unknown run ${row.run}`)
    }
    const values = [row.samsa, row.apache].map((value) =>
      `${value.toLocaleString('en-US')} ${row.unit}`.trim(),
    )
    return formatCells([row.name, ...values, ratioOf(row).toFixed(2), findWinner(row), row.run])
  })
  return [
    '| Measurement | Samsa | Apache Kafka | Ratio | Better | Run |',
    '| --- | ---: | ---: | ---: | --- | --- |',
    ...lines,
  ]
}

function formatRunsTable(runs: readonly BenchmarkRun[]): string[] {
  return [
    '| Run | Command | Date | Commit | CPU | Linux |',
    '| --- | --- | --- | --- | --- | --- |',
    ...runs.map(({ id, command, date, commit, cpu, kernel }) =>
      formatCells([id, `\`${command}\``, date, commit, cpu, kernel]),
    ),
  ]
}

function formatCells(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`
}

function replaceSection(page: string, name: string, lines: readonly string[]): string {
  const [begin, end] = [`<!-- ${name} -->`, `<!-- /${name} -->`]
  const [from, to] = [page.indexOf(begin), page.indexOf(end)]
  if (from < 0 || to < from) throw new Error(`${PERFORMANCE_PAGE} has no section ${begin} … ${end}`)
  const body = lines.length === 0 ? '' : `\n${lines.join('\n')}\n\n`
  return `${page.slice(0, from)}${begin}\n${body}${page.slice(to)}`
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
export function performanceChart({ rows }: BenchmarkResults): string {
  const title = 'Samsa ÷ Apache Kafka (logarithmic scale)'
  const elements = [drawText(MARGIN, 28, title, 'font-size="15" font-weight="bold"'), drawLegend()]
  let y = PLOT_TOP
  for (const better of ['lower', 'higher'] as const) {
    const group = rows.filter((row) => row.better === better)
    const heading = better === 'lower' ? 'Lower is better' : 'Higher is better'
    elements.push(drawText(MARGIN, y, heading, 'font-weight="bold"'))
    elements.push(...TICKS.map((tick) => drawTick(tick, y, group.length)))
    elements.push(...group.map((row, index) => drawBar(row, y + (index + 1) * LINE_HEIGHT)))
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
function drawBar(row: BenchmarkRow, y: number): string {
  const ratio = ratioOf(row)
  const x = scaleRatio(ratio)
  const color = COLORS[findWinner(row)]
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
