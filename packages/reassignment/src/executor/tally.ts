import type { MoveCounts, MoveState, MoveType, Progress } from './progress.ts'
import type { Task } from './task.ts'

type Counts = Record<keyof MoveCounts, number>

/** An execution's move and byte counts, updated incrementally so that a poll never has to visit all moves. */
export class Tally {
  readonly #counts: Record<MoveType | 'all', Counts> = {
    all: noCounts(),
    replica: noCounts(),
    directory: noCounts(),
    leader: noCounts(),
  }
  readonly #bytes = { total: 0, done: 0 }
  readonly #directoryBytes = { total: 0, done: 0 }

  constructor(tasks: readonly Task[]) {
    for (const task of tasks) {
      for (const counts of [this.#counts.all, this.#counts[task.type]]) {
        counts.total++
        counts.pending++
      }
      this.#addBytes(task, 'total', 1)
    }
  }

  get unfinished(): number {
    return this.#counts.all.pending + this.#counts.all.moving
  }

  /** Updates the totals for a move's new state. Call it before changing the move, because it reads the old state. */
  count(task: Task, state: MoveState): void {
    for (const counts of [this.#counts.all, this.#counts[task.type]]) {
      counts[task.state]--
      counts[state]++
    }
    if (state === 'done') this.#addBytes(task, 'done', 1)
    else if (state !== 'moving') this.#addBytes(task, 'total', -1)
  }

  summarize(
    inFlight: readonly Task[],
  ): Pick<Progress, 'counts' | 'totalBytes' | 'copiedBytes' | 'directoryBytes'> {
    const { all, replica, directory, leader } = this.#counts
    const copied = inFlight.reduce((sum, it) => sum + it.copiedBytes, this.#bytes.done)
    const directoryBytes = {
      total: this.#directoryBytes.total,
      copied: inFlight.reduce(
        (sum, it) => sum + it.copiedDirectoryBytes,
        this.#directoryBytes.done,
      ),
    }
    return {
      counts: {
        all: { ...all },
        replica: { ...replica },
        directory: { ...directory },
        leader: { ...leader },
      },
      totalBytes: this.#bytes.total + directoryBytes.total,
      copiedBytes: copied + directoryBytes.copied,
      directoryBytes,
    }
  }

  #addBytes(task: Task, sum: 'total' | 'done', sign: number): void {
    const { sizeBytes } = task.move
    this.#bytes[sum] += sign * sizeBytes * task.adding.length
    this.#directoryBytes[sum] += sign * sizeBytes * copiedDirectoriesOf(task).length
  }
}

/**
 * Returns a partition's log directory moves that copy data within a broker. Replicas that the reassignment adds are
 * left out, because they are created directly in their target directories.
 */
export function copiedDirectoriesOf({ move, adding }: Task): Task['move']['directories'] {
  return move.directories.filter(({ brokerId }) => !adding.includes(brokerId))
}

function noCounts(): Counts {
  return { total: 0, pending: 0, moving: 0, done: 0, skipped: 0, cancelled: 0, failed: 0 }
}
