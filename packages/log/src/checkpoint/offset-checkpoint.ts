import { type Disk, type Offset, offset, partitionName } from '@samsa/base'
import { isNotFound } from '../files/atomic-file.ts'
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

export function formatOffsetCheckpoint(entries: Iterable<OffsetCheckpointEntry>): Uint8Array {
  const lines: string[] = []
  for (const entry of entries) lines.push(`${entry.topic} ${entry.partition} ${entry.offset}`)
  return formatCheckpoint(lines)
}

/** Parses an offset checkpoint file. Throws `LogFileFormatError`. */
export function parseOffsetCheckpoint(text: string, path: string): OffsetsByPartition {
  const offsets = new Map<string, Offset>()
  for (const line of parseCheckpoint(text, path)) {
    const [topic, partition, value] = checkpointFields(line, 3, path)
    const name = partitionName(topic!, checkpointInteger(partition!, path))
    offsets.set(name, offset(checkpointInteger(value!, path)))
  }
  return offsets
}

/**
 * Reads an offset checkpoint file. Returns an empty map if it does not exist. Throws `LogFileFormatError` or
 * `DiskError`.
 */
export async function readOffsetCheckpoint(
  disk: Disk,
  directory: string,
  name: string,
): Promise<OffsetsByPartition> {
  const path = `${directory}/${name}`
  try {
    const bytes = await disk.readFile(path, CHECKPOINT_BYTES_MAX)
    // Apache Kafka creates the cleaner's checkpoint as an empty file.
    if (bytes.length === 0) return new Map()
    return parseOffsetCheckpoint(Buffer.from(bytes).toString('utf8'), path)
  } catch (error) {
    if (isNotFound(error)) return new Map()
    throw error
  }
}
