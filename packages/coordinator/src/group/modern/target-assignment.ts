/**
 * Computes a group's target assignment from a snapshot of the group. A large group's takes several turns of the event
 * loop. Members may join and leave meanwhile, but that bumps the group epoch, so another assignment follows.
 */
import type { Uuid } from '@samsa/base'
import type { MetadataImage } from '@samsa/metadata'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import { type Assignment, hasSamePartitions, NO_PARTITIONS } from './assignment.ts'
import type { Assignor, AssignorMember } from './assignor.ts'
import type { ModernMember, SubscribedMember } from './member.ts'
import type { ModernGroup } from './modern-group.ts'
import type { ModernRecords } from './records.ts'
import type { Steps } from './steps.ts'

/** The cost of encoding a record, in the units of `Steps`. */
const RECORD_COST = 30

/** What the assignor needs to know about a member, besides its subscribed topic names. */
export interface AssignorDetails {
  readonly instanceId: string | null
  /** The subscribed regular expression; empty for none. */
  readonly regex: string
  /** The topics that the member's regular expression matches. */
  readonly matched: readonly string[]
}

export interface MemberSnapshot<Member, Target> {
  readonly member: Member
  /** The member's previous target assignment. */
  readonly before: Target | undefined
}

interface SubscriberSnapshot<Member> extends MemberSnapshot<Member, Assignment> {
  readonly details: AssignorDetails
}

export interface MemberTarget<Member, Target> extends MemberSnapshot<Member, Target> {
  readonly target: Target
  /** Undefined if the target has not changed. */
  readonly record: CoordinatorRecord | undefined
}

export interface AssignorSpec<Member> {
  readonly assign: Assignor
  detailsOf(member: Member): AssignorDetails
}

export function assignPartitions<Member extends SubscribedMember>(
  group: ModernGroup<Member, Assignment>,
  image: MetadataImage,
  spec: AssignorSpec<Member>,
  records: ModernRecords<Assignment>,
): Steps<MemberTarget<Member, Assignment>[]> {
  const snapshot = Array.from(group.members.values(), (member) => ({
    member,
    details: spec.detailsOf(member),
    before: group.targets.get(member.id),
  }))
  return assignSnapshot(snapshot, image, spec.assign, records)
}

function* assignSnapshot<Member extends SubscribedMember>(
  snapshot: readonly SubscriberSnapshot<Member>[],
  image: MetadataImage,
  assign: Assignor,
  records: ModernRecords<Assignment>,
): Steps<MemberTarget<Member, Assignment>[]> {
  const subscriptions = new Map<string, Set<Uuid>>()
  const listIds = new Map<readonly string[], number>()
  const partitionCounts = new Map<Uuid, number>()
  const inputs: AssignorMember[] = []
  for (const { before = NO_PARTITIONS, details, member } of snapshot) {
    const { instanceId, regex, matched } = details
    const { topics } = member.metadata
    // The group gives members with equal topic names the same array, so its identity stands for its content.
    if (!listIds.has(topics)) listIds.set(topics, listIds.size)
    const key = `${listIds.get(topics)} ${regex}`
    let topicIds = subscriptions.get(key)
    if (topicIds === undefined) {
      subscriptions.set(key, (topicIds = new Set()))
      for (const name of [...topics, ...matched]) {
        const topic = image.topics.byName(name)
        if (topic === undefined) continue
        topicIds.add(topic.id)
        partitionCounts.set(topic.id, topic.partitions.length)
      }
      yield 4 * topicIds.size
    }
    inputs.push({ memberId: member.id, instanceId, topicIds, assignment: before })
    yield 4
  }
  const assignments = yield* assign(inputs, partitionCounts, subscriptions.size === 1)
  return yield* encodeTargets(snapshot, assignments, hasSamePartitions, records)
}

/** Encodes a record for each member whose target assignment has changed. */
export function* encodeTargets<
  Member extends ModernMember,
  Target extends { readonly size: number },
>(
  snapshot: readonly MemberSnapshot<Member, Target>[],
  assignments: ReadonlyMap<string, Target>,
  isSameTarget: (one: Target, other: Target) => boolean,
  records: ModernRecords<Target>,
): Steps<MemberTarget<Member, Target>[]> {
  const byId = new Map(snapshot.map((each) => [each.member.id, each]))
  const targets: MemberTarget<Member, Target>[] = []
  for (const [id, target] of assignments) {
    const { before, member } = byId.get(id)!
    const isSame = before !== undefined && isSameTarget(before, target)
    targets.push({
      before,
      member,
      target,
      record: isSame ? undefined : records.target(id, target),
    })
    yield target.size + (isSame ? 1 : RECORD_COST)
  }
  return targets
}

/** Returns the records that give the members of the group, as it is now, their targets. */
export function listTargetRecords<Member extends ModernMember, Target extends object>(
  group: ModernGroup<Member, Target>,
  targets: readonly MemberTarget<Member, Target>[],
  records: ModernRecords<Target>,
): CoordinatorRecord[] {
  return targets.flatMap(({ before, member, record, target }) => {
    const current = group.findSuccessor(member)
    if (current === undefined) return []
    const isUnchanged = current.id === member.id && group.targets.get(member.id) === before
    return isUnchanged ? (record ?? []) : records.target(current.id, target)
  })
}
