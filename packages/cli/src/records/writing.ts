import type { ClientError, DeliveryError, Producer, RecordPosition } from '@samsa/client'
import type { CommandError } from '../command-error.ts'
import type { RecordBatch } from './inputs.ts'
import type { Stop } from './stop.ts'

/** Reading pauses while this many input batches are in flight. */
const UNDER_WAY_MAX = 8

/** A record that was read but not acknowledged. */
export interface Unwritten {
  /** The record's label in error messages, such as `line 3`. */
  readonly name: string
  readonly topic: string
  readonly sizeBytes: number
  /** Whether all records in the same input batch have keys. */
  readonly hasKeys: boolean
  readonly error: ClientError
}

export interface FailedRecords {
  count: number
  first: Unwritten | undefined
}

export interface WritingOptions {
  readonly producer: Producer
  readonly countMax: number
  readonly stop: Stop
  /** Called with the positions of the written records, in input order. */
  readonly onWritten: (positions: readonly RecordPosition[]) => Promise<void> | undefined
}

/** Sends an input's records to the cluster. Stops reading at the first failure. */
export class Writing {
  readonly #options: WritingOptions
  #readCount: number
  writtenCount: number
  readonly unwritten: FailedRecords
  /** Failed records that the leader may have appended before the failure. */
  readonly unconfirmed: FailedRecords
  /** The parse error that ended the input, if any. */
  inputError: CommandError | undefined

  constructor(options: WritingOptions) {
    this.#options = options
    this.#readCount = 0
    this.writtenCount = 0
    this.unwritten = { count: 0, first: undefined }
    this.unconfirmed = { count: 0, first: undefined }
    this.inputError = undefined
  }

  /** Resolves once every record that was read has been acknowledged or has failed. */
  async run(batches: AsyncGenerator<RecordBatch, void>): Promise<void> {
    const { producer, countMax, stop } = this.#options
    const underWay: Promise<void>[] = []
    let last = Promise.resolve()
    while (stop.reason === undefined && this.unwritten.count + this.unconfirmed.count === 0) {
      const next = await stop.before(batches.next())
      if (next === undefined || next.done === true) break
      const batch = this.#cut(next.value, countMax - this.#readCount)
      this.#readCount += batch.records.length
      const sending = producer.sendAll(batch.records)
      // `#onSent` handles the error later. This only prevents an unhandled rejection.
      sending.catch(() => {})
      last = last.then(() => this.#onSent(batch, sending))
      underWay.push(last)
      if (underWay.length >= UNDER_WAY_MAX) await underWay.shift()
      this.inputError = batch.error
      if (batch.error !== undefined || this.#readCount >= countMax) break
    }
    await last
  }

  #cut(batch: RecordBatch, countMax: number): RecordBatch {
    if (batch.records.length <= countMax) return batch
    return { records: batch.records.slice(0, countMax), nameOf: (index) => batch.nameOf(index) }
  }

  async #onSent(batch: RecordBatch, sending: Promise<readonly RecordPosition[]>): Promise<void> {
    try {
      const positions = await sending
      this.writtenCount += positions.length
      await this.#options.onWritten(positions)
    } catch (error) {
      if (!isDeliveryError(error)) throw error
      const written = error.positions.filter((position) => position !== undefined)
      this.writtenCount += written.length
      for (const failed of error.failed) {
        const records = failed.mayBeWritten ? this.unconfirmed : this.unwritten
        records.count++
        records.first ??= unwrittenOf(batch, failed)
      }
      // Stop waiting for more input.
      this.#options.stop.endWait()
      await this.#options.onWritten(written)
    }
  }
}

function unwrittenOf(batch: RecordBatch, failed: DeliveryError['failed'][number]): Unwritten {
  const { index, error } = failed
  const { topic, key, value } = batch.records[index]!
  const sizeBytes = (key?.length ?? 0) + (value?.length ?? 0)
  const hasKeys = batch.records.every((record) => record.key !== null && record.key !== undefined)
  return { name: batch.nameOf(index), topic, sizeBytes, hasKeys, error }
}

/** Checks the name instead of using `instanceof`, because the client package is loaded lazily. */
function isDeliveryError(error: unknown): error is DeliveryError {
  return error instanceof Error && error.name === 'DeliveryError'
}
