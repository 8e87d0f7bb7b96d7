import { failure, type Random, success, type Uuid } from '@samsa/base'
import {
  type Admin,
  type ConfigChange,
  type MorePartitions,
  type NewTopic,
  type Outcome,
  RejectedError,
} from '@samsa/client'

export interface StoredTopic {
  readonly topicId: Uuid
  readonly partitions: number
  readonly replicas: number
  readonly configs: Readonly<Record<string, string>>
}

type Topics = ReadonlyMap<string, StoredTopic>

const errorCodes = {
  UNKNOWN_TOPIC_OR_PARTITION: 3,
  TOPIC_AUTHORIZATION_FAILED: 29,
  TOPIC_ALREADY_EXISTS: 36,
  INVALID_PARTITIONS: 37,
  UNKNOWN_TOPIC_ID: 100,
} as const

export const rejected = (name: keyof typeof errorCodes): Outcome<never> =>
  failure(new RejectedError('Request', errorCodes[name]))
const unknown = (): Outcome<never> => rejected('UNKNOWN_TOPIC_OR_PARTITION')

/** Kafka's topics in memory. Writes go to the controller, and each read to a broker that may be behind it. */
export class LaggingKafka {
  /** The largest number of changes that a broker may have missed. */
  lagMax = 0
  /** Called when a request creates or deletes a topic. */
  onRequested: (verb: 'create' | 'delete', name: string, topicId: Uuid) => void = () => {}
  #history: Topics[] = [new Map()]
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  get topics(): Topics {
    return this.#history.at(-1)!
  }

  /** The methods that the Topic Operator calls in bidirectional mode. */
  get admin(): Admin {
    return this as unknown as Admin
  }

  /** Creates or changes a topic. */
  put(name: string, change: Partial<StoredTopic> = {}): StoredTopic {
    const fresh = { topicId: this.#random.uuid(), partitions: 1, replicas: 1, configs: {} }
    const topic = { ...(this.topics.get(name) ?? fresh), ...change }
    this.#history.push(new Map(this.topics).set(name, topic))
    return topic
  }

  remove(name: string): void {
    this.#history.push(new Map([...this.topics].filter(([one]) => one !== name)))
  }

  wipe(): void {
    this.#history = [new Map()]
  }

  listTopics(): unknown {
    return [...this.#view().keys()].map((name) => ({ name }))
  }

  describeTopics(names: readonly string[]): unknown {
    const view = this.#view()
    const describe = ({ topicId, partitions, replicas: length }: StoredTopic) => {
      const replicas = Array.from({ length }, (_, id) => id)
      const partition = { replicas, inSyncReplicas: replicas }
      return success({ topicId, partitions: Array.from({ length: partitions }, () => partition) })
    }
    return new Map(names.map((it) => [it, view.has(it) ? describe(view.get(it)!) : unknown()]))
  }

  describeConfigs(queries: readonly { readonly name: string }[]): unknown {
    const view = this.#view()
    const source = 'DYNAMIC_TOPIC_CONFIG'
    return queries.map((query) => {
      const configs = view.get(query.name)?.configs
      if (configs === undefined) return unknown()
      return success(Object.entries(configs).map(([name, value]) => ({ name, value, source })))
    })
  }

  createTopics(topics: readonly NewTopic[]): unknown {
    const create = ({ name, partitions = 1, replicationFactor = 1, configs = {} }: NewTopic) => {
      if (this.topics.has(name)) return rejected('TOPIC_ALREADY_EXISTS')
      const replicas = Math.abs(replicationFactor)
      const topic = this.put(name, { partitions: Math.abs(partitions), replicas, configs })
      this.onRequested('create', name, topic.topicId)
      return success({ ...topic, replicationFactor: replicas })
    }
    return new Map(topics.map((topic) => [topic.name, create(topic)]))
  }

  createPartitions(
    topics: readonly MorePartitions[],
    options?: { validateOnly: boolean },
  ): unknown {
    const grow = ({ name, partitions }: MorePartitions) => {
      const topic = this.topics.get(name)
      if (topic === undefined) return unknown()
      if (partitions <= topic.partitions) return rejected('INVALID_PARTITIONS')
      return success(options?.validateOnly === true || this.put(name, { partitions }))
    }
    return new Map(topics.map((topic) => [topic.name, grow(topic)]))
  }

  alterConfigs(changes: readonly ConfigChange[]): unknown {
    return changes.map(({ name, set, remove = [] }) => {
      const topic = this.topics.get(name)
      if (topic === undefined) return unknown()
      const kept = Object.entries(topic.configs).filter(([key]) => !remove.includes(key))
      return success(this.put(name, { configs: { ...Object.fromEntries(kept), ...set } }))
    })
  }

  deleteTopicsById(ids: readonly Uuid[]): unknown {
    return ids.map((id) => {
      const [name] = [...this.topics].find(([, { topicId }]) => topicId === id) ?? []
      if (name === undefined) return rejected('UNKNOWN_TOPIC_ID')
      this.onRequested('delete', name, id)
      return success(this.remove(name))
    })
  }

  #view(): Topics {
    const lag = this.#random.integer(2) * this.#random.integer(this.lagMax + 1)
    return this.#history.at(-1 - lag) ?? this.#history[0]!
  }
}
