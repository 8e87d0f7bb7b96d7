/**
 * Retries or discards failed jobs. A job's tombstone is written only after its retry is acknowledged, so a crash in
 * between leaves one batch of jobs both retried and listed as failed, and loses none. Likewise, the end of a discarded
 * job is written before its tombstone, because compaction leaves no trace of a tombstone.
 */
import { formatCount } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import type { Producer } from '../producer/producer.ts'
import { toEndRecord } from '../queue/cancellation.ts'
import { toDelayedRecord } from '../queue/delay-topic.ts'
import { readFailedJob, textOf } from '../queue/job-record.ts'
import { createJobProducer } from '../queue/job-sender.ts'
import type { Cancellations } from './cancelled-index.ts'
import type { FailedIndex } from './failed-index.ts'
import type { FailedSelection, ResolveOptions, ResolveResult } from './types.ts'

const BATCH_JOBS_MAX = 500
const BATCH_PAGES_MAX = 8

export type Resolution =
  | { readonly type: 'retry'; readonly backoffTopic: string; readonly cancellations: Cancellations }
  /** Without the topic of cancellations, the jobs are discarded but not counted. */
  | { readonly type: 'discard'; readonly cancelledTopic: string | undefined }

export class FailedResolver {
  readonly #client: ProducerOptions
  readonly #producer: Producer
  readonly #index: FailedIndex
  readonly #resolution: Resolution
  #count = 0
  #failure: ClientError | undefined = undefined

  constructor(client: ProducerOptions, index: FailedIndex, resolution: Resolution) {
    this.#client = client
    this.#index = index
    this.#resolution = resolution
    this.#producer = createJobProducer(
      { ...client, deliveryMsMax: client.operationMsMax ?? 60_000 },
      false,
    )
  }

  async run(
    { offsets, topicId, groupId }: FailedSelection,
    options: ResolveOptions,
  ): Promise<ResolveResult> {
    const [index, resolution] = [this.#index, this.#resolution]
    try {
      for await (const batch of this.#readBatches(offsets)) {
        // Another client may have retried or discarded some of the jobs, or deleted their topic.
        await index.refresh()
        if (index.topicId !== topicId || options.isStopped?.() === true) break
        const records = batch.filter((record) => index.has(record))
        if (resolution.type === 'retry') await this.#retry(records, resolution, options)
        else await this.#discard(records, resolution.cancelledTopic, groupId)
        options.onProgress?.(this.#count, offsets.length)
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#failure = error
    } finally {
      this.#producer.abort()
    }
    return { count: this.#count, failure: this.#failure }
  }

  async *#readBatches(offsets: readonly number[]): AsyncGenerator<readonly ConsumedRecord[], void> {
    for (let first = 0; first < offsets.length; first += BATCH_JOBS_MAX) {
      const pages: (readonly ConsumedRecord[])[] = []
      for await (const page of this.#index.read(offsets.slice(first, first + BATCH_JOBS_MAX)))
        if (pages.push(page) === BATCH_PAGES_MAX) yield pages.splice(0).flat()
      if (pages.length > 0) yield pages.flat()
    }
  }

  async #discard(
    records: readonly ConsumedRecord[],
    topic: string | undefined,
    groupId: string,
  ): Promise<void> {
    if (topic !== undefined) {
      const nowMs = this.#client.clock.wallMs()
      const ends = records.map(({ key }) =>
        toEndRecord(topic, { type: 'discarded', groupId, job: textOf(key!) }, nowMs),
      )
      const error = (await this.#send(ends)).find(
        (it) => it !== undefined && it.errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      )
      if (error !== undefined) throw explain('cannot count the jobs as discarded', error)
    }
    await this.#remove(records, 'could not be discarded')
  }

  async #retry(
    records: readonly ConsumedRecord[],
    { backoffTopic: topic, cancellations }: Resolution & { readonly type: 'retry' },
    { onCancelled }: ResolveOptions,
  ): Promise<void> {
    const nowMs = this.#client.clock.wallMs()
    const errors = await this.#send(records.map((record) => toRetryRecord(topic, record, nowMs)))
    const sent = records.filter((_, index) => errors[index] === undefined)
    for (const { state } of cancellations.size > 0 ? sent.map(readFailedJob) : [])
      if (cancellations.has(state)) onCancelled?.(state.id)
    await this.#remove(sent, 'will run again, but could not be removed from the failed jobs')
    for (const [index, error] of errors.entries()) {
      if (error === undefined) continue
      const failure = explain(`cannot retry job ${readFailedJob(records[index]!).state.id}`, error)
      // One job that is too large must not block the jobs after it.
      if (error.errorCode !== ErrorCode.MESSAGE_TOO_LARGE) throw failure
      this.#failure ??= failure
    }
  }

  async #remove(records: readonly ConsumedRecord[], consequence: string): Promise<void> {
    const tombstones = records.map(({ topic, partition, key }) => ({
      topic,
      partition,
      key,
      value: null,
    }))
    const errors = (await this.#send(tombstones)).filter((error) => error !== undefined)
    this.#count += records.length - errors.length
    if (errors.length > 0)
      throw explain(`${formatCount(errors.length, 'job')} ${consequence}`, errors[0]!)
  }

  /** Returns each record's error, or undefined if it was acknowledged. */
  async #send(records: readonly ProducerRecord[]): Promise<readonly (ClientError | undefined)[]> {
    const results = await Promise.allSettled(records.map((record) => this.#producer.send(record)))
    return results.map((result) => {
      if (result.status === 'fulfilled') return undefined
      if (result.reason instanceof ClientError) return result.reason
      throw result.reason
    })
  }
}

/** The job keeps its ID, and gets all of its attempts again. */
function toRetryRecord(topic: string, record: ConsumedRecord, nowMs: number): ProducerRecord {
  const job = readFailedJob(record)
  const { id, origin } = job.state
  return toDelayedRecord(topic, { ...job, state: { id, origin } }, nowMs, nowMs)
}

function explain(problem: string, cause: ClientError): ClientError {
  return new ClientError(cause.code, `${problem}; ${cause.message}`, cause.errorCode, { cause })
}
