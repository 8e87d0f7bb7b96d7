import { backoffMs, partitionNameOf, type Timer } from '@samsa/base'
import { spansOf } from '../metadata/spans.ts'
import { Job } from '../work/job.ts'
import type { TaskContext } from './context.ts'
import { LeaderTasks } from './leader-tasks.ts'
import { LocalDeletion } from './local-deletion.ts'
import { findCopiedEnd } from './plans.ts'
import { restoreProducers } from './restore-producers.ts'
import { shapeOf, ReplicaScope } from './replica-scope.ts'
import type { TieredReplica } from './types.ts'

/** The first wait for a closed segment to be committed. */
const COMMIT_WAIT_MS = 50

const LOST_SNAPSHOT =
  'has lost the producer snapshot at its local log start, so read_committed consumers, transactions and copying ' +
  'wait until it is restored from remote storage'

/** Runs the tasks of one `ReplicaScope`: on a timer, after a roll, and when the partition's remote segments change. */
export class PartitionTasks {
  readonly scope: ReplicaScope
  readonly leader: LeaderTasks | undefined
  readonly #onPrepared: () => void
  #localDeletion: LocalDeletion | undefined = undefined
  #producersJob: Job | undefined = undefined
  #timer: Timer | undefined = undefined
  #dueMs = Infinity
  #commitWaits = 0

  constructor(context: TaskContext, replica: TieredReplica, onPrepared: () => void) {
    this.scope = new ReplicaScope(context, replica)
    this.#onPrepared = onPrepared
    const { tier } = replica.log
    tier.forgetHighestRemoteOffset()
    tier.setCopyCheck((wantedEnd) => {
      this.#localDeletion ??= new LocalDeletion(this.scope, () => this.runSoon())
      return this.#localDeletion.findSeenEnd(wantedEnd)
    })
    this.runSoon()
    if (!replica.isLeader) return
    this.leader = new LeaderTasks(this.scope, {
      onPrepared: () => {
        this.runSoon()
        onPrepared()
      },
      onUncommitted: () =>
        this.runSoon(backoffMs(++this.#commitWaits, COMMIT_WAIT_MS, context.intervalMs)),
    })
    tier.setRollListener(() => {
      this.#commitWaits = 0
      this.runSoon()
    })
  }

  runSoon(delayMs = 0): void {
    const { clock } = this.scope.context.host
    const dueMs = clock.monotonicMs() + delayMs
    if (dueMs >= this.#dueMs || this.scope.signal.aborted) return
    this.#timer?.cancel()
    this.#dueMs = dueMs
    this.#timer = clock.setTimer(Math.ceil(delayMs), () => this.#runRound())
  }

  /** Stops local deletion at once if the metadata is no longer loaded. */
  handleChange(): void {
    const { context, partition } = this.scope
    if (context.metadata.segmentsOf(partition) === undefined) this.#suspend()
    this.runSoon()
  }

  end(): void {
    const { tier } = this.scope.log
    this.scope.end()
    this.#timer?.cancel()
    tier.setRollListener(undefined)
    tier.setCopyCheck(undefined)
    tier.forgetHighestRemoteOffset()
  }

  #suspend(): void {
    this.scope.log.tier.forgetHighestRemoteOffset()
    this.leader?.suspend()
  }

  #createJob(work: (scope: ReplicaScope) => Promise<void>, problem: string): Job {
    const { context, partition, signal } = this.scope
    const name = partitionNameOf(partition)
    const run = async (): Promise<void> => {
      await work(this.scope)
      this.#onPrepared()
    }
    const report = context.problems.reporter('segments-missing', name)
    const failureText = `${name} ${problem}`
    return new Job({ ...context.jobSettings, signal }, { run, report, failureText })
  }

  #runRound(): void {
    const { context, partition, log, isCurrent } = this.scope
    this.#dueMs = Infinity
    // The jitter spreads the partitions of a node over the interval.
    this.runSoon(context.intervalMs * (1 - 0.2 * context.host.random.fraction()))
    this.#localDeletion?.expireReport()
    const segments = isCurrent ? context.metadata.segmentsOf(partition) : undefined
    if (segments === undefined) return this.#suspend()
    if (log.tier.lacksProducers)
      (this.#producersJob ??= this.#createJob(restoreProducers, LOST_SNAPSHOT)).request()
    const shape = shapeOf(log)
    const spans = spansOf(segments.finished(), shape)
    const areKnown = this.leader?.run(segments, spans) ?? true
    if (!areKnown) return log.tier.forgetHighestRemoteOffset()
    const { offset, epoch } = findCopiedEnd(
      spans,
      shape,
      log.tier.closedSegments(log.logStartOffset),
    )
    if (!log.tier.setHighestRemoteOffset(offset, epoch)) log.tier.forgetHighestRemoteOffset()
  }
}
