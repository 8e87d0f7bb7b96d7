import { partitionNameOf } from '@samsa/base'
import type { Admin, PlannedMove } from '@samsa/client'
import { lookUntil } from '../admin/look-until.ts'
import { counted } from '../frame/text.ts'
import { readPlacement } from './read-placement.ts'
import { newReplicas } from './throttle-changes.ts'

/** The controller lists a move no more whether it has ended or was cancelled. Throws `CommandError` for the latter. */
export function awaitArrival(
  admin: Admin,
  moves: readonly PlannedMove[],
  msMax: number,
): Promise<void> {
  return lookUntil(msMax, async () => {
    const { assignments } = await readPlacement(admin)
    const places = new Map(assignments.map((it) => [partitionNameOf(it), it.replicas]))
    const astray = moves.filter((move) =>
      // A topic that was deleted meanwhile is no failure.
      newReplicas(move).some((id) => places.get(partitionNameOf(move))?.includes(id) === false),
    )
    if (astray.length === 0) return undefined
    return (
      `the moves of ${counted(astray.length, 'partition')}, such as ${partitionNameOf(astray[0]!)}, were cancelled or changed ` +
      'by another client. The same command moves the rest.'
    )
  })
}
