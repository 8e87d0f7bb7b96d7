import { Completion, type NodeId } from '@samsa/base'
import { resourceType, SHARE_VERSION, shareGroupConfig, type TopicConfig } from '@samsa/config'
import type { MaybeCompletion } from '@samsa/coordinator'
import type { MetadataDelta, MetadataPublisher, TopicImage } from '@samsa/metadata'
import {
  type BatchTools,
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  createTopicsRequestTopicConfig,
  ErrorCode,
  errorName,
  produceApi,
  type ProduceRequest,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  type ProduceResponse,
  type ProduceResponseTopicPartition,
  produceResponseTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import {
  ACKS_ALL,
  type DeadLetterQueues,
  type DeadLetters,
  findLeaderOrError,
  ProduceOperation,
} from '@samsa/replica'
import { BrokerChannel, type BrokerChannelOptions } from '../channel/broker-channel.ts'
import { whenTopicsHaveLeaders } from '../handler-support/auto-create-topics.ts'
import type { NodeServices } from '../handlers/services.ts'
import { buildDeadLetterBatches } from './dead-letter-batches.ts'

const TOPIC_KEY = 'errors.deadletterqueue.topic.name'
const ENABLE_KEY = 'errors.deadletterqueue.group.enable'
const AUTO_CREATE_KEY = 'errors.deadletterqueue.auto.create.topics.enable'
const PREFIX_KEY = 'errors.deadletterqueue.topic.name.prefix'
/** The `share.version` that enables dead-letter queues. */
const DEAD_LETTERS_LEVEL = 2
/** How long a write waits for replication, or for the topic to be created. Below the channel's request timeout. */
const WAIT_MS_MAX = 15_000
/** The share of `max.message.bytes` that is used if the topic compresses batches, which can enlarge them. */
const RECOMPRESSED_SHARE = 0.98
/** The last Produce version whose response has no leader hints, which a local write does not need. */
const LOCAL_PRODUCE_VERSION = 9

export interface DeadLetterServices extends Pick<
  NodeServices,
  'clock' | 'config' | 'metadata' | 'replicas' | 'toController'
> {
  readonly tools: BatchTools
}

/** Totals of one share group's writes to its dead-letter topic since the broker started. */
export interface DeadLetterCounts {
  records: number
  requests: number
  failedRequests: number
}

/** One batch for a partition of a dead-letter topic. */
interface Append {
  readonly topic: TopicImage
  readonly partition: number
  readonly bytes: Uint8Array
  onResult(result: ProduceResponseTopicPartition | undefined): void
}

/** Writes the records that share groups give up on to their dead-letter topics (KIP-1191). */
export class DeadLetterWriter implements DeadLetterQueues, MetadataPublisher {
  readonly name = 'dead-letter queues'
  /** The counts of each group that has a dead-letter topic and has tried to write to it. */
  readonly counts: Map<string, DeadLetterCounts> = new Map()
  readonly #options: BrokerChannelOptions
  readonly #services: DeadLetterServices
  readonly #channel: BrokerChannel<Append, ProduceRequest, ProduceResponse>
  /** The first source offset that is not written yet, so that a retry does not repeat the batches before it. */
  readonly #progress = new WeakMap<DeadLetters, number>()
  /** The dead-letter topics that are being created, so that concurrent writes send one request. */
  readonly #creations = new Map<string, Promise<string | undefined>>()

  constructor(options: BrokerChannelOptions, services: DeadLetterServices) {
    this.#options = options
    this.#services = services
    this.#channel = new BrokerChannel<Append, ProduceRequest, ProduceResponse>(options, {
      api: produceApi,
      // One batch per request keeps the request within the other broker's `socket.request.max.bytes`.
      keyOf: () => 0,
      buildRequest: ([append]) => buildRequest(append!),
      handleLocally: (request) => this.#produceLocally(request),
      onResponse: ([append], response) =>
        append!.onResult(response?.responses[0]?.partitionResponses[0]),
    })
  }

  isEnabled(groupId: string): boolean {
    const { configs, features } = this.#options.image()
    if ((features.levels.get(SHARE_VERSION) ?? 0) < DEAD_LETTERS_LEVEL) return false
    return (configs.of(resourceType.group, groupId).get(TOPIC_KEY)?.trim() ?? '') !== ''
  }

  async write(letters: DeadLetters): Promise<string | undefined> {
    try {
      return await this.#write(letters)
    } catch (error) {
      const fields = { group: letters.groupId, partition: letters.source.name, error }
      this.#options.logger.log('error', 'failed to write dead letters', fields)
      return `${(error as Error).message.replace(/\.$/, '')}; see the broker's log`
    }
  }

  publish({ configs }: MetadataDelta): void {
    this.#channel.dropFencedBrokers()
    for (const { type, name } of configs) {
      if (type === resourceType.group && !this.isEnabled(name)) this.counts.delete(name)
    }
  }

  close(): void {
    this.#channel.close()
  }

  async #write(letters: DeadLetters): Promise<string | undefined> {
    const { clock, config, tools } = this.#services
    const { groupId, source } = letters
    const group = shareGroupConfig(this.#options.image().configs, config, groupId)
    const name = group.deadLetterTopic
    const problem = this.#checkName(name) ?? (await this.#createIfMissing(name))
    if (problem !== undefined) return problem
    let from = this.#progress.get(letters) ?? letters.firstOffset
    const batches = buildDeadLetterBatches(letters, from, {
      tools,
      copiesRecords: group.copiesDeadLetters,
      batchBytesMax: batchBytesMaxOf(config.topics.of(name)),
      nowMs: () => clock.wallMs(),
    })
    for await (const batch of batches) {
      if (batch === undefined) return `${source.name} cannot be read on this broker`
      const failure = await this.#append(letters, name, batch.bytes)
      if (failure !== undefined) return failure
      this.#countsOf(groupId).records += batch.nextOffset - from
      from = batch.nextOffset
      this.#progress.set(letters, from)
    }
    this.#progress.delete(letters)
    return undefined
  }

  #checkName(name: string): string | undefined {
    const prefix = this.#services.config.text(PREFIX_KEY)
    if (name === '') return `the group has no ${TOPIC_KEY}`
    if (name.startsWith('__'))
      return `dead-letter topic ${name} starts with "__"; change the group's ${TOPIC_KEY}`
    if (name.startsWith(prefix)) return undefined
    return `dead-letter topic ${name} does not start with "${prefix}"; change the group's ${TOPIC_KEY}, or the brokers' ${PREFIX_KEY}`
  }

  async #createIfMissing(name: string): Promise<string | undefined> {
    const pending = this.#creations.get(name)
    if (pending !== undefined) return pending
    if (this.#options.image().topics.byName(name) !== undefined) return undefined
    if (!this.#services.config.flag(AUTO_CREATE_KEY))
      return `dead-letter topic ${name} does not exist; create it with ${ENABLE_KEY}=true, or set the brokers' ${AUTO_CREATE_KEY}=true`
    const creation = this.#create(name).finally(() => this.#creations.delete(name))
    this.#creations.set(name, creation)
    return creation
  }

  async #create(name: string): Promise<string | undefined> {
    const { toController } = this.#services
    const configs = [
      createTopicsRequestTopicConfig({ name: ENABLE_KEY, value: 'true' }),
      createTopicsRequestTopicConfig({ name: 'message.timestamp.type', value: 'CreateTime' }),
    ]
    const topic = createTopicsRequestTopic({
      name,
      numPartitions: -1,
      replicationFactor: -1,
      configs,
    })
    const request = createTopicsRequest({ topics: [topic], timeoutMs: WAIT_MS_MAX })
    const result = (await toController.send(createTopicsApi, request).toPromise())?.topics[0]
    const errorCode = result?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT
    if (errorCode === ErrorCode.NONE)
      this.#options.logger.log('info', 'auto-created topic', { topic: name })
    else if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      return `creating dead-letter topic ${name} failed with ${describeError(errorCode, result?.errorMessage)}; create it with ${ENABLE_KEY}=true`
    const created = Completion.of<readonly string[]>([name])
    await whenTopicsHaveLeaders(this.#services, created, WAIT_MS_MAX).toPromise()
    return undefined
  }

  /** Appends one batch with `acks=all`. Returns why that failed, or undefined. */
  async #append(
    { groupId, source }: DeadLetters,
    name: string,
    bytes: Uint8Array,
  ): Promise<string | undefined> {
    const { configs, topics } = this.#options.image()
    const topic = topics.byName(name)
    if (topic === undefined) return `dead-letter topic ${name} does not exist`
    if (configs.of(resourceType.topic, name).get(ENABLE_KEY)?.trim().toLowerCase() !== 'true')
      return `topic ${name} does not accept dead letters; set its ${ENABLE_KEY}=true`
    const partition = source.partition % topic.partitions.length
    const leader: NodeId = topic.partitions[partition]!.leader
    if (leader < 0) return `dead-letter partition ${name}-${partition} has no leader`
    const counts = this.#countsOf(groupId)
    counts.requests++
    const result = await new Promise<ProduceResponseTopicPartition | undefined>((onResult) =>
      this.#channel.send(leader, { topic, partition, bytes, onResult }),
    )
    const errorCode = result?.errorCode ?? ErrorCode.NETWORK_EXCEPTION
    if (errorCode === ErrorCode.NONE) return undefined
    counts.failedRequests++
    const error = describeError(errorCode, result?.errorMessage)
    return `writing to dead-letter partition ${name}-${partition} failed with ${error}${advice[errorCode] ?? ''}`
  }

  #countsOf(groupId: string): DeadLetterCounts {
    const counts = this.counts.get(groupId) ?? { records: 0, requests: 0, failedRequests: 0 }
    this.counts.set(groupId, counts)
    return counts
  }

  /** Validates and appends a batch like a client's, so that the topic's configs apply wherever its leader is. */
  #produceLocally(request: ProduceRequest): MaybeCompletion<ProduceResponse> {
    const { replicas } = this.#services
    const { name, partitionData } = request.topicData[0]!
    const data = partitionData[0]!
    const requester = {
      version: LOCAL_PRODUCE_VERSION,
      clientId: null,
      host: '',
      currentLeaderOf: () => produceResponseTopicPartition().currentLeader,
    }
    const operation = new ProduceOperation(requester, replicas.appends, request)
    const partition = findLeaderOrError(replicas, name, data.index, -1)
    if (typeof partition === 'number') operation.reject(data, name, partition)
    else operation.add(data, partition)
    // Only a request with acks=0 has no response.
    return operation.start().response as MaybeCompletion<ProduceResponse>
  }
}

const advice: Readonly<Record<number, string>> = {
  [ErrorCode.INVALID_RECORD]:
    "; dead letters can lack a key, so the topic's cleanup.policy must not be compact",
  [ErrorCode.MESSAGE_TOO_LARGE]: "; raise the topic's max.message.bytes",
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: "; grant the brokers' principal Write on the topic",
}

function describeError(errorCode: number, message: string | null | undefined): string {
  return message ? `${errorName(errorCode)} (${message})` : errorName(errorCode)
}

function batchBytesMaxOf({ compressionType, log, maxMessageBytes }: TopicConfig): number {
  const limit = Math.min(maxMessageBytes, log.segmentBytes)
  const isRecompressed = compressionType !== 'producer' && compressionType !== 'uncompressed'
  return isRecompressed ? Math.floor(limit * RECOMPRESSED_SHARE) : limit
}

function buildRequest({ topic, partition, bytes }: Append): ProduceRequest {
  const data = produceRequestTopicPartition({ index: partition, records: recordsOf(bytes) })
  const topicData = [
    produceRequestTopic({ name: topic.name, topicId: topic.id, partitionData: [data] }),
  ]
  return produceRequest({ acks: ACKS_ALL, timeoutMs: WAIT_MS_MAX, topicData })
}
