import { type BrokerError, sleep } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { ClientError } from '../errors.ts'
import { UnconfirmedWriteError } from '../producer/delivery-error.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { Producer } from '../producer/producer.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'
import { toDelayedRecord } from './delay-topic.ts'
import { describeQueueAcls, QueueError } from './errors.ts'
import { JobMovers } from './job-movers.ts'
import { type StoredJob, toFailedRecord } from './job-record.ts'
import { createJobProducer } from './job-sender.ts'
import type { QueueGroup } from './queue-group.ts'
import { type QueueTopicKind, queueTopicPrefix } from './queue-topics.ts'

/** How long a worker does without a topic that the broker has refused, before it tries again. */
const REFUSED_MS = 30_000
const RETRY_MS = 250

/** The errors after which a worker does without a topic. Any other error is retried, because a job may be at stake. */
const refusals: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.INVALID_CONFIG,
  ErrorCode.INVALID_PARTITIONS,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
]

/** Apache Kafka's values of the header `__dlq.errors.message`. */
const deadLetterMessages = {
  rejected: 'Offset rejected by client.',
  'delivery-limit': 'Offset delivery count exceeded the threshold.',
} as const

export type FailureKind = keyof typeof deadLetterMessages

export interface JobStoreOptions {
  readonly client: ProducerOptions
  readonly group: QueueGroup
  readonly consumer: ShareConsumer
  /** Reports a problem that may repeat. */
  readonly report: (error: BrokerError) => void
  readonly reportAlways: (error: BrokerError) => void
}

/**
 * Stores a worker's unfinished jobs in the queue's topics, and runs the movers that bring them back. A write resolves
 * with false if the broker refuses it, or the record's lock is lost first.
 */
export class JobStore {
  readonly #options: JobStoreOptions
  readonly #producer: Producer
  readonly #movers: JobMovers
  readonly #refusedUntilMs = { backoff: -Infinity, failed: -Infinity }
  readonly #retentionChecks: Partial<Record<QueueTopicKind, Promise<void> | undefined>> = {}
  #hasWarned = false

  constructor(options: JobStoreOptions) {
    this.#options = options
    this.#producer = createJobProducer(options.client, false)
    this.#movers = new JobMovers({
      ...options,
      producer: this.#producer,
      checkRetention: (kind) => this.#checkRetention(kind),
      onDenied: (error) => this.#warnOnce(error),
    })
  }

  /** Resolves when the current moves have stored their positions. */
  awaitMoves(): Promise<unknown> {
    return this.#movers.awaitMoves()
  }

  /** Stores a job for another delivery to this group. */
  postpone(record: ShareRecord, job: StoredJob, delayMs: number): Promise<boolean> {
    const { client, group } = this.#options
    // A worker that may write retries, but not read them, would never run them.
    if (this.#movers.areRetriesDenied) return Promise.resolve(false)
    const dueMs = client.clock.wallMs() + Math.ceil(delayMs)
    return this.#write('backoff', record, async () => {
      await group.topics.ensure('retry')
      const { name } = await group.topics.ensure('backoff')
      await this.#checkRetention('backoff')
      const sent = await this.#producer.send(
        toDelayedRecord(name, job, dueMs, client.clock.wallMs()),
      )
      this.#movers.onRetryWritten(sent.partition)
    })
  }

  keepFailed(record: ShareRecord, job: StoredJob): Promise<boolean> {
    return this.#write('failed', record, async () => {
      const { name } = await this.#options.group.topics.ensure('failed')
      await this.#checkRetention('failed')
      await this.#producer.send(toFailedRecord(name, job, record))
    })
  }

  /**
   * Gives a group with a dead-letter topic (KIP-1191) the letter for the job's record in the main topic, which the broker
   * cannot write once that record is accepted. Resolves with false if a letter may be needed and is left to the broker.
   */
  async sendDeadLetter(record: ShareRecord, job: StoredJob, kind: FailureKind): Promise<boolean> {
    const { group } = this.#options
    const { origin, attempts = 0 } = job.state
    try {
      const configs = await group.readConfigs()
      const topic = configs?.deadLetterTopic
      if (topic === undefined) return configs !== undefined
      if (kind === 'rejected' && record.topic === group.topics.main) return false
      if (origin === undefined || (await group.topics.find(topic)) === undefined) return false
      const headers = Object.entries({
        topic: group.topics.main,
        partition: origin.partition,
        offset: origin.offset,
        group: group.groupId,
        'delivery.count': attempts,
        message: deadLetterMessages[kind],
      }).map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: String(value) }))
      const { key, value } = configs!.copiesDeadLetters ? job : { key: null, value: null }
      await this.#producer.send({ topic, key, value, headers })
      return true
    } catch (error) {
      if (error instanceof ClientError) return false
      throw error
    }
  }

  stopMovers(): void {
    this.#movers.stop()
  }

  close(): void {
    this.#producer.abort()
  }

  async #write(
    kind: 'backoff' | 'failed',
    record: ShareRecord,
    write: () => Promise<void>,
  ): Promise<boolean> {
    const { client, consumer, group, report, reportAlways } = this.#options
    if (client.clock.monotonicMs() < this.#refusedUntilMs[kind]) return false
    while (consumer.lockLeftMs(record) > 0) {
      try {
        await write()
        return true
      } catch (cause) {
        if (!(cause instanceof ClientError)) throw cause
        const { code, errorCode, message: reason } = cause
        const topic = group.topics.names[kind]
        if (code === 'CLIENT_CLOSED') break
        if (refusals.includes(errorCode)) {
          this.#refusedUntilMs[kind] = client.clock.monotonicMs() + REFUSED_MS
          this.#warnOnce(cause)
          break
        }
        // Lost connections can look like a request that is too large.
        if (
          errorCode === ErrorCode.MESSAGE_TOO_LARGE &&
          !(cause instanceof UnconfirmedWriteError)
        ) {
          const message = `a job is too large for topic ${topic}. Raise max.message.bytes of the topics with the prefix "${queueTopicPrefix(group.topics.main)}".`
          reportAlways(new QueueError('QUEUE_NOT_DURABLE', message, { cause }))
          break
        }
        report(
          new ClientError(
            code,
            `the worker cannot store a job in topic ${topic}, and keeps trying; ${reason}`,
            errorCode,
          ),
        )
        await sleep(client.clock, RETRY_MS)
      }
    }
    return false
  }

  /** Checks each topic once, however many jobs fail together. A check that fails is repeated. */
  #checkRetention(kind: QueueTopicKind): Promise<void> {
    const { group, reportAlways } = this.#options
    return (this.#retentionChecks[kind] ??= group.topics.checkRetention(kind).then(
      (problem) => {
        if (problem !== undefined) reportAlways(new QueueError('QUEUE_NOT_DURABLE', problem))
      },
      (error: unknown) => {
        this.#retentionChecks[kind] = undefined
        throw error
      },
    ))
  }

  #warnOnce(cause: ClientError): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const { main } = this.#options.group.topics
    const problem = `the worker cannot use the topics for delayed and failed jobs, so retries wait in memory, and jobs that are given up are dropped unless the group has a dead-letter topic.`
    const acls = describeQueueAcls('Create, Read, Write and Delete', queueTopicPrefix(main))
    const isDenied = cause.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    const detail = isDenied
      ? `${acls}, and for delayed jobs Write on topic ${main}.`
      : cause.message
    this.#options.reportAlways(
      new QueueError('QUEUE_NOT_DURABLE', `${problem} ${detail}`, { cause }),
    )
  }
}
