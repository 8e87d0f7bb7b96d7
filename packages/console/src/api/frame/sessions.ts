import { Buffer } from 'node:buffer'
import { createHash, randomBytes } from 'node:crypto'
import type { Clock, Timer } from '@samsa/base'
import { jwtPart } from '@samsa/security'
import type { HttpRequest } from '@samsa/service/http'
import { clusterPathOf, type ConsoleConfig } from '../../config.ts'
import type { ConsoleUser } from './operation.ts'
import { ProblemError } from './problem.ts'
import type { LoginInput } from './types.ts'

const SESSIONS_MAX = 20_000
/** A further login ends the same user's oldest session, so that one user cannot fill the table. */
const SESSIONS_PER_USER_MAX = 20

/** A timer cannot wait for as long as a session may last. */
const TIMER_MS_MAX = 3_600_000

export interface Session {
  readonly key: string
  readonly user: ConsoleUser
  /** On the monotonic clock. */
  readonly expiresAtMs: number
}

/** The logged-in browsers. A cookie holds only a random token; the credentials stay in this process's memory. */
export class Sessions {
  readonly #config: ConsoleConfig
  readonly #clock: Clock
  readonly #onEnd: (session: Session) => void
  /** Keyed by a hash of the token, so that look-up timing cannot leak it. */
  readonly #sessions = new Map<string, Session>()
  #expiry: Timer | undefined

  constructor(config: ConsoleConfig, clock: Clock, onEnd: (session: Session) => void) {
    this.#config = config
    this.#clock = clock
    this.#onEnd = onEnd
  }

  find(request: HttpRequest): Session | undefined {
    const start = `${cookieNameOf(request)}=`
    const cookies = String(request.headers['cookie'] ?? '').split(/;\s*/)
    return cookies
      .filter((cookie) => cookie.startsWith(start))
      .map((cookie) => this.#sessions.get(hashToken(cookie.slice(start.length))))
      .find((session) => session !== undefined && this.isOpen(session))
  }

  isOpen({ expiresAtMs, key }: Session): boolean {
    return this.#sessions.has(key) && this.#clock.monotonicMs() < expiresAtMs
  }

  /** Opens a session for credentials that Kafka has accepted, and returns the Set-Cookie header. */
  open(user: ConsoleUser, request: HttpRequest): string {
    const own = [...this.#sessions.values()].filter((session) => session.user.name === user.name)
    if (own.length >= SESSIONS_PER_USER_MAX) this.end(own[0]!)
    if (this.#sessions.size >= SESSIONS_MAX)
      throw new ProblemError('unavailable', 'The console has too many sessions. Retry later.')
    const token = randomBytes(32).toString('base64url')
    const key = hashToken(token)
    const expiresAtMs = this.#clock.monotonicMs() + this.#config.sessionMs
    this.#sessions.set(key, { key, user, expiresAtMs })
    if (this.#expiry === undefined) this.#endExpired()
    return this.formatCookie(token, request)
  }

  end(session: Session): void {
    if (this.#sessions.delete(session.key)) this.#onEnd(session)
  }

  close(): void {
    this.#expiry?.cancel()
    this.#sessions.clear()
  }

  /** Returns a Set-Cookie header. An empty token deletes the cookie. */
  formatCookie(token: string, request: HttpRequest): string {
    const isSecure = request.isSecure || String(request.headers['origin']).startsWith('https:')
    return [
      `${cookieNameOf(request)}=${token}`,
      `Path=${this.#config.basePath + clusterPathOf(this.#config) || '/'}`,
      'HttpOnly',
      'SameSite=Strict',
      ...(isSecure ? ['Secure'] : []),
      ...(token === '' ? ['Max-Age=0'] : []),
    ].join('; ')
  }

  /** Drops each session's credentials when it expires. All last equally long, so the oldest expires first. */
  #endExpired(): void {
    this.#expiry = undefined
    for (const session of this.#sessions.values()) {
      const leftMs = session.expiresAtMs - this.#clock.monotonicMs()
      if (leftMs > 0) {
        this.#expiry = this.#clock.setTimer(Math.min(leftMs, TIMER_MS_MAX), () =>
          this.#endExpired(),
        )
        return
      }
      this.end(session)
    }
  }
}

/** Converts the login form's fields. The result is unverified until Kafka accepts it. */
export function readUser({ name, password, token }: LoginInput, subjectClaim: string): ConsoleUser {
  if (token) {
    const subject = jwtPart(token, 'claims').get(subjectClaim)
    return {
      // The Produce form knows the fallback, and keeps no draft for a name that users share.
      name: typeof subject === 'string' ? subject : 'token',
      authorization: `Bearer ${token}`,
    }
  }
  if (!name || !password) throw new ProblemError('invalid', 'Enter a user name and a password.')
  if (name.includes(':'))
    throw new ProblemError(
      'invalid',
      'A user name with a colon cannot log in to the console.',
      'name',
    )
  return { name, authorization: `Basic ${Buffer.from(`${name}:${password}`).toString('base64')}` }
}

/** Browsers share cookies between the ports of a host, so two consoles on one host need different names. */
function cookieNameOf({ headers }: HttpRequest): string {
  return `samsa_session${/:(\d+)$/.exec(String(headers['host']))?.[1] ?? ''}`
}

function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('base64')
}
