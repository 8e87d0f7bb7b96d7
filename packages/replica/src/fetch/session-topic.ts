import type { FetchPartition } from './fetch-partition.ts'

/** The partitions of one topic in a fetch session, by partition index. */
export class SessionTopic extends Map<number, FetchPartition> {
  /** Number of the fetch session's requests that were already added to the topic's request counter. */
  #countedPolls: number

  constructor(polls: number) {
    super()
    this.#countedPolls = polls
  }

  /**
   * Brings the topic's fetch request metric up to date. Each request in a fetch session counts once for every
   * partition, but unchanged partitions are not visited. So the requests are added in bulk: before the session's
   * partition count changes, and when metrics are read.
   */
  countUpTo(polls: number): void {
    const count = (polls - this.#countedPolls) * this.size
    this.#countedPolls = polls
    if (count === 0) return
    for (const { replica } of this.values()) {
      if (replica === undefined) continue
      replica.hosted.traffic.fetchRequests += count
      return
    }
  }
}
