/**
 * Online migration between the group types. The first member that uses the consumer protocol upgrades a classic
 * group, and the group is downgraded when the last such member leaves. In between, the coordinator serves the
 * classic members from the consumer group's state.
 */
import { ErrorCode } from '@samsa/protocol'
import { ClassicGroup, CONSUMER_PROTOCOL_TYPE, NO_ASSIGNMENT } from '../classic/classic-group.ts'
import { Member } from '../classic/member.ts'
import { groupRecord } from '../group-records.ts'
import { LATEST } from '../offsets/offset-store.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  withTopicIds,
} from './embedded-protocol.ts'
import { type GroupDraft, Rejection } from './group-draft.ts'
import {
  type ConsumerMember,
  NO_PARTITIONS,
  sortTopics,
  toAssignment,
  withEpoch,
} from './member.ts'

/** Replaces a classic group with a consumer group that has the same members and assignment. Returns those members. */
export function upgradeGroup(draft: GroupDraft): ConsumerMember[] | Rejection {
  const { shard, groupId, records } = draft
  const classic = shard.live.get(groupId)?.group
  const hasMembers = classic !== undefined && classic.members.size > 0
  const reason = hasMembers ? whyNotUpgradable(draft, classic) : undefined
  if (reason !== undefined) return cannotUpgrade(groupId, reason)
  draft.add(shard.groupTombstones(groupId))
  draft.onDecided.push(() => {
    if (shard.classicGroup(groupId) === undefined) shard.live.dissolve(groupId)
  })
  draft.onFailed.push(() => shard.restoreClassicGroup(groupId))
  if (!hasMembers) return []

  // A group in its first rebalance is at generation 0, which is not a valid member epoch.
  const epoch = Math.max(classic.generation, 1)
  const members: ConsumerMember[] = []
  for (const classicMember of classic.members.values()) {
    const member = upgradeMember(draft, classicMember, classic.protocol, epoch)
    if (member instanceof Rejection) return member
    const { id, metadata, current } = member
    const target = new Map(
      Array.from(current.assigned, ([topicId, epochs]) => [topicId, new Set(epochs.keys())]),
    )
    draft.add([
      records.member(id, metadata),
      records.target(id, target),
      records.current(id, current),
    ])
    members.push(member)
  }
  const hash = shard.environment.metadataHash(draft.group.subscribedTopics())
  draft.add([records.groupEpoch(epoch, hash), records.assignmentEpoch(epoch, 0)])
  // The classic assignment may be incomplete, if the group was rebalancing.
  draft.needsNewEpoch = true
  return members
}

function whyNotUpgradable({ shard }: GroupDraft, classic: ClassicGroup): string | undefined {
  if (!shard.environment.allowsMigration('upgrade')) return 'online upgrade is disabled'
  if (!classic.isConsumerGroup) return 'the group does not use the consumer embedded protocol'
  return classic.members.size > shard.environment.groupSizeMax
    ? 'the group size exceeds the consumer group maximum size'
    : undefined
}

function cannotUpgrade(groupId: string, reason: string): Rejection {
  const message = `Cannot upgrade classic group ${groupId} to consumer group because ${reason}.`
  return new Rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)
}

function upgradeMember(
  { shard, groupId }: GroupDraft,
  member: Member,
  protocol: string | null,
  epoch: number,
): ConsumerMember | Rejection {
  const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member
  const subscription = decodeSubscription(member.metadataFor(protocol) ?? protocols[0]!.metadata)
  const assignment = decodeAssignment(member.assignment)
  if (subscription === undefined || assignment === undefined) {
    return cannotUpgrade(groupId, 'the embedded consumer protocol is malformed')
  }
  if ((assignment.userData?.length ?? 0) > 0) {
    return cannotUpgrade(
      groupId,
      'a custom assignor is in use, whose user data would be lost. Switch to a default assignor first',
    )
  }
  const partitions = withTopicIds(assignment.assignedPartitions, shard.environment.image.topics)
  return {
    id: member.memberId,
    metadata: {
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId || null,
      clientId,
      clientHost,
      topics: sortTopics(subscription.topics),
      regex: '',
      rebalanceTimeoutMs,
      assignor: null,
      classic: { sessionTimeoutMs, protocols },
    },
    current: {
      epoch,
      previousEpoch: epoch,
      state: 'Stable',
      assigned: withEpoch(toAssignment(partitions), epoch),
      revoking: NO_PARTITIONS,
    },
  }
}

/**
 * Replaces the consumer group with a classic group if all its members use the classic protocol. The classic group
 * rebalances unless every member already has its target assignment.
 */
export function downgradeIfAllClassic(draft: GroupDraft): void {
  const { shard, groupId, group } = draft
  const { size } = group.members
  if (size === 0 || size > shard.settings.groupSizeMax) return
  if (!group.members.values().every(({ metadata }) => metadata.classic !== null)) return
  if (!shard.environment.allowsMigration('downgrade')) return
  const classic = toClassicGroup(draft, group)
  if (classic === undefined) return
  const rebalanceReason =
    group.stateAt(LATEST) === 'Stable' ? undefined : 'it was downgraded from a consumer group'
  draft.add(shard.groupTombstones(groupId))
  draft.add(
    groupRecord(
      groupId,
      classic.toStored(({ assignment }) => assignment),
      shard.writer,
    ),
  )
  draft.onDecided.push(() => {
    // A write that is too large is not applied.
    if (shard.classicGroup(groupId) !== undefined) shard.startClassicGroup(classic, rebalanceReason)
  })
  draft.onFailed.push(() => {
    if (shard.classicGroup(groupId) === undefined) shard.live.dissolve(groupId)
  })
}

/** Returns undefined if the members have no assignment protocol in common. */
function toClassicGroup(
  { shard, nowMs }: GroupDraft,
  group: ConsumerGroup,
): ClassicGroup | undefined {
  const classic = new ClassicGroup(group.groupId, nowMs)
  classic.state = 'Stable'
  classic.protocolType = CONSUMER_PROTOCOL_TYPE
  for (const { id, metadata } of group.members.values()) {
    const { instanceId, clientId, clientHost, rebalanceTimeoutMs } = metadata
    const settings = { ...metadata.classic!, rebalanceTimeoutMs }
    if (!classic.accepts(CONSUMER_PROTOCOL_TYPE, settings.protocols)) return undefined
    const identity = { memberId: id, groupInstanceId: instanceId, clientId, clientHost }
    classic.add(new Member(identity, settings, NO_ASSIGNMENT))
  }
  classic.generation = group.epochs.get().groupEpoch
  classic.protocol = classic.selectProtocol()
  classic.topics = group.subscribedTopics()
  for (const member of classic.members.values()) {
    // Use the partitions that the member really has. Its target may include some that another member still reads.
    const { assigned } = group.members.get(member.memberId)!.current
    const subscription = member.metadataFor(classic.protocol)!
    member.assignment = encodeAssignment(assigned, subscription, shard.environment.image.topics)
  }
  return classic
}
