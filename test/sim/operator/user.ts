import {
  CLUSTER,
  type Kind,
  type KubeObject,
  type MemoryApi,
  typeOf,
} from '@samsa/operator/test-support'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import type { OperatorWorld } from './operator-world.ts'

export const named = (name: string): { name: string; namespace: string } => ({
  name,
  namespace: 'kafka',
})

/** A user with kubectl, and the record of what that user has asked for. */
export class User {
  readonly world: OperatorWorld
  readonly api: MemoryApi
  readonly random: SeededRandom
  /** The topics that must exist, with their IDs. */
  readonly topics: Map<string, string> = new Map()
  /** The copied and restored objects, which must stay, by UID. */
  readonly backups: Set<string> = new Set()
  /** Saved manifests of objects that may be gone by now. */
  readonly saved: (readonly [Kind, KubeObject])[] = []
  /** When the brokers' pool got `deleteClaim: false`. */
  keepsClaimsSinceMs: number = Infinity
  /** Whether a client creates a topic at the moment at which a broker is removed. */
  racesRemovals = false
  #names = 0

  constructor(world: OperatorWorld, seed: number) {
    this.world = world
    this.api = world.api
    this.random = new SeededRandom(seed)
  }

  pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : items[this.random.integer(items.length)]
  }

  createName(prefix: string): string {
    return `${prefix}-${++this.#names}`
  }

  async create(
    kind: Kind,
    name: string,
    spec: object,
    annotations: Record<string, string> = {},
  ): Promise<void> {
    const metadata = { ...named(name), labels: { 'strimzi.io/cluster': CLUSTER }, annotations }
    await this.api.create(kind, { ...typeOf(kind), metadata, spec })
  }

  /** Creates an object from a backup as the manual describes it: with its labels and annotations, without owners. */
  restore(
    kind: Kind,
    object: KubeObject,
    name: string = object.metadata.name,
  ): Promise<KubeObject> {
    const { labels, annotations } = object.metadata
    return this.api.create(kind, { ...object, metadata: { ...named(name), labels, annotations } })
  }

  /** Creates a topic as a Kafka client does, with a partition on every broker that takes one. */
  async createClientTopic(): Promise<void> {
    const topic = { name: this.createName('client'), partitions: 5, replicationFactor: 1 }
    const created = await this.world.tryAdmin((admin) => admin.createTopic(topic))
    if (created !== undefined) this.topics.set(topic.name, created.topicId)
  }
}
