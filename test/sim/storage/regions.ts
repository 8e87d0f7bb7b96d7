import { BatchView } from '@samsa/protocol'

/** A byte range of a file that holds one field. */
export interface Region {
  readonly name: string
  readonly from: number
  readonly to: number
}

type Field = readonly [name: string, bytes: number]

const batchHeader: readonly Field[] = [
  ['base offset', 8],
  ['batch length', 4],
  ['leader epoch', 4],
  ['magic', 1],
  ['CRC', 4],
  ['attributes', 2],
  ['last offset delta', 4],
  ['base timestamp', 8],
  ['max timestamp', 8],
  ['producer id', 8],
  ['producer epoch', 2],
  ['base sequence', 4],
  ['records count', 4],
]
const offsetEntry: readonly Field[] = [
  ['offset', 4],
  ['position', 4],
]
const timeEntry: readonly Field[] = [
  ['timestamp', 8],
  ['offset', 4],
]
const transactionEntry: readonly Field[] = [
  ['version', 2],
  ['producer id', 8],
  ['first offset', 8],
  ['last offset', 8],
  ['last stable offset', 8],
]
const snapshotHeader: readonly Field[] = [
  ['version', 2],
  ['CRC', 4],
  ['producers', 4],
]

/** Returns the file's type: the extension of a segment file, or the name of any other file. */
export function kindOf(path: string): string {
  const name = path.slice(path.lastIndexOf('/') + 1)
  return name.replace(/^\d{20}\./, '.')
}

/** Splits a file into regions. Every byte belongs to exactly one. */
export function regionsOf(path: string, bytes: Uint8Array): readonly Region[] {
  switch (kindOf(path)) {
    case '.log':
      return logRegions(bytes)
    case '.index':
      return entries(offsetEntry, 0, bytes.length)
    case '.timeindex':
      return entries(timeEntry, 0, bytes.length)
    case '.txnindex':
      return entries(transactionEntry, 0, bytes.length)
    case '.snapshot':
      return [...fields(snapshotHeader, 0), { name: 'entries', from: 10, to: bytes.length }]
    default:
      return lines(bytes)
  }
}

function fields(layout: readonly Field[], start: number): Region[] {
  let from = start
  return layout.map(([name, bytes]) => {
    from += bytes
    return { name, from: from - bytes, to: from }
  })
}

function entries(layout: readonly Field[], start: number, end: number): Region[] {
  const entryBytes = layout.reduce((sum, [, bytes]) => sum + bytes, 0)
  const regions: Region[] = []
  for (let at = start; at < end; at += entryBytes) regions.push(...fields(layout, at))
  return regions
}

function logRegions(bytes: Uint8Array): Region[] {
  const regions: Region[] = []
  const batch = new BatchView(bytes)
  for (let position = 0; position < bytes.length; position += batch.sizeBytes) {
    batch.position = position
    const header = fields(batchHeader, position)
    const end = position + batch.sizeBytes
    regions.push(...header, { name: 'records', from: header.at(-1)!.to, to: end })
  }
  return regions
}

/**
 * Splits a Kafka text file, such as a checkpoint, into byte ranges: the version, an optional count, and the
 * entries.
 */
function lines(bytes: Uint8Array): Region[] {
  const regions: Region[] = []
  const text = Buffer.from(bytes).toString('latin1')
  let from = 0
  for (const [index, line] of text.split('\n').entries()) {
    const to = Math.min(from + line.length + 1, bytes.length)
    const name =
      /^(\w[\w.]*)[:=]/.exec(line)?.[1] ?? (['first line', 'second line'][index] || 'entries')
    if (to > from) regions.push({ name, from, to })
    from = to
  }
  return regions
}
