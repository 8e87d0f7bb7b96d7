import { backoffMs, type BrokerError, partitionNameOf } from '@samsa/base'
import { PartitionReader } from '../consumer/partition-reader.ts'
import type { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { Producer } from '../producer/producer.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'
import { CancellationReader } from './cancellation-reader.ts'
import type { CancelledJobs } from './cancellation.ts'
import type { DelayedJob } from './delay-level.ts'
import { DelayMover } from './delay-mover.ts'
import { QueueError } from './errors.ts'
import { toFailedRecord } from './job-record.ts'
import { PROBE_HEADER } from './job.ts'
import type { QueueGroup } from './queue-group.ts'
import type { QueueTopicKind } from './queue-topics.ts'
import { TopicWatcher, WATCH_MS } from './topic-watcher.ts'

const PROBE_MS_FIRST = 250
const PROBE_MS_MAX = 5000
const MOVER_REQUEST_MS_MAX = 5000

export interface JobMoversOptions {
  readonly client: ProducerOptions
  readonly group: QueueGroup
  readonly consumer: ShareConsumer
  readonly producer: Producer
  readonly checkRetention: (kind: QueueTopicKind) => Promise<void>
  /** Called if the worker may not even describe a delay topic. */
  readonly onDenied: (error: ClientError) => void
  /** Called for each cancellation that is read, after `cancelled` has it. */
  readonly onCancelled: (id: string) => void
  /** Reports a problem that may repeat. */
  readonly report: (error: BrokerError) => void
  readonly reportAlways: (error: BrokerError) => void
}

/**
 * Runs the readers of a worker's own topics on shared connections. One mover brings delayed jobs to the main topic,
 * another brings the group's retries to its retry topic, and a third reader follows the cancellations.
 */
export class JobMovers {
  readonly cancelled: CancelledJobs
  /** Resolves once the topic of cancellations has been read to its end or cannot be read, or after `stop`. */
  readonly loaded: Promise<void>
  readonly #options: JobMoversOptions
  readonly #stopping = new AbortController()
  readonly #reader: PartitionReader
  readonly #delayed: DelayMover
  readonly #backoff: DelayMover
  #isSubscribed = false
  /** The ID of the retry topic, once the group is known to get every record that is written there. */
  #readyTopicId: string | undefined = undefined
  #probes = { count: 0, nextMs: -Infinity }

  constructor(options: JobMoversOptions) {
    const { client, group, producer, checkRetention, onDenied, onCancelled, report } = options
    const { main, names } = group.topics
    this.#options = options
    const limits = { requestMsMax: MOVER_REQUEST_MS_MAX, operationMsMax: MOVER_REQUEST_MS_MAX }
    const moverClient = { ...client, ...limits, allowsTopicCreation: false, onStall: () => {} }
    const fetchRequestMsMax = WATCH_MS + MOVER_REQUEST_MS_MAX
    const reader = (this.#reader = new PartitionReader({ ...moverClient, fetchRequestMsMax }))
    const [{ clock }, stopping] = [client, this.#stopping.signal]
    const watcher = new TopicWatcher(reader, clock, stopping)
    const cancellations = new CancellationReader({
      clock,
      reader,
      watcher,
      topics: group.topics,
      stopping,
      onCancelled,
      report,
    })
    this.cancelled = cancellations.cancelled
    this.loaded = cancellations.loaded
    const common = {
      client: moverClient,
      reader,
      watcher,
      report,
      producer,
      setAside: (delayed: DelayedJob, reason: string) => this.#setAside(delayed, reason),
      onDenied,
    }
    this.#delayed = new DelayMover({
      ...common,
      topic: names.delayed,
      destination: main,
      onOpen: () => checkRetention('delayed'),
    })
    this.#backoff = new DelayMover({
      ...common,
      topic: names.backoff,
      destination: names.retry,
      onOpen: async () => {
        await group.topics.ensure('retry')
        this.#subscribe()
        await checkRetention('retry')
      },
      canMove: () => this.#prepareRetryTopic(),
    })
    if (group.hadRetryTopic) this.#subscribe()
  }

  /** Whether an ACL keeps this worker from reading the group's retries. */
  get areRetriesDenied(): boolean {
    return this.#backoff.isDenied
  }

  /** Called after this worker has written a retry to a level of the backoff topic. */
  onRetryWritten(level: number): void {
    this.#backoff.onWritten(level)
  }

  /** Resolves when the current moves have stored their positions. */
  awaitMoves(): Promise<unknown> {
    return Promise.all([this.#delayed.moving, this.#backoff.moving])
  }

  stop(): void {
    this.#stopping.abort()
    this.#delayed.stop()
    this.#backoff.stop()
    this.#reader.close()
  }

  async #setAside({ record, job }: DelayedJob, reason: string): Promise<void> {
    const { group, producer, reportAlways } = this.#options
    const { name } = await group.topics.ensure('failed')
    const message = `the record at offset ${record.offset} of ${partitionNameOf(record)} cannot be delivered, and is kept as a failed job: ${reason}`
    const state = { ...job.state, error: { name: 'QueueError', message } }
    await producer.send(toFailedRecord(name, { ...job, state }, record))
    reportAlways(new QueueError('QUEUE_JOB_REJECTED', message))
  }

  #subscribe(): void {
    const { consumer, group } = this.#options
    if (!this.#isSubscribed) consumer.subscribe([group.topics.main, group.topics.names.retry])
    this.#isSubscribed = true
  }

  /**
   * A group starts a new topic at its end, and start offsets cannot be set while it has members. So retries wait until
   * the group has stored start offsets. Apache Kafka stores one only after an acknowledgement, which a probe causes.
   */
  async #prepareRetryTopic(): Promise<boolean> {
    const { client, group, producer } = this.#options
    const topic = await group.topics.ensure('retry')
    if (topic.topicId === this.#readyTopicId) return true
    const missing = await group.listUnstarted(topic)
    const nowMs = client.clock.monotonicMs()
    if (missing.length === 0) this.#readyTopicId = topic.topicId
    else if (this.#probes.nextMs <= nowMs) {
      const count = this.#probes.count + 1
      this.#probes = { count, nextMs: nowMs + backoffMs(count, PROBE_MS_FIRST, PROBE_MS_MAX) }
      const probe = { topic: topic.name, value: null, headers: [{ key: PROBE_HEADER, value: '' }] }
      await producer.sendAll(missing.map((partition) => ({ ...probe, partition })))
    }
    return missing.length === 0
  }
}
