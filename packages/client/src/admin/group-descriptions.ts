import { success, type TopicPartition } from '@samsa/base'
import {
  consumerGroupDescribeApi,
  consumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponseGroup,
  DecodeError,
  describeGroupsApi,
  describeGroupsRequest,
  type DescribeGroupsResponseGroup,
  type DescribeGroupsResponseGroupMember,
  ErrorCode,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { decodeAssignment } from '../group/consumer-protocol.ts'
import { matchByName, outcomesByName } from './response-parts.ts'
import { sendToBrokers } from './send-to-brokers.ts'
import type { Outcome, Outcomes } from './outcome.ts'
import { atCoordinators } from './routing.ts'

export interface GroupMember {
  readonly memberId: string
  /** The `group.instance.id` of a static member; otherwise null. */
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly host: string
  /** The member's assigned partitions; empty if the member is not a consumer. */
  readonly assignment: readonly TopicPartition[]
}

export interface GroupDescription {
  readonly groupId: string
  readonly type: 'classic' | 'consumer'
  /** The group's state, such as `Stable`, `Empty`, `PreparingRebalance` or `CompletingRebalance`. */
  readonly state: string
  readonly protocolType: string
  /** The assignor that the members agreed on. */
  readonly protocol: string
  readonly members: readonly GroupMember[]
}

/**
 * Describes classic groups and, if the broker supports them, KIP-848 consumer groups, each at its coordinator. A
 * group that does not exist or has another type fails with GROUP_ID_NOT_FOUND.
 */
export async function describeGroups(
  cluster: Cluster,
  groupIds: readonly string[],
): Promise<Outcomes<GroupDescription>> {
  const outcomes = await sendToBrokers<string, GroupDescription>(
    cluster,
    {
      what: 'DescribeGroups',
      locate: atCoordinators(cluster, (groupId) => groupId),
      send: async (connection, requested) => {
        const version = connection.versionOf(describeGroupsApi)
        const request = describeGroupsRequest({ groups: [...requested] })
        const { groups } = await connection.send(describeGroupsApi, version, request)
        const results = groups.map(withErrorOfMissing)
        const found = matchByName('DescribeGroups', requested, results, groupIdOf, descriptionOf)
        return addConsumerGroups(connection, requested, found)
      },
    },
    groupIds,
  )
  return outcomesByName(groupIds, outcomes)
}

/** Before version 6, DescribeGroups reports a group that does not exist as `Dead`. */
function withErrorOfMissing(group: DescribeGroupsResponseGroup): DescribeGroupsResponseGroup {
  const isMissing = group.errorCode === ErrorCode.NONE && group.groupState === 'Dead'
  return isMissing ? { ...group, errorCode: ErrorCode.GROUP_ID_NOT_FOUND } : group
}

function groupIdOf({ groupId }: { readonly groupId: string }): string {
  return groupId
}

function descriptionOf(group: DescribeGroupsResponseGroup): GroupDescription {
  const { groupId, groupState, protocolType, protocolData, members } = group
  const isOfConsumers = protocolType === 'consumer'
  return {
    groupId,
    type: 'classic',
    state: groupState,
    protocolType,
    protocol: protocolData,
    members: members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: member.clientHost,
      assignment: isOfConsumers ? assignmentOf(member) : [],
    })),
  }
}

/** Assignment bytes are opaque and written by a client. If they cannot be decoded, the assignment counts as empty. */
function assignmentOf(member: DescribeGroupsResponseGroupMember): readonly TopicPartition[] {
  try {
    return decodeAssignment(member.memberAssignment)
  } catch (error) {
    if (error instanceof DecodeError) return []
    throw error
  }
}

/** Retries the groups that DescribeGroups did not find with ConsumerGroupDescribe (KIP-848). */
async function addConsumerGroups(
  connection: ClientConnection,
  requested: readonly string[],
  found: readonly Outcome<GroupDescription>[],
): Promise<readonly Outcome<GroupDescription>[]> {
  const isMissing = (outcome: Outcome<GroupDescription> | undefined): boolean =>
    outcome?.ok === false && outcome.failure.errorCode === ErrorCode.GROUP_ID_NOT_FOUND
  const missing = requested.filter((_, index) => isMissing(found[index]))
  if (missing.length === 0 || !connection.serves(consumerGroupDescribeApi)) return found
  const version = connection.versionOf(consumerGroupDescribeApi)
  const request = consumerGroupDescribeRequest({ groupIds: missing })
  const { groups } = await connection.send(consumerGroupDescribeApi, version, request)
  const newer = new Map(
    groups
      .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
      .map((group) => [group.groupId, success(consumerGroupDescriptionOf(group))]),
  )
  return found.map((outcome, index) => newer.get(requested[index] ?? '') ?? outcome)
}

function consumerGroupDescriptionOf(group: ConsumerGroupDescribeResponseGroup): GroupDescription {
  const { groupId, groupState, assignorName, members } = group
  return {
    groupId,
    type: 'consumer',
    state: groupState,
    protocolType: 'consumer',
    protocol: assignorName,
    members: members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      host: clientHost,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
  }
}
