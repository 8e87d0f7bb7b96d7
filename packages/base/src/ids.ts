/**
 * Branded primitive types. A brand has no runtime cost and prevents mistakes such as passing an offset as an epoch.
 * Create a value with its identity function, such as `offset(5)`.
 */
declare const brand: unique symbol
export type Brand<T, Name extends string> = T & { readonly [brand]: Name }

/** Position of a record in a partition: 0 … 2^53−1, or a negative sentinel (−1 = none). */
export type Offset = Brand<number, 'Offset'>
/** Leader epoch of a partition or of the KRaft quorum; −1 = none. */
export type LeaderEpoch = Brand<number, 'LeaderEpoch'>
/** ID of an idempotent producer, allocated by the controller in blocks; −1 = none. */
export type ProducerId = Brand<number, 'ProducerId'>
/** `node.id` of a broker or controller; −1 = none. */
export type NodeId = Brand<number, 'NodeId'>
/** A UUID in Kafka's text form: 22 characters of URL-safe base64 without padding. */
export type Uuid = Brand<string, 'Uuid'>

export const offset = (value: number): Offset => value as Offset
export const leaderEpoch = (value: number): LeaderEpoch => value as LeaderEpoch
export const producerId = (value: number): ProducerId => value as ProducerId
export const nodeId = (value: number): NodeId => value as NodeId
export const uuid = (text: string): Uuid => text as Uuid

export const NO_OFFSET: Offset = offset(-1)
export const NO_LEADER_EPOCH: LeaderEpoch = leaderEpoch(-1)
export const NO_PRODUCER_ID: ProducerId = producerId(-1)
export const NO_NODE_ID: NodeId = nodeId(-1)
/** Kafka's `Uuid.ZERO_UUID`: "no id". */
export const ZERO_UUID: Uuid = uuid('AAAAAAAAAAAAAAAAAAAAAA')
/** Kafka's `Uuid.METADATA_TOPIC_ID`: the id of `__cluster_metadata`. */
export const METADATA_TOPIC_ID: Uuid = uuid('AAAAAAAAAAAAAAAAAAAAAQ')

/** A partition, identified by topic name and index. */
export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Builds the error message for a partition that does not exist in a topic with `count` partitions. */
export function missingPartitionText(topic: string, count: number, partition: number): string {
  const there = count === 1 ? 'only partition 0' : `partitions 0 to ${count - 1}`
  return `${topic} has ${there}, not ${partition}.`
}

/** `topic-partition`, as Kafka names partitions in directories, logs and messages. */
export function partitionName(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

export function partitionNameOf({ topic, partition }: TopicPartition): string {
  return partitionName(topic, partition)
}

/** Compares by topic name, then by partition number. */
export function comparePartitions(one: TopicPartition, other: TopicPartition): number {
  if (one.topic !== other.topic) return one.topic < other.topic ? -1 : 1
  return one.partition - other.partition
}
