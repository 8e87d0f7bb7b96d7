import { messageOf, partitionNameOf, sleep } from '@samsa/base'
import { ClientError, isRetriable } from '@samsa/client'
import type { Move } from '../model/index.ts'
import { locationOf, type Observation, partitionOf } from './observation.ts'
import { Observer } from './observer.ts'
import {
  defaultSettings,
  type ExecutionContext,
  ExecutionError,
  type ExecutionLimits,
  type ExecutionOptions,
  type ExecutionSettings,
  type StopMode,
  withOptions,
} from './options.ts'
import type { ExecutionResult, MoveResult, Progress } from './progress.ts'
import { Requests } from './requests.ts'
import { loadExecution, type SavedState, saveMoves, saveState } from './saved-execution.ts'
import { type Decision, type Round, Schedule } from './schedule.ts'
import { sortTasks, usesMinIsr } from './strategies.ts'
import { createTask, isSameOrder, isSameSet, resultOf, type Task } from './task.ts'
import { CLUSTER, Throttles } from './throttles.ts'
import { AWAITING_METADATA, nextAction } from './next-action.ts'

/** The poll interval right after a partition move starts or ends. It doubles up to `pollMs` while none does. */
const POLL_MS_MIN = 25
const MEASURE_MS = 1000
/**
 * How many times one poll of the cluster may take more partition moves from the queue. Once is not enough, because a
 * move may turn out to be finished or blocked, which leaves room for another within the concurrency limits.
 */
const REFILLS_MAX = 8
const THROTTLED_ACTIONS: readonly string[] = ['reassign', 'redirect', 'copy']

export interface RunOptions {
  readonly onProgress?: ((progress: Progress) => void) | undefined
  /** Aborting interrupts the execution after its current step without cancelling any move, so it can be resumed. */
  readonly signal?: AbortSignal | undefined
}

/** Executes partition moves within concurrency limits. Drive it with either `step` or `run`, one call at a time. */
export class Execution {
  readonly #context: ExecutionContext
  readonly #observer: Observer
  readonly #tasks: readonly Task[]
  readonly #schedule: Schedule
  readonly #requests: Requests
  readonly #throttles: Throttles
  #settings: ExecutionSettings
  #stop: StopMode | undefined
  #hasUnsavedChanges = false
  #hasEnded = false
  /** Why the last poll of the cluster failed, and why the execution's state could not be saved. */
  #stepError: string | undefined
  #saveError: string | undefined
  #measuredAtMs: number
  /** The execution's progress after its first step, from which its speed and remaining time are estimated. */
  #baseline: { readonly atMs: number; readonly bytes: number; readonly moves: number } | undefined
  #pause = new AbortController()

  private constructor(
    context: ExecutionContext,
    { observer, observation }: Survey,
    tasks: readonly Task[],
    { settings, stop, throttles }: SavedState,
  ) {
    this.#context = context
    this.#observer = observer
    this.#tasks = tasks
    this.#schedule = new Schedule(sortTasks(tasks, settings.strategies, observation))
    this.#requests = new Requests(context, this.#schedule)
    this.#throttles = new Throttles(context, tasks, throttles, () => this.#save())
    this.#settings = settings
    this.#stop = stop
    this.#measuredAtMs = context.clock.monotonicMs()
    for (const task of tasks) if (hasBegun(task, observation)) this.#schedule.admit(task)
  }

  /**
   * Reads the moves' topics and saves the plan. Changes nothing in the cluster. Rejects with `ExecutionError` if the
   * store holds an unfinished execution, which `resume` must end first, and with `ClientError`.
   */
  static async start(
    context: ExecutionContext,
    moves: readonly Move[],
    options: ExecutionOptions = {},
  ): Promise<Execution> {
    const { store } = context
    const settings = withOptions(defaultSettings, options)
    validateMoves(moves)
    if (store !== undefined && (await loadExecution(store)) !== undefined) {
      throw new ExecutionError('An earlier execution has not ended. Resume or stop it first.')
    }
    const survey = await surveyCluster(context, moves, settings)
    const planned = moves.map((move) => {
      const topic = survey.observation.topics.get(move.topic)
      return { move, topicId: topic?.ok ? topic.value.topicId : undefined }
    })
    const state = { moves: moves.length, settings, throttles: [] }
    if (store !== undefined) {
      await saveMoves(store, planned)
      await saveState(store, state)
    }
    const tasks = planned.map(({ move, topicId }) => createTask(move, topicId))
    return new Execution(context, survey, tasks, state)
  }

  /**
   * A dry run: returns the partition moves that could not start now, with the reasons, and changes nothing. Rejects
   * with `ExecutionError` for invalid moves or options, and with `ClientError`.
   */
  static async check(
    context: ExecutionContext,
    moves: readonly Move[],
    options: ExecutionOptions = {},
  ): Promise<readonly MoveResult[]> {
    const settings = withOptions(defaultSettings, options)
    validateMoves(moves)
    const { observer, observation } = await surveyCluster(context, moves, settings)
    const tasks = moves.map((move) => createTask(move, undefined))
    await observer.extend(observation, tasks)
    const throttles = new Throttles(context, tasks, [], () => Promise.resolve())
    const rejections = await throttles.validate(settings.throttleBytesPerSecond, tasks)
    const findObstacle = (task: Task): string | undefined => {
      const action = nextAction(task, { observation, settings, stop: undefined, lost: new Set() })
      if (action.kind === 'end') return action.state === 'done' ? undefined : action.reason
      if (action.kind === 'wait')
        return action.reason === AWAITING_METADATA ? undefined : action.reason
      const rejection = rejections.get(CLUSTER) ?? rejections.get(task.move.topic)
      return rejection && THROTTLED_ACTIONS.includes(action.kind)
        ? describeRejection(rejection)
        : undefined
    }
    return tasks
      .map((task) => resultOf({ ...task, state: 'skipped', reason: findObstacle(task) }))
      .filter(({ reason }) => reason !== undefined)
  }

  /** Loads the unfinished execution from the store, if any. To clean up instead of continuing, call `stop` on it. */
  static async resume(context: ExecutionContext): Promise<Execution | undefined> {
    const saved = context.store && (await loadExecution(context.store))
    if (saved === undefined) return undefined
    const tasks = saved.moves.map(({ move, topicId }) => createTask(move, topicId))
    const moves = tasks.map(({ move }) => move)
    const survey = await surveyCluster(context, moves, saved.state.settings)
    return new Execution(context, survey, tasks, saved.state)
  }

  /** The execution's current options, including the JSON value that the caller stored with it. */
  get options(): ExecutionSettings {
    return this.#settings
  }

  get progress(): Progress {
    const { tally, window, waitingFor } = this.#schedule
    const inFlight = [...window].filter(({ state }) => state === 'moving')
    const totals = tally.summarize(inFlight)
    const running = this.#stop === undefined ? 'moving' : 'stopping'
    return {
      phase: this.#hasEnded ? 'ended' : tally.unfinished === 0 ? 'clearing' : running,
      ...totals,
      inFlight: inFlight.map(resultOf),
      remainingMs: this.#estimate(totals),
      waitingFor: this.#stepError ?? waitingFor,
      warnings: [...this.#throttles.warnings, ...(this.#saveError ? [this.#saveError] : [])],
    }
  }

  /** The state of each partition move, in the order in which the caller passed the moves. */
  results(): readonly MoveResult[] {
    return this.#tasks.map(resultOf)
  }

  /** Observes the cluster once, settles finished moves and starts the next ones. Rejects with `ClientError`. */
  async step(): Promise<Progress> {
    if (this.#hasEnded) return this.progress
    // A request to stop must be saved before any reassignment is cancelled, so a later one waits for the next poll.
    const stop = this.#stop
    await this.#saveChanges()
    const { tally } = this.#schedule
    if (tally.unfinished > 0) await this.#advance(stop)
    if (tally.unfinished === 0) await this.#finish()
    this.#stepError = undefined
    const { progress } = this
    const atMs = this.#context.clock.monotonicMs()
    this.#baseline ??= { atMs, bytes: progress.copiedBytes, moves: tally.unfinished }
    return progress
  }

  /**
   * Runs the execution to its end, and retries while the cluster is unreachable. After any other error, it cancels the
   * moves and clears the throttles as far as it can, and then rejects.
   */
  async run({ onProgress, signal }: RunOptions = {}): Promise<ExecutionResult> {
    const errors: unknown[] = []
    let pauseMs = POLL_MS_MIN
    let lastCounts = ''
    for (;;) {
      signal?.throwIfAborted()
      this.#pause = new AbortController()
      try {
        await this.step().catch((error: unknown) => this.#awaitCluster(error))
        if (errors.length === 0) onProgress?.(this.progress)
      } catch (error) {
        signal?.throwIfAborted()
        this.#giveUp(error, errors)
      }
      const { progress } = this
      if (progress.phase === 'ended') {
        if (errors.length > 0) throw errors[0]
        return { moves: this.results(), progress, wasStopped: this.#stop !== undefined }
      }
      const counts = JSON.stringify(progress.counts.all)
      pauseMs = Math.min(counts === lastCounts ? pauseMs * 2 : POLL_MS_MIN, this.#settings.pollMs)
      lastCounts = counts
      const wake = AbortSignal.any([this.#pause.signal, ...(signal ? [signal] : [])])
      await sleep(this.#context.clock, pauseMs, wake)
    }
  }

  /**
   * Requests a stop: no more partition moves start. Later calls of `step` cancel the moves in flight or let them
   * finish, depending on `mode`, and then clear the replication throttles.
   */
  stop(mode: StopMode = this.#settings.stopMode): void {
    if (this.#hasEnded || this.#stop === 'cancel' || this.#stop === mode) return
    this.#stop = mode
    this.#hasUnsavedChanges = true
    this.#pause.abort()
  }

  /** Changes the concurrency, throttle or poll interval from the next step on. Throws for a limit below 1. */
  adjust({ concurrency, throttleBytesPerSecond, pollMs }: ExecutionLimits): void {
    this.#settings = withOptions(this.#settings, { concurrency, throttleBytesPerSecond, pollMs })
    this.#hasUnsavedChanges = true
    this.#pause.abort()
  }

  async #advance(stop: StopMode | undefined): Promise<void> {
    const schedule = this.#schedule
    const observation = await this.#observer.begin()
    schedule.adopt(observation)
    if (stop !== undefined) schedule.skipQueued()
    let tasks: readonly Task[] = [...schedule.window]
    await this.#observer.extend(observation, tasks)
    const round = schedule.begin(
      observation,
      this.#settings,
      stop,
      this.#context.clock.monotonicMs(),
    )
    const decisions = [...schedule.decide(tasks, round)]
    for (let refills = 0; refills < REFILLS_MAX; refills++) {
      tasks = schedule.admitNext(round)
      if (tasks.length === 0) break
      await this.#observer.extend(observation, tasks)
      decisions.push(...schedule.decide(tasks, round))
    }
    await this.#requests.cancel(decisions, round)
    if (schedule.tally.unfinished === 0) return
    const throttled = await this.#throttle(decisions, round)
    // A stop that arrived during this step must not be followed by new moves.
    if (this.#stop === stop) await this.#requests.start(throttled, round)
    await this.#measure(observation)
  }

  /** Sets replication throttles for running and starting moves, and holds back new moves whose throttle failed. */
  async #throttle(decisions: readonly Decision[], round: Round): Promise<readonly Decision[]> {
    const { observation, settings } = round
    const starts = decisions.filter(({ action }) => ['reassign', 'redirect'].includes(action.kind))
    const running = [...this.#schedule.window].filter(
      ({ name, isAccepted }) => isAccepted && observation.reassignments.has(name),
    )
    const tasks = [...running, ...starts.map(({ task }) => task)]
    const rejections = await this.#throttles.apply(settings.throttleBytesPerSecond, tasks)
    await this.#throttles.checkOverrides(observation.online)
    return decisions.filter(({ task, action }) => {
      if (!THROTTLED_ACTIONS.includes(action.kind)) return true
      const rejection = rejections.get(CLUSTER) ?? rejections.get(task.move.topic)
      if (rejection === undefined) return true
      const reason = describeRejection(rejection)
      if (!isRetriable(rejection)) this.#schedule.setState(task, 'failed', reason)
      return false
    })
  }

  async #measure(observation: Observation): Promise<void> {
    this.#schedule.measure(observation)
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#measuredAtMs < MEASURE_MS) return
    this.#measuredAtMs = nowMs
    this.#schedule.measure(await this.#observer.readSizes(observation, this.#schedule.window))
  }

  async #finish(): Promise<void> {
    await this.#throttles.apply(null, [])
    if (!this.#throttles.isSettled) return
    const { store } = this.#context
    if (this.#throttles.held.length === 0) await store?.clear()
    // Some replication throttles could not be cleared. Save the execution as cancelled instead of deleting it, so that
    // resuming it retries clearing them but starts no partition move.
    else await this.#save('cancel')
    this.#hasEnded = true
  }

  async #save(stop: StopMode | undefined = this.#stop): Promise<void> {
    const { store } = this.#context
    const state = { moves: this.#tasks.length, settings: this.#settings, stop }
    if (store !== undefined) await saveState(store, { ...state, throttles: this.#throttles.held })
  }

  /** A stop or a new limit takes effect even if the store is unavailable. Saving is then retried in every step. */
  async #saveChanges(): Promise<void> {
    if (!this.#hasUnsavedChanges) return
    this.#hasUnsavedChanges = false
    try {
      await this.#save()
      this.#saveError = undefined
    } catch (error) {
      this.#hasUnsavedChanges = true
      this.#saveError = `The execution's state could not be saved: ${messageOf(error)}`
    }
  }

  #awaitCluster(error: unknown): void {
    if (!isRetriable(error)) throw error
    this.#stepError = error.message
    this.#schedule.resetTimers()
  }

  /** Escalates fatal errors: the first cancels the moves, the second only clears throttles, and the third throws. */
  #giveUp(error: unknown, errors: unknown[]): void {
    errors.push(error)
    const isClosed = error instanceof ClientError && error.code === 'CLIENT_CLOSED'
    if (isClosed || errors.length > 2) throw errors[0]
    if (errors.length === 1) this.stop('cancel')
    else this.#schedule.abandon(messageOf(errors[0]))
  }

  /** Estimates the remaining time from the bytes copied so far or, if none are left to copy, from the ended moves. */
  #estimate(totals: Pick<Progress, 'totalBytes' | 'copiedBytes'>): number | undefined {
    const { unfinished } = this.#schedule.tally
    if (unfinished === 0) return 0
    if (this.#baseline === undefined) return undefined
    const { atMs, bytes, moves } = this.#baseline
    const { totalBytes, copiedBytes } = totals
    const [done, left] =
      totalBytes > copiedBytes
        ? [copiedBytes - bytes, totalBytes - copiedBytes]
        : [moves - unfinished, unfinished]
    const elapsedMs = this.#context.clock.monotonicMs() - atMs
    return done > 0 ? Math.round((elapsedMs * left) / done) : undefined
  }
}

function describeRejection({ message }: ClientError): string {
  return `The throttle could not be set: ${message}`
}

interface Survey {
  readonly observer: Observer
  readonly observation: Observation
}

/** Reads the state of all moves once, to order them and to find those that have already begun. */
async function surveyCluster(
  context: ExecutionContext,
  moves: readonly Move[],
  { strategies }: ExecutionSettings,
): Promise<Survey> {
  const observer = new Observer(context)
  const observation = await observer.begin()
  await observer.readTopics(observation, moves)
  if (usesMinIsr(strategies)) await observer.readMinIsr(observation, moves)
  const brokerIds = moves.flatMap(({ directories }) => directories.map(({ brokerId }) => brokerId))
  await observer.readDirectories(observation, new Map(brokerIds.map((id) => [id, undefined])))
  return { observer, observation }
}

/** Whether the cluster's state shows that a partition move is partly or fully done, as it may be after a restart. */
function hasBegun({ move, name, type }: Task, observation: Observation): boolean {
  const { replicas = [], leaderId } = partitionOf(observation, move) ?? {}
  if (type === 'replica') return isSameSet(replicas, move.replicas)
  if (type === 'leader') return isSameOrder(replicas, move.replicas) && leaderId === replicas[0]
  return move.directories.some(({ brokerId, to }) => {
    const location = locationOf(observation, brokerId, name)
    return location?.path === to || location?.future !== undefined
  })
}

function validateMoves(moves: readonly Move[]): void {
  const names = new Set<string>()
  for (const move of moves) {
    const name = partitionNameOf(move)
    const { replicas, directories } = move
    if (names.has(name)) throw new ExecutionError(`Partition ${name} has more than one move.`)
    names.add(name)
    if (replicas.length === 0 || new Set(replicas).size < replicas.length) {
      throw new ExecutionError(`The move of ${name} must list at least one broker, and none twice.`)
    }
    const stray = directories.find(({ brokerId }) => !replicas.includes(brokerId))
    if (stray !== undefined) {
      throw new ExecutionError(
        `The move of ${name} names a log directory of broker ${stray.brokerId}, which is not among its replicas.`,
      )
    }
  }
}
