/** Sends requests for the group `g` to a test coordinator. Partitions are written as `topic-index`. */
import type { Uuid } from '@samsa/base'
import {
  type ConsumerGroupHeartbeatRequest,
  consumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerProtocolAssignment,
  consumerProtocolAssignmentSchema,
  consumerProtocolSubscription,
  consumerProtocolSubscriptionSchema,
  encodeVersioned,
  errorName,
} from '@samsa/protocol'
import { onTestFinished } from 'vitest'
import { decodeAssignment } from '../../src/group/consumer/embedded-protocol.ts'
import { checkApacheCanLoad, compact, readRecords } from './apache-replay.ts'
import { type BenchConfigs, Call, GroupBench, topicIdOf } from './group-bench.ts'

export const REBALANCE_MS = 60_000

/**
 * Starts a test coordinator with a two-partition topic `t`. When the test ends, checks that Apache Kafka could load the
 * records that the coordinator wrote.
 */
export async function startBench(configs: BenchConfigs = {}): Promise<GroupBench> {
  const bench = await GroupBench.start(configs)
  bench.publish([['t', topicIdOf(1), 2]])
  onTestFinished(() => {
    const records = readRecords(bench.partition.batches)
    checkApacheCanLoad(records)
    checkApacheCanLoad(compact(records))
  })
  return bench
}

export type HeartbeatFields = Partial<ConsumerGroupHeartbeatRequest> & {
  readonly owned?: readonly string[]
  readonly version?: number
  readonly mayDescribe?: (topic: string) => boolean
}

export function sendHeartbeat(
  bench: GroupBench,
  memberId: string,
  memberEpoch: number,
  { owned, version = 1, mayDescribe = () => true, ...fields }: HeartbeatFields = {},
): Call<ConsumerGroupHeartbeatResponse> {
  const topicPartitions =
    owned &&
    byTopic(owned).map(({ topic, ...rest }) => ({
      topicId: bench.image.topics.byName(topic)!.id,
      ...rest,
    }))
  const request = consumerGroupHeartbeatRequest({
    groupId: 'g',
    memberId,
    memberEpoch,
    topicPartitions: topicPartitions ?? null,
    ...fields,
  })
  const client = { version, clientId: 'client', host: '127.0.0.1' }
  return new Call(bench.coordinator.consumerGroupHeartbeat(request, client, mayDescribe).response)
}

export const JOINING: HeartbeatFields = {
  subscribedTopicNames: ['t'],
  rebalanceTimeoutMs: REBALANCE_MS,
  owned: [],
}

/** Sends a consumer group heartbeat. Returns the error name, or the member epoch and any assignment: `2 [t-0 t-1]`. */
export function beat(
  bench: GroupBench,
  id: string,
  epoch: number,
  fields?: HeartbeatFields,
): string {
  const { errorCode, memberEpoch, assignment } = sendHeartbeat(bench, id, epoch, fields).now
  if (errorCode !== 0) return errorName(errorCode)
  if (assignment === null) return `${memberEpoch}`
  return `${memberEpoch} [${namePartitions(bench, assignment.topicPartitions).join(' ')}]`
}

export function join(bench: GroupBench, id: string, fields: HeartbeatFields = {}): string {
  return beat(bench, id, 0, { ...JOINING, ...fields })
}

export function memberIds(bench: GroupBench): string[] {
  const { members } = bench.coordinator.describeConsumerGroup('g')
  return members.map(({ memberId }) => memberId).sort()
}

export function namePartitions(
  { image }: GroupBench,
  topics: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[],
): string[] {
  return topics
    .flatMap(({ topicId, partitions }) =>
      partitions.map((index) => `${image.topics.byId(topicId)?.name ?? 'deleted'}-${index}`),
    )
    .sort()
}

/** Groups partition names such as `t-0` by topic. */
export function byTopic(
  partitions: Iterable<string>,
): { topic: string; partitions: number[]; unknownTaggedFields: null }[] {
  const topics = Map.groupBy(partitions, (name) => name.slice(0, name.lastIndexOf('-')))
  return Array.from(topics, ([topic, names]) => ({
    topic,
    partitions: names.map((name) => Number(name.slice(topic.length + 1))),
    unknownTaggedFields: null,
  }))
}

export function subscriptionBytes(
  topics: readonly string[],
  owned: Iterable<string> = [],
  userData: Uint8Array | null = null,
): Uint8Array {
  const fields = { topics: [...topics], ownedPartitions: byTopic(owned), userData }
  return encodeVersioned(
    consumerProtocolSubscriptionSchema,
    3,
    consumerProtocolSubscription(fields),
  )
}

export function assignmentBytes(
  partitions: Iterable<string>,
  userData: Uint8Array | null = null,
): Uint8Array {
  const fields = { assignedPartitions: byTopic(partitions), userData }
  return encodeVersioned(consumerProtocolAssignmentSchema, 3, consumerProtocolAssignment(fields))
}

export function readAssignment(bytes: Uint8Array): string[] {
  return decodeAssignment(bytes)!.assignedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((index) => `${topic}-${index}`),
  )
}
