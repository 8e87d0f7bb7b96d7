import { partitionNameOf } from '@samsa/base'
import type { Placement } from '../state/placement.ts'
import type { Goal } from './goal.ts'

/**
 * `PreferredLeaderElectionGoal` only reports the partitions that are not led by their preferred leader. It rejects no
 * move, because every move makes its partition's first replica the leader.
 */
export function preferredLeadersGoal(placement: Placement): Goal {
  const violation = (): string | undefined => {
    const misled = placement.model.partitions.filter(
      ({ leader, replicas }, index) =>
        leader !== replicas[0] &&
        placement.isFrozen[index] === 0 &&
        placement.canElectPreferred(index),
    )
    const [first] = misled
    if (first === undefined) return undefined
    const others = misled.length > 1 ? ` (the first of ${misled.length} such partitions)` : ''
    return (
      `Partition ${partitionNameOf(first)} is led by broker ${first.leader} ` +
      `instead of its preferred leader, broker ${first.replicas[0]}${others}.`
    )
  }
  return {
    name: 'PreferredLeaderElectionGoal',
    isHard: false,
    delta: () => 0,
    allows: () => true,
    apply: () => {},
    violation,
    obstacle: () => undefined,
  }
}
