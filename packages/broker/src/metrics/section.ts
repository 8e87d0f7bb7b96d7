import { labelText, numberText } from '@samsa/base'
import type { Scrape } from './scrape.ts'

/** One name of metric. */
export interface Family<Row> {
  readonly name: string
  /** Counters never go back while the node lives. */
  readonly type: 'counter' | 'gauge'
  /** What it means, in a sentence; also in docs/metrics.md. */
  readonly help: string
  /** Undefined where there is nothing to tell: the sample is absent. */
  read(row: Row, scrape: Scrape): number | undefined
}

export interface SectionOptions<Row> {
  readonly labels: readonly string[]
  /** What there is one sample of each family for; none where that part of the node is not there. */
  rows(scrape: Scrape): Iterable<Row>
  /** Values of the labels; an empty one is left out, as Prometheus takes it for absent. */
  labelsOf?(row: Row): readonly string[]
  readonly families: readonly Family<Row>[]
}

/** Families over the same things, whatever these are. */
export interface Section {
  readonly labels: readonly string[]
  readonly families: readonly Pick<Family<never>, 'help' | 'name' | 'type'>[]
  /** Pieces of text in Prometheus' format, cut between lines; empty ones only let others have their turn. */
  render(scrape: Scrape): Generator<string>
}

/** A piece takes a tenth of a millisecond to make; others have their turn after each. */
const PIECE_CHARACTERS = 32_768
/** So long as rows are only found; nothing has been written about them then. */
const PIECE_ROWS = 500

export function section<Row>(options: SectionOptions<Row>): Section {
  const { families, labels } = options
  return { families, labels, render: (scrape) => render(options, scrape) }
}

/** A section of single values. */
export function single<Part>(
  part: (scrape: Scrape) => Part | undefined,
  families: readonly Family<Part>[],
): Section {
  const rows = (scrape: Scrape): readonly Part[] => {
    const found = part(scrape)
    return found === undefined ? [] : [found]
  }
  return section({ labels: [], rows, families })
}

function* render<Row>(options: SectionOptions<Row>, scrape: Scrape): Generator<string> {
  const rows: Row[] = []
  for (const row of options.rows(scrape)) {
    rows.push(row)
    if (rows.length % PIECE_ROWS === 0) yield ''
  }
  // Made as they are needed: for thousands of partitions they take longer than a piece may.
  const labels = new Array<string>(rows.length)
  let text = ''
  for (const family of options.families) {
    const { name, type, help } = family
    let isFirst = true
    for (const [index, row] of rows.entries()) {
      const value = family.read(row, scrape)
      if (value === undefined) continue
      if (isFirst) text += `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`
      isFirst = false
      labels[index] ??= labelText(options.labels, options.labelsOf?.(row) ?? [])
      text += `${name}${labels[index]} ${numberText(value)}\n`
      if (text.length < PIECE_CHARACTERS) continue
      yield text
      text = ''
    }
  }
  if (text !== '') yield text
}
