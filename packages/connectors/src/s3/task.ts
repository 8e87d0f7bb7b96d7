import { forEachLimited } from '@samsa/base'
import {
  DataError,
  type RecordPosition,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@samsa/connect/api'
import { type ObjectWriter, ObjectStoreError, PART_BYTES_MIN } from '@samsa/object-store'
import { isTolerant } from '../sinks/records.ts'
import type { Format } from './format.ts'
import type { S3Config } from './keys.table.ts'
import { compileLayout, type Layout } from './layout.ts'
import { OpenObject } from './open-object.ts'
import { compileSchemaCheck } from './schema-changes.ts'

const CONCURRENT_UPLOADS_MAX = 8

/**
 * A span is a run of records of one Kafka partition whose S3 objects are all closed together. Offsets are committed
 * only between spans, and no span depends on the one before it, so a replay divides the records in the same way.
 */
interface Span {
  readonly firstOffset: number
  readonly firstTimeMs: number
  /** When the S3 sink's time-based rotation closes the partition's open objects, in wall-clock time, or Infinity. */
  readonly endsAtMs: number
  /** The S3 objects that are not uploaded yet, by directory. */
  readonly objects: Map<string, OpenObject>
  recordsCount: number
}

interface PartitionState {
  /** The offset after the last record that the S3 sink has buffered or skipped in this partition. */
  nextOffset: number
  open: Span | undefined
  /** The partition's groups of S3 objects that are closed and wait for upload, oldest first. */
  sealed: Span[]
}

const idOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export function translateStoreError(error: unknown): never {
  const isRetriable = error instanceof ObjectStoreError && error.isRetriable
  throw isRetriable ? new RetriableError(error.message, { cause: error }) : error
}

export class S3Task implements SinkTask {
  readonly #context: SinkContext<S3Config>
  readonly #store: ObjectWriter
  readonly #format: Format
  readonly #layout: Layout
  readonly #fits: ReturnType<typeof compileSchemaCheck>
  readonly #partitions = new Map<string, PartitionState>()
  #hasWarnedOfMemory = false
  /** Set after a failed upload, when the worker redelivers a batch whose records are already buffered. */
  #isRepeating = false

  constructor(context: SinkContext<S3Config>, store: ObjectWriter, format: Format) {
    this.#context = context
    this.#store = store
    this.#format = format
    this.#layout = compileLayout(context.config, format.extension)
    this.#fits = compileSchemaCheck(context.config['schema.compatibility'])
  }

  open(partitions: readonly TopicPartition[]): void {
    for (const each of partitions)
      this.#partitions.set(idOf(each), { nextOffset: 0, open: undefined, sealed: [] })
  }

  async write(records: readonly SinkRecord[]): Promise<void> {
    const nowMs = Date.now()
    for (const state of this.#partitions.values())
      if (state.open !== undefined && nowMs >= state.open.endsAtMs) seal(state)
    for (const record of records) {
      const state = this.#partitions.get(idOf(record.origin))!
      if (record.origin.offset < state.nextOffset) {
        if (this.#isRepeating) continue
        // The record's offset was consumed before, although this is not a retry, so the Kafka partition was truncated
        // or recreated. The open S3 objects are closed, and the record starts a new one.
        seal(state)
      }
      state.nextOffset = record.origin.offset + 1
      if (record.value === null) {
        this.#skipTombstone(record)
        continue
      }
      try {
        this.#append(state, record, nowMs)
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        this.#context.reject(record, error)
      }
    }
    this.#isRepeating = true
    await this.#upload().catch(translateStoreError)
    this.#isRepeating = false
  }

  flush(offsets: readonly RecordPosition[]): readonly RecordPosition[] {
    return offsets.map((position) => {
      const state = this.#partitions.get(idOf(position))
      const pending = state?.sealed[0] ?? state?.open
      return { ...position, offset: Math.min(position.offset, pending?.firstOffset ?? Infinity) }
    })
  }

  async close(partitions: readonly TopicPartition[]): Promise<void> {
    const spans = partitions.flatMap((each) => {
      const state = this.#partitions.get(idOf(each))
      this.#partitions.delete(idOf(each))
      return [...(state?.sealed ?? []), ...(state?.open === undefined ? [] : [state.open])]
    })
    await forEachLimited(listObjects(spans), CONCURRENT_UPLOADS_MAX, (object) =>
      object.abort(),
    ).catch((error: Error) =>
      this.#context.logger.log('warn', `failed to abort a multipart upload: ${error.message}`),
    )
  }

  stop(): void {
    this.#store.close()
  }

  #skipTombstone(record: SinkRecord): void {
    const { config, properties } = this.#context
    const subject = `The record at ${idOf(record.origin)} offset ${record.origin.offset} has a null value.`
    if (config['behavior.on.null.values'] === 'fail')
      throw new DataError(`${subject} To skip tombstones, set behavior.on.null.values=ignore.`)
    const hasDeadLetters = isTolerant(properties) && properties['errors.deadletterqueue.topic.name']
    if (hasDeadLetters && config['report.null.values.to.dlq'])
      this.#context.reject(record, new DataError(subject))
  }

  /** Adds a record to its S3 object. Steps that can throw `DataError` come first, so a bad record changes nothing. */
  #append(state: PartitionState, record: SinkRecord, nowMs: number): void {
    const { config } = this.#context
    const timeMs = this.#layout.timeOf(record, nowMs)
    const directory = this.#layout.directoryOf(record, timeMs)
    const { open } = state
    let span = open && this.#belongsTo(open, record, directory, timeMs) ? open : undefined
    let object = span?.objects.get(directory)
    const schema = object === undefined ? record.valueSchema : object.schema
    const encoded = this.#format.encode(record.value, schema)
    object ??= new OpenObject(this.#layout.keyOf(directory, record), schema, this.#format)
    if (span === undefined) {
      seal(state)
      const intervalMs = config['rotate.interval.ms']
      const expiresAtMs =
        this.#layout.usesWallclock && intervalMs > 0 ? nowMs + intervalMs : Infinity
      state.open = span = {
        firstOffset: record.origin.offset,
        firstTimeMs: timeMs,
        endsAtMs: Math.min(expiresAtMs, this.#layout.nextRotationMs(nowMs)),
        objects: new Map(),
        recordsCount: 0,
      }
    }
    span.objects.set(directory, object)
    object.append(encoded)
    if (++span.recordsCount >= config['flush.size']) seal(state)
  }

  #belongsTo(span: Span, record: SinkRecord, directory: string, timeMs: number): boolean {
    const { config } = this.#context
    const { 'rotate.interval.ms': intervalMs, 'partitioner.max.open.files': objectsMax } = config
    if (intervalMs > 0 && timeMs - span.firstTimeMs >= intervalMs) return false
    const object = span.objects.get(directory)
    if (object !== undefined) return this.#fits(record.valueSchema, object.schema)
    if (intervalMs > 0 && this.#layout.isByTime && config['rotate.file.on.partition.change'])
      return false
    return objectsMax <= 0 || span.objects.size < objectsMax
  }

  async #upload(): Promise<void> {
    const { config, logger } = this.#context
    await this.#uploadSealed()
    await this.#uploadParts(config['s3.part.size'])
    if (this.#countExcessBytes() <= 0) return
    // `samsa.s3.buffer.bytes` is exceeded. First upload multipart parts smaller than `s3.part.size` to free memory.
    // Closing S3 objects early is the last resort, because a crash could then duplicate records.
    await this.#uploadParts(PART_BYTES_MIN)
    let excessBytes = this.#countExcessBytes()
    if (excessBytes <= 0) return
    if (!this.#hasWarnedOfMemory)
      logger.log(
        'warn',
        'uploading objects early because samsa.s3.buffer.bytes is used up, so a crash may duplicate records: raise it, or lower flush.size',
      )
    this.#hasWarnedOfMemory = true
    const sized = [...this.#partitions.values()].map((state) => ({
      state,
      sizeBytes: measure(state.open),
    }))
    for (const { state, sizeBytes } of sized.toSorted((a, b) => b.sizeBytes - a.sizeBytes)) {
      if (excessBytes <= 0) break
      seal(state)
      excessBytes -= sizeBytes
    }
    await this.#uploadSealed()
  }

  #countExcessBytes(): number {
    let excessBytes = -this.#context.config['samsa.s3.buffer.bytes']
    for (const { open } of this.#partitions.values()) excessBytes += measure(open)
    return excessBytes
  }

  async #uploadParts(sizeBytesMin: number): Promise<void> {
    const spans = [...this.#partitions.values()].flatMap(({ open }) => open ?? [])
    const full = listObjects(spans).filter(({ readyBytes }) => readyBytes >= sizeBytesMin)
    await forEachLimited(full, CONCURRENT_UPLOADS_MAX, (object) => object.uploadPart(this.#store))
  }

  async #uploadSealed(): Promise<void> {
    const states = [...this.#partitions.values()].filter(({ sealed }) => sealed.length > 0)
    const pending = states
      .flatMap(({ sealed }) => sealed)
      .flatMap(({ objects }) => [...objects.keys()].map((directory) => ({ objects, directory })))
    try {
      await forEachLimited(pending, CONCURRENT_UPLOADS_MAX, async ({ objects, directory }) => {
        await objects.get(directory)!.complete(this.#store)
        objects.delete(directory)
      })
    } finally {
      for (const state of states)
        state.sealed = state.sealed.filter(({ objects }) => objects.size > 0)
    }
  }
}

function seal(state: PartitionState): void {
  if (state.open === undefined) return
  for (const object of state.open.objects.values()) object.seal()
  state.sealed.push(state.open)
  state.open = undefined
}

function listObjects(spans: readonly Span[]): OpenObject[] {
  return spans.flatMap(({ objects }) => [...objects.values()])
}

function measure(span: Span | undefined): number {
  let sizeBytes = 0
  for (const object of span?.objects.values() ?? []) sizeBytes += object.memoryBytes
  return sizeBytes
}
