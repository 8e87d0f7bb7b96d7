import { CREATE_TIME, type TimestampType } from '../layout.ts'
import { DECOMPRESSED_BYTES_MAX } from '../read.ts'

/** `compression.type=producer`: batches keep the producer's codec. */
export const CODEC_OF_PRODUCER = -1

/**
 * Settings for validating a Produce request's batch. Plain data, created once per topic and API version. Names in
 * brackets are Kafka topic configs.
 */
export interface AppendRules {
  /** `topic-partition`, for error messages. */
  readonly partitionName: string
  /** Version of the Produce request; zstd requires 7. */
  readonly apiVersion: number
  /** [`max.message.bytes`]: limit on the compressed size of the whole batch. */
  readonly messageBytesMax: number
  /** [`segment.bytes`]: no batch may be larger. */
  readonly segmentBytes: number
  /** [`cleanup.policy`] includes `compact`, so every record needs a key. */
  readonly isCompacted: boolean
  /** [`message.timestamp.type`] */
  readonly timestampType: TimestampType
  /** [`message.timestamp.before.max.ms`]; 2^53−1 or more means no limit, as for `timestampAfterMaxMs`. */
  readonly timestampBeforeMaxMs: number
  /** [`message.timestamp.after.max.ms`] */
  readonly timestampAfterMaxMs: number
  /** [`compression.type`]: a codec, or `CODEC_OF_PRODUCER`. */
  readonly targetCodec: number
  /** [`compression.gzip.level`, `compression.zstd.level`]: level for the target codec. */
  readonly compressionLevel: number | undefined
  /** Limit on a batch's decompressed size; larger batches get MESSAGE_TOO_LARGE. Apache Kafka has no such limit. */
  readonly decompressedBytesMax: number
}

/** Apache Kafka 4.3.1's defaults. */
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
  decompressedBytesMax: DECOMPRESSED_BYTES_MAX,
})
