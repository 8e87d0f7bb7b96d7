import { setTimeout } from 'node:timers/promises'
import { partitionNameOf } from '@samsa/base'
import type { Admin, ConfigChange, Outcome, PlannedReassignment } from '@samsa/client'
import { type Failures, isRefusedWith } from '../admin/failures.ts'
import type { Terminal } from '../frame/terminal.ts'
import { counted, sizeText } from '../frame/text.ts'
import { replicaSizes } from './read-placement.ts'
import { newReplicas, takenBack, throttleChanges } from './throttle-changes.ts'

/** Limits concurrent reassignments: each one adds temporary replicas, and Ctrl-C discards the data copied so far. */
const MOVES_AT_ONCE_MAX = 100
const LOOK_MS = 100
const PROGRESS_MS = 5000

export interface SizedMove extends PlannedReassignment {
  /** Size of one replica at planning time. */
  readonly sizeBytes: number
}

export interface MoverOptions {
  readonly admin: Admin
  readonly terminal: Terminal
  readonly failures: Failures
  /** IDs of the online brokers. */
  readonly brokerIds: readonly number[]
  readonly bytesPerSecond: number | undefined
}

export const bytesToCopy = (moves: readonly SizedMove[]): number =>
  moves.reduce((sum, move) => sum + move.sizeBytes * newReplicas(move).length, 0)

/** Executes a reassignment plan in batches. Ctrl-C cancels the reassignments in progress. */
export class Mover {
  readonly #options: MoverOptions
  readonly #planned: readonly SizedMove[]
  readonly #ended: SizedMove[]
  #isInterrupted: boolean
  #toldAtMs: number

  constructor(options: MoverOptions, planned: readonly SizedMove[]) {
    this.#options = options
    this.#planned = planned
    this.#ended = []
    this.#isInterrupted = false
    this.#toldAtMs = performance.now()
  }

  /** Resolves with the reassignments that finished. Failures of the others are added to `failures`. */
  async run(): Promise<readonly SizedMove[]> {
    const { terminal, failures } = this.#options
    const unwatch = terminal.onStop(() => void (this.#isInterrupted = true))
    try {
      for (let at = 0; at < this.#planned.length; at += MOVES_AT_ONCE_MAX) {
        await this.#throttled(this.#planned.slice(at, at + MOVES_AT_ONCE_MAX))
        if (this.#isInterrupted) break
      }
    } finally {
      unwatch()
    }
    if (this.#isInterrupted) failures.add('interrupted. Run the same command again to continue.')
    return this.#ended
  }

  async #throttled(moves: readonly SizedMove[]): Promise<void> {
    const { brokerIds, bytesPerSecond, failures } = this.#options
    if (bytesPerSecond === undefined) return this.#move(moves)
    const throttle = throttleChanges(moves, brokerIds, bytesPerSecond)
    try {
      if (!(await this.#configure('throttle', throttle))) failures.throwAny()
      await this.#move(moves)
    } finally {
      await this.#configure('remove the throttle of', takenBack(throttle))
    }
  }

  /**
   * Applies throttle configs and returns whether all succeeded. A topic that was deleted in the meantime is not a
   * failure.
   */
  async #configure(what: string, changes: readonly ConfigChange[]): Promise<boolean> {
    const { admin, failures } = this.#options
    const outcomes = await admin.alterConfigs(changes)
    const refused = changes.filter(({ type, name }, index) => {
      const outcome = outcomes[index]!
      return !isOfUnknownTopic(outcome) && !failures.take(`cannot ${what} ${type} ${name}`, outcome)
    })
    return refused.length === 0
  }

  async #move(moves: readonly SizedMove[]): Promise<void> {
    const { admin, failures } = this.#options
    // Guards against stale metadata: a lagging broker may list the old and new replicas of a finished reassignment
    // together.
    const options = { allowsReplicationFactorChange: false }
    const outcomes = await admin.alterPartitionReassignments(moves, options)
    const begun = moves.filter((move, index) => {
      const outcome = outcomes[index]!
      return (
        !isOfUnknownTopic(outcome) &&
        failures.take(`cannot reassign ${partitionNameOf(move)}`, outcome)
      )
    })
    const unfinished = await this.#waitFor(begun)
    if (unfinished.length > 0) await this.#cancel(unfinished)
    const ended = begun.filter((move) => !unfinished.includes(move))
    // If this election fails, the controller runs it within `leader.imbalance.check.interval.seconds`.
    if (ended.length > 0) await admin.electPreferredLeaders(ended)
  }

  /** Waits for the reassignments to finish. Resolves with those still in progress at Ctrl-C. */
  async #waitFor(begun: readonly SizedMove[]): Promise<readonly SizedMove[]> {
    let moving = begun
    while (moving.length > 0) {
      const listed = await this.#options.admin.listPartitionReassignments(moving)
      const names = new Set(listed.map(partitionNameOf))
      this.#ended.push(...moving.filter((move) => !names.has(partitionNameOf(move))))
      moving = moving.filter((move) => names.has(partitionNameOf(move)))
      if (this.#isInterrupted || moving.length === 0) break
      if (performance.now() - this.#toldAtMs >= PROGRESS_MS) await this.#tellProgress(moving)
      await setTimeout(LOOK_MS)
    }
    return moving
  }

  async #cancel(moves: readonly SizedMove[]): Promise<void> {
    const { admin, failures } = this.#options
    const cancels = moves.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
    for (const [index, outcome] of (await admin.alterPartitionReassignments(cancels)).entries()) {
      if (isRefusedWith('NO_REASSIGNMENT_IN_PROGRESS', outcome)) continue
      failures.take(`cannot cancel the reassignment of ${partitionNameOf(moves[index]!)}`, outcome)
    }
  }

  async #tellProgress(moving: readonly SizedMove[]): Promise<void> {
    const { admin, terminal } = this.#options
    const running = (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId)
    const targets = [...new Set(moving.flatMap(newReplicas))]
    const asked = targets.filter((id) => running.includes(id))
    const away = targets.filter((id) => !running.includes(id))
    const sizeOf = await replicaSizes(admin, asked, moving)
    const copiedBytes = moving
      .flatMap((move) => newReplicas(move).map((id) => Math.min(sizeOf(move, id), move.sizeBytes)))
      .reduce((sum, bytes) => sum + bytes, bytesToCopy(this.#ended))
    terminal.tell(
      `${this.#ended.length} of ${counted(this.#planned.length, 'partition')} moved, ` +
        `${sizeText(copiedBytes)} of ${sizeText(bytesToCopy(this.#planned))} copied` +
        (away.length === 0 ? '' : `; waiting for broker ${away.join(', ')}`),
    )
    this.#toldAtMs = performance.now()
  }
}

const isOfUnknownTopic = (outcome: Outcome<void>): boolean =>
  isRefusedWith('UNKNOWN_TOPIC_OR_PARTITION', outcome)
