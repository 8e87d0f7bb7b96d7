import type { ProducerHeader, ProducerRecord } from '@samsa/client'
import type { ConnectRecord } from '../api/index.ts'
import type { ErrorPolicy } from './error-policy.ts'
import {
  allReady,
  createConverterStep,
  createTransformSteps,
  type RecordWork,
  type Step,
  whenReady,
} from './steps.ts'
import type { TaskScope } from './task-scope.ts'

/** An estimate of the memory that a record needs besides its bytes. */
const RECORD_OVERHEAD_BYTES = 200
const BYTE_ARRAY_CONVERTER = 'org.apache.kafka.connect.converters.ByteArrayConverter'

export interface EncodedBatch {
  readonly records: readonly ProducerRecord[]
  /** Each encoded record's index in the source's batch, which differs once records are filtered out or skipped. */
  readonly indexes: readonly number[]
  readonly bytes: number
}

interface Work extends RecordWork {
  key: Uint8Array | null
  value: Uint8Array | null
  headers: readonly ProducerHeader[] | undefined
  /** The most recently encoded headers, kept because the records of a batch often share one array of headers. */
  lastHeaders:
    | { readonly record: ConnectRecord; readonly encoded: readonly ProducerHeader[] }
    | undefined
}

const setKey = (work: Work, bytes: Uint8Array | null): void => void (work.key = bytes)
const setValue = (work: Work, bytes: Uint8Array | null): void => void (work.value = bytes)
const setHeaders = (work: Work, values: readonly (Uint8Array | null)[]): void => {
  const { record } = work
  work.headers = record.headers!.map(({ key }, index) => ({
    key: Buffer.from(key),
    value: values[index]!,
  }))
  work.lastHeaders = { record, encoded: work.headers }
}

/** Passes a source's records through the transforms and converters. */
export class RecordEncoder {
  readonly #scope: TaskScope
  readonly #policy: ErrorPolicy
  readonly #steps: readonly Step<Work>[]

  constructor(scope: TaskScope, policy: ErrorPolicy) {
    this.#scope = scope
    this.#policy = policy
    this.#steps = [
      ...createTransformSteps(scope),
      createConverterStep<Work>(scope, 'header', (converter, work) => {
        const { topic, headers } = work.record
        if (headers === undefined || headers.length === 0) return undefined
        const last = work.lastHeaders
        if (last?.record.headers === headers && last.record.topic === topic)
          return void (work.headers = last.encoded)
        const values = headers.map(({ value, schema }) => converter.encode(topic, value, schema))
        return whenReady(allReady(values), work, setHeaders)
      }),
      createConverterStep<Work>(scope, 'key', (converter, work) => {
        const { topic, key = null, keySchema } = work.record
        return whenReady(converter.encode(topic, key, keySchema), work, setKey)
      }),
      createConverterStep<Work>(scope, 'value', (converter, work) => {
        const { topic, value, valueSchema } = work.record
        return whenReady(converter.encode(topic, value, valueSchema), work, setValue)
      }),
    ]
  }

  /** The config key of the first transform or converter that does not pass bytes on as they are. */
  get changedBy(): string | undefined {
    const stage = this.#steps.find(({ name }) => name !== BYTE_ARRAY_CONVERTER)?.stage
    return stage === 'TRANSFORMATION' ? 'transforms' : stage?.toLowerCase().replace('_', '.')
  }

  async encode(batch: readonly ConnectRecord[]): Promise<EncodedBatch> {
    const { counts } = this.#scope
    const records: ProducerRecord[] = []
    const indexes: number[] = []
    let bytes = 0
    const work: Work = {
      record: batch[0]!,
      isFiltered: false,
      key: null,
      value: null,
      headers: undefined,
      lastHeaders: undefined,
    }
    counts.read += batch.length
    for (let index = 0; index < batch.length; index++) {
      work.record = batch[index]!
      work.isFiltered = false
      work.headers = undefined
      let isSkipped = false
      for (const step of this.#steps) {
        try {
          const pending = step.run(work)
          if (pending !== undefined) await pending
        } catch (error) {
          isSkipped = !(await this.#recover(step, work, error))
        }
        if (isSkipped || work.isFiltered) break
      }
      if (work.isFiltered) counts.filtered++
      if (isSkipped || work.isFiltered) continue
      const { topic, partition, timestamp } = work.record
      const record = {
        topic,
        partition,
        timestamp,
        key: work.key,
        value: work.value,
        headers: work.headers,
      }
      records.push(record)
      indexes.push(index)
      bytes += sizeOf(work)
    }
    return { records, indexes, bytes }
  }

  /** Retries a failed transform or converter. Resolves with true on success, and false if the record is skipped. */
  async #recover(site: Step<Work>, work: Work, error: unknown): Promise<boolean> {
    const failure = await this.#policy.retry(error, () => site.run(work))
    if (failure === undefined) return true
    const { topic, key, value } = work.record
    const subject = `a record for topic ${topic}`
    this.#policy.skip({ site, error: failure.error, subject, content: { key, value } })
    return false
  }
}

function sizeOf({ key, value, headers }: Work): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  if (headers !== undefined) for (const header of headers) bytes += header.value?.length ?? 0
  return bytes
}
