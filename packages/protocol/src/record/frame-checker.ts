import type { FrameRule } from '@samsa/base'
import type { Api } from '../api.ts'
import { Reader, type ReaderOptions } from '../codec/reader.ts'
import { CODEC_GZIP, CODEC_NONE, CODEC_SNAPPY, CODEC_ZSTD } from '../compression/codec.ts'
import { type DecodingRules, KAFKA_RULES } from '../compression/rules.ts'
import { produceApi } from '../generated/000-produce.ts'
import { fetchApi } from '../generated/001-fetch.ts'
import { requestHeader, responseHeader } from '../generated/headers.ts'
import {
  FETCHED_ENTRY_LENGTH,
  PRODUCED_ENTRY_LENGTH,
  writeFetchedEntry,
  writeProducedEntry,
} from './batch-checks.ts'
import { BatchView } from './batch.ts'
import type { BatchTools } from './builder.ts'
import { ByteReader } from './byte-reader.ts'
import { readInt16 } from './bytes.ts'
import type { WalkMode } from './exact-walker.ts'
import { MAGIC_V2, RECORD_BATCH_OVERHEAD, RECORDS_OFFSET } from './layout.ts'
import { inspectRecords } from './validate/inspect.ts'
import { batchSizeAt } from './walk.ts'
import { RecordWalk } from './walker.ts'

/**
 * Limits on the work for one frame, because a network thread serves no other connection meanwhile. Each allows a few
 * milliseconds with ordinary data. The main thread validates the batches that exceed them.
 */
const DECODING: ReaderOptions = { elementsMax: 32_768 }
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
 * never throws and never modifies the frame.
 *
 * Only valid and ordinary batches get a result. The main thread validates all others itself, so every error code and
 * message comes from one place. The checksum and compression instances must be the network thread's own.
 */
export function createFrameChecker(
  tools: BatchTools,
): (rule: FrameRule, frame: Uint8Array, checks: Float64Array) => number {
  const view = new BatchView(NO_BYTES)
  const walk = new RecordWalk()
  return (rule, frame, checks) => {
    const check = new FrameCheck(tools, view, walk, frame, checks)
    try {
      if (rule.kind === 'produceRequest') check.checkProduceRequest()
      else check.checkFetchResponse(rule.apiVersion)
    } catch {
      // The main thread runs into the same error and reports it. The results so far remain valid.
    }
    return check.length
  }
}

/** The check of one frame, with the work that it may still do. */
class FrameCheck {
  /** Number of values written so far. */
  length = 0
  slowRecordsLeft = SLOW_RECORDS_MAX
  #recordsLeft = RECORDS_MAX
  #compressedBytesLeft = COMPRESSED_BYTES_MAX
  #decompressedBytesLeft = DECOMPRESSED_BYTES_MAX
  #expandedBytesLeft: number
  #fetchedBatchesLeft = FETCHED_BATCHES_MAX
  readonly #tools: BatchTools
  readonly #view: BatchView
  readonly #walk: RecordWalk
  readonly #frame: Uint8Array
  readonly #checks: Float64Array

  constructor(
    tools: BatchTools,
    view: BatchView,
    walk: RecordWalk,
    frame: Uint8Array,
    checks: Float64Array,
  ) {
    this.#expandedBytesLeft = frame.length * EXPANSION_MAX
    this.#tools = tools
    this.#view = view
    this.#walk = walk
    this.#frame = frame
    this.#checks = checks
  }

  checkProduceRequest(): void {
    const frame = this.#frame
    const checks = this.#checks
    const version = readInt16(frame, API_VERSION_OFFSET)
    if (readInt16(frame, 0) !== produceApi.key || !hasVersion(produceApi, version)) return
    const reader = new Reader(frame, DECODING)
    requestHeader.decode(reader, produceApi.requestHeaderVersion(version))
    let batchesLeft = PRODUCED_BATCHES_MAX
    for (const { partitionData } of produceApi.request.decode(reader, version).topicData) {
      for (const { records } of partitionData) {
        if (batchesLeft-- === 0 || this.length + PRODUCED_ENTRY_LENGTH > checks.length) return
        const batch = records?.pieces[0] ?? NO_BYTES
        const decompressedBytes = this.#checkProduced(batch)
        if (decompressedBytes < 0) continue
        writeProducedEntry(checks, this.length, frame, batch, decompressedBytes, this.#walk)
        this.length += PRODUCED_ENTRY_LENGTH
      }
    }
  }

  checkFetchResponse(version: number): void {
    const frame = this.#frame
    const checks = this.#checks
    if (!hasVersion(fetchApi, version)) return
    const reader = new Reader(frame, DECODING)
    responseHeader.decode(reader, fetchApi.responseHeaderVersion(version))
    for (const { partitions } of fetchApi.response.decode(reader, version).responses) {
      for (const { records } of partitions) {
        if (this.length + FETCHED_ENTRY_LENGTH > checks.length) return
        const bytes = records?.pieces[0] ?? NO_BYTES
        const verifiedBytes = this.#verifyFetched(bytes)
        if (verifiedBytes === 0) continue
        writeFetchedEntry(checks, this.length, frame, bytes, verifiedBytes)
        this.length += FETCHED_ENTRY_LENGTH
      }
    }
  }

  /** Returns the batch's decompressed size (0 if it is not compressed), or −1 if the batch gets no result. */
  #checkProduced(bytes: Uint8Array): number {
    if (batchSizeAt(bytes, 0, bytes.length) !== bytes.length) return -1
    const view = this.#view.reset(bytes, 0)
    if (bytes.length < RECORD_BATCH_OVERHEAD || view.magic !== MAGIC_V2) return -1
    const { codec, recordsCount } = view
    if (recordsCount <= 0 || recordsCount > this.#recordsLeft || codec > CODEC_ZSTD) return -1
    if (codec !== CODEC_NONE && bytes.length > this.#compressedBytesLeft) return -1
    if (!view.isValid(this.#tools.checksum)) return -1
    this.#recordsLeft -= recordsCount
    if (codec !== CODEC_NONE) return this.#checkCompressed(view)
    const reader = new ByteReader(undefined, bytes, RECORDS_OFFSET, bytes.length)
    return this.#hasOrdinaryRecords(reader, 'plain', recordsCount) ? 0 : -1
  }

  /** Throws `CompressionError` for corrupt data or too much output, which ends the check of the frame. */
  #checkCompressed({ codec, payload, recordsCount, sizeBytes }: BatchView): number {
    const cost = codec === CODEC_GZIP || codec === CODEC_SNAPPY ? SLOW_CODEC_COST : 1
    const affordableBytes = Math.floor(this.#decompressedBytesLeft / cost)
    const outputBytesMax = Math.min(affordableBytes, this.#expandedBytesLeft)
    this.#compressedBytesLeft -= sizeBytes
    const source = this.#tools.compression.open(codec, payload, outputBytesMax, SINGLE_STREAM_RULES)
    try {
      // The mode `whole` verifies each record's declared length, to which `max.decompressed.message.bytes` applies.
      const isOrdinary = this.#hasOrdinaryRecords(new ByteReader(source), 'whole', recordsCount)
      this.#decompressedBytesLeft -= source.producedBytes * cost
      this.#expandedBytesLeft -= source.producedBytes
      return isOrdinary ? source.producedBytes : -1
    } finally {
      source.close()
    }
  }

  #hasOrdinaryRecords(reader: ByteReader, mode: WalkMode, count: number): boolean {
    const walk = this.#walk
    const flaw = inspectRecords(reader, mode, count, walk, Infinity, this)
    return flaw === undefined && walk.isInOrder && !walk.isWide
  }

  /** Returns the size of the leading batches that are whole and have a valid CRC. */
  #verifyFetched(bytes: Uint8Array): number {
    let position = 0
    while (this.#fetchedBatchesLeft > 0) {
      const sizeBytes = batchSizeAt(bytes, position, bytes.length)
      if (sizeBytes < 0) break
      this.#fetchedBatchesLeft--
      const view = this.#view.reset(bytes, position)
      if (view.magic !== MAGIC_V2 || !view.isValid(this.#tools.checksum)) break
      position += sizeBytes
    }
    return position
  }
}

function hasVersion(
  { versionMin, versionMax }: Pick<Api<unknown, unknown>, 'versionMin' | 'versionMax'>,
  version: number,
): boolean {
  return version >= versionMin && version <= versionMax
}
