import { type Clock, type Logger, messageOf, type Timer } from '@samsa/base'
import { gracefulTimeoutMsOf, type HostEnvironment } from '../host/environment.ts'
import { traceOf } from '../host/trace.ts'

/** The shutdown of a connector or task: it is asked to stop, and abandoned after the graceful timeout. */
export class Lifetime {
  readonly #stopping = new AbortController()
  readonly #ending = new AbortController()
  readonly #ended = Promise.withResolvers<void>()
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #timeoutMs: number
  readonly #onFailed: (trace: string, error: unknown) => void
  readonly #redact: (text: string) => string
  #cutOff: Timer | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(
    { clients, worker, logger }: HostEnvironment,
    redact: (text: string) => string,
    onFailed: (trace: string, error: unknown) => void,
  ) {
    this.#clock = clients.clock
    this.#logger = logger
    this.#timeoutMs = gracefulTimeoutMsOf(worker)
    this.#redact = redact
    this.#onFailed = onFailed
  }

  /** Aborted when the connector or task must stop, because of a request or a failure. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  /** Aborted when the connector or task has ended, or has exceeded the graceful shutdown timeout. */
  get ending(): AbortSignal {
    return this.#ending.signal
  }

  get ended(): Promise<void> {
    return this.#ended.promise
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined
  }

  run(work: () => Promise<void>): void {
    void Promise.resolve()
      .then(work)
      .catch((error: unknown) => this.fail(error))
      .finally(() => this.#end())
  }

  /** Runs a callback when the connector or task ends, or at once if it has already ended. */
  onEnd(callback: () => void): void {
    if (this.ending.aborted) callback()
    else this.ending.addEventListener('abort', callback, { once: true })
  }

  /** Stops the connector or task, and then reports the error. If it is already stopping, the error is only logged. */
  fail(error: unknown): void {
    if (!this.stopping.aborted) this.#failure = { error }
    else if (!this.ending.aborted && !this.hasFailed && !isAbort(error)) {
      this.#logger.log('warn', `error while stopping: ${this.#redact(messageOf(error))}`)
    }
    void this.stop()
  }

  stop(): Promise<void> {
    if (this.stopping.aborted) return this.ended
    this.#cutOff = this.#clock.setTimer(this.#timeoutMs, () => {
      const limit = `task.shutdown.graceful.timeout.ms (${this.#timeoutMs} ms)`
      this.#logger.log('warn', `did not stop within ${limit}, and was cut off`)
      this.#end()
    })
    this.#stopping.abort()
    return this.ended
  }

  #end(): void {
    if (this.ending.aborted) return
    this.#cutOff?.cancel()
    this.#stopping.abort()
    this.#ending.abort()
    const failure = this.#failure
    if (failure !== undefined) this.#onFailed(this.#redact(traceOf(failure.error)), failure.error)
    this.#ended.resolve()
  }
}

function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError'
}
