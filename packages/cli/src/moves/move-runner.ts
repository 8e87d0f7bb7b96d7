import { type Clock, formatCount, formatSize, partitionNameOf } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import type { Admin } from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import {
  Execution,
  ExecutionError,
  type ExecutionLimits,
  type ExecutionOptions,
  type Move,
  type MoveResult,
} from '@samsa/reassignment'
import { type Failures } from '../admin/failures.ts'
import { CommandError } from '../frame/command-error.ts'
import type { Terminal } from '../frame/terminal.ts'
import {
  FileStore,
  findStores,
  type FoundStore,
  isSameJob,
  type Job,
  stateDirectoryOf,
} from './file-store.ts'
import { ProgressView } from './progress-view.ts'

const POLL_MS = 500
/** The most reasons to print for moves that are not done. */
const REASONS_MAX = 10

export interface RunnerContext {
  readonly admin: Admin
  readonly terminal: Terminal
  readonly failures: Failures
}

/**
 * Runs moves for a command: shows their progress, cancels them at Ctrl-C, and keeps their state in the user's state
 * directory. Moves that are not done are recorded as failures.
 */
export class MoveRunner {
  readonly clock: Clock = createNodeDoors().clock
  readonly #context: RunnerContext
  readonly #directory: string | undefined

  private constructor(context: RunnerContext, directory: string | undefined) {
    this.#context = context
    this.#directory = directory
  }

  static async open(context: RunnerContext): Promise<MoveRunner> {
    const { clusterId } = await context.admin.describeCluster()
    return new MoveRunner(context, stateDirectoryOf(context.terminal.environment, clusterId))
  }

  /** Lists this user's other commands that are moving partitions of the cluster, or were killed while they did. */
  findOthers(): Promise<readonly FoundStore[]> {
    return findStores(this.#directory)
  }

  async run(
    job: Job,
    moves: readonly Move[],
    options: ExecutionOptions,
  ): Promise<readonly MoveResult[]> {
    if (moves.length === 0) return []
    const { admin, terminal } = this.#context
    const directory = this.#directory
    const throttle = options.throttleBytesPerSecond ?? undefined
    if (throttle !== undefined) await this.#warnOfSharedThrottle()
    const store =
      directory === undefined ? undefined : new FileStore(directory, { ...job, throttle }, terminal)
    const context = { admin, clock: this.clock, store }
    return this.#follow(
      await Execution.start(context, moves, { pollMs: POLL_MS, ...options }),
      store,
    )
  }

  /** The dry run of `run`: records the moves that could not start as failures, and returns the others. */
  async check(moves: readonly Move[], options: ExecutionOptions): Promise<readonly Move[]> {
    if (moves.length === 0) return []
    const rejected = await Execution.check(
      { admin: this.#context.admin, clock: this.clock },
      moves,
      options,
    )
    await this.#recordFailures(rejected)
    const blocked = new Set(rejected.map(({ move }) => move))
    return moves.filter((move) => !blocked.has(move))
  }

  /** A cluster has one set of default rates, and the later command takes the earlier one's for those to restore. */
  async #warnOfSharedThrottle(): Promise<void> {
    const holder = (await this.findOthers()).find(
      ({ job, owner }) => owner === 'running' && job.throttle !== undefined,
    )
    if (holder === undefined) return
    this.#context.terminal.printMessage(
      `warning: "${holder.job.command}" (process ${holder.pid}) is throttled too, and now shares this command's rate. ` +
        'If you had set cluster-wide rates yourself, check them afterwards with "samsa config describe --broker-defaults".',
    )
  }

  /** Continues the moves of a killed command, with its limits unless others are given. */
  resume(found: FoundStore, limits: ExecutionLimits): Promise<readonly MoveResult[]> {
    return this.#takeOver(found, (execution) => execution.adjust(limits))
  }

  /** Cancels the moves of a killed command, and clears its throttles. */
  cancel(found: FoundStore): Promise<readonly MoveResult[]> {
    return this.#takeOver(found, (execution) => execution.stop('cancel'))
  }

  /** Resumes killed runs of the same job. Only reports other jobs, because they may take hours and be unwanted. */
  async resumeSame(job: Job | undefined, limits: ExecutionLimits): Promise<readonly MoveResult[]> {
    const { terminal, failures } = this.#context
    let results: readonly MoveResult[] = []
    for (const found of await this.findOthers()) {
      if (found.owner !== 'ended' || failures.count > 0) continue
      const isSame = job !== undefined && isSameJob(found.job, job)
      terminal.printMessage(`${describeKilled(found)}${isSame ? ' Resuming it.' : `\n${RECOVERY}`}`)
      if (isSame) results = results.concat(await this.resume(found, limits))
    }
    return results
  }

  async #takeOver(
    found: FoundStore,
    prepare: (execution: Execution) => void,
  ): Promise<readonly MoveResult[]> {
    const { admin, terminal } = this.#context
    const store = await FileStore.takeOver(found, terminal)
    const execution = await Execution.resume({ admin, clock: this.clock, store }).catch(
      (error: unknown) => {
        throw error instanceof ExecutionError ? new CommandError(error.message) : error
      },
    )
    if (execution === undefined) {
      await store.clear()
      return []
    }
    prepare(execution)
    return this.#follow(execution, store)
  }

  async #follow(
    execution: Execution,
    store: FileStore | undefined,
  ): Promise<readonly MoveResult[]> {
    const { terminal, failures } = this.#context
    const view = new ProgressView(terminal)
    let isInterrupted = false
    const unwatch = terminal.onStop(() => {
      isInterrupted = true
      terminal.printMessage('Cancelling the moves in progress. Ctrl-C again exits at once.')
      execution.stop('cancel')
    })
    try {
      const { moves, progress, wasStopped } = await execution.run({
        onProgress: (current) => view.show(current),
      })
      view.show(progress)
      const expected = wasStopped ? ['done', 'cancelled', 'skipped'] : ['done']
      await this.#recordFailures(moves.filter(({ state }) => !expected.includes(state)))
      if (((await store?.load())?.size ?? 0) > 0)
        failures.add('some throttles were not cleared. Run "samsa balance cancel" to try again.')
      if (isInterrupted) failures.add('interrupted. Run the same command again to continue.')
      return moves
    } finally {
      view.close()
      unwatch()
    }
  }

  /** Records one failure for each reason. A topic that was deleted in the meantime is not a failure. */
  async #recordFailures(unfinished: readonly MoveResult[]): Promise<void> {
    if (unfinished.length === 0) return
    const { admin, failures } = this.#context
    const topics = await admin.describeTopics([...new Set(unfinished.map((it) => it.move.topic))])
    const remaining = unfinished.filter(
      ({ move }) => !failedWith('UNKNOWN_TOPIC_OR_PARTITION', topics.get(move.topic)!),
    )
    const groups = [...Map.groupBy(remaining, ({ reason, state }) => reason ?? `it was ${state}.`)]
    for (const [reason, [first, ...others]] of groups.slice(0, REASONS_MAX)) {
      const rest = others.length === 0 ? '' : ` and ${formatCount(others.length, 'other')}`
      failures.add(`cannot reassign partition ${partitionNameOf(first!.move)}${rest}: ${reason}`)
    }
    const unlisted = groups.slice(REASONS_MAX).flatMap(([, results]) => results)
    if (unlisted.length > 0)
      failures.add(`cannot reassign ${formatCount(unlisted.length, 'more partition')}.`)
  }
}

export const RECOVERY =
  'Run "samsa balance resume" to finish it, or "samsa balance cancel" to cancel it.'

export function describeKilled({ job, pid }: FoundStore): string {
  const throttle = job.throttle === undefined ? '' : `, throttled to ${formatSize(job.throttle)}/s`
  return `"${job.command}" (process ${pid}${throttle}) was killed or failed.`
}

export function describeRunning({ job, pid, host, owner }: FoundStore): string {
  return owner === 'remote'
    ? `"${job.command}" may still be running on ${host} (process ${pid}). If it is not, use "samsa balance resume" or "samsa balance cancel" with --force.`
    : `"${job.command}" is still running (process ${pid}). Wait for it, or stop it with Ctrl-C.`
}

export function doneMoves(results: readonly MoveResult[]): readonly Move[] {
  return results.filter(({ state }) => state === 'done').map(({ move }) => move)
}
