import { metadataRequest, metadataRequestTopic, type MetadataResponseTopic } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { requestMetadata } from '../cluster/request-metadata.ts'
import { ClientError } from '../errors.ts'

const INTERVAL_MS = 1000

export interface LeaderChecksOwner {
  /** The topics whose leaders matter. */
  topics(): readonly string[]
  isNeeded(): boolean
  /** The metadata has a new leader epoch. */
  onChange(): void
}

/**
 * Finds new leaders that the old ones cannot report, because they hang or are cut off from their cluster. A metadata
 * refresh may go to that very broker. So this requests the metadata from one replica after the other, and skips those
 * that have yet to respond.
 */
export class LeaderChecks {
  readonly #cluster: Cluster
  readonly #owner: LeaderChecksOwner
  /** The brokers with a request in flight. */
  readonly #inFlight = new Set<number>()
  #lastNodeId = -1
  #isScheduled = false

  constructor(cluster: Cluster, owner: LeaderChecksOwner) {
    this.#cluster = cluster
    this.#owner = owner
  }

  /** Starts the checks if they are needed. They continue for as long as they are. */
  schedule(): void {
    if (this.#isScheduled || !this.#owner.isNeeded()) return
    this.#isScheduled = true
    this.#cluster.settings.timers.after(INTERVAL_MS, () => {
      this.#isScheduled = false
      if (this.#owner.isNeeded()) void this.#check()
      this.schedule()
    })
  }

  async #check(): Promise<void> {
    const candidates = this.#listReplicas().filter((id) => !this.#inFlight.has(id))
    const nodeId = candidates.find((id) => id > this.#lastNodeId) ?? candidates[0]
    if (nodeId === undefined) return
    this.#lastNodeId = nodeId
    this.#inFlight.add(nodeId)
    try {
      const topics = this.#owner.topics().map((name) => metadataRequestTopic({ name }))
      const request = metadataRequest({ topics, allowAutoTopicCreation: false })
      const response = await requestMetadata(await this.#cluster.broker(nodeId), request)
      const newer = response.topics.filter((topic) => this.#hasNewerEpoch(topic))
      if (newer.length === 0) return
      this.#cluster.applyMetadata({ ...response, topics: newer })
      this.#owner.onChange()
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
    } finally {
      this.#inFlight.delete(nodeId)
    }
  }

  /** Lists the live brokers of the partitions that can fail over, in ascending order. */
  #listReplicas(): readonly number[] {
    const { metadata } = this.#cluster
    const ids = this.#owner
      .topics()
      .flatMap((name) => metadata.topic(name)?.partitions ?? [])
      .flatMap(({ replicas }) => (replicas.length > 1 ? replicas : []))
    return [...new Set(ids)]
      .filter((id) => metadata.brokers.has(id))
      .sort((one, other) => one - other)
  }

  #hasNewerEpoch({ name, topicId, partitions }: MetadataResponseTopic): boolean {
    const known = this.#cluster.metadata.topic(name ?? '')
    if (known?.topicId !== topicId) return false
    return partitions.some(
      (it) => it.leaderEpoch > (known.partitions[it.partitionIndex]?.leaderEpoch ?? -1),
    )
  }
}
