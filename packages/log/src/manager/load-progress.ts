import type { Gauge, Timer } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'

/** Interval between progress messages during a slow startup. */
const REPORT_INTERVAL_MS = 5000

/** Logs the progress of log loading every few seconds. A fast startup logs nothing. */
export class LoadProgress {
  readonly #environment: LogEnvironment
  readonly #leftGauge: Gauge
  readonly #startMs: number
  readonly #startBytes: number
  #found = 0
  #loaded = 0
  #timer: Timer | undefined

  constructor(environment: LogEnvironment) {
    const { clock, metrics } = environment
    this.#environment = environment
    this.#leftGauge = metrics.logsToLoad
    this.#startMs = clock.monotonicMs()
    this.#startBytes = metrics.recoveredBytes.value
    this.#scheduleReport()
  }

  get loaded(): number {
    return this.#loaded
  }

  get tookMs(): number {
    return Math.round(this.#environment.clock.monotonicMs() - this.#startMs)
  }

  /** Adds `count` to the number of logs to load. */
  addFound(count: number): void {
    this.#found += count
    this.#environment.metrics.logsFound.set(this.#found)
    this.#leftGauge.set(this.#found - this.#loaded)
  }

  addLoaded(): void {
    this.#loaded += 1
    this.#leftGauge.set(this.#found - this.#loaded)
  }

  end(): void {
    this.#timer?.cancel()
    this.#leftGauge.set(0)
  }

  #scheduleReport(): void {
    const { clock, logger, metrics, wheel } = this.#environment
    this.#timer = wheel.schedule(clock.monotonicMs() + REPORT_INTERVAL_MS, () => {
      logger.log('info', 'loading logs', {
        loaded: this.#loaded,
        of: this.#found,
        checkedBytes: metrics.recoveredBytes.value - this.#startBytes,
        tookMs: this.tookMs,
      })
      this.#scheduleReport()
    })
  }
}
