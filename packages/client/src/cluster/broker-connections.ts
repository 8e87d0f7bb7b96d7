import { type Address, addressText, backoffMs, type Timer } from '@samsa/base'
import { SaslLoginError } from '@samsa/security'
import { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import type { ClusterSettings } from './options.ts'

/**
 * What a connection is used for. A broker responds in order, so a request that waits at the broker would block the
 * others. Fetch therefore has its own connection, and JoinGroup and SyncGroup share another (`group`). A share
 * consumer, whose ShareFetch uses `fetch`, waits for new records on `watch`.
 */
export type ConnectionPurpose = 'requests' | 'produce' | 'fetch' | 'group' | 'watch'

/** The backoff state of a broker whose last connection attempt failed. */
interface Failing {
  failures: number
  /** The earliest time for the next connection attempt, on the monotonic clock. */
  retryAtMs: number
}

interface PooledConnection {
  readonly connection: Promise<ClientConnection>
  /** The connection being opened or in use; undefined while waiting for the reconnect backoff. */
  dialled: ClientConnection | undefined
}

/** Keeps at most one connection per broker and purpose, opened on first use. */
export class BrokerConnections {
  readonly #settings: ClusterSettings
  readonly #pool = new Map<string, PooledConnection>()
  readonly #failing = new Map<string, Failing>()
  #isClosed = false

  constructor(settings: ClusterSettings) {
    this.#settings = settings
  }

  /**
   * Returns the connection, opening it if needed. Rejects with `ClientError`; the next call reconnects after the
   * backoff.
   */
  to(address: Address, purpose: ConnectionPurpose): Promise<ClientConnection> {
    if (this.#isClosed) return Promise.reject(closed())
    const name = `${purpose} ${addressText(address)}`
    const known = this.#pool.get(name)
    if (known?.dialled !== undefined) this.#settings.idleConnections?.onUsed(known.dialled)
    if (known !== undefined) return known.connection
    const pooled: PooledConnection = {
      connection: Promise.resolve().then(() => this.#connect(address, purpose, pooled)),
      dialled: undefined,
    }
    this.#pool.set(name, pooled)
    pooled.connection.then(
      (connection) => {
        if (!connection.isOpen) return this.#forget(name, pooled)
        const { observer, idleConnections } = this.#settings
        observer?.onConnection(1)
        // A fetch may wait for longer than the idle time, and a share session ends with its connection.
        if (purpose !== 'fetch') idleConnections?.add(connection)
        connection.onClosed = () => {
          observer?.onConnection(-1)
          idleConnections?.delete(connection)
          this.#forget(name, pooled)
        }
      },
      () => this.#forget(name, pooled),
    )
    return pooled.connection
  }

  /** Whether the last connection attempt failed. */
  isFailing(address: Address): boolean {
    return this.#failing.has(addressText(address))
  }

  close(): void {
    this.#isClosed = true
    for (const { dialled } of this.#pool.values()) dialled?.close()
    this.#pool.clear()
  }

  #forget(name: string, pooled: PooledConnection): void {
    if (this.#pool.get(name) === pooled) this.#pool.delete(name)
  }

  async #connect(
    address: Address,
    purpose: ConnectionPurpose,
    pooled: PooledConnection,
  ): Promise<ClientConnection> {
    const { net, clock, clientId, responseBytesMax } = this.#settings
    await this.#backOff(address)
    if (this.#isClosed) throw closed()
    const connection = ClientConnection.dial(address, {
      net,
      clock,
      clientId,
      security: this.#settings.security,
      requestMsMax: chooseRequestMsMax(this.#settings, purpose),
      responseBytesMax,
      takeBuffer: purpose === 'fetch' ? this.#settings.takeFetchBuffer : undefined,
      onThrottle: (throttleMs) => this.#settings.throttle.pause(throttleMs),
      onResponse: this.#settings.observer?.onResponse,
      traffic: this.#settings.observer?.traffic,
    })
    pooled.dialled = connection
    try {
      await this.#waitUntilReady(connection)
      this.#failing.delete(addressText(address))
      return connection
    } catch (error) {
      if (!this.#isClosed) this.#onConnectFailed(address)
      throw error
    }
  }

  async #backOff(address: Address): Promise<void> {
    const { clock, timers } = this.#settings
    const retryAtMs = this.#failing.get(addressText(address))?.retryAtMs ?? 0
    const leftMs = retryAtMs - clock.monotonicMs()
    if (leftMs > 0) await timers.pause(leftMs)
  }

  #onConnectFailed(address: Address): void {
    const { clock, random, reconnectBackoffMs, reconnectBackoffMsMax } = this.#settings
    const known = this.#failing.get(addressText(address))
    const nowMs = clock.monotonicMs()
    // Several connections to one broker that fail together count as one failure for the backoff.
    if (known !== undefined && nowMs < known.retryAtMs) return
    const failures = (known?.failures ?? 0) + 1
    const waitMsMax = Math.max(reconnectBackoffMs, reconnectBackoffMsMax)
    const waitMs = backoffMs(failures, reconnectBackoffMs, waitMsMax, random)
    this.#failing.set(addressText(address), { failures, retryAtMs: nowMs + waitMs })
  }

  /**
   * Applies the connect timeout. If packets are dropped rather than refused, the OS would keep trying for two
   * minutes.
   */
  async #waitUntilReady(connection: ClientConnection): Promise<void> {
    const { clock, connectMsMax } = this.#settings
    let timer: Timer | undefined
    const late = new Promise<never>((_, reject) => {
      timer = clock.setTimer(connectMsMax, () => {
        const what = `${addressText(connection.address)}: connection timed out after ${connectMsMax} ms.`
        reject(
          connection.isAwaitingToken
            ? tokenTimedOut(connectMsMax)
            : new ClientError('CLIENT_TIMED_OUT', what),
        )
        connection.close()
      })
    })
    try {
      await Promise.race([connection.ready, late])
    } finally {
      timer?.cancel()
    }
  }
}

function chooseRequestMsMax(settings: ClusterSettings, purpose: ConnectionPurpose): number {
  if (purpose === 'group') return settings.groupRequestMsMax
  return purpose === 'fetch' ? settings.fetchRequestMsMax : settings.requestMsMax
}

function tokenTimedOut(limitMs: number): ClientError {
  const problem = `the login provider sent no token within ${limitMs} ms. Check that it is reachable, either through the proxy in HTTPS_PROXY or as a host in NO_PROXY`
  return new ClientError('CLIENT_TIMED_OUT', `${problem}.`, 0, {
    cause: new SaslLoginError(problem, true),
  })
}

function closed(): ClientError {
  return new ClientError('CLIENT_CLOSED', 'the client is closed.')
}
