/** An offset reset in two steps: a plan that the user confirms, and the commit of exactly those offsets. */
import { success, type TopicPartition } from '@samsa/base'
import type { Admin, Outcome, PartitionReset } from '../admin/index.ts'

/** A group, with the one fact about its type that decides which requests read and write its offsets. */
export interface GroupRef {
  readonly groupId: string
  readonly isShare: boolean
}

export interface OffsetMove extends TopicPartition {
  /** The committed offset or start offset before the reset; null if there is none. */
  readonly before: number | null
  readonly offset: number
}

/** Lists the partitions in which a group has a committed offset or share state. */
export async function listOffsetPartitions(
  admin: Admin,
  { groupId, isShare }: GroupRef,
): Promise<Outcome<readonly TopicPartition[]>> {
  const listed = isShare
    ? admin.listShareGroupOffsets([groupId])
    : admin.listGroupOffsets([groupId])
  return (await listed).get(groupId)!
}

/**
 * Computes the new offsets and, unless `validateOnly`, commits them. Outcomes are in input order. Rejects with
 * NON_EMPTY_GROUP while the group has members, whose commits would overwrite the reset.
 */
export async function runOffsetReset(
  admin: Admin,
  { groupId, isShare }: GroupRef,
  resets: readonly PartitionReset[],
  options: { readonly validateOnly: boolean },
): Promise<readonly Outcome<OffsetMove>[]> {
  const outcomes = await (isShare
    ? admin.resetShareGroupOffsets(groupId, resets, options)
    : admin.resetGroupOffsets(groupId, resets, options))
  return outcomes.map((outcome, index) => {
    if (!outcome.ok) return outcome
    const { topic, partition } = resets[index]!
    const { before, after } = outcome.value
    return success({ topic, partition, before: before < 0 ? null : before, offset: after })
  })
}

/** A share group loses its offsets in all partitions of the given partitions' topics. */
export async function runOffsetDeletion(
  admin: Admin,
  { groupId, isShare }: GroupRef,
  partitions: readonly TopicPartition[],
): Promise<readonly Outcome<void>[]> {
  if (!isShare) return admin.deleteGroupOffsets(groupId, partitions)
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  return [...(await admin.deleteShareGroupOffsets(groupId, topics)).values()]
}
