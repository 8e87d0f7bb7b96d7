/** Reads the members and offsets of groups of all types, with one batch of requests per broker. */
import { comparePartitions, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin, ClientError, GroupListing, GroupMember, Outcome } from '@samsa/client'
import type { OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Shape, text } from '../frame/shape.ts'

export const CACHE_MS = 2000

export const groupIdShape: Shape<string> = text(32_767)

export type Member = Pick<GroupMember, 'memberId' | 'clientId' | 'host' | 'assignment'> &
  Partial<GroupMember>

export interface Position extends TopicPartition {
  /** The committed offset or start offset. */
  readonly offset: number | null
  /** The lag that a share coordinator reports. */
  readonly shareLag: number | null
  readonly members: readonly Member[]
}

export interface GroupState extends GroupListing {
  readonly assignor: string
  /** Undefined if the group could not be described. */
  readonly members: readonly Member[] | undefined
  /** The partitions that have an offset or are assigned, in order. */
  readonly positions: readonly Position[]
  /** Why the members or offsets are missing. */
  readonly failure: ClientError | undefined
}

export function listAllGroups({ kafka }: OperationContext): Promise<readonly GroupListing[]> {
  return kafka.cached('groups', CACHE_MS, async () =>
    (await kafka.admin.listGroups()).map((group) => ({
      ...group,
      type: group.type.toLowerCase() || 'classic',
    })),
  )
}

/** Uses the list, because a request for an unknown group would make a new cluster create `__consumer_offsets`. */
export async function findGroup(context: OperationContext, groupId: string): Promise<GroupListing> {
  const found = (await listAllGroups(context)).find((group) => group.groupId === groupId)
  if (found !== undefined) return found
  const access = context.user === undefined ? '' : `, or ${context.user.name} may not describe it`
  throw new ProblemError('notFound', `Group ${groupId} does not exist${access}.`)
}

type Offset = Omit<Position, 'members'>
type Described = { readonly state: string; readonly members: readonly Member[] } & (
  | { readonly protocol: string }
  | { readonly assignor: string }
)

export async function readGroups(
  admin: Admin,
  listings: readonly GroupListing[],
): Promise<readonly GroupState[]> {
  const shareIds = listings.filter(({ type }) => type === 'share').map(({ groupId }) => groupId)
  const otherIds = listings.filter(({ type }) => type !== 'share').map(({ groupId }) => groupId)
  const [others, committed, shares, started] = await Promise.all([
    admin.describeGroups(otherIds),
    admin.listGroupOffsets(otherIds),
    admin.describeShareGroups(shareIds),
    admin.listShareGroupOffsets(shareIds),
  ])
  return listings.map((listing) => {
    const { groupId } = listing
    const described: Outcome<Described> = others.get(groupId) ?? shares.get(groupId)!
    const listed = committed.get(groupId) ?? started.get(groupId)!
    const group = described.ok ? described.value : undefined
    const offsets = (listed.ok ? listed.value : []).map((it): Offset => ({
      topic: it.topic,
      partition: it.partition,
      offset: 'offset' in it ? it.offset : it.startOffset,
      shareLag: 'lag' in it ? it.lag : null,
    }))
    return {
      ...listing,
      state: group?.state ?? listing.state,
      assignor: group === undefined ? '' : 'protocol' in group ? group.protocol : group.assignor,
      members: group?.members,
      positions: listPositions(offsets, group?.members ?? []),
      failure: described.ok ? (listed.ok ? undefined : listed.failure) : described.failure,
    }
  })
}

function listPositions(
  offsets: readonly Offset[],
  members: readonly Member[],
): readonly Position[] {
  const positions = new Map(
    offsets.map((it) => [partitionNameOf(it), { ...it, members: [] as Member[] }]),
  )
  for (const member of members) {
    for (const { topic, partition } of member.assignment) {
      const name = partitionNameOf({ topic, partition })
      if (!positions.has(name))
        positions.set(name, { topic, partition, offset: null, shareLag: null, members: [] })
      positions.get(name)!.members.push(member)
    }
  }
  return [...positions.values()].sort(comparePartitions)
}
