import { javaHash } from '@samsa/base'

/**
 * Returns the partition of `__consumer_offsets`, `__transaction_state` or `__share_group_state` that owns a group
 * id, transactional id or share coordinator key. A hash of −2^31 has no 32-bit absolute value and is treated as 0.
 */
export function partitionForGroup(id: string, partitionsCount: number): number {
  const hash = javaHash(id)
  return (hash === -0x80000000 ? 0 : Math.abs(hash)) % partitionsCount
}

/** Key of a share group's topic partition in `__share_group_state` (KIP-932). */
export function shareCoordinatorKey(groupId: string, topicId: string, partition: number): string {
  return `${groupId}:${topicId}:${partition}`
}
