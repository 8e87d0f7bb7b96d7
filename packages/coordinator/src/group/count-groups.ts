import type { GroupState } from './classic/group-state.ts'
import type { GroupCounts } from './group-coordinator.ts'
import type { GroupShard } from './shard/group-shard.ts'

/** Counts groups by state. A stored group that has no in-memory instance counts as Empty. */
export function countGroups(shards: readonly GroupShard[]): GroupCounts {
  const byState: Record<GroupState, number> = {
    Empty: 0,
    PreparingRebalance: 0,
    CompletingRebalance: 0,
    Stable: 0,
    Dead: 0,
  }
  let offsets = 0
  for (const { groups, live, offsets: committed } of shards) {
    let stored = groups.size
    for (const { group } of live.all()) {
      byState[group.state]++
      if (groups.has(group.groupId)) stored--
    }
    byState.Empty += stored
    offsets += committed.size
  }
  const total = Object.values(byState).reduce((sum, count) => sum + count, 0)
  return { groups: total, byState, offsets }
}
