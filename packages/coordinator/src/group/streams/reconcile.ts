/**
 * Moves one member toward its target assignment, in the states of a consumer group's member (`consumer/reconcile.ts`).
 *
 * A task that stays on its member in another role is never taken away in between, because the client would close its
 * state stores and restore them:
 *
 * | from | to | when |
 * | --- | --- | --- |
 * | active | standby or warm-up | at once; the active task counts as held until the member reports that it is revoked |
 * | standby or warm-up | active | once the previous owner has revoked the active task |
 * | standby or warm-up | the other of the two | at once |
 */
import type { CurrentTasks, StreamsMemberState } from './member.ts'
import {
  hasSameEntries,
  NO_TASKS,
  type OwnedTasks,
  ownsAny,
  type TaskId,
  type TaskRole,
  type Tasks,
} from './tasks.ts'

export interface ReconcileTasksInput {
  readonly target: Tasks
  readonly assignmentEpoch: number
  /** The tasks that the member reports owning; null if they have not changed. */
  readonly owned: OwnedTasks | null
  isUnreleased(task: TaskId, role: TaskRole): boolean
}

/** Returns the member's next assignment; `current` itself if nothing changes. */
export function reconcileTasks(current: CurrentTasks, input: ReconcileTasksInput): CurrentTasks {
  const wasRevoking = current.state === 'UnrevokedTasks'
  if (wasRevoking && ownsAny(input.owned, current.revoking)) return current
  const next = nextTasks(current, input)
  const isSame =
    !wasRevoking &&
    next.epoch === current.epoch &&
    next.state === current.state &&
    hasSameEntries(next.assigned, current.assigned)
  return isSame ? current : next
}

function nextTasks(current: CurrentTasks, input: ReconcileTasksInput): CurrentTasks {
  const { target, assignmentEpoch, owned } = input
  const assigned = new Map<TaskId, TaskRole>()
  const revoking = new Map<TaskId, TaskRole>()
  for (const [task, role] of current.assigned) {
    const wanted = target.get(task)
    if (wanted !== undefined) assigned.set(task, wanted === 'active' ? role : wanted)
    if (wanted === undefined || (role === 'active' && wanted !== role)) revoking.set(task, role)
  }
  const previousEpoch = current.epoch
  if (ownsAny(owned, revoking)) {
    // A second revocation in a row gets an epoch of its own, and with it a full rebalance timeout.
    const epoch = current.state === 'UnrevokedTasks' ? current.epoch + 1 : current.epoch
    const { activeSince } = current
    return { epoch, previousEpoch, state: 'UnrevokedTasks', assigned, revoking, activeSince }
  }
  let state: StreamsMemberState = 'Stable'
  const activeSince = new Map<TaskId, number>()
  for (const [task, role] of target) {
    const isKept = assigned.get(task) === role
    if (!isKept && input.isUnreleased(task, role)) {
      state = 'UnreleasedTasks'
      continue
    }
    assigned.set(task, role)
    if (role !== 'active') continue
    activeSince.set(task, isKept ? current.activeSince.get(task)! : assignmentEpoch)
  }
  return { epoch: assignmentEpoch, previousEpoch, state, assigned, revoking: NO_TASKS, activeSince }
}
