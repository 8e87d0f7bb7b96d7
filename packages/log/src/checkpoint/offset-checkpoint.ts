import { type Disk, type Offset, offset, partitionName } from '@samsa/base'
import { xxh32 } from '@samsa/protocol'
import { LogFileFormatError } from '../errors.ts'
import { isNotFound } from '../files/small-files.ts'
import {
  checkpointFields,
  checkpointInteger,
  formatCheckpoint,
  parseCheckpoint,
} from './checkpoint-text.ts'

/** One `topic partition offset` line of an offset checkpoint file. */
export interface OffsetCheckpointEntry {
  readonly topic: string
  readonly partition: number
  readonly offset: Offset
}

/**
 * Size limit for an offset checkpoint file, enough for 100,000 partitions with the longest possible names and
 * offsets.
 */
const CHECKPOINT_BYTES_MAX = 33_554_432

/** Offsets keyed by partition name, such as `orders-0`. */
export type OffsetsByPartition = ReadonlyMap<string, Offset>

/**
 * The start of the last entry that Samsa writes, whose offset is a checksum of the other entries. Apache Kafka takes it
 * for a partition that it does not have, and omits it when it rewrites the file.
 */
const CHECKSUM_ENTRY = '@checksum 0 '

const checksumLine = (lines: readonly string[]): string =>
  `${CHECKSUM_ENTRY}${xxh32(Buffer.from(lines.join('\n')))}`

export function formatOffsetCheckpoint(entries: Iterable<OffsetCheckpointEntry>): Uint8Array {
  const lines: string[] = []
  for (const entry of entries) lines.push(`${entry.topic} ${entry.partition} ${entry.offset}`)
  return formatCheckpoint(lines.length === 0 ? lines : [...lines, checksumLine(lines)])
}

/** Parses an offset checkpoint file. Throws `LogFileFormatError`. */
export function parseOffsetCheckpoint(text: string, path: string): OffsetsByPartition {
  const offsets = new Map<string, Offset>()
  const all = parseCheckpoint(text, path)
  const lines = all.filter((line) => !line.startsWith(CHECKSUM_ENTRY))
  if (lines.length < all.length && all.at(-1) !== checksumLine(lines)) {
    throw new LogFileFormatError(path, 'the checksum is wrong')
  }
  for (const line of lines) {
    const [topic, partition, value] = checkpointFields(line, 3, path)
    const name = partitionName(topic!, checkpointInteger(partition!, path))
    offsets.set(name, offset(checkpointInteger(value!, path)))
  }
  return offsets
}

/**
 * Reads an offset checkpoint file. Returns an empty map if it does not exist. Throws `LogFileFormatError` or
 * `DiskError`. Calls `onForeign` if the entries have no checksum, so that another program has written them.
 */
export async function readOffsetCheckpoint(
  disk: Disk,
  directory: string,
  name: string,
  onForeign?: () => void,
): Promise<OffsetsByPartition> {
  const path = `${directory}/${name}`
  try {
    const bytes = await disk.readFile(path, CHECKPOINT_BYTES_MAX)
    // Apache Kafka creates the cleaner's checkpoint as an empty file.
    if (bytes.length === 0) return new Map()
    const text = Buffer.from(bytes).toString('utf8')
    const offsets = parseOffsetCheckpoint(text, path)
    if (offsets.size > 0 && !text.includes(CHECKSUM_ENTRY)) onForeign?.()
    return offsets
  } catch (error) {
    if (isNotFound(error)) return new Map()
    throw error
  }
}
