import type { ClusterMetadata } from '../cluster/cluster-metadata.ts'

/** A snapshot of topics' partition counts; 0 for a topic that did not exist. */
export class PartitionCounts {
  readonly byTopic: ReadonlyMap<string, number>

  constructor(byTopic: ReadonlyMap<string, number>) {
    this.byTopic = byTopic
  }

  static of(topics: readonly string[], metadata: ClusterMetadata): PartitionCounts {
    return new PartitionCounts(new Map(topics.map((name) => [name, countOf(name, metadata)])))
  }

  /** Whether any topic now has a different partition count. */
  differFrom(metadata: ClusterMetadata): boolean {
    for (const [name, count] of this.byTopic) {
      if (countOf(name, metadata) !== count) return true
    }
    return false
  }
}

function countOf(name: string, metadata: ClusterMetadata): number {
  return metadata.topic(name)?.partitions.length ?? 0
}
