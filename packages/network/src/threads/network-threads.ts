import { assert } from '@samsa/base'
import type { Address, Clock, HandshakeHandlers, Logger, Net, NetThreads } from '@samsa/base'
import type { Socket, Timer, TlsHandshake, TlsSettings } from '@samsa/base'
import { NetworkThread } from './network-thread.ts'

const RING_BYTES = 2 * 1024 * 1024
/** Limit on a thread's memory for assembled frames. If it is full, the main thread receives further frames itself. */
const ARENA_BYTES_MAX = 64 * 1024 * 1024
/** A thread without connections is stopped after this long, which frees its memory. */
const IDLE_MS_MAX = 60_000
/** How long `close` waits for the threads to send their last responses and close their sockets. */
const CLOSE_MS_MAX = 1000
/** After this many threads in a row have failed to start, no more are started. */
const START_FAILURES_MAX = 3
/** Assumed time that a response to a TLS ClientHello takes, until it has been measured. */
const HANDSHAKE_COST_MS = 1

export interface NetworkThreadsOptions {
  /** Serves the connections that no thread can take. */
  readonly net: Net
  readonly door: NetThreads
  readonly clock: Clock
  readonly logger: Pick<Logger, 'log'>
  /** The `num.network.threads` setting. Called for each connection, because it can change. */
  readonly threadsMax: () => number
  /** How many threads may take the connections of a TLS handshake storm while `threadsMax` is 0. */
  readonly stormThreadsMax?: number
  /** The memory budget for requests, of which each thread may use an equal share for its frames. */
  readonly frameBytesMax: number
  /** Size of each of a thread's two message rings. Tests make it small, down to 160 KiB, so that they fill up. */
  readonly ringBytes?: number
}

export interface NetworkThreadsStats {
  /** The number of connections of each running thread. */
  readonly socketCounts: readonly number[]
  /** Total time that the threads have spent working, including threads that have ended. */
  readonly busyMs: number
  /** Number of threads that have ended unexpectedly. */
  readonly failedCount: number
}

/**
 * A node's network threads (docs/internals/network-threads.md). A new connection goes to the thread that has the
 * fewest, and stays there. Threads are started when connections need them, and stopped when they have had none for a
 * while. If a thread fails, its connections close, and later ones start another.
 */
export class NetworkThreads {
  readonly #options: NetworkThreadsOptions
  /** The threads that take connections, oldest first. Those beyond `threadsMax` only keep the ones that they have. */
  readonly #serving: NetworkThread[] = []
  /** All threads that have not ended, with their last known busy time. */
  readonly #running = new Map<NetworkThread, number>()
  readonly #idleTimers = new Map<NetworkThread, Timer>()
  #endedBusyMs = 0
  #failedCount = 0
  #startFailures = 0
  #handshakeCostMs: number = HANDSHAKE_COST_MS
  #hasLoggedNoSendfile = false
  #closing: PromiseWithResolvers<void> | undefined = undefined

  constructor(options: NetworkThreadsOptions) {
    this.#options = options
  }

  /** Moves an accepted socket that has not been started to a thread, and returns the socket to use instead. */
  adopt(socket: Socket): Socket {
    return this.#withThread((thread) => thread.accept(socket, undefined)) ?? socket
  }

  /**
   * Like `TlsServing.accept`, but the handshake and the connection's encryption run in a thread. `isStorm` says that
   * the listener's handshakes are being throttled.
   */
  accept(
    socket: Socket,
    settings: TlsSettings,
    handlers: HandshakeHandlers,
    isStorm = false,
  ): TlsHandshake {
    const moved = this.#withThread(
      (thread) => thread.accept(socket, { settings, handlers }),
      isStorm,
    )
    if (moved !== undefined) return moved
    const { net } = this.#options
    assert(net.tls !== undefined, 'accepting a TLS connection requires a network with TLS')
    return net.tls().accept(socket, settings, handlers)
  }

  /** Like `Net.connect`, but a thread serves the connection. */
  connect(to: Address, tls?: TlsSettings): Socket {
    const socket = this.#withThread((thread) => thread.connect(to, tls))
    return socket ?? this.#options.net.connect(to, tls)
  }

  /**
   * Returns the average time to respond to a TLS ClientHello, divided by the number of threads; 0 without threads.
   * The threads that run only for a storm count as one, because they share their cores with the main thread.
   */
  handshakeCostMs(isStorm: boolean): number {
    if (this.#usableCount(isStorm) === 0) return 0
    return this.#handshakeCostMs / Math.max(1, this.#usableCount(false))
  }

  /** Returns the total time that each thread has spent working, oldest thread first. */
  busyTimesMs(): readonly number[] {
    return this.#serving.map((thread) => this.#sampleBusyMs(thread))
  }

  stats(): NetworkThreadsStats {
    let busyMs = this.#endedBusyMs
    for (const thread of this.#running.keys()) busyMs += this.#sampleBusyMs(thread)
    const socketCounts = this.#serving.map(({ socketsCount }) => socketsCount)
    return { socketCounts, busyMs, failedCount: this.#failedCount }
  }

  /** Stops the threads, and resolves once they have ended. Close their connections first. */
  async close(): Promise<void> {
    if (this.#closing !== undefined) return this.#closing.promise
    this.#closing = Promise.withResolvers()
    if (this.#running.size === 0) return this.#closing.resolve()
    for (const thread of [...this.#serving]) if (thread.socketsCount === 0) this.#stop(thread)
    const timer = this.#options.clock.setTimer(CLOSE_MS_MAX, () => {
      for (const thread of [...this.#serving]) this.#stop(thread)
    })
    await this.#closing.promise
    timer.cancel()
  }

  /** Returns how many threads may take connections, including those that would have to be started. */
  #usableCount(isStorm: boolean): number {
    if (this.#closing !== undefined) return 0
    const mayStart = this.#startFailures < START_FAILURES_MAX
    const { stormThreadsMax = 0, threadsMax } = this.#options
    const configured = threadsMax()
    const wanted = configured === 0 && isStorm ? stormThreadsMax : configured
    return Math.min(wanted, mayStart ? Infinity : this.#serving.length)
  }

  /** Gives a connection to the thread with the fewest connections. Returns undefined if no thread takes it. */
  #withThread<Result>(
    use: (thread: NetworkThread) => Result | undefined,
    isStorm = false,
  ): Result | undefined {
    const threadsMax = this.#usableCount(isStorm)
    if (threadsMax === 0) return undefined
    let least: NetworkThread | undefined
    for (const thread of this.#serving.slice(0, threadsMax)) {
      if (least === undefined || thread.socketsCount < least.socketsCount) least = thread
    }
    if (least === undefined || (least.socketsCount > 0 && this.#serving.length < threadsMax)) {
      least = this.#start(threadsMax)
    }
    const result = use(least)
    if (result === undefined) {
      if (least.socketsCount === 0) this.#onEmpty(least)
    } else this.#cancelIdleTimer(least)
    return result
  }

  #start(threadsMax: number): NetworkThread {
    const { door, clock, frameBytesMax, ringBytes = RING_BYTES } = this.#options
    const thread = new NetworkThread({
      door,
      clock,
      ringBytes,
      arenaBytes: Math.min(ARENA_BYTES_MAX, Math.floor(frameBytesMax / threadsMax)),
      onHandshakeCost: (costMs) => {
        this.#handshakeCostMs += (costMs - this.#handshakeCostMs) / 16
      },
      onReady: () => void (this.#startFailures = 0),
      onNoSendfile: (error) => this.#logNoSendfile(error),
      onEmpty: (empty) => this.#onEmpty(empty),
      onExit: (ended, failure) => this.#onExit(ended, failure),
    })
    this.#serving.push(thread)
    this.#running.set(thread, 0)
    return thread
  }

  /** Corrects the `fast paths` line. It is logged once, because every thread that starts would fail in the same way. */
  #logNoSendfile(error: string): void {
    if (this.#hasLoggedNoSendfile) return
    this.#hasLoggedNoSendfile = true
    this.#options.logger.log(
      'warn',
      'a network thread cannot load the native library koffi, so its connections do not use sendfile; reinstall Samsa on this machine',
      { error },
    )
  }

  #onEmpty(thread: NetworkThread): void {
    if (!this.#serving.includes(thread) || this.#idleTimers.has(thread)) return
    if (this.#closing !== undefined) return this.#stop(thread)
    const timer = this.#options.clock.setTimer(IDLE_MS_MAX, () => this.#stop(thread))
    this.#idleTimers.set(thread, timer)
  }

  #stop(thread: NetworkThread): void {
    this.#sampleBusyMs(thread)
    this.#retire(thread)
    thread.stop()
  }

  /** Gives the thread no more connections. */
  #retire(thread: NetworkThread): void {
    this.#cancelIdleTimer(thread)
    const index = this.#serving.indexOf(thread)
    if (index >= 0) this.#serving.splice(index, 1)
  }

  #cancelIdleTimer(thread: NetworkThread): void {
    this.#idleTimers.get(thread)?.cancel()
    this.#idleTimers.delete(thread)
  }

  /** A thread that is ending reports no time, so the highest value is kept. */
  #sampleBusyMs(thread: NetworkThread): number {
    const busyMs = Math.max(this.#running.get(thread) ?? 0, thread.busyMs)
    this.#running.set(thread, busyMs)
    return busyMs
  }

  #onExit(thread: NetworkThread, failure: Error | undefined): void {
    this.#retire(thread)
    this.#endedBusyMs += this.#running.get(thread) ?? 0
    this.#running.delete(thread)
    if (failure !== undefined) this.#onFailure(thread, failure)
    if (this.#running.size === 0) this.#closing?.resolve()
  }

  #onFailure(thread: NetworkThread, failure: Error): void {
    const { logger } = this.#options
    this.#failedCount++
    const fields = { connections: thread.socketsCount, error: failure.stack ?? failure.message }
    logger.log('error', 'a network thread failed, and its connections are closed', fields)
    if (thread.isReady || ++this.#startFailures !== START_FAILURES_MAX) return
    logger.log(
      'warn',
      'network threads fail to start, so no more are started: the running ones, or else the main thread, serve new connections',
    )
  }
}
