import { type Clock, messageOf } from '@samsa/base'
import { bearerLogin, jwtPart, type SaslLogin } from '@samsa/security'
import { type Credentials, LoginError } from '@samsa/service/login'
import { OIDC_PREFIX } from '../../keys.table.ts'

/** Kafka clients log in again near the end of a token's life, so the next token must be there earlier. */
const RENEWAL_FRACTION = 0.5
/** Later than this, a token might expire on its way to the broker. */
const USABLE_FRACTION = 0.9
const RETRY_MS = 5000
const LIFETIME_SECONDS_DEFAULT = 3600

export interface TokenResponse {
  readonly access_token: string
  readonly id_token?: string
  readonly refresh_token?: string
  readonly expires_in?: number
}

export interface TokenProvider {
  /** Resolves with undefined if the provider has ended the login. */
  refresh(refreshToken: string): Promise<TokenResponse | undefined>
  /** Never rejects. */
  revoke(refreshToken: string): Promise<void>
}

/** The tokens of one session. They are renewed only while in use, so the provider's idle timeout still applies. */
export class OidcTokens implements Credentials {
  readonly user: undefined
  /** If the renewal fails, the broker judges the old token. */
  readonly sasl: SaslLogin = bearerLogin(async () => {
    await this.ensureValid().catch(() => {})
    return this.#token
  })
  readonly #provider: TokenProvider
  readonly #clock: Clock
  /** The access token, or the ID token if that is opaque: brokers can verify only a JWT. */
  #token = ''
  #isIdToken = false
  #refreshToken: string | undefined
  /** Undefined once the provider has shown that it does not renew ID tokens. */
  #renewAtMs: number | undefined
  #usableUntilMs = 0
  /** Shared by all requests, because a provider may end a login whose refresh token is used twice. */
  #renewal: Promise<void> | undefined
  #failure = ''

  constructor(provider: TokenProvider, clock: Clock, response: TokenResponse) {
    this.#provider = provider
    this.#clock = clock
    this.#accept(response)
  }

  /** At this time the login cache logs in to Kafka again, which renews the token during a live tail. */
  get expiresAtMs(): number {
    return this.#refreshToken === undefined
      ? this.#usableUntilMs
      : (this.#renewAtMs ?? this.#usableUntilMs)
  }

  /** The claims of the token that the brokers get. */
  get claims(): ReadonlyMap<string, unknown> {
    return jwtPart(this.#token, 'claims')
  }

  /** Starts a renewal if one is due, and waits for it only if the token is too old. Rejects with `LoginError`. */
  async ensureValid(): Promise<void> {
    if (this.#refreshToken !== undefined && this.#clock.wallMs() >= (this.#renewAtMs ?? Infinity))
      this.#renewal ??= this.#renew(this.#refreshToken).finally(() => (this.#renewal = undefined))
    if (this.#clock.wallMs() >= this.#usableUntilMs) await this.#renewal
    if (this.#clock.wallMs() < this.#usableUntilMs) return
    if (this.#renewAtMs === undefined)
      throw new LoginError(
        'unauthenticated',
        'The session has ended, because the login provider did not renew the ID token. Log in again.',
      )
    throw this.#refreshToken === undefined
      ? new LoginError('unauthenticated', 'The session has ended. Log in again.')
      : new LoginError('unavailable', `The login cannot be renewed. ${this.#failure}`)
  }

  async revoke(): Promise<void> {
    await this.#renewal
    const token = this.#refreshToken
    this.#end()
    if (token !== undefined) await this.#provider.revoke(token)
  }

  /** Brokers tell a client no reason, so this lists what they compare. */
  explainRejection(subjectClaim: string): string {
    const { claims } = this
    const rejected = this.#isIdToken
      ? "The login provider's access token is opaque, and Kafka has rejected its ID token"
      : "Kafka has rejected the provider's access token"
    if (!claims.has(subjectClaim))
      return `${rejected}, which lacks the claim ${subjectClaim}. Add that claim at the provider.`
    const show = (name: string): string => JSON.stringify(claims.get(name)) ?? 'none'
    return `${rejected}, and the broker's log says why. The token's issuer (${show('iss')}) and audience (${show('aud')}) must match the brokers' sasl.oauthbearer.expected.issuer and sasl.oauthbearer.expected.audience. Request the brokers' audience with ${OIDC_PREFIX}scope or ${OIDC_PREFIX}parameters${this.#isIdToken ? ", or add the console's client ID to their audiences" : ''}: see "samsa docs console#single-sign-on".`
  }

  async #renew(refreshToken: string): Promise<void> {
    try {
      const response = await this.#provider.refresh(refreshToken)
      if (response === undefined) this.#end()
      else this.#accept(response)
    } catch (error) {
      this.#failure = messageOf(error)
      this.#renewAtMs = this.#clock.wallMs() + RETRY_MS
    }
  }

  #accept(response: TokenResponse): void {
    const nowMs = this.#clock.wallMs()
    const isOpaque = jwtPart(response.access_token, 'claims').size === 0
    const idToken = isOpaque ? response.id_token : undefined
    this.#refreshToken = response.refresh_token ?? this.#refreshToken
    // OpenID Connect lets a refresh omit the ID token. The session then lasts as long as the one that it has.
    if (isOpaque && idToken === undefined && this.#isIdToken) {
      this.#renewAtMs = undefined
      return
    }
    this.#token = idToken ?? response.access_token
    this.#isIdToken = idToken !== undefined
    const expiry = this.claims.get('exp')
    // `expires_in` is the lifetime of the access token only.
    const seconds =
      (this.#isIdToken ? undefined : response.expires_in) ??
      (typeof expiry === 'number' ? expiry - nowMs / 1000 : LIFETIME_SECONDS_DEFAULT)
    this.#renewAtMs = nowMs + seconds * 1000 * RENEWAL_FRACTION
    this.#usableUntilMs =
      nowMs + seconds * 1000 * (this.#refreshToken === undefined ? 1 : USABLE_FRACTION)
  }

  #end(): void {
    this.#refreshToken = undefined
    this.#usableUntilMs = 0
  }
}
