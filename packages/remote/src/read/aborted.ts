import { offset, type Offset, producerId } from '@samsa/base'
import type { AbortedTransaction, PartitionLog } from '@samsa/log'
import { CONTROL_ABORT, controlTypeOf, openRecords } from '@samsa/protocol'
import { isWhole } from '../metadata/spans.ts'
import type { RemoteSegment, SegmentSpan } from '../metadata/types.ts'
import { batchesIn } from './batch-scanner.ts'
import type { ReadContext } from './context.ts'
import { corruptError, NotReadyError } from './failure.ts'
import { SegmentFile } from './segment-file.ts'

const ENTRY_BYTES = 34
/** Without a later abort, only a producer snapshot ends the search. It costs a download, so few are read. */
const SEGMENTS_PER_SNAPSHOT = 16

/** Checked batches of one segment, and their offsets. */
export interface BatchRange {
  readonly segment: RemoteSegment
  readonly bytes: Uint8Array
  readonly from: Offset
  readonly upTo: Offset
}

/**
 * Lists the aborted transactions with records in these batches, in marker order. A marker can be in any later segment,
 * remote or local. Batches without a transaction need no index.
 */
export async function findAborted(
  context: ReadContext,
  log: PartitionLog,
  range: BatchRange,
): Promise<readonly AbortedTransaction[]> {
  if (!batchesIn(range.bytes).some((batch) => batch.isTransactional)) return []
  for (;;) {
    const { localLogStartOffset } = log
    const aborted = await collect(context, log, range)
    // Local retention may have deleted a segment whose index was read neither remotely nor locally.
    if (log.localLogStartOffset !== localLogStartOffset) continue
    checkMarkers(context, range, aborted)
    return aborted
  }
}

async function collect(
  context: ReadContext,
  log: PartitionLog,
  range: BatchRange,
): Promise<AbortedTransaction[]> {
  const { from, upTo } = range
  const { localLogStartOffset } = log
  if (from < log.logStartOffset) throw new NotReadyError()
  const aborted: AbortedTransaction[] = []
  let count = 0
  for (const span of walkSpans(context, log, from, localLogStartOffset)) {
    if (!span.segment.isTransactionIndexEmpty) {
      const file = await SegmentFile.open(context, span.segment)
      for (const entry of entriesOf(context, await file.index('transaction'), span)) {
        if (entry.lastOffset >= from && entry.firstOffset < upTo) aborted.push(entry)
        if (entry.lastStableOffset >= upTo) return aborted
      }
    }
    if (++count % SEGMENTS_PER_SNAPSHOT !== 0 || !isWhole(span)) continue
    // An unreadable snapshot only makes the search longer.
    const stable = await readStableOffset(context, log, span.segment).catch(() => -1)
    if (stable >= upTo) return aborted
  }
  const local = await log.abortedTransactions(from, upTo)
  return aborted.concat(local.filter(({ lastOffset }) => lastOffset >= localLogStartOffset))
}

/** Yields spans that do not overlap. Throws `NotReadyError` at a missing segment, which could hold an abort marker. */
function* walkSpans(
  { index }: ReadContext,
  log: PartitionLog,
  from: Offset,
  to: Offset,
): Generator<SegmentSpan, void> {
  for (let at = from; at < to;) {
    const found = index.locate(log, at)
    if (found.kind === 'loading') throw new NotReadyError()
    const next = found.kind === 'gap' ? found.nextOffset : Math.min(found.span.endOffset + 1, to)
    if (found.kind === 'segment')
      yield { ...found.span, startOffset: at, endOffset: offset(next - 1) }
    at = offset(next)
  }
}

/** Returns the offset below which every transaction has ended by the end of this segment. */
async function readStableOffset(
  context: ReadContext,
  log: PartitionLog,
  segment: RemoteSegment,
): Promise<number> {
  const file = await SegmentFile.open(context, segment)
  const { buffer, byteLength, byteOffset } = await file.index('producerSnapshot')
  return context.cache.get(`${segment.segmentId} stable offset`, 0, async () =>
    log.tier
      .findOpenTransactions(new Uint8Array(buffer, byteOffset, byteLength))
      .reduce((lowest, at) => Math.min(lowest, at), segment.endOffset + 1),
  )
}

/** Yields the entries whose markers are in the span. The index has no checksum, so each entry must make sense. */
function* entriesOf(
  context: ReadContext,
  index: DataView,
  span: SegmentSpan,
): Generator<AbortedTransaction, void> {
  const { segment } = span
  let previous = segment.startOffset - 1
  for (let at = 0; at < index.byteLength; at += ENTRY_BYTES) {
    const entry = index.byteLength % ENTRY_BYTES === 0 ? entryAt(index, at) : undefined
    if (
      entry === undefined ||
      entry.lastOffset <= previous ||
      entry.lastOffset > segment.endOffset
    ) {
      context.cache.drop(segment.segmentId)
      throw corruptError(segment, 'The transaction index is corrupt')
    }
    previous = entry.lastOffset
    if (previous >= span.startOffset && previous <= span.endOffset) yield entry
  }
}

function entryAt(index: DataView, at: number): AbortedTransaction | undefined {
  const read = (position: number): number =>
    index.getInt32(at + position) * 2 ** 32 + index.getUint32(at + position + 4)
  const [id, first, last, stable] = [read(2), read(10), read(18), read(26)]
  if (
    index.getInt16(at) !== 0 ||
    ![id, first, last, stable].every((it) => Number.isSafeInteger(it) && it >= 0)
  )
    return undefined
  if (first > last || stable > last + 1) return undefined
  return {
    producerId: producerId(id),
    firstOffset: offset(first),
    lastOffset: offset(last),
    lastStableOffset: offset(stable),
  }
}

/** Compares the index with the batches, which have CRCs: each abort marker that ends records must have its entry. */
function checkMarkers(
  context: ReadContext,
  { bytes, segment }: BatchRange,
  aborted: readonly AbortedTransaction[],
): void {
  const byMarker = new Map(aborted.map((entry) => [entry.lastOffset, entry]))
  const firstOffsets = new Map<number, number>()
  for (const batch of batchesIn(bytes)) {
    if (!batch.isTransactional) continue
    const first = firstOffsets.get(batch.producerId)
    if (!batch.isControl) firstOffsets.set(batch.producerId, first ?? batch.baseOffset)
    if (!batch.isControl || first === undefined) continue
    firstOffsets.delete(batch.producerId)
    const marker = openRecords(batch, context.compression)
    if (!marker.next() || controlTypeOf(marker.key) !== CONTROL_ABORT) continue
    const entry = byMarker.get(batch.baseOffset)
    if (entry?.producerId === batch.producerId && entry.firstOffset <= first) continue
    throw corruptError(
      segment,
      `The transaction index lacks the abort marker at offset ${batch.baseOffset}`,
    )
  }
}
