import {
  type Action,
  AWAITING_METADATA,
  describeOffline,
  isOwn,
  nextAction,
  type Situation,
  STOPPED,
} from './next-action.ts'
import { locationOf, type Observation, partitionOf } from './observation.ts'
import type { ExecutionSettings, StopMode } from './options.ts'
import type { MoveState } from './progress.ts'
import { createSlots, type SlotsByType } from './slots.ts'
import { copiedDirectoriesOf, Tally } from './tally.ts'
import { TaskQueue } from './task-queue.ts'
import type { Task } from './task.ts'

/** No more moves leave the queue while this many are in flight or waiting. This bounds the work of a step. */
const WINDOW_MOVES_MAX = 4000

/** An action that needs a request. */
export interface Decision {
  readonly task: Task
  readonly action: Exclude<Action, { kind: 'end' | 'wait' | 'watch' }>
}

/** What the decisions of one step share. */
export interface Round extends Situation {
  readonly nowMs: number
  readonly slots: SlotsByType
}

/** Decides which moves start, wait and end. It does no I/O. */
export class Schedule {
  readonly tally: Tally
  /** The unfinished moves that have left the queue. Only they are observed. */
  readonly window: Set<Task> = new Set()
  readonly #tasks: ReadonlyMap<string, Task>
  readonly #queue: TaskQueue
  readonly #brokerIds: ReadonlySet<number>
  readonly #offlineSinceMs = new Map<number, number>()
  /** An offline broker that queued moves wait for. */
  #awaitedBroker: number | undefined
  /** Whether reassignments in progress took slots in the last round. */
  #areSlotsTaken = false

  /** The tasks are in order of priority. */
  constructor(tasks: readonly Task[]) {
    this.tally = new Tally(tasks)
    this.#tasks = new Map(tasks.map((task) => [task.name, task]))
    this.#queue = new TaskQueue(tasks)
    this.#brokerIds = new Set(tasks.flatMap(({ move }) => move.replicas))
  }

  get waitingFor(): string | undefined {
    if (this.tally.unfinished === 0) return undefined
    for (const { name, reason } of this.window) {
      if (reason !== undefined && reason !== AWAITING_METADATA) return `${name}: ${reason}`
    }
    if (this.#awaitedBroker !== undefined) return describeOffline(this.#awaitedBroker)
    const isBlocked = this.#areSlotsTaken && !this.window.values().some(isUnderWay)
    return isBlocked ? 'Other reassignments in progress use up the concurrency limits.' : undefined
  }

  admit(task: Task): void {
    if (task.isAdmitted) return
    task.isAdmitted = true
    this.window.add(task)
  }

  /** Admits the moves whose partitions are being reassigned, whatever their position in the queue. */
  adopt({ reassignments }: Observation): void {
    for (const [name, listed] of reassignments) {
      const task = this.#tasks.get(name)
      if (task === undefined) continue
      this.admit(task)
      if (!isOwn(task, listed) || !this.window.has(task)) continue
      task.isAccepted = true
      task.cancelled = undefined
      this.setState(task, 'moving')
    }
  }

  /** Counts what is in flight. The observation must cover the window and all reassignments. */
  begin(
    observation: Observation,
    settings: ExecutionSettings,
    stop: StopMode | undefined,
    nowMs: number,
  ): Round {
    const lost = new Set<number>()
    for (const id of this.#brokerIds) {
      if (observation.online.has(id)) this.#offlineSinceMs.delete(id)
      else if (!this.#offlineSinceMs.has(id)) this.#offlineSinceMs.set(id, nowMs)
      if (nowMs - (this.#offlineSinceMs.get(id) ?? Infinity) >= settings.graceMs) lost.add(id)
    }
    const slots = createSlots(settings.concurrency)
    this.#areSlotsTaken = false
    for (const listed of observation.reassignments.values()) {
      const leader = partitionOf(observation, listed)?.leaderId
      const targets = listed.addingReplicas.filter((id) => observation.online.has(id))
      // A reassignment that cannot copy anything must not keep the others from starting.
      if (leader === -1 || targets.length === 0) continue
      slots.replica.add(leader === undefined ? targets : [...targets, leader])
      this.#areSlotsTaken = true
    }
    for (const [id, outcome] of observation.directories) {
      if (!outcome.ok) continue
      for (const { future } of outcome.value.replicas.values())
        if (future) slots.directory.add([id])
    }
    return { observation, settings, stop, lost, nowMs, slots }
  }

  /** Admits and returns the next moves for which the round has slots. */
  admitNext(round: Round): readonly Task[] {
    const room = WINDOW_MOVES_MAX - this.window.size
    if (round.stop !== undefined || room < 1) return []
    const { tasks, offline } = this.#queue.peek(round.slots, round, room)
    this.#awaitedBroker = offline
    for (const task of tasks) this.admit(task)
    return tasks
  }

  /** Ends the tasks that are over, and returns the requests for the others. */
  decide(tasks: readonly Task[], round: Round): readonly Decision[] {
    return tasks.flatMap((task) => {
      const action = this.#choose(task, round)
      task.reason = 'reason' in action ? action.reason : undefined
      if (action.kind === 'end') this.setState(task, action.state)
      else if (action.kind === 'watch') this.setState(task, 'moving')
      else if (action.kind !== 'wait') {
        const allowed = takeSlots(task, action, round.slots)
        if (allowed !== undefined) return [{ task, action: allowed }]
        task.timer = undefined
      }
      return []
    })
  }

  setState(task: Task, state: MoveState, reason: string | undefined = task.reason): void {
    if (task.state === state) return
    this.tally.count(task, state)
    task.state = state
    task.reason = reason
    if (state === 'moving') return
    task.isAdmitted = true
    this.window.delete(task)
  }

  skipQueued(): void {
    if (this.tally.unfinished === this.window.size) return
    for (const task of this.#tasks.values()) {
      if (!task.isAdmitted) this.setState(task, 'skipped', STOPPED)
    }
    this.#awaitedBroker = undefined
  }

  /** Ends all moves without regard to the cluster. */
  abandon(reason: string): void {
    for (const task of this.window) this.setState(task, 'failed', reason)
    this.skipQueued()
  }

  /** Restarts all grace times, because time in which the cluster could not be observed must not abort a move. */
  resetTimers(): void {
    this.#offlineSinceMs.clear()
    for (const task of this.window) task.timer = undefined
  }

  /** Updates the copied bytes of the moves in flight from the sizes of their new replicas. */
  measure(observation: Pick<Observation, 'directories'>): void {
    for (const task of this.window) {
      if (task.state !== 'moving') continue
      const { sizeBytes } = task.move
      const sum = (sizes: readonly (number | undefined)[]): number =>
        sizes.reduce<number>((total, size = 0) => total + Math.min(size, sizeBytes), 0)
      const copied = task.adding.map((id) => locationOf(observation, id, task.name)?.sizeBytes)
      const moved = copiedDirectoriesOf(task).map(({ brokerId, to }) => {
        const location = locationOf(observation, brokerId, task.name)
        return location?.path === to ? sizeBytes : location?.future?.sizeBytes
      })
      task.copiedBytes = Math.max(task.copiedBytes, sum(copied))
      task.copiedDirectoryBytes = Math.max(task.copiedDirectoryBytes, sum(moved))
    }
  }

  #choose(task: Task, round: Round): Action {
    const action = nextAction(task, round)
    const { timeout } = action
    if (timeout === undefined) {
      task.timer = undefined
      return action
    }
    if (task.timer?.key !== timeout.key) task.timer = { key: timeout.key, sinceMs: round.nowMs }
    return round.nowMs - task.timer.sinceMs >= timeout.afterMs ? timeout.action : action
  }
}

function isUnderWay({ state, reason }: Task): boolean {
  return state === 'moving' || reason === AWAITING_METADATA
}

/** Returns the part of an action that fits into the free slots, if any. */
function takeSlots(
  task: Task,
  action: Decision['action'],
  slots: SlotsByType,
): Decision['action'] | undefined {
  switch (action.kind) {
    case 'reassign':
      return slots.replica.tryAdd([...task.adding, action.leader]) ? action : undefined
    case 'elect':
      return slots.leader.tryAdd([task.move.replicas[0]!, action.leader]) ? action : undefined
    case 'copy': {
      const copies = action.copies.filter(({ brokerId }) => slots.directory.tryAdd([brokerId]))
      return copies.length > 0 ? { kind: 'copy', copies } : undefined
    }
    // A redirected reassignment already has a slot.
    case 'redirect':
    case 'cancel':
    case 'cancel-copy':
      return action
  }
}
