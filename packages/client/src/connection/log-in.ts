import { escapeUnprintable } from '@samsa/base'
import {
  type Api,
  ErrorCode,
  errorName,
  saslAuthenticateApi,
  saslAuthenticateRequest,
  saslHandshakeApi,
  saslHandshakeRequest,
} from '@samsa/protocol'
import type { SaslLogin, SaslLoginError } from '@samsa/security'
import { ClientError } from '../errors.ts'

/** The part of a connection that SASL authentication needs. */
export interface LoginChannel {
  /** The broker's `host:port`, for error messages. */
  readonly name: string
  readonly host: string
  readonly isReauthentication: boolean
  send<Request, Response>(api: Api<Request, Response>, request: Request): Promise<Response>
}

/** Runs one SASL exchange. Resolves with the session lifetime in ms, or 0 if unlimited. Rejects with `ClientError`. */
export async function logIn(login: SaslLogin, channel: LoginChannel): Promise<number> {
  const { mechanism } = login
  const client = login.begin(channel.host)
  const failure = (
    reason: string,
    errorCode: number,
    isRetriable = false,
    cause?: Error,
  ): ClientError =>
    new ClientError(
      isRetriable ? 'CLIENT_DISCONNECTED' : 'CLIENT_AUTHENTICATION_FAILED',
      `${channel.name}: ${mechanism} authentication failed: ${escapeUnprintable(reason).replace(/\.$/, '')}.`,
      errorCode,
      cause && { cause },
    )
  const respond = (challenge: Uint8Array): Promise<Uint8Array | undefined> =>
    client.respond(challenge).catch((error: SaslLoginError) => {
      throw failure(error.message, ErrorCode.NONE, error.isRetriable, error)
    })

  const { errorCode, mechanisms } = await channel.send(
    saslHandshakeApi,
    saslHandshakeRequest({ mechanism }),
  )
  if (errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw channel.isReauthentication
      ? failure('the broker rejected re-authentication', errorCode, true)
      : failure('the listener does not use SASL; check security.protocol', errorCode)
  }
  if (errorCode !== ErrorCode.NONE) {
    throw failure(`the listener supports only ${mechanisms.join(', ')}`, errorCode)
  }
  let lifetimeMs = 0
  let authBytes = await respond(new Uint8Array())
  while (authBytes !== undefined) {
    const response = await channel.send(saslAuthenticateApi, saslAuthenticateRequest({ authBytes }))
    if (response.errorCode !== ErrorCode.NONE) {
      throw failure(response.errorMessage || errorName(response.errorCode), response.errorCode)
    }
    lifetimeMs = response.sessionLifetimeMs
    authBytes = await respond(response.authBytes)
  }
  return lifetimeMs
}
