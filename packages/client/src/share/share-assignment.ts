import type { Cluster } from '../cluster/cluster.ts'
import { retryWaitMs } from '../cluster/retry.ts'
import { partitionKey, type SharePartitionId } from './acquired-records.ts'
import type { ShareConsumerSettings } from './options.ts'
import type { ShareMembership } from './share-membership.ts'
import type { SharePartitions } from './share-session.ts'

export type PartitionsByLeader = ReadonlyMap<number, SharePartitions>

interface Leaders {
  /** The objects that the result was computed from. Each is replaced when it changes. */
  readonly sources: readonly unknown[]
  readonly byLeader: PartitionsByLeader
  /** Whether the metadata has all assigned partitions, and a leader for each partition that is fetched. */
  readonly isComplete: boolean
}

/** Finds the names and leaders of the partitions that a member fetches. The coordinator assigns them by topic ID. */
export class ShareAssignment {
  readonly #cluster: Cluster
  readonly #fetchesAll: boolean
  readonly #membership: ShareMembership
  /** Called after a metadata refresh, and when the next one is due. */
  readonly #onChange: () => void
  #trackedTopics: readonly string[] = []
  #refreshedEpoch: number | undefined = undefined
  #leaders: Leaders | undefined = undefined
  #isRefreshing = false
  /** The number of consecutive refreshes that were started because a partition had no known leader. */
  #attempts = 0
  #retryAtMs = 0

  constructor(
    cluster: Cluster,
    settings: ShareConsumerSettings,
    membership: ShareMembership,
    onChange: () => void,
  ) {
    this.#cluster = cluster
    this.#fetchesAll = settings.fetchesAllPartitions
    this.#membership = membership
    this.#onChange = onChange
  }

  /** The partitions to fetch whose topics are in the cached metadata. */
  get partitions(): readonly SharePartitionId[] {
    const { topics, assignment, epoch } = this.#membership
    // A group without members can be reset or deleted, so only a member may fetch.
    if (epoch === undefined) return []
    return topics.flatMap((topic) => {
      const known = this.#cluster.metadata.topic(topic)
      if (known === undefined) return []
      const { topicId, partitions } = known
      const numbers = this.#fetchesAll ? [...partitions.keys()] : (assignment.get(topicId) ?? [])
      return numbers.map((partition) => ({ topic, topicId, partition }))
    })
  }

  get isRefreshing(): boolean {
    return this.#isRefreshing
  }

  byLeader(): PartitionsByLeader {
    return this.#findLeaders().byLeader
  }

  /** Refreshes the metadata if it has expired, may lack a partition or a leader, or the subscription has changed. */
  keepFresh(): void {
    if (this.#isRefreshing) return
    const { settings } = this.#cluster
    const { topics, epoch } = this.#membership
    if (topics !== this.#trackedTopics || this.#cluster.freshForMs === 0) return this.#refresh()
    // A new epoch is the only sign of new partitions that were assigned to other members.
    if (this.#fetchesAll && epoch !== this.#refreshedEpoch) return this.#refresh()
    if (this.#findLeaders().isComplete) this.#attempts = 0
    else if (this.#retryAtMs <= settings.clock.monotonicMs()) {
      const waitMs = retryWaitMs(++this.#attempts, settings)
      this.#retryAtMs = settings.timers.scheduleRetry(waitMs, this.#onChange)
      this.#refresh()
    }
  }

  #findLeaders(): Leaders {
    const { metadata } = this.#cluster
    const { topics, assignment, epoch } = this.#membership
    const sources = [topics, assignment, epoch, ...topics.map((name) => metadata.topic(name))]
    if (this.#leaders?.sources.every((it, index) => it === sources[index])) return this.#leaders
    const { partitions } = this
    const byLeader = new Map<number, Map<string, SharePartitionId>>()
    const found = new Set<string>()
    for (const id of partitions) {
      const nodeId = metadata.leaderOf(id.topic, id.partition)
      if (nodeId < 0) continue
      const key = partitionKey(id.topicId, id.partition)
      if (!byLeader.has(nodeId)) byLeader.set(nodeId, new Map())
      byLeader.get(nodeId)!.set(key, id)
      found.add(key)
    }
    const hasAssigned = [...assignment].every(([topicId, numbers]) =>
      numbers.every((partition) => found.has(partitionKey(topicId, partition))),
    )
    this.#leaders = {
      sources,
      byLeader,
      isComplete: hasAssigned && found.size === partitions.length,
    }
    return this.#leaders
  }

  #refresh(): void {
    const { topics, epoch } = this.#membership
    this.#refreshedEpoch = epoch
    const kept = new Set(topics)
    for (const name of this.#trackedTopics) if (!kept.has(name)) this.#cluster.forget(name)
    this.#trackedTopics = topics
    this.#isRefreshing = true
    const onEnd = (): void => {
      this.#isRefreshing = false
      this.#onChange()
    }
    void this.#cluster.track(topics).then(onEnd, onEnd)
  }
}
