import type { Uuid } from '@samsa/base'
import type { SharePartitionId } from './acquired-records.ts'

export interface RequestTopic<Item> {
  readonly topicId: Uuid
  readonly partitions: Item[]
  readonly unknownTaggedFields: null
}

/** Builds the topics of a request. Each partition comes with a value from which its item is built. */
export function groupByTopic<Value, Item>(
  partitions: readonly (readonly [value: Value, id: SharePartitionId])[],
  toItem: (value: Value, partition: number) => Item,
): RequestTopic<Item>[] {
  return [...Map.groupBy(partitions, ([, id]) => id.topicId)].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(([value, id]) => toItem(value, id.partition)),
    unknownTaggedFields: null,
  }))
}
