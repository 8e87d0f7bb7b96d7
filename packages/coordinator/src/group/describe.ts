import {
  describeGroupsResponseGroup,
  describeGroupsResponseGroupMember,
  ErrorCode,
  listGroupsResponseGroup,
  type DescribeGroupsResponseGroup,
  type ListGroupsRequest,
  type ListGroupsResponseGroup,
} from '@samsa/protocol'
import { ClassicGroup, CONSUMER_PROTOCOL_TYPE, NO_ASSIGNMENT } from './classic/classic-group.ts'
import type { StoredGroup } from './group-records.ts'
import type { GroupShard } from './shard/group-shard.ts'

/**
 * First DescribeGroups version that returns an error for an unknown group. Older versions report the group as Dead
 * (KIP-1043).
 */
const GROUP_ID_NOT_FOUND_SINCE = 6

/** Describes a classic group. Its existence comes from the committed state, its members from the in-memory state. */
export function describeGroup(
  shard: GroupShard,
  groupId: string,
  version: number,
  committedEpoch: number,
): DescribeGroupsResponseGroup {
  const stored = shard.groups.getAt(groupId, committedEpoch)
  if (stored === undefined) return unknownGroup(groupId, 'not found', version)
  if (stored.type !== 'classic') return unknownGroup(groupId, 'is not a classic group', version)
  const group = visibleGroup(shard, groupId, stored)
  const protocolType = (group ?? stored).protocolType ?? ''
  if (group === undefined) {
    return describeGroupsResponseGroup({ groupId, groupState: 'Empty', protocolType })
  }
  const protocol = group.state === 'Stable' ? group.protocol : null
  return describeGroupsResponseGroup({
    groupId,
    groupState: group.state,
    protocolType,
    protocolData: protocol ?? '',
    members: [...group.members.values()].map((member) =>
      describeGroupsResponseGroupMember({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        memberMetadata: member.metadataFor(protocol) ?? NO_ASSIGNMENT,
        memberAssignment: member.assignment,
      }),
    ),
  })
}

export function describeErrorResponse(
  groupId: string,
  errorCode: number,
): DescribeGroupsResponseGroup {
  return describeGroupsResponseGroup({ groupId, errorCode })
}

/** Lists the groups that match the state and type filters, ignoring case. */
export function listGroups(
  shard: GroupShard,
  { statesFilter, typesFilter }: ListGroupsRequest,
  committedEpoch: number,
): ListGroupsResponseGroup[] {
  const types = typesFilter.map((type) => type.toLowerCase())
  const states = new Set(statesFilter.map((state) => state.trim().toLowerCase()))
  const listed: ListGroupsResponseGroup[] = []
  for (const [groupId, stored] of shard.groups.entriesAt(committedEpoch)) {
    if (stored.type === 'unsupported' || (types.length > 0 && !types.includes(stored.type)))
      continue
    const summary =
      stored.type === 'classic'
        ? summarizeClassic(shard, groupId, stored)
        : { groupState: stored.stateAt(committedEpoch), protocolType: CONSUMER_PROTOCOL_TYPE }
    if (states.size > 0 && !states.has(summary.groupState.toLowerCase())) continue
    listed.push(listGroupsResponseGroup({ groupId, ...summary, groupType: stored.type }))
  }
  return listed
}

function summarizeClassic(
  shard: GroupShard,
  groupId: string,
  committed: StoredGroup,
): Pick<ListGroupsResponseGroup, 'groupState' | 'protocolType'> {
  const group = visibleGroup(shard, groupId, committed)
  return {
    groupState: group?.state ?? 'Empty',
    protocolType: (group ?? committed).protocolType ?? '',
  }
}

/**
 * Returns the group state to report to clients; undefined if the group has no members. While a newer group record
 * is uncommitted and may still be lost, the last committed state is reported.
 */
function visibleGroup(
  shard: GroupShard,
  groupId: string,
  committed: StoredGroup,
): ClassicGroup | undefined {
  const group = shard.live.get(groupId)?.group
  const isRebalancing = group !== undefined && group.state !== 'Stable'
  if (isRebalancing || shard.groups.get(groupId) === committed) return group
  return committed.members.length === 0 ? undefined : ClassicGroup.from(groupId, committed)
}

function unknownGroup(groupId: string, why: string, version: number): DescribeGroupsResponseGroup {
  const group = describeGroupsResponseGroup({ groupId, groupState: 'Dead' })
  if (version >= GROUP_ID_NOT_FOUND_SINCE) {
    group.errorCode = ErrorCode.GROUP_ID_NOT_FOUND
    group.errorMessage = `Group ${groupId} ${why}.`
  }
  return group
}
