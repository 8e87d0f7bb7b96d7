import type { FrameRule } from '@samsa/base'
import type { Api } from '../api.ts'
import { Reader, type ReaderOptions } from '../codec/reader.ts'
import { RecordsRange } from '../codec/records.ts'
import { CODEC_GZIP, CODEC_NONE, CODEC_SNAPPY } from '../compression/codec.ts'
import { type DecodingRules, KAFKA_RULES } from '../compression/rules.ts'
import { produceApi } from '../generated/000-produce.ts'
import { fetchApi } from '../generated/001-fetch.ts'
import { requestHeader, responseHeader } from '../generated/headers.ts'
import { FETCHED_ENTRY_LENGTH, writeFetchedEntry } from './batch-checks.ts'
import { BatchBuffer, type HeaderFields } from './batch-header.ts'
import { BatchView } from './batch.ts'
import type { BatchTools } from './builder.ts'
import { ByteReader } from './byte-reader.ts'
import { readInt16 } from './bytes.ts'
import type { WalkMode } from './exact-walker.ts'
import { RECORDS_OFFSET } from './layout.ts'
import { BatchChecker, type CheckBudget } from './validate/batch-checker.ts'
import { inspectRecords } from './validate/inspect.ts'
import { skipValidBatches } from './valid-batches.ts'
import { batchSizeAt } from './walk.ts'
import type { RecordWalk } from './walker.ts'

/**
 * Limits on the work for one frame, because a network thread serves no other connection meanwhile. Each allows a few
 * milliseconds with ordinary data. The main thread validates the batches that exceed them.
 */
const DECODING: ReaderOptions = { elementsMax: 32_768 }
const REQUEST_DECODING: ReaderOptions = { ...DECODING, isRequest: true }
const RECORDS_MAX = 262_144
const SLOW_RECORDS_MAX = 4_096
const COMPRESSED_BYTES_MAX = 2_097_152
const DECOMPRESSED_BYTES_MAX = 8_388_608
const FETCHED_BATCHES_MAX = 32_768
/** This also limits the main thread's work, because it appends all checked batches in one event loop turn. */
const PRODUCED_BATCHES_MAX = 512
/** A byte of gzip or snappy output counts as this many toward the limit, because they are slower than the others. */
const SLOW_CODEC_COST = 3
/**
 * Limit on a frame's decompressed bytes, as a multiple of its size. A network thread checks frames before they are
 * authorized, and reads up to a thousand small ones in a row, so the limits per frame alone would let a client
 * without any ACL stall the thread for seconds.
 */
const EXPANSION_MAX = 64

/** Thousands of empty gzip members or zstd frames take long to decompress, and no limit on the output stops them. */
const SINGLE_STREAM_RULES: DecodingRules = { ...KAFKA_RULES, acceptsSeveralStreams: false }

const API_VERSION_OFFSET = 2
const NO_BYTES = new Uint8Array(0)

/**
 * Creates the function with which a network thread checks the record batches of a frame (without its size prefix).
 * The function writes its results into `checks`, for `BatchChecks` to read, and returns how many values it wrote. It
 * never throws and never modifies the frame. The checksum and compression instances must be the network thread's own.
 */
export function createFrameChecker(
  tools: BatchTools,
): (rule: FrameRule, frame: Uint8Array, checks: Float64Array) => number {
  const checker = new BatchChecker(tools)
  return (rule, frame, checks) => {
    try {
      return rule.kind === 'produceRequest'
        ? checkProduceRequest(frame, checks, checker, new FrameBudget(tools, frame.length))
        : checkFetchResponse(frame, checks, tools, rule.apiVersion)
    } catch {
      // The main thread runs into the same error and reports it.
      return 0
    }
  }
}

function checkProduceRequest(
  frame: Uint8Array,
  checks: Float64Array,
  checker: BatchChecker,
  budget: CheckBudget,
): number {
  const version = readInt16(frame, API_VERSION_OFFSET)
  if (readInt16(frame, 0) !== produceApi.key || !hasVersion(produceApi, version)) return 0
  const reader = new Reader(frame, REQUEST_DECODING)
  requestHeader.decode(reader, produceApi.requestHeaderVersion(version))
  const starts: number[] = []
  const ends: number[] = []
  for (const { partitionData } of produceApi.request.decode(reader, version).topicData) {
    for (const { records } of partitionData) {
      if (records === null || starts.length === PRODUCED_BATCHES_MAX) continue
      const { start, sizeBytes } = RecordsRange.of(records)
      starts.push(start)
      ends.push(start + sizeBytes)
    }
  }
  return checker.check(new BatchBuffer(frame), { starts, ends }, checks, budget)
}

/** The work that the check of one Produce request may still do. */
class FrameBudget implements CheckBudget {
  slowRecordsLeft = SLOW_RECORDS_MAX
  #recordsLeft = RECORDS_MAX
  #compressedBytesLeft = COMPRESSED_BYTES_MAX
  #decompressedBytesLeft = DECOMPRESSED_BYTES_MAX
  #expandedBytesLeft: number
  readonly #tools: BatchTools

  constructor(tools: BatchTools, frameBytes: number) {
    this.#tools = tools
    this.#expandedBytesLeft = frameBytes * EXPANSION_MAX
  }

  admit({ codec, recordsCount, sizeBytes }: HeaderFields): boolean {
    if (recordsCount > this.#recordsLeft) return false
    if (codec !== CODEC_NONE) {
      if (sizeBytes > this.#compressedBytesLeft || this.#outputBytesMax(codec) <= 0) return false
      this.#compressedBytesLeft -= sizeBytes
    }
    this.#recordsLeft -= recordsCount
    return true
  }

  charge({ codec }: HeaderFields, decompressedBytes: number): void {
    this.#decompressedBytesLeft -= decompressedBytes * costOf(codec)
    this.#expandedBytesLeft -= decompressedBytes
  }

  scan(bytes: Uint8Array, walk: RecordWalk): number {
    const batch = new BatchView(bytes)
    if (batch.codec === CODEC_NONE) {
      const reader = new ByteReader(undefined, bytes, RECORDS_OFFSET, bytes.length)
      return this.#hasOrdinaryRecords(reader, 'plain', batch, walk) ? 0 : -1
    }
    try {
      return this.#scanCompressed(batch, walk)
    } catch {
      // Corrupt data or too much output may have cost all that was left. The main thread reports the error.
      this.#expandedBytesLeft = 0
      return -1
    }
  }

  #scanCompressed(batch: BatchView, walk: RecordWalk): number {
    const { codec, payload } = batch
    const outputBytesMax = this.#outputBytesMax(codec)
    if (outputBytesMax <= 0) return -1
    const source = this.#tools.compression.open(codec, payload, outputBytesMax, SINGLE_STREAM_RULES)
    try {
      // The mode `whole` verifies each record's declared length, to which `max.decompressed.message.bytes` applies.
      const isOrdinary = this.#hasOrdinaryRecords(new ByteReader(source), 'whole', batch, walk)
      this.charge(batch, source.producedBytes)
      return isOrdinary ? source.producedBytes : -1
    } finally {
      source.close()
    }
  }

  #outputBytesMax(codec: number): number {
    const affordableBytes = Math.floor(this.#decompressedBytesLeft / costOf(codec))
    return Math.min(affordableBytes, this.#expandedBytesLeft)
  }

  #hasOrdinaryRecords(
    reader: ByteReader,
    mode: WalkMode,
    { recordsCount }: BatchView,
    walk: RecordWalk,
  ): boolean {
    const flaw = inspectRecords(reader, mode, recordsCount, walk, Infinity, this)
    return flaw === undefined && walk.isInOrder
  }
}

const costOf = (codec: number): number =>
  codec === CODEC_GZIP || codec === CODEC_SNAPPY ? SLOW_CODEC_COST : 1

function checkFetchResponse(
  frame: Uint8Array,
  checks: Float64Array,
  { checksum }: BatchTools,
  version: number,
): number {
  if (!hasVersion(fetchApi, version)) return 0
  const reader = new Reader(frame, DECODING)
  responseHeader.decode(reader, fetchApi.responseHeaderVersion(version))
  let batchesLeft = FETCHED_BATCHES_MAX
  let length = 0
  for (const { partitions } of fetchApi.response.decode(reader, version).responses) {
    for (const { records } of partitions) {
      if (length + FETCHED_ENTRY_LENGTH > checks.length) return length
      const bytes = records?.pieces[0] ?? NO_BYTES
      let end = 0
      for (; batchesLeft > 0; batchesLeft--) {
        const sizeBytes = batchSizeAt(bytes, end, bytes.length)
        if (sizeBytes < 0) break
        end += sizeBytes
      }
      const verifiedBytes = skipValidBatches(checksum, bytes.subarray(0, end), 0)
      if (verifiedBytes === 0) continue
      writeFetchedEntry(checks, length, frame, bytes, verifiedBytes)
      length += FETCHED_ENTRY_LENGTH
    }
  }
  return length
}

function hasVersion(
  { versionMin, versionMax }: Pick<Api<unknown, unknown>, 'versionMin' | 'versionMax'>,
  version: number,
): boolean {
  return version >= versionMin && version <= versionMax
}
