/**
 * Reads ranges of a topic with plain Fetch requests, so that no group and no topic is created. A `Span` is the part
 * of a partition that is left to read. Reading ends by position, never by a count of records, because compaction,
 * markers and aborted transactions leave offsets without a record.
 */
import { BrokerError, sleep } from '@samsa/base'
import {
  ClientError,
  isRetriable,
  PartitionReader,
  type ReadResult,
  type TopicDescription,
  valueOf,
} from '@samsa/client'
import {
  type BatchView,
  CONTROL_ABORT,
  CONTROL_COMMIT,
  controlTypeOf,
  DECOMPRESSED_BYTES_MAX,
  decompressPayload,
  ensureValid,
  ErrorCode,
  RecordCursor,
} from '@samsa/protocol'
import {
  compileFilter,
  FILTER_LENGTH_MAX,
  type FilteredRecord,
  type RecordFilter,
} from '@samsa/serde/filter'
import type { OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import {
  boolean,
  type Fields,
  int64,
  integer,
  list,
  object,
  optional,
  type Shape,
  text,
} from '../frame/shape.ts'
import type { UserClients } from '../frame/user-clients.ts'
import { type Decoded, SchemaCodec } from './schema-codec.ts'
import type { OffsetRange, RecordKind, ScanProgress, Selection } from './types.ts'

export const FETCH_BYTES_MAX: number = 2 * 1024 * 1024
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024
/** A scan lets other requests run after this long. */
const SLICE_MS = 20
const STALL_MS_MAX = 10_000
const RETRY_MS = 200
const WARNINGS_MAX = 5

export const topicShape: Shape<string> = text(249, 1)
export const partitionShape: Shape<number> = integer(0, 2 ** 31 - 1)

export const selectionFields: Fields<Selection> = {
  topic: topicShape,
  partition: optional(partitionShape),
  fromOffset: optional(int64()),
  fromTimeMs: optional(integer()),
  ranges: optional(
    list(object<OffsetRange>({ partition: partitionShape, from: int64(), to: int64() }), 50_000),
  ),
  filter: optional(text(FILTER_LENGTH_MAX)),
  includesHidden: optional(boolean()),
}

/** Its key, value and headers are views of a Fetch response, which they keep in memory. */
export interface ScannedRecord extends FilteredRecord {
  readonly exactTimestamp: number | bigint
  readonly isLogAppendTime: boolean
  readonly kind: RecordKind
  readonly producerId: bigint | undefined
}

export interface Span {
  readonly partition: number
  from: number
  to: number
}

export interface ScanVisitor<Of extends Span> {
  /** Called with each batch that overlaps the span. Returns false to skip its records. */
  onBatch?(span: Of, batch: BatchView, kind: RecordKind): boolean
  /** Called with each matching record. Returns false to stop reading the span after it. */
  onRecord(span: Of, record: ScannedRecord): boolean
  /** Called after each batch, to copy or send the records before the next one is decompressed. */
  flush?(span: Of): Promise<void> | undefined
}

function createReader({ options }: UserClients): PartitionReader {
  return new PartitionReader({
    ...options.consumer,
    isolationLevel: 'read_committed',
    // By default a large response grows in steps, and each step costs a copy and more garbage.
    takeFetchBuffer: (sizeBytes) =>
      sizeBytes <= 2 * RESPONSE_BYTES_MAX ? Buffer.allocUnsafeSlow(sizeBytes) : undefined,
  })
}

export async function describeTopic(
  reader: Pick<PartitionReader, 'describeTopics'>,
  name: string,
): Promise<TopicDescription> {
  const outcome = (await reader.describeTopics([name])).get(name)!
  if (!outcome.ok && outcome.failure.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    throw new ProblemError('notFound', `Topic ${name} does not exist.`)
  return valueOf(outcome)
}

export function requirePartition({ name, partitions }: TopicDescription, partition: number): void {
  if (partition < partitions.length) return
  const message = `Topic ${name} has no partition ${partition}. Its last partition is ${partitions.length - 1}.`
  throw new ProblemError('notFound', message, 'partition')
}

export class TopicScan {
  readonly codec: SchemaCodec
  readonly filter: RecordFilter
  readonly hasFilter: boolean
  topic!: TopicDescription
  heldBack = 0
  bytes = 0
  records = 0
  readonly #context: OperationContext
  readonly #selection: Selection
  readonly #reader: PartitionReader
  readonly #warnings = new Map<string, string>()
  /** The last stable offsets. Only below them does a broker report which transactions were aborted. */
  readonly #stableEnds = new Map<number, number>()
  #offsets = 0
  #sliceEndMs = 0
  #stalledSinceMs: number | undefined

  constructor(selection: Selection, context: OperationContext) {
    const { filter = '' } = selection
    const compiled = compileFilter(filter)
    if (!compiled.ok) {
      const { message, start } = compiled.failure
      throw new ProblemError(
        'invalid',
        `Invalid search at character ${start + 1}: ${message}.`,
        'filter',
      )
    }
    this.filter = compiled.value
    this.hasFilter = filter.trim() !== ''
    this.codec = new SchemaCodec(context)
    this.#context = context
    this.#selection = selection
    this.#reader = context.kafka.own(createReader)
  }

  get warnings(): readonly string[] {
    return [...this.#warnings.values()]
  }

  /** Returns a span for each selected partition that has a leader, even an empty one. */
  async open(endsAtStable: boolean = !this.#selection.includesHidden): Promise<Span[]> {
    const { topic, partition: only, fromOffset, fromTimeMs, ranges } = this.#selection
    this.topic = await describeTopic(this.#reader, topic)
    if (only !== undefined) requirePartition(this.topic, only)
    const rangeOf = ranges && new Map(ranges.map((range) => [range.partition, range]))
    const selected = this.topic.partitions.filter(
      ({ partition }) => partition === (only ?? partition) && rangeOf?.has(partition) !== false,
    )
    const offline = selected
      .filter(({ leaderId }) => leaderId < 0)
      .map(({ partition }) => partition)
    if (offline.length > 0) {
      const message = `These partitions have no leader, so their records are missing: ${offline.join(', ')}.`
      if (offline.length === selected.length) throw new ProblemError('unavailable', message)
      this.warn('offline', message)
    }
    const online = selected
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partition }) => ({ topic, partition }))
    const [starts, stableEnds, atTime] = await Promise.all([
      this.#reader.offsets(online, 'earliest'),
      this.#reader.offsets(online, 'latest'),
      fromTimeMs === undefined
        ? undefined
        : this.#reader.offsets(online, fromTimeMs, 'read_uncommitted'),
    ])
    const ends = await this.#reader.offsets(online, 'latest', 'read_uncommitted')
    // On a busy topic the ends differ by new records alone, which the second look at the stable ends rules out.
    const isBehind = endsAtStable && ends.some((end, index) => end > stableEnds[index]!)
    const stable = isBehind ? await this.#reader.offsets(online, 'latest') : stableEnds
    const spans = online.map(({ partition }, index): Span => {
      const range = rangeOf?.get(partition)
      const end = (endsAtStable ? stable : ends)[index]!
      const to = Math.min(end, Number(range?.to ?? end))
      const timed = atTime?.[index] === -1 ? to : (atTime?.[index] ?? 0)
      const from = Math.max(
        starts[index]!,
        timed,
        Number(fromOffset ?? 0),
        Number(range?.from ?? 0),
      )
      this.#stableEnds.set(partition, endsAtStable ? Infinity : stable[index]!)
      this.heldBack += Math.max(0, ends[index]! - end)
      return { partition, from: Math.min(from, to), to }
    })
    this.#offsets = countOffsets(spans)
    return spans
  }

  describeProgress(rest: readonly Span[]): ScanProgress {
    const fraction = this.#offsets === 0 ? 1 : 1 - countOffsets(rest) / this.#offsets
    return { bytes: this.bytes, records: this.records, fraction, warnings: this.warnings }
  }

  /** Keeps the first warning about each subject. */
  warn(subject: string, message: string): void {
    if (this.#warnings.size < WARNINGS_MAX && !this.#warnings.has(subject))
      this.#warnings.set(subject, message)
  }

  /** Finds the current leaders and partitions. Rejects if the topic was deleted. */
  async refresh(): Promise<void> {
    const topic = await describeTopic(this.#reader, this.topic.name)
    if (topic.topicId !== this.topic.topicId)
      throw new ProblemError(
        'conflict',
        `Topic ${topic.name} was deleted and created again. Read it again.`,
      )
    this.topic = topic
  }

  /**
   * Fetches once from each leader, and advances the spans past what was read. Returns whether a span with the end
   * Infinity has more to read already.
   */
  async step<Of extends Span>(
    spans: readonly Of[],
    visitor: ScanVisitor<Of>,
    bytesMax: number = FETCH_BYTES_MAX,
  ): Promise<boolean> {
    const { clock } = this.#context.service.doors
    const { name: topic, partitions } = this.topic
    const isUnstable = ({ partition, from }: Span): boolean =>
      from >= (this.#stableEnds.get(partition) ?? Infinity)
    const groups = Map.groupBy(
      spans,
      (span) => `${partitions[span.partition]!.leaderId} ${isUnstable(span)}`,
    )
    const fetched = await Promise.all(
      [...groups.values()].map(async (group) => {
        const isOpen = isUnstable(group[0]!)
        const results = await this.#fetch(group, isOpen, bytesMax)
        return group.map((span, index) => ({ span, isOpen, result: results[index] }))
      }),
    )
    let failure: ClientError | undefined
    let [isWaiting, isAdvanced, hasMore] = [false, false, false]
    for (const { span, isOpen, result } of fetched.flat()) {
      const { from } = span
      if (result?.error?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) await this.#clamp(span)
      else if (result?.error !== undefined && !isRetriable(result.error)) throw result.error
      else if (result?.error !== undefined) failure = result.error
      else if (result !== undefined) {
        await this.#visit(span, result.batches(), isOpen, visitor)
        hasMore ||= span.from < result.endOffset
      }
      isAdvanced ||= span.from > from || span.from >= span.to
      isWaiting ||= span.to !== Infinity
    }
    if (failure === undefined && (isAdvanced || !(isWaiting || hasMore)))
      this.#stalledSinceMs = undefined
    else {
      this.#stalledSinceMs ??= clock.monotonicMs()
      if (clock.monotonicMs() - this.#stalledSinceMs > STALL_MS_MAX)
        throw (
          failure ??
          new ProblemError(
            'unavailable',
            `The brokers return no records of topic ${topic} below its end offsets. A quota may be throttling the console.`,
          )
        )
      await sleep(clock, RETRY_MS, this.#context.signal)
      await this.refresh()
    }
    return hasMore
  }

  /** Reads the spans to their ends, one partition after another. `afterStep` returns false to stop early. */
  async readAll(
    spans: readonly Span[],
    visitor: ScanVisitor<Span>,
    afterStep: () => Promise<boolean>,
  ): Promise<void> {
    for (const span of spans) {
      while (span.from < span.to && !this.#context.signal.aborted) {
        await this.step([span], visitor)
        if (!(await afterStep())) return
      }
    }
  }

  /** The spans have one leader. A failure that a retry may fix is returned as each span's result. */
  async #fetch(
    spans: readonly Span[],
    isOpen: boolean,
    partitionBytesMax: number,
  ): Promise<readonly (ReadResult | undefined)[]> {
    const { name: topic, topicId, partitions } = this.topic
    const { leaderId, partition } = partitions[spans[0]!.partition]!
    const targets = spans.map((span) => ({
      topic,
      topicId,
      partition: span.partition,
      offset: span.from,
      lastEpoch: -1,
    }))
    try {
      if (leaderId < 0)
        throw new ClientError('CLIENT_TIMED_OUT', `partition ${topic}-${partition} has no leader.`)
      // Any wait selects the connection for fetching, so that offset lookups do not queue behind large responses.
      return await this.#reader.fetch(leaderId, targets, 1, {
        isolationLevel: isOpen ? 'read_uncommitted' : 'read_committed',
        partitionBytesMax,
        responseBytesMax: RESPONSE_BYTES_MAX,
      })
    } catch (error) {
      if (!isRetriable(error)) throw error
      return spans.map(() => ({ error }))
    }
  }

  /** Moves a span into the log, after retention or a truncation has removed its next offset. */
  async #clamp(span: Span): Promise<void> {
    const partitions = [{ topic: this.topic.name, partition: span.partition }]
    const [start] = await this.#reader.offsets(partitions, 'earliest')
    const [end] = await this.#reader.offsets(partitions, 'latest', 'read_uncommitted')
    if (span.from < start!) span.from = Math.min(start!, span.to)
    else if (span.from > end!) span.from = span.to === Infinity ? end! : span.to
  }

  async #visit<Of extends Span>(
    span: Of,
    batches: Iterable<{ readonly batch: BatchView; readonly isAborted: boolean }>,
    isOpen: boolean,
    visitor: ScanVisitor<Of>,
  ): Promise<void> {
    const {
      signal,
      service: {
        doors: { clock },
      },
    } = this.#context
    for (const { batch, isAborted } of batches) {
      if (batch.nextOffset <= span.from) continue
      if (batch.baseOffset >= span.to) span.from = span.to
      if (span.from >= span.to || signal.aborted) return
      const ordinary = isOpen && batch.isTransactional ? 'open' : 'record'
      const kind = batch.isControl ? 'control' : isAborted ? 'aborted' : ordinary
      this.bytes += batch.sizeBytes
      const isWanted =
        visitor.onBatch?.(span, batch, kind) !== false &&
        (kind === 'record' || this.#selection.includesHidden === true)
      const goesOn = !isWanted || (await this.#visitBatch(span, batch, kind, visitor))
      if (goesOn) span.from = Math.min(batch.nextOffset, span.to)
      await visitor.flush?.(span)
      if (!goesOn) return
      if (clock.monotonicMs() > this.#sliceEndMs) {
        await new Promise<void>((resolve) => clock.endOfTurn(resolve))
        this.#sliceEndMs = clock.monotonicMs() + SLICE_MS
      }
    }
  }

  async #visitBatch<Of extends Span>(
    span: Of,
    batch: BatchView,
    kind: RecordKind,
    visitor: ScanVisitor<Of>,
  ): Promise<boolean> {
    const { tools } = this.#context.kafka.options.consumer
    const { matches, readsKey, readsValue } = this.filter
    const [topic, { partition }, { isLogAppendTime }] = [this.topic.name, span, batch]
    const producerId = batch.isTransactional ? batch.producerIdWide : undefined
    try {
      ensureValid(batch, tools.checksum)
      const { buffer, byteOffset, length } = decompressPayload(
        batch,
        tools.compression,
        DECOMPRESSED_BYTES_MAX,
      )
      // A record needs several views, and those of a plain array cost less than those of a Buffer.
      const cursor = new RecordCursor().begin(batch, new Uint8Array(buffer, byteOffset, length))
      while (cursor.next()) {
        const { offset } = cursor
        if (offset < span.from) continue
        if (offset >= span.to) break
        const { timestamp, exactTimestamp, key, value, headers } = cursor
        const record: ScannedRecord = {
          topic,
          partition,
          offset,
          timestamp,
          exactTimestamp,
          isLogAppendTime,
          key,
          value,
          headers,
          producerId,
          kind: kind === 'control' ? markerKindOf(key) : kind,
        }
        this.records++
        let compared = record
        if (kind !== 'control') {
          const ofKey = readsKey ? this.codec.decode(record, 'key') : undefined
          if (ofKey)
            compared = this.#replace(
              compared,
              'key',
              ofKey instanceof Promise ? await ofKey : ofKey,
            )
          const ofValue = readsValue ? this.codec.decode(record, 'value') : undefined
          if (ofValue)
            compared = this.#replace(
              compared,
              'value',
              ofValue instanceof Promise ? await ofValue : ofValue,
            )
        }
        span.from = offset + 1
        if (matches(compared) && !visitor.onRecord(span, record)) return false
      }
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const offsets = `${batch.baseOffset} to ${batch.lastOffset} of partition ${partition}`
      this.warn(offsets, `Offsets ${offsets} cannot be read, and are left out: ${error.message}`)
    }
    return true
  }

  #replace(
    record: ScannedRecord,
    part: 'key' | 'value',
    { json, problem }: Decoded,
  ): ScannedRecord {
    if (json !== undefined) return { ...record, [part]: Buffer.from(json) }
    this.warn(
      'decoding',
      `Some records were searched as bytes, because they cannot be decoded. ${problem}`,
    )
    return record
  }
}

function markerKindOf(key: Uint8Array | null): RecordKind {
  const type = controlTypeOf(key)
  return type === CONTROL_COMMIT ? 'commit' : type === CONTROL_ABORT ? 'abort' : 'control'
}

export function countOffsets(spans: readonly Span[]): number {
  return spans.reduce((sum, { from, to }) => sum + to - from, 0)
}
