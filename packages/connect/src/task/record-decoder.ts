import type { ConsumedRecord } from '@samsa/client'
import {
  type Header,
  type RecordPosition,
  RetriableError,
  type SinkRecord,
  type TypedValue,
} from '../api/index.ts'
import type { DeadLetters } from './dead-letters.ts'
import type { ErrorPolicy, FailureSite } from './error-policy.ts'
import {
  allReady,
  createConverterStep,
  createTransformSteps,
  type RecordWork,
  type Step,
  whenReady,
} from './steps.ts'
import type { TaskScope } from './task-scope.ts'

interface Work extends RecordWork {
  consumed: ConsumedRecord
  /** The record that the converters fill in, before any transform. */
  decoded: { -readonly [Name in keyof SinkRecord]: SinkRecord[Name] }
  /** The previous record of the batch. Its decoded headers are reused if this record's headers have the same bytes. */
  previous: Work | undefined
}

const NO_HEADERS: readonly Header[] = []
const utf8 = new TextDecoder()

function setKey({ decoded }: Work, { value, schema }: TypedValue): void {
  decoded.key = value
  decoded.keySchema = schema
}

function setValue({ decoded }: Work, { value, schema }: TypedValue): void {
  decoded.value = value
  decoded.valueSchema = schema
}

function setHeaders({ consumed, decoded }: Work, values: readonly TypedValue[]): void {
  decoded.headers = values.map(({ value, schema }, index) => ({
    key: utf8.decode(consumed.headers[index]!.key),
    value,
    schema,
  }))
}

/** Returns the previous record's headers if they were decoded from the same bytes. */
function findDecodedHeaders({ consumed, previous }: Work): readonly Header[] | undefined {
  if (previous?.consumed.topic !== consumed.topic) return undefined
  const { headers } = previous.decoded
  if (headers?.length !== consumed.headers.length) return undefined
  const isSame = previous.consumed.headers.every(({ key, value }, index) => {
    const other = consumed.headers[index]!
    return isSameBytes(key, other.key) && isSameBytes(value, other.value)
  })
  return isSame ? headers : undefined
}

/** For a few bytes, a loop is faster than `Buffer.compare`. */
function isSameBytes(left: Uint8Array | null, right: Uint8Array | null): boolean {
  if (left === null || right === null) return left === right
  if (left.length !== right.length) return false
  for (let index = 0; index < left.length; index++) if (left[index] !== right[index]) return false
  return true
}

/** Passes Kafka's records through the converters and transforms, and handles those that fail. */
export class RecordDecoder {
  readonly #scope: TaskScope
  readonly #policy: ErrorPolicy
  readonly #deadLetters: DeadLetters | undefined
  readonly #steps: readonly Step<Work>[]
  /** The original bytes of the records that the sink still holds, for dead letters. */
  readonly #originals = new WeakMap<RecordPosition, ConsumedRecord>()
  readonly #rejected = new WeakSet<RecordPosition>()

  constructor(scope: TaskScope, policy: ErrorPolicy, deadLetters: DeadLetters | undefined) {
    this.#scope = scope
    this.#policy = policy
    this.#deadLetters = deadLetters
    this.#steps = [
      createConverterStep<Work>(scope, 'key', (converter, work) =>
        whenReady(converter.decode(work.consumed.topic, work.consumed.key), work, setKey),
      ),
      createConverterStep<Work>(scope, 'value', (converter, work) =>
        whenReady(converter.decode(work.consumed.topic, work.consumed.value), work, setValue),
      ),
      createConverterStep<Work>(scope, 'header', (converter, work) => {
        const { topic, headers } = work.consumed
        if (headers.length === 0) return undefined
        const known = findDecodedHeaders(work)
        if (known !== undefined) return void (work.decoded.headers = known)
        const values = headers.map(({ value }) => converter.decode(topic, value))
        return whenReady(allReady(values), work, setHeaders)
      }),
      ...createTransformSteps(scope),
    ]
  }

  async decode(batch: readonly ConsumedRecord[]): Promise<readonly SinkRecord[]> {
    const { counts } = this.#scope
    const records: SinkRecord[] = []
    counts.read += batch.length
    let previous: Work | undefined
    for (const consumed of batch) {
      const decoded = createEmptyRecord(consumed)
      const work: Work = { consumed, decoded, record: decoded, isFiltered: false, previous }
      previous = work
      let isSkipped = false
      for (const step of this.#steps) {
        try {
          const pending = step.run(work)
          if (pending !== undefined) await pending
        } catch (error) {
          const failure = await this.#policy.retry(error, () => step.run(work))
          isSkipped = failure !== undefined
          if (failure !== undefined) this.#skip(decoded.origin, consumed, step, failure.error)
        }
        if (isSkipped || work.isFiltered) break
      }
      if (work.isFiltered) counts.filtered++
      if (isSkipped || work.isFiltered) continue
      const { origin } = decoded
      const record = work.record as SinkRecord
      records.push(record.origin === origin ? record : { ...record, origin })
      if (this.#deadLetters !== undefined) this.#originals.set(origin, consumed)
    }
    return records
  }

  /** Handles a record that the sink rejects. Returns false if it was rejected before, as in a repeated write. */
  reject({ origin }: SinkRecord, name: string, error: Error): boolean {
    if (this.#rejected.has(origin)) return false
    const original = this.#originals.get(origin)
    if (original === undefined && this.#deadLetters !== undefined) {
      throw new TypeError('reject needs a record that was passed to write.', { cause: error })
    }
    this.#skip(origin, original, { stage: 'TASK_PUT', name }, error)
    this.#rejected.add(origin)
    return true
  }

  #skip(
    { topic, partition, offset }: RecordPosition,
    original: ConsumedRecord | undefined,
    site: FailureSite,
    error: unknown,
  ): void {
    // As in Apache Kafka, a bad record becomes a dead letter even if it fails the task.
    if (original !== undefined && !(error instanceof RetriableError))
      this.#deadLetters?.add(original, site, error)
    this.#policy.skip({
      site,
      error,
      subject: `the record at ${topic}-${partition} offset ${offset}`,
    })
  }
}

function createEmptyRecord({ topic, partition, offset, timestamp }: ConsumedRecord): SinkRecord {
  return {
    topic,
    partition,
    key: null,
    keySchema: undefined,
    value: null,
    valueSchema: undefined,
    timestamp: timestamp < 0 ? undefined : timestamp,
    headers: NO_HEADERS,
    origin: { topic, partition, offset },
  }
}
