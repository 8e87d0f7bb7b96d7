// The records of MirrorMaker's internal topics, byte for byte as Apache writes them.
import type { TopicPartition } from '@samsa/base'
import { Reader, Writer } from '@samsa/protocol'

/** The format version, which is the first field in the value of a checkpoint or heartbeat record. */
const VERSION = 0

export interface EncodedRecord {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

interface StoredRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** A consumer group's source offset and its translation. `topic` is the topic's name on the target cluster. */
export interface Checkpoint extends TopicPartition {
  readonly group: string
  readonly upstream: number
  readonly downstream: number
  readonly metadata: string
}

/** The source offset of a record and the target offset of its copy. `topic` is the topic's name on the source. */
export interface OffsetSync extends TopicPartition {
  readonly upstream: number
  readonly downstream: number
}

export interface Heartbeat {
  readonly sourceAlias: string
  readonly targetAlias: string
  readonly timestamp: number
}

export function encodeCheckpoint(checkpoint: Checkpoint): EncodedRecord {
  return encode((key, value) => {
    key.string(checkpoint.group)
    key.string(checkpoint.topic)
    key.int32(checkpoint.partition)
    value.int16(VERSION)
    value.int64(checkpoint.upstream)
    value.int64(checkpoint.downstream)
    value.string(checkpoint.metadata)
  })
}

/** Decodes a record of the checkpoints topic. Returns undefined for a tombstone or a malformed record. */
export function decodeCheckpoint(record: StoredRecord): Checkpoint | undefined {
  return decode(record, (key, value) =>
    value.int16() === VERSION
      ? {
          group: key.string(),
          topic: key.string(),
          partition: key.int32(),
          upstream: value.int64(),
          downstream: value.int64(),
          metadata: value.string(),
        }
      : undefined,
  )
}

export function encodeOffsetSync(sync: OffsetSync): EncodedRecord {
  return encode((key, value) => {
    key.string(sync.topic)
    key.int32(sync.partition)
    value.int64(sync.upstream)
    value.int64(sync.downstream)
  })
}

/** Decodes a record of the offset syncs topic. Returns undefined for a tombstone or a malformed record. */
export function decodeOffsetSync(record: StoredRecord): OffsetSync | undefined {
  return decode(record, (key, value) => ({
    topic: key.string(),
    partition: key.int32(),
    upstream: value.int64(),
    downstream: value.int64(),
  }))
}

export function encodeHeartbeat(heartbeat: Heartbeat): EncodedRecord {
  return encode((key, value) => {
    key.string(heartbeat.sourceAlias)
    key.string(heartbeat.targetAlias)
    value.int16(VERSION)
    value.int64(heartbeat.timestamp)
  })
}

function encode(write: (key: Writer, value: Writer) => void): EncodedRecord {
  const [key, value] = [new Writer({ chunkBytes: 64 }), new Writer({ chunkBytes: 32 })]
  write(key, value)
  return { key: key.finishBytes(), value: value.finishBytes() }
}

function decode<Decoded>(
  { key, value }: StoredRecord,
  read: (key: Reader, value: Reader) => Decoded | undefined,
): Decoded | undefined {
  if (key === null || value === null) return undefined
  try {
    return read(new Reader(key), new Reader(value))
  } catch {
    return undefined
  }
}
