import { assert } from '@samsa/base'

/**
 * States of a classic group.
 *
 * | state | meaning | next states |
 * | --- | --- | --- |
 * | Empty | no members; may have offsets and pending member ids | PreparingRebalance: a member joins · Dead |
 * | PreparingRebalance | waiting for all members to (re)join | CompletingRebalance: all joined, or timeout · Empty: all left · Dead |
 * | CompletingRebalance | waiting for the leader's assignments | Stable: assignments stored · PreparingRebalance: a member joins, leaves, expires or misses the sync, or the write failed · Dead |
 * | Stable | every member has its assignment | PreparingRebalance: a member joins, leaves or expires · Dead |
 * | Dead | deleted, or moved to another coordinator | – |
 */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

const NEXT: Readonly<Record<GroupState, readonly GroupState[]>> = {
  Empty: ['PreparingRebalance', 'Dead'],
  PreparingRebalance: ['CompletingRebalance', 'Empty', 'Dead'],
  CompletingRebalance: ['Stable', 'PreparingRebalance', 'Dead'],
  Stable: ['PreparingRebalance', 'Dead'],
  Dead: [],
}

export function assertTransition(groupId: string, from: GroupState, to: GroupState): void {
  assert(NEXT[from].includes(to), `group ${groupId} cannot transition from ${from} to ${to}`)
}

export function canPrepareRebalance(state: GroupState): boolean {
  return NEXT[state].includes('PreparingRebalance')
}
