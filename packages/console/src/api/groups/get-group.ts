import { Buffer } from 'node:buffer'
import type { ActiveSharePartition, Admin } from '@samsa/client'
import {
  formatLostShareState,
  unfinishedReasonTexts,
  unreadReasons,
  warnOfUnreadyGroups,
  warnOfUnusedDeadLetterTopics,
} from '@samsa/client/checks'
import type { Operation } from '../frame/operation.ts'
import { orUnknown } from '../frame/or-unknown.ts'
import { object } from '../frame/shape.ts'
import { measureLag, sumLag } from './lag.ts'
import { findGroup, groupIdShape, type Member, type Position, readGroups } from './read-groups.ts'
import type { GroupContract, GroupName, MemberRow, UnfinishedSummary } from './types.ts'

const SHOWN_BYTES_MAX = 256

export const getGroup: Operation<GroupContract['groups.get']> = {
  kind: 'read',
  input: object<GroupName>({ groupId: groupIdShape }),
  async run({ groupId }, context) {
    const { admin } = context.kafka
    const { clock } = context.service.doors
    const group = (
      await readGroups(context, [await findGroup(context, groupId)], { hasDetails: true })
    )[0]!
    if (group.failure !== undefined) throw group.failure
    const { type, state, protocolType, members = [] } = group
    const sampledAtMs = clock.wallMs()
    const [deliveries, unused = []] =
      type === 'share'
        ? await Promise.all([
            orUnknown(clock, readDeliveries(admin, groupId)),
            orUnknown(clock, warnOfUnusedDeadLetterTopics(admin, [groupId])),
          ])
        : []
    const partitions = (await measureLag(context, [group], deliveries))[0]!
    const used = partitions.filter(({ endOffset }) => endOffset !== '0')
    const isKnown =
      partitions.length > 0 && used.every((it) => it.offset !== null && it.endOffset !== null)
    const sum = (field: 'offset' | 'endOffset'): string | null =>
      isKnown ? String(used.reduce((total, it) => total + BigInt(it[field]!), 0n)) : null
    const lost = group.positions.filter(({ isStateLost }) => isStateLost)
    return {
      ...sumLag(group, partitions),
      type,
      state,
      protocolType,
      assignor: members.length === 0 ? '' : group.assignor,
      members: members.map((member) => describeMember(member, protocolType)),
      partitions,
      offsetSum: sum('offset'),
      endOffsetSum: sum('endOffset'),
      unfinished: sumUnfinished(group.positions),
      warnings: [
        ...(lost.length === 0 ? [] : [formatLostShareState(groupId, lost)]),
        ...unused,
        ...warnOfUnreadyGroups([group]),
      ],
      sampledAtMs,
    }
  },
}

function sumUnfinished(positions: readonly Position[]): UnfinishedSummary | null {
  const counted = positions.flatMap(({ unfinished }) => unfinished ?? [])
  if (counted.length === 0) return null
  const counts = positions
    .flatMap(({ topic, partition, unfinished }) =>
      (unfinished?.counts ?? []).map((it) => ({ ...it, topic, partition })),
    )
    .sort((one, other) => other.timeMs - one.timeMs)
  const rows = [...Map.groupBy(counts, ({ topic, reason }) => `${topic} ${reason}`).values()].map(
    (same) => {
      const { topic, partition, lastOffset, reason, timeMs } = same[0]!
      return {
        reason,
        // A newer broker may know further reasons.
        explanation: (unfinishedReasonTexts[reason] ?? reason).replace(/^./, (it) =>
          it.toUpperCase(),
        ),
        count: same.reduce((sum, { count }) => sum + count, 0),
        mayIncludeMarkers: unreadReasons.includes(reason),
        latest: { topic, partition, offset: String(lastOffset) },
        timeMs,
      }
    },
  )
  return {
    rows,
    sinceMs: counted.reduce((first, { sinceMs }) => Math.min(first, sinceMs), Infinity),
    uncountedPartitions: positions.length - counted.length,
  }
}

async function readDeliveries(
  admin: Admin,
  groupId: string,
): Promise<readonly ActiveSharePartition[]> {
  const reports = await admin.describeSharePartitions([groupId])
  return [...reports.values()].flatMap((report) =>
    report.ok ? (report.value?.partitions ?? []) : [],
  )
}

function describeMember(member: Member, protocolType: string): MemberRow {
  const { memberId, groupInstanceId = null, clientId, host, undecodedAssignment } = member
  const bytes = undecodedAssignment?.bytes ?? member.metadata
  const reason =
    undecodedAssignment === undefined
      ? `The member's metadata is in the format of the protocol ${protocolType}.`
      : `The assignment cannot be decoded: ${undecodedAssignment.reason}`
  return {
    memberId,
    groupInstanceId,
    clientId,
    host: host.replace(/^\//, ''),
    assignment: [...Map.groupBy(member.assignment, ({ topic }) => topic)].map(
      ([topic, ofTopic]) => ({
        topic,
        partitions: ofTopic.map(({ partition }) => partition).sort((one, other) => one - other),
      }),
    ),
    undecoded: bytes?.length
      ? {
          hex: Buffer.from(bytes.subarray(0, SHOWN_BYTES_MAX)).toString('hex'),
          sizeBytes: bytes.length,
          reason,
        }
      : null,
  }
}
