import { partitionNameOf } from '@samsa/base'
import type { Admin, PlannedReassignment } from '@samsa/client'
import { pollUntil } from '../admin/poll-until.ts'
import { formatCount } from '../frame/text.ts'
import { readPlacement } from './read-placement.ts'
import { newReplicas } from './throttle-changes.ts'

/**
 * Waits until the metadata shows the new replicas. The controller stops listing a reassignment whether it completed
 * or was cancelled; this throws `CommandError` if it was cancelled.
 */
export function waitForNewReplicas(
  admin: Admin,
  moves: readonly PlannedReassignment[],
  msMax: number,
): Promise<void> {
  return pollUntil(msMax, async () => {
    const { assignments } = await readPlacement(admin)
    const replicasByPartition = new Map(assignments.map((it) => [partitionNameOf(it), it.replicas]))
    const incomplete = moves.filter((move) =>
      // A topic that was deleted in the meantime is not a failure.
      newReplicas(move).some(
        (id) => replicasByPartition.get(partitionNameOf(move))?.includes(id) === false,
      ),
    )
    if (incomplete.length === 0) return undefined
    return (
      `the reassignment of ${formatCount(incomplete.length, 'partition')}, such as ${partitionNameOf(incomplete[0]!)}, ` +
      'was cancelled or changed by another client. Run the same command again to continue.'
    )
  })
}
