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

/** The most moves that the executor tracks at a time, in flight or waiting. This bounds the work of each poll. */
const WINDOW_MOVES_MAX = 4000

/** A partition move's next action, if that action needs an admin request. */
export interface Decision {
  readonly task: Task
  readonly action: Exclude<Action, { kind: 'end' | 'wait' | 'watch' }>
}

/** The cluster state, time and free concurrency that all scheduling decisions of one poll share. */
export interface Round extends Situation {
  readonly nowMs: number
  readonly slots: SlotsByType
}

/** Decides which moves start, wait and end. It does no I/O. */
export class Schedule {
  readonly tally: Tally
  /** The unfinished moves that have left the queue. The executor polls the cluster only for these moves. */
  readonly window: Set<Task> = new Set()
  readonly #tasks: ReadonlyMap<string, Task>
  readonly #queue: TaskQueue
  readonly #brokerIds: ReadonlySet<number>
  readonly #offlineSinceMs = new Map<number, number>()
  /** An offline broker that queued moves wait for. */
  #awaitedBroker: number | undefined
  /** Whether the last poll found any reassignment copying data, which uses up a part of the concurrency limits. */
  #areSlotsTaken = false

  /** The partition moves must be sorted by priority, with the most urgent first. */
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

  /** Starts tracking the moves whose partitions are already being reassigned, wherever they are in the queue. */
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

  /**
   * Starts the scheduling for one poll: finds the brokers that have been offline for too long, and counts the partition
   * moves in flight against the concurrency limits. `observation` must cover all those moves.
   */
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
      // A reassignment without a leader or an online target copies nothing, so it does not count against the limits.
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

  /** Takes the next moves that fit within the concurrency limits from the queue, and returns them. */
  admitNext(round: Round): readonly Task[] {
    const room = WINDOW_MOVES_MAX - this.window.size
    if (round.stop !== undefined || room < 1) return []
    const { tasks, offline } = this.#queue.peek(round.slots, round, room)
    this.#awaitedBroker = offline
    for (const task of tasks) this.admit(task)
    return tasks
  }

  /** Updates the state of each move, and returns the admin requests that are needed and fit the concurrency limits. */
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

  /** Marks all unfinished moves as failed or skipped, without cancelling their reassignments in the cluster. */
  abandon(reason: string): void {
    for (const task of this.window) this.setState(task, 'failed', reason)
    this.skipQueued()
  }

  /**
   * Restarts the timeouts of partition moves that are waiting, for example for an offline broker. Time during which the
   * cluster was unreachable must not count towards giving up a move.
   */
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

/**
 * Reserves room within the concurrency limits for a partition move's next action, and returns the action, or undefined
 * if there is no room. A log directory move on several brokers is reduced to the brokers that have room.
 */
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
    // Replacing or cancelling a move in flight is always allowed, as it already counts against the concurrency limits.
    case 'redirect':
    case 'cancel':
    case 'cancel-copy':
      return action
  }
}
