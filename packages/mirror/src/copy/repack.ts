import {
  BatchBuilder,
  type BatchTools,
  type BatchView,
  CODEC_GZIP,
  CODEC_NONE,
  openRecords,
  type RecordCursor,
} from '@samsa/protocol'

/** A producer has at most this many batches of a partition in flight. */
const BATCHES_IN_FLIGHT = 5
/** A merged batch is closed at this size before compression, which is a quarter of the default `max.message.bytes`. */
const MERGED_BYTES_MAX = 256 * 1024
/**
 * While a partition has a backlog, compressed batches below this size are always merged into larger ones. That is
 * cheaper than producing them one by one, even if the latency to the target is low.
 */
const SMALL_BYTES_MIN = 2048
/**
 * While a partition has a backlog, uncompressed batches below this size are always merged into larger ones. The
 * threshold is higher than for compressed batches, because nothing has to be decompressed and compressed again.
 */
const SMALL_UNCOMPRESSED_BYTES_MIN = 32 * 1024

/** Records with consecutive offsets, from one batch of the source. */
export interface Span {
  readonly offset: number
  count: number
  readonly leaderEpoch: number
}

/** Describes which source records are in one record batch that is produced to the target. */
export interface Packed {
  readonly spans: readonly Span[]
  readonly recordsCount: number
  readonly sizeBytes: number
  /** The max timestamp of the last source batch that went into this target batch; -1 if it has none. */
  readonly timestamp: number
}

export interface PackedBatch extends Packed {
  readonly bytes: Uint8Array
  /** The size of the records before compression if they were encoded again, and otherwise 0. */
  readonly encodedBytes: number
}

/**
 * Returns the size below which fetched batches are merged before they are produced. Merging costs CPU time per byte,
 * but saves round trips to the target, each of which carries only five batches per partition. The more partitions have
 * a backlog (`partitionsCount`), the more batches share a round trip, and the less merging saves.
 */
function smallBytesOf(codec: number, roundTripMs: number, partitionsCount: number): number {
  // Low estimates of how fast record batches are merged, in bytes as fetched (still compressed) per millisecond.
  const bytesPerMs = codec === CODEC_NONE ? 200_000 : codec === CODEC_GZIP ? 10_000 : 50_000
  const bytes = (bytesPerMs * roundTripMs) / BATCHES_IN_FLIGHT / partitionsCount
  const bytesMin = codec === CODEC_NONE ? SMALL_UNCOMPRESSED_BYTES_MIN : SMALL_BYTES_MIN
  return Math.min(Math.max(bytes, bytesMin), MERGED_BYTES_MAX / 2)
}

/** Whether one fetch brought more batches of a partition than the producer can send in one round trip. */
export function isBacklog(batches: readonly BatchView[]): boolean {
  return batches.length > BATCHES_IN_FLIGHT
}

/** Whether a fetched batch can be produced without re-encoding, and still give the target the same records. */
function canPassThrough(batch: BatchView, from: number): boolean {
  const hasGaps = batch.recordsCount !== batch.lastOffsetDelta + 1
  return batch.baseOffset >= from && !hasGaps && !batch.isLogAppendTime && !batch.hasDeleteHorizon
}

/** Turns one partition's fetched batches into batches for the target, with the records from offset `from` on. */
export function* repack(
  batches: readonly BatchView[],
  from: number,
  link: { readonly roundTripMs: number; readonly partitionsCount: number },
  tools: BatchTools,
): Generator<PackedBatch> {
  const undecodable = new Set<BatchView>()
  const isSmall = (batch: BatchView): boolean =>
    !undecodable.has(batch) &&
    isBacklog(batches) &&
    batch.sizeBytes < smallBytesOf(batch.codec, link.roundTripMs, link.partitionsCount)
  let builder: BatchBuilder | undefined
  for (let index = 0; index < batches.length;) {
    const first = batches[index]!
    const { codec } = first
    const joins = (at: number): boolean =>
      batches[at]?.codec === codec && isSmall(first) && isSmall(batches[at]!)
    if (canPassThrough(first, from) && !joins(index + 1)) {
      const { baseOffset: offset, recordsCount: count, leaderEpoch, sizeBytes } = first
      const spans = [{ offset, count, leaderEpoch }]
      yield {
        bytes: first.batchBytes,
        spans,
        recordsCount: count,
        sizeBytes,
        timestamp: first.maxTimestamp,
        encodedBytes: 0,
      }
      index++
      continue
    }
    const open = (builder ??= new BatchBuilder(tools))
    const spans: Span[] = []
    const start = index
    try {
      do {
        visitRecords(
          batches[index++]!,
          from,
          tools,
          spans,
          ({ key, value, headers, exactTimestamp }) =>
            open.append({ key, value, headers, timestamp: exactTimestamp }),
        )
      } while (joins(index) && open.uncompressedSizeBytes < MERGED_BYTES_MAX)
    } catch (error) {
      // Merging is optional. The target accepts or rejects the unchanged batch, as it does without a backlog.
      const batch = batches[index - 1]!
      if (undecodable.has(batch)) throw error
      undecodable.add(batch)
      builder = undefined
      index = start
      continue
    }
    if (spans.length === 0) continue
    const { recordsCount, uncompressedSizeBytes: encodedBytes } = open
    const bytes = open.build({ codec })
    const timestamp = batches[index - 1]!.maxTimestamp
    yield { bytes, spans, recordsCount, sizeBytes: bytes.length, timestamp, encodedBytes }
  }
}

/** Visits a batch's records from offset `from` on, and adds their offsets to `spans`. */
export function visitRecords(
  batch: BatchView,
  from: number,
  tools: BatchTools,
  spans: Span[],
  visit: (record: RecordCursor) => void,
): void {
  const cursor = openRecords(batch, tools.compression)
  let span: Span | undefined
  while (cursor.next()) {
    const { offset } = cursor
    if (offset < from) continue
    if (span !== undefined && offset === span.offset + span.count) span.count++
    else spans.push((span = { offset, count: 1, leaderEpoch: batch.leaderEpoch }))
    visit(cursor)
  }
}
