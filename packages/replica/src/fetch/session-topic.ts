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
   * Adds the fetch session's requests to the topic's fetch request counter. Each request counts once per partition,
   * even though it skips unchanged partitions. The counter is therefore updated lazily: before the number of
   * partitions changes, and when metrics are read.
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
