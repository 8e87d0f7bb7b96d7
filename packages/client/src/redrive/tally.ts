import { comparePartitions, partitionNameOf, type TopicPartition } from '@samsa/base'

/** Limits on the lists in a report. The counts are always complete. */
const GONE_LISTED_MAX = 10_000
const TOPICS_LISTED_MAX = 100

export interface PartitionCounts extends TopicPartition {
  /** Records that were sent, or would be in a dry run. */
  sent: number
  /** Those of them that came from the dead letter's copy. */
  fromCopy: number
  /** Dead letters whose record has been sent before. */
  alreadySent: number
  /** Dead letters that repeat another of this pass. */
  duplicates: number
  gone: number
  failed: number
  readonly goneOffsets: number[]
}

/** Counts what happens to each dead letter of one pass over the dead-letter topic. */
export class Tally {
  /** Records without valid `__dlq.errors.*` headers. */
  invalid = 0
  /** Dead letters for topics that the group does not consume or that do not exist. */
  otherTopicLetters = 0
  readonly otherTopics: Set<string> = new Set()
  readonly #partitions = new Map<string, PartitionCounts>()
  #goneListed = 0

  get partitions(): readonly PartitionCounts[] {
    return [...this.#partitions.values()].sort(comparePartitions)
  }

  get sentCount(): number {
    return this.#partitions.values().reduce((sum, { sent }) => sum + sent, 0)
  }

  of({ topic, partition }: TopicPartition): PartitionCounts {
    const name = partitionNameOf({ topic, partition })
    let counts = this.#partitions.get(name)
    if (counts === undefined) {
      counts = {
        topic,
        partition,
        sent: 0,
        fromCopy: 0,
        alreadySent: 0,
        duplicates: 0,
        gone: 0,
        failed: 0,
        goneOffsets: [],
      }
      this.#partitions.set(name, counts)
    }
    return counts
  }

  addGone(partition: TopicPartition, offset: number): void {
    const counts = this.of(partition)
    counts.gone++
    if (this.#goneListed++ < GONE_LISTED_MAX) counts.goneOffsets.push(offset)
  }

  /** Counts the dead letter of a record that seemed to be gone as a duplicate instead. */
  removeGone(partition: TopicPartition, offset: number): void {
    const counts = this.of(partition)
    counts.gone--
    counts.duplicates++
    const index = counts.goneOffsets.indexOf(offset)
    if (index >= 0) counts.goneOffsets.splice(index, 1)
  }

  addOtherTopic(topic: string): void {
    this.otherTopicLetters++
    if (this.otherTopics.size < TOPICS_LISTED_MAX) this.otherTopics.add(topic)
  }
}
