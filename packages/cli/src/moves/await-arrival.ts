import { partitionNameOf } from '@samsa/base'
import type { Admin, PlannedReassignment } from '@samsa/client'
import { lookUntil } from '../admin/look-until.ts'
import { counted } from '../frame/text.ts'
import { readPlacement } from './read-placement.ts'
import { newReplicas } from './throttle-changes.ts'

/**
 * Waits until the metadata shows the new replicas. The controller stops listing a reassignment whether it completed
 * or was cancelled; this throws `CommandError` if it was cancelled.
 */
export function awaitArrival(
  admin: Admin,
  moves: readonly PlannedReassignment[],
  msMax: number,
): Promise<void> {
  return lookUntil(msMax, async () => {
    const { assignments } = await readPlacement(admin)
    const places = new Map(assignments.map((it) => [partitionNameOf(it), it.replicas]))
    const astray = moves.filter((move) =>
      // A topic that was deleted in the meantime is not a failure.
      newReplicas(move).some((id) => places.get(partitionNameOf(move))?.includes(id) === false),
    )
    if (astray.length === 0) return undefined
    return (
      `the reassignment of ${counted(astray.length, 'partition')}, such as ${partitionNameOf(astray[0]!)}, ` +
      'was cancelled or changed by another client. Run the same command again to continue.'
    )
  })
}
