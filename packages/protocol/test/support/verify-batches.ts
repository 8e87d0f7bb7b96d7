import { BrokerError } from '@samsa/base'
import { codecOfName } from '../../src/compression/index.ts'
import {
  ATTRIBUTES_OFFSET,
  type BatchTools,
  BatchView,
  BatchWalker,
  buildBatch,
  decompressPayload,
  LegacyBatchView,
  LOG_APPEND_TIME,
  CREATE_TIME,
  MAGIC_V2,
  type NewRecord,
  patchCrc,
  readLegacyBatch,
  RecordCursor,
  DECOMPRESSED_BYTES_MAX,
  ensureValid,
} from '../../src/record/index.ts'
import { type Described, describeAll, missing } from './describe-batch.ts'
import { type CompactLine, verifyCompact } from './verify-compact.ts'
import { type ProduceResult, LeaderModel, rulesOf } from './produce-model.ts'
import { newTools } from './tools.ts'
import { bytesOfHex, hexOf } from './vector-json.ts'

type Config = Readonly<Record<string, string>>

interface Expected {
  readonly errorCode: number
  readonly recordErrors?: readonly number[]
  readonly baseOffset?: number
  readonly lastOffset?: number
  readonly logAppendTime?: number
  readonly logEndOffset?: number
  readonly stored?: string
}

interface ReadFailure {
  readonly stage: string
  readonly wholeBatches: number
  readonly records: number
}

interface ValidLine {
  readonly exact: boolean
  readonly hex: string
  readonly batches: readonly Described[]
  readonly partialBytes?: number
}

interface InvalidLine {
  readonly hex: string
  readonly read: ReadFailure | null
  readonly produce: Expected | null
  readonly topicConfig?: Config
}

interface AppendLine {
  readonly now: number
  readonly leaderEpoch: number
  readonly recordsBefore: number
  readonly topicConfig: Config
  readonly steps: readonly {
    readonly hex: string
    readonly produce: Expected
    readonly batches?: readonly Described[]
  }[]
}

/** The default time and leader epoch for test vectors that specify none. */
const NOW_MS = 1_750_000_000_000
const LEADER_EPOCH = 7

/**
 * Checks one line of `batches.jsonl`; returns null on success or the reason for the failure. Numbers above 2^53
 * must be bigints.
 */
export function verifyBatch(line: unknown): string | null {
  const tools = newTools()
  const { kind } = line as { kind: unknown }
  switch (kind) {
    case 'valid':
      return verifyValid(line as ValidLine, tools)
    case 'invalid':
      return verifyInvalid(line as InvalidLine, tools)
    case 'append':
      return verifyAppend(line as AppendLine, tools)
    case 'compact':
      return verifyCompact(line as CompactLine, tools)
    default:
      return `kind ${String(kind)} is not known`
  }
}

function verifyValid(line: ValidLine, tools: BatchTools): string | null {
  const bytes = bytesOfHex(line.hex)
  const actual = describeAll(bytes, tools)
  const decoded =
    missing(line.batches, actual.batches, 'batches') ??
    missing(line.partialBytes ?? 0, actual.partialBytes, 'partialBytes')
  if (decoded !== null) return decoded
  const whole = bytes.length - actual.partialBytes
  const encoded = Buffer.concat(line.batches.map((batch, at) => encode(batch, at, bytes, tools)))
  if (line.exact) {
    const expected = Buffer.from(bytes.subarray(0, whole))
    return encoded.equals(expected) ? null : `encoded ${hexOf(encoded)}`
  }
  return missing(
    actual.batches.map(withoutCompressed),
    describeAll(encoded, tools).batches.map(withoutCompressed),
    'encoded',
  )
}

/** Removes a compressed batch's size and CRC, which depend on the compressor implementation. */
function withoutCompressed(batch: Described): Described {
  const { sizeInBytes: _size, batchLength: _length, crc: _crc, ...rest } = batch
  return batch['compression'] === 'none' ? batch : rest
}

/**
 * Rebuilds a batch from its decoded fields. Message formats 0 and 1 cannot be written, so their original bytes are
 * returned.
 */
function encode(
  described: Described,
  at: number,
  bytes: Uint8Array,
  tools: BatchTools,
): Uint8Array {
  const walker = new BatchWalker(bytes)
  for (let skipped = 0; skipped <= at; skipped++) walker.next()
  if (described['magic'] !== MAGIC_V2) return walker.batch.batchBytes
  const fields = described as unknown as Fields
  const built = buildBatch(
    tools,
    {
      baseOffset: fields.baseOffset,
      leaderEpoch: fields.partitionLeaderEpoch,
      codec: codecOfName(fields.compression),
      timestampType: fields.timestampType === 'LogAppendTime' ? LOG_APPEND_TIME : CREATE_TIME,
      producerId: fields.producerId,
      producerEpoch: fields.producerEpoch,
      baseSequence: fields.baseSequence,
      isTransactional: fields.isTransactional,
      isControl: fields.isControl,
      deleteHorizonMs: fields.deleteHorizonMs ?? undefined,
      baseTimestamp: fields.baseTimestamp,
      maxTimestamp: fields.maxTimestamp,
      lastOffsetDelta: fields.lastOffsetDelta,
    },
    newRecords(fields, walker.batch, tools),
  )
  // Write the test vector's attributes into the batch directly, because the batch builder cannot set bits that Kafka
  // does not define.
  Buffer.from(built.buffer).writeUInt16BE(fields.attributes & 0xffff, ATTRIBUTES_OFFSET)
  patchCrc(built, 0, tools.checksum)
  return built
}

/**
 * Yields the batch's records as input for the batch builder. Uses the stored timestamp deltas, because with
 * LogAppendTime the records' timestamps do not reveal them.
 */
function* newRecords(
  fields: Fields,
  batch: BatchView,
  tools: BatchTools,
): Generator<NewRecord, void> {
  const cursor = new RecordCursor().begin(batch, decompressPayload(batch, tools.compression))
  while (cursor.next()) {
    const { attributes, offsetDelta, key, value, headers } = cursor
    const timestamp = BigInt.asIntN(64, BigInt(fields.baseTimestamp) + cursor.timestampDelta)
    yield { attributes, offsetDelta, timestamp, key, value, headers }
  }
}

interface Fields {
  readonly baseOffset: number | bigint
  readonly partitionLeaderEpoch: number
  readonly attributes: number
  readonly lastOffsetDelta: number
  readonly baseTimestamp: number | bigint
  readonly maxTimestamp: number | bigint
  readonly producerId: number | bigint
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly deleteHorizonMs: number | null
  readonly isTransactional: boolean
  readonly isControl: boolean
  readonly compression: string
  readonly timestampType: string
}

function verifyInvalid(line: InvalidLine, tools: BatchTools): string | null {
  const read = readAll(bytesOfHex(line.hex), tools)
  if (line.read === null || read === null) {
    if (line.read !== read) return `reading gave ${JSON.stringify(read)}`
  } else {
    const { stage, wholeBatches, records } = line.read
    const differs = missing({ stage, wholeBatches, records }, read, 'read')
    if (differs !== null) return differs
  }
  if (line.produce === null) return null
  const rules = rulesOf(line.topicConfig ?? {})
  const leader = new LeaderModel(tools, rules, NOW_MS, LEADER_EPOCH, 0)
  return verifyProduceResult(line.produce, leader.produce(bytesOfHex(line.hex)))
}

/**
 * Reads all batches. Returns null on success, otherwise the step that failed and how many batches and records were
 * read.
 */
function readAll(bytes: Uint8Array, tools: BatchTools): ReadFailure | null {
  let stage = 'batches'
  let wholeBatches = 0
  let records = 0
  try {
    const walker = new BatchWalker(bytes)
    while (walker.next()) {
      stage = 'ensureValid'
      const { batch } = walker
      if (batch.magic === MAGIC_V2) ensureValid(batch, tools.checksum)
      else new LegacyBatchView(bytes, batch.position).ensureValid()
      stage = 'records'
      for (const _record of recordsIn(batch, tools)) records++
      stage = 'batches'
      wholeBatches++
      records = 0
    }
    return null
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return { stage, wholeBatches, records }
  }
}

/** Yields once per record. Like Apache Kafka, reads all records of a compressed batch before it yields the first. */
function* recordsIn(batch: BatchView, tools: BatchTools): Generator<undefined, void> {
  if (batch.magic !== MAGIC_V2) {
    const legacy = new LegacyBatchView(batch.bytes, batch.position)
    const { length } = readLegacyBatch(legacy, tools.compression, DECOMPRESSED_BYTES_MAX)
    for (let record = 0; record < length; record++) yield
    return
  }
  const cursor = new RecordCursor().begin(batch, decompressPayload(batch, tools.compression))
  while (cursor.next()) if (!batch.isCompressed) yield
}

function verifyAppend(line: AppendLine, tools: BatchTools): string | null {
  const rules = rulesOf(line.topicConfig)
  const { now, leaderEpoch, recordsBefore } = line
  const leader = new LeaderModel(tools, rules, now, leaderEpoch, recordsBefore)
  for (const [at, step] of line.steps.entries()) {
    const result = leader.produce(bytesOfHex(step.hex))
    const differs =
      verifyProduceResult(step.produce, result) ?? verifyStored(step.batches, result, tools)
    if (differs !== null) return `step ${at}: ${differs}`
  }
  return null
}

function verifyProduceResult(expected: Expected, result: ProduceResult): string | null {
  const { errorCode, recordErrors, baseOffset, lastOffset, logAppendTime, logEndOffset } = expected
  const wanted = { errorCode, recordErrors, baseOffset, lastOffset, logAppendTime, logEndOffset }
  const differs = missing(wanted, { ...result }, 'produce')
  if (differs !== null) return differs
  if (expected.stored === undefined) {
    return result.stored === undefined ? null : 'something was stored'
  }
  if (result.stored === undefined) return 'nothing was stored'
  const isRecompressed = result.isRebuilt === true && new BatchView(result.stored).isCompressed
  const stored = hexOf(result.stored)
  return isRecompressed || stored === expected.stored ? null : `stored ${stored}`
}

/**
 * Checks the stored batch against the test vector's fields. Sizes are compared only if they do not depend on the
 * compressor.
 */
function verifyStored(
  batches: readonly Described[] | undefined,
  result: ProduceResult,
  tools: BatchTools,
): string | null {
  if (batches === undefined || result.stored === undefined) return null
  const stored = describeAll(result.stored, tools).batches
  return result.isRebuilt === true
    ? missing(batches.map(withoutCompressed), stored, 'stored')
    : missing(batches, stored, 'stored')
}

export { verifiablePrimitives, verifyPrimitive } from './verify-hashes.ts'
