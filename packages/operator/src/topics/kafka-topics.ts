import { failure, type Logger, success } from '@samsa/base'
import { ClientError, type Outcome, type Outcomes, RejectedError } from '@samsa/client'
import type { KafkaTopic } from '../resources/topic.ts'
import type { AdminOf } from '../runtime/context.ts'
import { claimedName } from './claims.ts'
import { isKafkaError, UNKNOWN_TOPIC, resultOfError } from './kafka-failures.ts'
import { type AlterableConfigs, changesOf, type LiveTopic, newTopicOf } from './plan-topic.ts'
import type { ReplicaAdmin, ReplicaChanger } from './replica-changer.ts'
import type { TopicResult } from './topic-status.ts'

export type TopicAdmin = AdminOf<
  | 'describeTopics'
  | 'describeConfigs'
  | 'createTopics'
  | 'createPartitions'
  | 'alterConfigs'
  | 'deleteTopics'
> &
  ReplicaAdmin

/** Reconciliation results by topic name. */
export type TopicResults = ReadonlyMap<string, TopicResult>

const DONE: TopicResult = { problems: [], shouldRetry: false }

/** Applies a batch of topic changes to Kafka, with one request for each kind of change. */
export class KafkaTopics {
  readonly #admin: TopicAdmin
  readonly #alterable: AlterableConfigs
  readonly #logger: Logger
  readonly #replicas: ReplicaChanger | undefined

  /** Without a `ReplicaChanger`, a change of the replication factor is rejected. */
  constructor(
    admin: TopicAdmin,
    alterable: AlterableConfigs,
    logger: Logger,
    replicas?: ReplicaChanger,
  ) {
    this.#replicas = replicas
    this.#admin = admin
    this.#alterable = alterable
    this.#logger = logger
  }

  async delete(names: readonly string[]): Promise<TopicResults> {
    const outcomes = await this.#request(names, () => this.#admin.deleteTopics(names))
    const results = new Map<string, TopicResult>()
    for (const [name, outcome] of outcomes) {
      if (outcome.ok) this.#logger.log('info', 'deleted a topic', { topic: name })
      const isGone = outcome.ok || isKafkaError(outcome.failure, UNKNOWN_TOPIC)
      results.set(name, isGone ? DONE : resultOfError(outcome.failure))
    }
    return results
  }

  /**
   * Creates or alters topics to match their KafkaTopics. For a new KafkaTopic, CreateTopics is tried first, because
   * the controller's response is authoritative and a broker may still describe a topic that was just deleted.
   */
  async converge(owners: readonly KafkaTopic[]): Promise<TopicResults> {
    const results = new Map<string, TopicResult>()
    const created = await this.#create(owners.filter((one) => one.status?.topicId === undefined))
    const toDescribe = owners.map(claimedName).filter((name) => {
      const outcome = created.get(name)
      return outcome === undefined || (!outcome.ok && outcome.failure instanceof RejectedError)
    })
    const described = await this.#describe(toDescribe)
    const [lost, present]: [KafkaTopic[], [KafkaTopic, LiveTopic][]] = [[], []]
    for (const owner of owners) {
      const name = claimedName(owner)
      const outcome = described.get(name)
      if (outcome === undefined) continue
      if (outcome.ok) present.push([owner, outcome.value])
      else if (created.has(name)) continue
      else if (isKafkaError(outcome.failure, UNKNOWN_TOPIC)) lost.push(owner)
      else results.set(name, resultOfError(outcome.failure))
    }
    for (const [name, outcome] of [...created, ...(await this.#create(lost))]) {
      results.set(
        name,
        outcome.ok ? { ...DONE, topicId: outcome.value.topicId } : resultOfError(outcome.failure),
      )
    }
    return new Map([...results, ...(await this.#alter(present))])
  }

  #create(owners: readonly KafkaTopic[]): Promise<Outcomes<{ readonly topicId: string }>> {
    const topics = owners.map((owner) => newTopicOf(owner, this.#alterable))
    return this.#request(namesOf(topics), () => this.#admin.createTopics(topics))
  }

  async #describe(names: readonly string[]): Promise<Outcomes<LiveTopic>> {
    const topics = await this.#request(names, () => this.#admin.describeTopics(names))
    const known = names.filter((name) => topics.get(name)?.ok)
    const queries = known.map((name) => ({ type: 'topic', name }) as const)
    const entries = await this.#requestInOrder(known, () => this.#admin.describeConfigs(queries))
    const liveOf = (name: string): Outcome<LiveTopic> => {
      const topic = topics.get(name)!
      if (!topic.ok) return topic
      const all = entries.get(name)!
      if (!all.ok) return all
      const own = all.value.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
      return success({
        topicId: topic.value.topicId,
        replicaCounts: topic.value.partitions.map(({ replicas }) => replicas.length),
        mayAllBeMoving: topic.value.partitions.every(
          ({ replicas, inSyncReplicas }) => inSyncReplicas.length < replicas.length,
        ),
        configs: new Map(own.map((entry) => [entry.name, entry.value ?? ''])),
      })
    }
    return new Map(names.map((name) => [name, liveOf(name)]))
  }

  async #alter(present: readonly (readonly [KafkaTopic, LiveTopic])[]): Promise<TopicResults> {
    const plans = present.map(([owner, live]) => ({
      name: claimedName(owner),
      topicId: live.topicId,
      ...changesOf(owner, live, this.#alterable, this.#replicas !== undefined),
    }))
    const configs = plans.flatMap((plan) => plan.configs ?? [])
    const partitions = plans.flatMap((plan) => plan.partitions ?? [])
    const responses = await Promise.all([
      this.#requestInOrder(namesOf(configs), () => this.#admin.alterConfigs(configs)),
      this.#request(namesOf(partitions), () => this.#admin.createPartitions(partitions)),
    ])
    const changes = await this.#replicas?.advance(present)
    return new Map(
      plans.map(({ name, topicId, problems }) => {
        const outcomes = responses.flatMap((response) => response.get(name) ?? [])
        const failed = outcomes.flatMap((one) => (one.ok ? [] : resultOfError(one.failure)))
        const all = [...problems, ...failed.flatMap((result) => result.problems)]
        const { change, isPolled = false } = changes?.get(name) ?? {}
        const shouldRetry = isPolled || failed.some((result) => result.shouldRetry)
        return [name, { topicId, problems: all, shouldRetry, replicasChange: change }]
      }),
    )
  }

  #requestInOrder<Value>(
    names: readonly string[],
    request: () => Promise<readonly Outcome<Value>[]>,
  ): Promise<Outcomes<Value>> {
    return this.#request(
      names,
      async () => new Map((await request()).map((one, at) => [names[at]!, one])),
    )
  }

  /** Sends a request, unless there are no topics. If the whole request fails, every topic gets the error. */
  async #request<Value>(
    names: readonly string[],
    request: () => Promise<Outcomes<Value>>,
  ): Promise<Outcomes<Value>> {
    if (names.length === 0) return new Map()
    const outcomes = await request().catch((error: unknown): Outcomes<Value> => {
      if (!(error instanceof ClientError)) throw error
      return new Map(names.map((name) => [name, failure(error)]))
    })
    const errors = [...outcomes.values()].flatMap((one) => (one.ok ? [] : one.failure))
    const cause = errors.find(
      (one) => !(one instanceof RejectedError) && one.code !== 'CLIENT_CLOSED',
    )
    if (cause !== undefined)
      this.#logger.log('warn', 'cannot reach Kafka', { reason: cause.message })
    return outcomes
  }
}

function namesOf(topics: readonly { readonly name: string }[]): string[] {
  return topics.map(({ name }) => name)
}
