import { type Clock, type Logger, messageOf } from '@samsa/base'
import type { ClusterModel, LoadMonitor, LoadMonitorState } from '@samsa/reassignment'
import { Timings } from './timings.ts'

/** Samples the cluster's load, and tracks whether sampling is paused or failing. */
export class Sampler {
  readonly modelTimings: Timings = new Timings()
  failures = 0
  /** Why the latest attempt to sample the cluster's load failed, or undefined if it succeeded. */
  problem: string | undefined = undefined
  isPaused = false
  pauseReason: string | undefined = undefined
  readonly #monitor: LoadMonitor
  readonly #clock: Clock
  readonly #logger: Logger

  constructor(monitor: LoadMonitor, clock: Clock, logger: Logger) {
    this.#monitor = monitor
    this.#clock = clock
    this.#logger = logger
  }

  get state(): LoadMonitorState {
    return this.#monitor.state()
  }

  /** Samples the cluster's load unless sampling is paused. Of consecutive failures, only the first is logged. */
  async sample(signal: AbortSignal): Promise<void> {
    if (this.isPaused) return
    try {
      await this.#monitor.sample()
      if (this.problem !== undefined) this.#logger.log('info', 'sampling works again')
      this.problem = undefined
    } catch (error) {
      if (signal.aborted) return
      if (this.problem === undefined)
        this.#logger.log('warn', `cannot sample the load: ${messageOf(error)}`)
      this.problem = messageOf(error)
      this.failures++
    }
  }

  async model(): Promise<ClusterModel> {
    const startMs = this.#clock.monotonicMs()
    const model = await this.#monitor.model()
    this.modelTimings.add(this.#clock.monotonicMs() - startMs)
    return model
  }
}
