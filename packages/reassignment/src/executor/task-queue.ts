import type { Situation } from './next-action.ts'
import type { MoveType } from './progress.ts'
import type { SlotsByType } from './slots.ts'
import type { Task } from './task.ts'

/** The queued partition moves that have the same type, source broker and target broker. The most urgent is last. */
interface Lane {
  readonly type: MoveType
  readonly source: number
  readonly target: number
  readonly entries: { readonly task: Task; readonly rank: number }[]
}

/**
 * The moves that have not been considered yet. They are grouped by their brokers, so that finding the next ones takes
 * time in proportion to the number of broker pairs, not of moves.
 */
export class TaskQueue {
  readonly #lanes = new Map<string, Lane>()

  /** The partition moves must be sorted by priority, with the most urgent first. */
  constructor(tasks: readonly Task[]) {
    for (let rank = tasks.length - 1; rank >= 0; rank--) {
      const task = tasks[rank]!
      const brokerIds = plannedBrokersOf(task)
      const [source, target] = [brokerIds.at(-1)!, brokerIds[0]!]
      const key = `${task.type} ${source} ${target}`
      const lane = this.#lanes.get(key) ?? { type: task.type, source, target, entries: [] }
      this.#lanes.set(key, lane)
      lane.entries.push({ task, rank })
    }
  }

  /**
   * Returns the most urgent queued moves that fit within the concurrency limits, and an offline broker that other moves
   * wait for. A move leaves the queue only when the caller sets its `isAdmitted`.
   */
  peek(
    slots: SlotsByType,
    { observation, lost, settings }: Situation,
    countMax: number,
  ): { readonly tasks: readonly Task[]; readonly offline: number | undefined } {
    const doomed: Task[] = []
    const candidates: Lane['entries'] = []
    let offline: number | undefined
    for (const [key, { type, source, target, entries }] of this.#lanes) {
      while (entries.at(-1)?.task.isAdmitted) entries.pop()
      const needsTarget = type !== 'leader' || !settings.isManual
      if (entries.length === 0) this.#lanes.delete(key)
      else if (needsTarget && lost.has(target)) {
        // Moves to a broker that stayed offline too long will be skipped, so concurrency limits do not apply to them.
        doomed.push(...lastOf(entries, countMax - doomed.length).map(({ task }) => task))
      } else if (needsTarget && !observation.online.has(target)) offline = target
      else
        candidates.push(
          ...lastOf(entries, Math.min(slots[type].roomFor([source, target]), countMax)),
        )
    }
    const { replica, directory, leader } = slots
    const trial = { replica: replica.copy(), directory: directory.copy(), leader: leader.copy() }
    const fitting = candidates
      .sort((one, other) => one.rank - other.rank)
      .map(({ task }) => task)
      .filter((task) => trial[task.type].tryAdd(plannedBrokersOf(task)))
    return { tasks: [...doomed, ...fitting].slice(0, countMax), offline }
  }
}

function lastOf(entries: Lane['entries'], count: number): Lane['entries'] {
  return count < 1 ? [] : entries.slice(-count).filter(({ task }) => !task.isAdmitted)
}

/** The brokers against whose concurrency limits a move is expected to count: its targets, and then its source. */
function plannedBrokersOf({ type, move, adding }: Task): readonly number[] {
  if (type === 'directory') return move.directories.slice(0, 1).map(({ brokerId }) => brokerId)
  const targets = type === 'replica' && adding.length > 0 ? adding : move.replicas.slice(0, 1)
  return [...targets, move.fromLeader]
}
