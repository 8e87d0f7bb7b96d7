import { codecOfName } from '../../src/compression/index.ts'
import {
  type AppendRules,
  type BatchTools,
  BatchView,
  batchSizeAt,
  CODEC_OF_PRODUCER,
  CREATE_TIME,
  DEFAULT_APPEND_RULES,
  isTransactional,
  LOG_APPEND_TIME,
  MAGIC_V2,
  patchOffsets,
  RECORD_BATCH_OVERHEAD,
  validateForAppend,
} from '../../src/record/index.ts'
import { ProducerModel } from './producer-model.ts'

/** A partition leader's response to one Produce request. Field names match the test vectors in `batches.jsonl`. */
export interface ProduceResult {
  readonly errorCode: number
  readonly recordErrors?: readonly number[]
  readonly baseOffset?: number
  readonly lastOffset?: number
  readonly logAppendTime?: number
  readonly logEndOffset?: number
  /** The batch as stored in the log; undefined if the produced batch was a duplicate and was not appended. */
  readonly stored?: Uint8Array
  readonly isRebuilt?: boolean
}

const TRANSACTIONAL_ID_AUTHORIZATION_FAILED = 53

/** A minimal model of a partition leader that appends batches one at a time, without a disk. */
export class LeaderModel {
  logEndOffset: number
  readonly #tools: BatchTools
  readonly #rules: AppendRules
  readonly #nowMs: number
  readonly #leaderEpoch: number
  readonly #producers: ProducerModel

  constructor(
    tools: BatchTools,
    rules: AppendRules,
    nowMs: number,
    leaderEpoch: number,
    logEndOffset: number,
  ) {
    this.logEndOffset = logEndOffset
    this.#tools = tools
    this.#rules = rules
    this.#nowMs = nowMs
    this.#leaderEpoch = leaderEpoch
    this.#producers = new ProducerModel()
  }

  /** Validates and appends the batch of a Produce request that has no transactional ID. */
  produce(records: Uint8Array): ProduceResult {
    if (beginsTransactional(records)) return { errorCode: TRANSACTIONAL_ID_AUTHORIZATION_FAILED }
    const outcome = validateForAppend(records, this.#rules, this.#nowMs, this.#tools)
    if (outcome.kind === 'rejected') {
      const recordErrors = outcome.recordErrors.map(({ batchIndex }) => batchIndex)
      const { errorCode } = outcome
      return recordErrors.length === 0 ? { errorCode } : { errorCode, recordErrors }
    }
    const batch = new BatchView(outcome.bytes)
    if (batch.hasProducerId) {
      const { errorCode, duplicate } = this.#producers.check(batch)
      if (errorCode !== 0) return { errorCode }
      if (duplicate !== undefined) {
        const { baseOffset, lastOffset, maxTimestamp: logAppendTime } = duplicate
        const { logEndOffset } = this
        return { errorCode: 0, baseOffset, lastOffset, logAppendTime, logEndOffset }
      }
    }
    const baseOffset = this.logEndOffset
    patchOffsets(outcome.bytes, 0, baseOffset, this.#leaderEpoch)
    if (batch.hasProducerId) this.#producers.add(batch)
    this.logEndOffset = baseOffset + outcome.recordsCount
    return {
      errorCode: 0,
      baseOffset,
      lastOffset: baseOffset + outcome.lastOffsetDelta,
      logAppendTime: outcome.logAppendTimeMs,
      logEndOffset: this.logEndOffset,
      stored: outcome.bytes,
      isRebuilt: outcome.isRebuilt,
    }
  }
}

function beginsTransactional(records: Uint8Array): boolean {
  const sizeBytes = batchSizeAt(records, 0, records.length)
  if (sizeBytes < RECORD_BATCH_OVERHEAD) return false
  const batch = new BatchView(records)
  return batch.magic === MAGIC_V2 && isTransactional(batch.attributes)
}

/** Converts topic configs to the settings for validating a produced batch. Throws on an unknown config. */
export function rulesOf(topicConfig: Readonly<Record<string, string>>): AppendRules {
  let rules: AppendRules = { ...DEFAULT_APPEND_RULES, partitionName: 'topic-0' }
  const levels = new Map<number, number>()
  for (const [name, value] of Object.entries(topicConfig)) {
    const level = /^compression\.(gzip|lz4|zstd)\.level$/.exec(name)
    if (level !== null) levels.set(codecOfName(level[1]!)!, Number(value))
    else rules = { ...rules, ...ruleOf(name, value) }
  }
  return { ...rules, compressionLevel: levels.get(rules.targetCodec) }
}

function ruleOf(name: string, value: string): Partial<AppendRules> {
  switch (name) {
    case 'cleanup.policy':
      return { isCompacted: value.split(',').includes('compact') }
    case 'message.timestamp.type':
      return { timestampType: value === 'LogAppendTime' ? LOG_APPEND_TIME : CREATE_TIME }
    case 'message.timestamp.before.max.ms':
      return { timestampBeforeMaxMs: Number(value) }
    case 'message.timestamp.after.max.ms':
      return { timestampAfterMaxMs: Number(value) }
    case 'max.message.bytes':
      return { messageBytesMax: Number(value) }
    case 'max.decompressed.message.bytes':
      return { decompressedRecordBytesMax: Number(value) }
    case 'segment.bytes':
      return { segmentBytes: Number(value) }
    case 'compression.type': {
      const codec = value === 'producer' ? CODEC_OF_PRODUCER : codecOfName(value)
      if (codec === undefined) throw new Error(`unknown codec ${value}`)
      return { targetCodec: codec }
    }
    default:
      throw new Error(`unknown topic config ${name}`)
  }
}
