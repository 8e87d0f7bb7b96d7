import { CREATE_TIME, type TimestampType } from '../layout.ts'
import { DECOMPRESSED_BYTES_MAX } from '../read.ts'

/** `compression.type=producer`: batches keep the producer's codec. */
export const CODEC_OF_PRODUCER = -1

/** Settings for validating a Produce request's batch. Plain data, created once per topic and API version. */
export interface AppendRules {
  /** The partition's name for error messages, such as `orders-0`. */
  readonly partitionName: string
  /** Version of the Produce request; zstd requires 7. */
  readonly apiVersion: number
  /** The topic's `max.message.bytes`, which limits the compressed size of the whole batch. */
  readonly messageBytesMax: number
  /** The topic's `segment.bytes`. No batch may be larger. */
  readonly segmentBytes: number
  /** Whether the topic's `cleanup.policy` includes `compact`, in which case every record needs a key. */
  readonly isCompacted: boolean
  /** Whether a batch may have offsets without records, as after compaction. Only a restore sends such batches. */
  readonly allowsOffsetGaps?: boolean
  /** The topic's `message.timestamp.type`. */
  readonly timestampType: TimestampType
  /** The topic's `message.timestamp.before.max.ms`; 2^53−1 or more means no limit. */
  readonly timestampBeforeMaxMs: number
  /** The topic's `message.timestamp.after.max.ms`; 2^53−1 or more means no limit. */
  readonly timestampAfterMaxMs: number
  /** The topic's `compression.type`: a codec, or `CODEC_OF_PRODUCER`. */
  readonly targetCodec: number
  /** The topic's `compression.gzip.level` or `compression.zstd.level`, depending on its codec. */
  readonly compressionLevel: number | undefined
  /** The topic's `max.decompressed.message.bytes`, which limits each record of a compressed batch. */
  readonly decompressedRecordBytesMax: number
  /** Limit on a batch's decompressed size; larger batches get MESSAGE_TOO_LARGE. Apache Kafka has no such limit. */
  readonly decompressedBytesMax: number
}

/** Batch validation settings that match Apache Kafka 4.4.0's defaults. */
export const DEFAULT_APPEND_RULES: AppendRules = Object.freeze({
  partitionName: '',
  apiVersion: 13,
  messageBytesMax: 1_048_588,
  segmentBytes: 1_073_741_824,
  isCompacted: false,
  timestampType: CREATE_TIME,
  timestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  timestampAfterMaxMs: 3_600_000,
  targetCodec: CODEC_OF_PRODUCER,
  compressionLevel: undefined,
  decompressedRecordBytesMax: 2_147_483_639,
  decompressedBytesMax: DECOMPRESSED_BYTES_MAX,
})
