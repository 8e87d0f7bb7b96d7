import { sleep } from '@samsa/base'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { integer, object, oneOf } from '../frame/shape.ts'
import { RecordMerge } from './record-merge.ts'
import { viewRecord } from './record-view.ts'
import {
  type ScannedRecord,
  type ScanVisitor,
  selectionFields,
  type Span,
  TopicScan,
} from './topic-scan.ts'
import type { ReadEvent, ReadInput, RecordContract, RecordView } from './types.ts'

export const EVENT_INTERVAL_MS = 250
/** A search pauses at these limits, and the user can continue it. */
const SEARCH_MS_MAX = 60_000
const SEARCH_BYTES_MAX = 8 * 1024 ** 3
/** A live tail starts after this long, even if the search for earlier matches has not ended. */
const BEFORE_TAIL_MS_MAX = 2000
/** More rows than this in each event could not be read by anyone, and would only slow the page. */
const TAIL_ROWS_MAX = 50
const TAIL_PENDING_BYTES_MAX = 4 * 1024 * 1024
const METADATA_MS = 10_000

type Emit = (event: ReadEvent) => Promise<void>

export const readRecords: Operation<RecordContract['records.read']> = {
  kind: 'stream',
  input: object<ReadInput>({
    ...selectionFields,
    order: oneOf('newest', 'oldest', 'live'),
    limit: integer(1, 500),
  }),
  async run(input, context, emit) {
    const scan = new TopicScan(input, context)
    // A tail waits for each transaction's outcome, because it cannot relabel a row that it has sent.
    const spans = await scan.open(input.order === 'live' || !input.includesHidden)
    await readPage(scan, spans, input, context, emit)
    if (input.order === 'live') await followTail(scan, spans, input, context, emit)
  },
}

async function readPage(
  scan: TopicScan,
  spans: readonly Span[],
  { order, limit }: ReadInput,
  { service, signal }: OperationContext,
  emit: Emit,
): Promise<void> {
  const { clock } = service.doors
  const merge = new RecordMerge(scan, spans, order !== 'oldest', limit)
  const deadlineMs = clock.monotonicMs() + (order === 'live' ? BEFORE_TAIL_MS_MAX : SEARCH_MS_MAX)
  let dueMs = clock.monotonicMs() + EVENT_INTERVAL_MS
  let wanted = limit
  const rows: RecordView[] = []
  while (!signal.aborted) {
    const taken = merge.take(wanted)
    rows.push(...taken)
    wanted -= taken.length
    const { rest } = merge
    const nowMs = clock.monotonicMs()
    const isLast =
      wanted === 0 || rest.length === 0 || nowMs > deadlineMs || scan.bytes > SEARCH_BYTES_MAX
    if (isLast || nowMs >= dueMs) {
      dueMs = nowMs + EVENT_INTERVAL_MS
      await emit({
        kind: 'page',
        rows: rows.splice(0),
        rest: rest.map(({ partition, from, to }) => ({
          partition,
          from: String(from),
          to: String(to),
        })),
        progress: scan.describeProgress(rest),
        partitionCount: scan.topic.partitions.length,
        heldBack: scan.heldBack,
        texts: scan.filter.texts,
      })
    }
    if (isLast) return
    await merge.read()
  }
}

interface TailSpan extends Span {
  /** The largest timestamp so far. Sorting by it keeps a partition's records in offset order. */
  reachedMs: number
}

/** Keeps the newest matches since the last event. */
class TailBuffer implements ScanVisitor<TailSpan> {
  matched = 0
  readonly #scan: TopicScan
  #entries: { readonly rank: number; record: ScannedRecord | RecordView }[] = []
  #pendingBytes = 0

  constructor(scan: TopicScan) {
    this.#scan = scan
  }

  onRecord(span: TailSpan, record: ScannedRecord): boolean {
    this.matched++
    this.#pendingBytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
    span.reachedMs = Math.max(span.reachedMs, record.timestamp)
    if (this.#entries.push({ rank: span.reachedMs, record }) >= 8 * TAIL_ROWS_MAX) this.#trim()
    return true
  }

  flush(): Promise<void> | undefined {
    return this.#pendingBytes > TAIL_PENDING_BYTES_MAX ? this.#copyRows() : undefined
  }

  async take(): Promise<{ rows: RecordView[]; matched: number }> {
    await this.#copyRows()
    const taken = {
      rows: this.#entries
        .splice(0)
        .map(({ record }) => record as RecordView)
        .toReversed(),
      matched: this.matched,
    }
    this.matched = 0
    return taken
  }

  #trim(): void {
    this.#entries = this.#entries
      .toSorted((one, other) => one.rank - other.rank)
      .slice(-TAIL_ROWS_MAX)
  }

  async #copyRows(): Promise<void> {
    this.#trim()
    this.#pendingBytes = 0
    for (const entry of this.#entries)
      if ('topic' in entry.record)
        entry.record = await viewRecord(entry.record, 'row', this.#scan.codec)
  }
}

/** Polls instead of waiting at the broker, so that all of a user's views can share one connection. */
async function followTail(
  scan: TopicScan,
  read: readonly Span[],
  input: ReadInput,
  { service, signal }: OperationContext,
  emit: Emit,
): Promise<void> {
  const { clock } = service.doors
  const follow = (partition: number, from: number): TailSpan => ({
    partition,
    from,
    to: Infinity,
    reachedMs: -1,
  })
  const spans = read.map(({ partition, to }) => follow(partition, to))
  const buffer = new TailBuffer(scan)
  let partitionCount = scan.topic.partitions.length
  let [sentMs, refreshedMs] = [clock.monotonicMs(), clock.monotonicMs()]
  while (!signal.aborted) {
    const hasMore = await scan.step(spans, buffer)
    // A full response leaves out the last partitions of the request, so each takes its turn at the front.
    spans.push(spans.shift()!)
    if (!hasMore) await sleep(clock, sentMs + EVENT_INTERVAL_MS - clock.monotonicMs(), signal)
    const nowMs = clock.monotonicMs()
    if (hasMore && nowMs < sentMs + EVENT_INTERVAL_MS) continue
    await emit({
      kind: 'tail',
      ...(await buffer.take()),
      elapsedMs: nowMs - sentMs,
      warnings: scan.warnings,
    })
    sentMs = nowMs
    if (nowMs < refreshedMs + METADATA_MS) continue
    refreshedMs = nowMs
    scan.codec.reset()
    await scan.refresh()
    if (input.partition !== undefined) continue
    while (partitionCount < scan.topic.partitions.length) spans.push(follow(partitionCount++, 0))
  }
}
