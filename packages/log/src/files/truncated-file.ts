import { type Offset, offset } from '@samsa/base'

/** The fields encoded in the name of a `.truncated` file. See docs/formats/truncated-records.md. */
export interface TruncatedFileName {
  /** The partition's name, in the form `topic-partition`. A very long topic name is shortened. */
  readonly partition: string
  readonly firstOffset: Offset
  /** The log end offset before the truncation. */
  readonly endOffset: Offset
  readonly timeMs: number
}

/**
 * Maximum length of the topic name within a `.truncated` file's name. It leaves room for the offsets and timestamp
 * within the 255-byte limit.
 */
const TOPIC_LENGTH_MAX = 180

export function truncatedFileName(name: TruncatedFileName): string {
  const { partition, firstOffset, endOffset, timeMs } = name
  const dash = partition.lastIndexOf('-')
  const shortened = partition.slice(0, Math.min(dash, TOPIC_LENGTH_MAX)) + partition.slice(dash)
  return `${shortened}.${firstOffset}-${endOffset}.${timeMs}.truncated`
}

/** Parses the name of a `.truncated` file. Returns undefined for any other name. */
export function parseTruncatedFileName(name: string): TruncatedFileName | undefined {
  const match = /^(.+-\d+)\.(\d{1,16})-(\d{1,16})\.(\d{1,15})\.truncated$/.exec(name)
  if (match === null) return undefined
  return {
    partition: match[1]!,
    firstOffset: offset(Number(match[2])),
    endOffset: offset(Number(match[3])),
    timeMs: Number(match[4]),
  }
}
