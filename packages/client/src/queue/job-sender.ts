import { formatSize } from '@samsa/base'
import { ErrorCode, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { Cluster } from '../cluster/cluster.ts'
import { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import { upperBoundOf } from '../producer/partition-queue.ts'
import { newRecordOf, type ProducerRecord } from '../producer/producer-record.ts'
import { Producer } from '../producer/producer.ts'
import { toDelayedRecord } from './delay-topic.ts'
import { describeQueueAcls } from './errors.ts'
import { createDelayedJobId } from './job-id.ts'
import { formatJobId } from './job-record.ts'
import { queueTopicPrefix, QueueTopics } from './queue-topics.ts'

/** Kafka's default of `max.message.bytes`. */
const MESSAGE_BYTES_DEFAULT = 1_048_588

/** The partition and offset are -1 for a delayed job, which is not yet in the main topic. */
export interface SentJob {
  readonly id: string
  readonly partition: number
  readonly offset: number
}

export function createJobProducer(
  options: ProducerOptions,
  allowsTopicCreation: boolean,
): Producer {
  return new Producer({
    ...options,
    allowsTopicCreation,
    hasIndependentRecords: true,
    lingerMs: 0,
    // A ShareFetch for one record returns that record's whole batch, so small batches save workers' traffic.
    batchBytesMax: 16_384,
    // A partition delivers only a limited number of jobs beyond its oldest unfinished one, so spread them evenly.
    isRoundRobin: true,
    // Partitions that were added, or that have a leader again, are used after this time.
    metadataMsMax: 30_000,
  })
}

/** Writes new jobs to a queue's main topic, or to its delay topic. */
export class JobSender {
  readonly #options: ProducerOptions
  readonly #cluster: Cluster
  readonly #topics: QueueTopics
  readonly #producer: Producer
  /** Never lets the broker create the delay topic, which would get the wrong partitions and retention. */
  readonly #delayedProducer: Producer
  /** The preparations for which delayed jobs are waiting. */
  readonly #preparing = new Set<Promise<unknown>>()

  constructor(options: ProducerOptions, topic: string) {
    this.#options = options
    this.#cluster = new Cluster({ ...options, allowsTopicCreation: false })
    this.#topics = new QueueTopics(this.#cluster, topic)
    this.#producer = createJobProducer(options, true)
    this.#delayedProducer = createJobProducer(options, false)
  }

  async send(record: ProducerRecord): Promise<SentJob> {
    const position = await this.#producer.send(record)
    return { id: formatJobId(position), partition: position.partition, offset: position.offset }
  }

  async sendDelayed(record: ProducerRecord, dueMs: number): Promise<SentJob> {
    const { clock, random } = this.#options
    const { main, names } = this.#topics
    const { key, value, headers = [] } = newRecordOf(record, 0)
    const job = { key, value, headers, state: { id: createDelayedJobId(main, dueMs, random) } }
    const prepared = Promise.all([this.#topics.readMainConfigs(), this.#topics.ensure('delayed')])
    this.#preparing.add(prepared)
    try {
      const [configs] = await prepared
      const delayed = toDelayedRecord(names.delayed, job, dueMs, clock.wallMs())
      checkDeliverable(delayed, main, configs)
      await this.#delayedProducer.send(delayed)
      return { id: job.state.id, partition: -1, offset: -1 }
    } catch (cause) {
      const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED
      if (!(cause instanceof ClientError) || cause.errorCode !== errorCode) throw cause
      const acls = describeQueueAcls('Create and Write', queueTopicPrefix(main))
      throw new ClientError(cause.code, `the client may not delay jobs. ${acls}.`, errorCode, {
        cause,
      })
    } finally {
      this.#preparing.delete(prepared)
    }
  }

  /** Waits up to `waitMsMax` for the pending jobs. */
  async close(waitMsMax: number): Promise<void> {
    const abort = (): void => {
      this.#cluster.close()
      this.#producer.abort()
      this.#delayedProducer.abort()
    }
    const timer = this.#options.clock.setTimer(waitMsMax, abort)
    await Promise.allSettled(this.#preparing)
    await Promise.all([this.#producer.close(), this.#delayedProducer.close()])
    timer.cancel()
    abort()
  }
}

/** Refuses a delayed job now that the main topic would refuse when it is due. */
function checkDeliverable(
  record: ProducerRecord,
  topic: string,
  configs: ReadonlyMap<string, string | null>,
): void {
  const bytes = RECORD_BATCH_OVERHEAD + upperBoundOf(newRecordOf(record, 0))
  const bytesMax = Number(configs.get('max.message.bytes') ?? MESSAGE_BYTES_DEFAULT)
  if (bytes > bytesMax) {
    const unknown = configs.size === 0 ? ', and allow this client DescribeConfigs on the topic' : ''
    const message = `the job has ${formatSize(bytes)}, but topic ${topic} takes at most ${formatSize(bytesMax)}. Send less data, or raise max.message.bytes${unknown}.`
    throw new ClientError('CLIENT_REFUSED', message, ErrorCode.MESSAGE_TOO_LARGE)
  }
  if (record.key === null && configs.get('cleanup.policy')?.includes('compact')) {
    const message = `topic ${topic} is compacted, so it refuses a job without a key. Use a topic with cleanup.policy=delete.`
    throw new ClientError('CLIENT_REFUSED', message, ErrorCode.INVALID_RECORD)
  }
}
