import type { Clock, Timer } from '@samsa/base'
import type { ResponseSink } from '@samsa/service/http'
import { formatJson } from './responses.ts'
import type { Problem } from './types.ts'

/** Proxies and the server itself close a connection that is silent for a minute. */
const HEARTBEAT_MS = 15_000

/** One response of server-sent events: unnamed events with data, and last `end` or `problem`. */
export class EventStream {
  readonly #sink: ResponseSink
  readonly #abort = new AbortController()
  readonly #pendingWrites = new Set<() => void>()
  #heartbeat: Timer | undefined

  /** `onHeartbeat` lets the owner end a stream whose session has expired. */
  constructor(sink: ResponseSink, clock: Clock, onHeartbeat: () => void) {
    this.#sink = sink
    const beat = (): void => {
      sink.write(':\n\n', () => {})
      this.#heartbeat = clock.setTimer(HEARTBEAT_MS, () => {
        onHeartbeat()
        if (!this.signal.aborted) beat()
      })
    }
    beat()
    sink.onClose(() => this.#stop())
  }

  get signal(): AbortSignal {
    return this.#abort.signal
  }

  emit(event: unknown): Promise<void> {
    if (this.signal.aborted) return Promise.resolve()
    return new Promise((resolve) => {
      this.#pendingWrites.add(resolve)
      this.#sink.write(`data: ${formatJson(event)}\n\n`, () => {
        this.#pendingWrites.delete(resolve)
        resolve()
      })
    })
  }

  end(problem?: Problem): void {
    if (this.signal.aborted) return
    this.#sink.write(
      `event: ${problem === undefined ? 'end' : 'problem'}\ndata: ${formatJson(problem)}\n\n`,
      () => {},
    )
    this.#sink.end()
    this.#stop()
  }

  #stop(): void {
    this.#heartbeat?.cancel()
    this.#abort.abort()
    for (const resolve of this.#pendingWrites) resolve()
    this.#pendingWrites.clear()
  }
}
