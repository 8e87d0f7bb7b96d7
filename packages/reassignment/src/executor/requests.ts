/** Sends the admin requests that start or cancel partition moves, and records each outcome with its move. */
import { ClientError, type NewReassignment, type Outcome, type ReplicaMove } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { inChunks, isFinal, within } from './calls.ts'
import type { ExecutionContext } from './options.ts'
import type { Decision, Round, Schedule } from './schedule.ts'
import { isSameOrder, isSameSet, type Task, without } from './task.ts'

export class Requests {
  readonly #context: ExecutionContext
  readonly #schedule: Schedule

  constructor(context: ExecutionContext, schedule: Schedule) {
    this.#context = context
    this.#schedule = schedule
  }

  async cancel(decisions: readonly Decision[], { observation }: Round): Promise<void> {
    const tasks = decisions.flatMap(({ task, action }) => {
      if (action.kind !== 'cancel') return []
      // Record the cancellation before sending it, because a request that times out may still take effect.
      task.cancelled = action.ending
      return task
    })
    const cancelled = await this.#cancelReassignments(tasks)
    // Cancelling a reassignment can reorder the replicas and so change the preferred leader. Restore their order.
    const reordered = cancelled.filter(({ name, move }) => {
      const { replicas, addingReplicas } = observation.reassignments.get(name)!
      const left = without(replicas, addingReplicas)
      return isSameSet(left, move.from) && !isSameOrder(left, move.from)
    })
    await this.#reassign(reordered.map((task) => toReassignment(task, task.move.from)))
    await this.#copy(decisions, 'cancel-copy')
  }

  async start(decisions: readonly Decision[], { settings }: Round): Promise<void> {
    const reverting = decisions.filter(
      ({ action }) => action.kind === 'redirect' && action.cancelsFirst,
    )
    const reverted = new Set(await this.#cancelReassignments(reverting.map(({ task }) => task)))
    const starts = decisions.filter(
      ({ task, action }) =>
        action.kind === 'reassign' ||
        (action.kind === 'redirect' && (!action.cancelsFirst || reverted.has(task))),
    )
    await this.#announceDirectories(starts.map(({ task }) => task))
    for (const { task } of starts) this.#schedule.setState(task, 'moving')
    const outcomes = await this.#reassign(
      starts.map(({ task }) => toReassignment(task, task.move.replicas)),
      settings.allowsReplicationFactorChange,
    )
    for (const [index, { task }] of starts.entries()) {
      task.isAccepted = this.#check(task, outcomes[index]!)
    }
    await this.#copy(decisions, 'copy')
    await this.#elect(decisions)
  }

  async #cancelReassignments(tasks: readonly Task[]): Promise<readonly Task[]> {
    const outcomes = await this.#reassign(
      tasks.map((task) => toReassignment(task, null)),
      true,
    )
    return tasks.filter((task, index) => {
      const outcome = outcomes[index]!
      if (outcome.ok) return true
      const hasEnded = outcome.failure.errorCode === ErrorCode.NO_REASSIGNMENT_IN_PROGRESS
      return !hasEnded && this.#check(task, outcome)
    })
  }

  /**
   * By default, has the controller reject a change of the replication factor (KIP-860). Stale metadata can list a
   * reassigned partition's old and new replicas together, and a move planned from it would have too many replicas.
   */
  #reassign(
    reassignments: readonly NewReassignment[],
    allowsReplicationFactorChange = false,
  ): Promise<readonly Outcome<void>[]> {
    const { admin } = this.#context
    return inChunks(reassignments, (chunk) =>
      admin
        .alterPartitionReassignments(chunk, { allowsReplicationFactorChange })
        .catch((error: unknown) => {
          // Before Kafka 4.1, controllers cannot reject a replication factor change, so retry without that option.
          if (!(error instanceof ClientError) || error.code !== 'CLIENT_UNSUPPORTED') throw error
          return admin.alterPartitionReassignments(chunk)
        }),
    )
  }

  /**
   * Asks brokers to create new replicas in their planned log directories. A broker returns REPLICA_NOT_AVAILABLE but
   * remembers the directory. If it does not, the replica is moved there after the reassignment.
   */
  async #announceDirectories(tasks: readonly Task[]): Promise<void> {
    const { admin, clock } = this.#context
    const copies = tasks.flatMap(({ move: { topic, partition, directories }, adding }) =>
      directories
        .filter(({ brokerId }) => adding.includes(brokerId))
        .map(({ brokerId, to }) => ({ topic, partition, brokerId, path: to })),
    )
    if (copies.length === 0) return
    await within(clock, admin.alterReplicaLogDirs(copies, { retriesReplicaErrors: false }))
  }

  async #copy(decisions: readonly Decision[], kind: 'copy' | 'cancel-copy'): Promise<void> {
    const copies = decisions.flatMap(({ task, action }): (readonly [Task, ReplicaMove])[] =>
      action.kind === kind ? action.copies.map((copy) => [task, copy]) : [],
    )
    for (const [task] of copies) this.#markMoving(task)
    const outcomes = await inChunks(copies, (chunk) =>
      this.#context.admin.alterReplicaLogDirs(
        chunk.map(([, copy]) => copy),
        { retriesReplicaErrors: false },
      ),
    )
    for (const [index, [task, { brokerId }]] of copies.entries()) {
      const outcome = outcomes[index]!
      // The replica is known to exist, so even a retriable AlterReplicaLogDirs error means a log directory problem.
      if (!outcome.ok && outcome.failure.code === 'CLIENT_REFUSED')
        this.#fail(task, outcome.failure)
      else if (this.#check(task, outcome)) task.copyingBrokers = [...task.copyingBrokers, brokerId]
    }
  }

  async #elect(decisions: readonly Decision[]): Promise<void> {
    const elections = decisions.flatMap(({ task, action }) =>
      action.kind === 'elect' ? { task, ...action } : [],
    )
    for (const { task } of elections) this.#markMoving(task)
    const reordered = elections.filter(({ reorders }) => reorders).map(({ task }) => task)
    const orders = await this.#reassign(reordered.map((it) => toReassignment(it, it.move.replicas)))
    const unordered = new Set(reordered.filter((task, index) => !this.#check(task, orders[index]!)))
    const elected = elections.filter(({ task, elects }) => elects && !unordered.has(task))
    const outcomes = await inChunks(elected, (chunk) =>
      this.#context.admin.electPreferredLeaders(
        chunk.map(({ task: { move } }) => ({ topic: move.topic, partition: move.partition })),
      ),
    )
    for (const [index, { task }] of elected.entries()) this.#check(task, outcomes[index]!)
  }

  #markMoving(task: Task): void {
    if (task.state === 'pending') this.#schedule.setState(task, 'moving')
  }

  /** Returns whether a move's admin request succeeded. An error fails the move, unless the next poll can retry. */
  #check(task: Task, outcome: Outcome<void>): boolean {
    if (outcome.ok) return true
    task.reason = outcome.failure.message
    if (isFinal(outcome.failure)) this.#fail(task, outcome.failure)
    return false
  }

  #fail(task: Task, { message }: ClientError): void {
    this.#schedule.setState(task, 'failed', message)
  }
}

function toReassignment({ move }: Task, replicas: readonly number[] | null): NewReassignment {
  return { topic: move.topic, partition: move.partition, replicas }
}
