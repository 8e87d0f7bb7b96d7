import { createHash } from 'node:crypto'
import { type Clock, type Logger, LogThrottle, type Random, type Timer } from '@samsa/base'
import type { SaslLogin } from '@samsa/security'
import {
  type Credentials,
  isRejectedLogin,
  type LoginSettings,
  readCredentials,
} from './credentials.ts'
import { credentialsRejected, LoginError } from './login-error.ts'
import { LoginQueue } from './login-queue.ts'

const IDLE_MS_MAX = 300_000
/** A cached login must be idle for this long before it can be evicted, since it may have a request in flight. */
const EVICTABLE_AFTER_MS = 30_000
const SWEEP_MS_MAX = 1000
/**
 * Cached credentials are verified with Kafka at an interval. If Kafka is unreachable, the user's HTTP record streams
 * stay open until that verification is overdue by this many intervals.
 */
const UNCHECKED_INTERVALS_MAX = 2
/** How long the producer of a login that was removed from the cache may take to flush its pending records. */
const CLOSE_GRACE_MS = 10_000
const LOG_INTERVAL_MS = 10_000

/** The Kafka clients of one login. */
export interface LoginClients {
  close(graceMs: number): Promise<void>
}

/** The user for whom a request acts. */
export interface LoginCaller<Clients> {
  /** Identifies the user, and stays the same when a password or token is renewed; empty if login is off. */
  readonly owner: string
  readonly clients: Clients
  /** Whether the user's credentials still work: false once Kafka has rejected them or they have expired. */
  isUsable(): boolean
}

export interface LoginParts<Clients> {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Verifies credentials by opening and closing one connection to Kafka. Rejects with `ClientError`. */
  logIn(sasl: SaslLogin): Promise<void>
  createClients(sasl: SaslLogin): Clients
  /** The responses that outlive their request, if the service has any. */
  readonly streams?: {
    hasStreams(clients: Clients): boolean
    fail(clients: Clients, error: Error): void
  }
}

/** Credentials that Kafka has accepted. */
interface Login<Clients> extends LoginCaller<Clients> {
  readonly credentials: Credentials
  /** When the credentials must be verified with Kafka again, on the monotonic clock. */
  checkAtMs: number
  usedAtMs: number
  isRejected: boolean
}

/** Verifies HTTP credentials by logging in to Kafka, and caches Kafka clients for each accepted login. */
export class LoginCache<Clients extends LoginClients> {
  readonly #settings: LoginSettings
  readonly #parts: LoginParts<Clients>
  readonly #queue: LoginQueue
  readonly #logThrottle: LogThrottle
  /** Accepted logins, keyed by a hash of the Authorization header so that look-up timing cannot leak credentials. */
  readonly #logins = new Map<string, Login<Clients>>()
  readonly #checks = new Map<string, Promise<Login<Clients>>>()
  readonly #closing = new Set<Promise<void>>()
  #sweepTimer: Timer | undefined
  #isClosed = false

  constructor(settings: LoginSettings, parts: LoginParts<Clients>) {
    this.#settings = settings
    this.#parts = parts
    this.#queue = new LoginQueue(parts.clock)
    this.#logThrottle = new LogThrottle(parts.clock, LOG_INTERVAL_MS)
  }

  /**
   * Returns the user of an Authorization header, from the cache or a Kafka login. Fails with `LoginError`. With
   * `renewing` credentials, `header` is only their unique key, so the user's clients outlast each token.
   */
  authenticate(
    header: string,
    address: string,
    renewing?: Credentials,
  ): LoginCaller<Clients> | Promise<LoginCaller<Clients>> {
    const key = createHash('sha256').update(header).digest('base64')
    const login = this.#logins.get(key)
    if (login === undefined)
      return this.#checkOnce(key, () => this.#add(key, header, address, renewing))
    login.usedAtMs = this.#parts.clock.monotonicMs()
    return login.usedAtMs < login.checkAtMs ? login : this.#recheck(key, login)
  }

  /** Closes all cached Kafka clients, after waiting up to `graceMs` for pending records to be acknowledged. */
  async close(graceMs: number): Promise<void> {
    this.#isClosed = true
    this.#sweepTimer?.cancel()
    for (const [key, login] of this.#logins) this.#remove(key, login, cannotCheck(), graceMs)
    await Promise.all(this.#closing)
  }

  #checkOnce(key: string, check: () => Promise<Login<Clients>>): Promise<Login<Clients>> {
    const running = this.#checks.get(key) ?? check().finally(() => this.#checks.delete(key))
    this.#checks.set(key, running)
    return running
  }

  async #add(
    key: string,
    header: string,
    address: string,
    renewing: Credentials | undefined,
  ): Promise<Login<Clients>> {
    const { clock, random } = this.#parts
    const credentials = renewing ?? readCredentials(header, this.#settings, random)
    await this.#queue.run(address, () => this.#logIn(credentials))
    if (this.#isClosed) throw cannotCheck()
    this.#makeRoom()
    const login: Login<Clients> = {
      credentials,
      owner: credentials.user ?? key,
      clients: this.#parts.createClients(credentials.sasl),
      isUsable: () =>
        !login.isRejected &&
        (clock.monotonicMs() < login.checkAtMs || clock.wallMs() < credentials.expiresAtMs),
      checkAtMs: this.#nextCheckMs(credentials),
      usedAtMs: clock.monotonicMs(),
      isRejected: false,
    }
    this.#logins.set(key, login)
    this.#scheduleSweep()
    return login
  }

  /**
   * Verifies cached credentials with Kafka again. This bypasses the queue for new logins, so that a flood of bad
   * passwords cannot lock out users who are already logged in.
   */
  #recheck(key: string, login: Login<Clients>): Promise<Login<Clients>> {
    return this.#checkOnce(key, async () => {
      try {
        await this.#logIn(login.credentials)
      } catch (error) {
        login.isRejected = (error as LoginError).kind === 'unauthenticated'
        const overdueMs = this.#parts.clock.monotonicMs() - login.checkAtMs
        if (!login.isUsable() || overdueMs > UNCHECKED_INTERVALS_MAX * this.#settings.recheckMs) {
          this.#remove(key, login, error as Error)
        }
        throw error
      }
      login.checkAtMs = this.#nextCheckMs(login.credentials)
      return login
    })
  }

  /** Logs in to Kafka. The HTTP client never sees the broker's error, and rejected credentials are not logged. */
  async #logIn({ sasl }: Credentials): Promise<void> {
    if (this.#isClosed) throw cannotCheck()
    try {
      await this.#parts.logIn(sasl)
    } catch (error) {
      if (isRejectedLogin(error)) throw credentialsRejected()
      if (this.#logThrottle.take()) {
        this.#parts.logger.log('warn', 'cannot verify a login with Kafka', {
          reason: (error as Error).message,
        })
      }
      throw cannotCheck()
    }
  }

  /**
   * Returns when to verify credentials with Kafka again: after the configured interval, or when the token expires.
   * Brokers may still accept an expired token to allow for clock skew, so it is then verified every second.
   */
  #nextCheckMs({ expiresAtMs }: Credentials): number {
    const { clock } = this.#parts
    const leftMs = Math.max(SWEEP_MS_MAX, expiresAtMs - clock.wallMs())
    return clock.monotonicMs() + Math.min(this.#settings.recheckMs, leftMs)
  }

  #makeRoom(): void {
    const { loginsMax, service } = this.#settings
    if (this.#logins.size < loginsMax) return
    const usedBeforeMs = this.#parts.clock.monotonicMs() - EVICTABLE_AFTER_MS
    const [oldest] = [...this.#logins]
      .filter(
        ([, { usedAtMs, clients }]) =>
          usedAtMs < usedBeforeMs && !this.#parts.streams?.hasStreams(clients),
      )
      .sort(([, one], [, other]) => one.usedAtMs - other.usedAtMs)
    if (oldest !== undefined) return this.#remove(...oldest, cannotCheck())
    const limit = `The ${service} has reached its limit of ${loginsMax} active logins.`
    throw new LoginError('tooMany', `${limit} Retry later, or raise samsa.${service}.max.logins.`)
  }

  #remove(
    key: string,
    login: Login<Clients>,
    reason: Error,
    graceMs: number = CLOSE_GRACE_MS,
  ): void {
    if (this.#logins.get(key) !== login) return
    this.#logins.delete(key)
    this.#parts.streams?.fail(login.clients, reason)
    const closed: Promise<void> = login.clients
      .close(graceMs)
      .finally(() => this.#closing.delete(closed))
    this.#closing.add(closed)
  }

  #scheduleSweep(): void {
    if (this.#logins.size === 0) return
    this.#sweepTimer ??= this.#parts.clock.setTimer(
      Math.min(SWEEP_MS_MAX, this.#settings.recheckMs),
      () => {
        this.#sweepTimer = undefined
        const nowMs = this.#parts.clock.monotonicMs()
        for (const [key, login] of this.#logins) {
          if (this.#parts.streams?.hasStreams(login.clients)) {
            login.usedAtMs = nowMs
            // A failed verification needs no handling here. If the credentials can no longer be used, `#recheck` itself
            // ends the user's HTTP record streams with the error.
            if (nowMs >= login.checkAtMs) this.#recheck(key, login).catch(() => {})
          } else if (nowMs - login.usedAtMs > IDLE_MS_MAX) this.#remove(key, login, cannotCheck())
        }
        this.#scheduleSweep()
      },
    )
  }
}

function cannotCheck(): LoginError {
  return new LoginError(
    'unavailable',
    'The login cannot be verified, because Kafka is unavailable. Retry later.',
  )
}
