/** Records with consecutive offsets in a source partition that have consecutive offsets on the target too. */
export interface Run {
  /** The first record's offset on the source. */
  readonly upstream: number
  /** The first record's offset on the target. */
  readonly downstream: number
  readonly count: number
}

/** One incarnation of a source partition, and the partition that it is copied to. */
export interface Route {
  readonly topic: string
  readonly partition: number
  /** The source topic's ID, which distinguishes a recreated topic from the old one. Empty if the broker has none. */
  readonly topicId: string
  readonly remoteTopic: string
  readonly remotePartition: number
  readonly remoteTopicId: string
}
