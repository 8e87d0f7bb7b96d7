import { partitionNameOf } from '@samsa/base'
import type { Placement } from '../state/placement.ts'
import type { Goal } from './goal.ts'

/**
 * Every move makes its partition's first replica the leader, so no change can harm this goal. It describes the model
 * that the placement was built from.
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
