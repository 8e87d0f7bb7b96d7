import { isUtf8 } from 'node:buffer'
import type { Random } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { bearerLogin, jwtPart, passwordLogin, type SaslLogin } from '@samsa/security'
import { LoginError } from './login-error.ts'

export interface LoginSettings {
  /** The service's name, for messages. */
  readonly service: string
  /** The SASL mechanism that passes HTTP Basic credentials to Kafka; undefined if Basic authentication is off. */
  readonly passwordMechanism: string | undefined
  readonly acceptsTokens: boolean
  /** The claim from which the brokers take a token's principal. */
  readonly subjectClaim: string
  readonly loginsMax: number
  /** How long cached credentials are trusted before they are verified with Kafka again. */
  readonly recheckMs: number
}

/** The credentials of an Authorization header. They are unverified until a SASL login to Kafka succeeds. */
export interface Credentials {
  readonly sasl: SaslLogin
  /** Identifies the user across password changes and token renewals; undefined for a token without a subject. */
  readonly user: string | undefined
  /** The wall-clock time at which a bearer token expires; Infinity for a password or an unknown expiry. */
  readonly expiresAtMs: number
}

/** Whether a broker has rejected the credentials, as opposed to the mechanism or the TLS handshake. */
export function isRejectedLogin(error: unknown): boolean {
  return error instanceof ClientError && error.errorCode === ErrorCode.SASL_AUTHENTICATION_FAILED
}

export function loginSchemesOf(settings: LoginSettings | undefined): readonly string[] {
  return [
    ...(settings?.passwordMechanism === undefined ? [] : ['basic']),
    ...(settings?.acceptsTokens === true ? ['bearer'] : []),
  ]
}

/** Parses an Authorization header. Throws `LoginError`, whose message never quotes the secret header. */
export function readCredentials(
  header: string,
  settings: LoginSettings,
  random: Random,
): Credentials {
  const [, scheme = '', value = ''] = /^(\w+) +([\w.~+/-]+=*)$/.exec(header) ?? []
  const { passwordMechanism, acceptsTokens, subjectClaim } = settings
  if (acceptsTokens && scheme.toLowerCase() === 'bearer') {
    const claims = jwtPart(value, 'claims')
    const [subject, expiry] = [claims.get(subjectClaim), claims.get('exp')]
    return {
      sasl: bearerLogin(value),
      user:
        typeof subject === 'string'
          ? JSON.stringify(['bearer', claims.get('iss'), subject])
          : undefined,
      expiresAtMs: typeof expiry === 'number' ? expiry * 1000 : Infinity,
    }
  }
  if (passwordMechanism !== undefined && scheme.toLowerCase() === 'basic') {
    const bytes = Buffer.from(value, 'base64')
    // NUL separates the fields of a PLAIN message, so control characters could change who logs in.
    const [, name, password] =
      /^([^:\p{Cc}]+):(\P{Cc}+)$/u.exec(bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')) ?? []
    if (name !== undefined && password !== undefined) {
      const sasl = passwordLogin(passwordMechanism, name, password, random)
      return { sasl, user: JSON.stringify(['basic', name]), expiresAtMs: Infinity }
    }
  }
  const schemes = loginSchemesOf(settings).join(' or ')
  throw new LoginError(
    'unauthenticated',
    `Log in with a valid Authorization header of the scheme ${schemes}.`,
  )
}
