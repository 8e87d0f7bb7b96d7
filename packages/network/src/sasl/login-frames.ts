import {
  type AnyApi,
  apisByKey,
  apiVersionsApi,
  DecodeError,
  ErrorCode,
  negotiate,
  saslAuthenticateApi,
  saslHandshakeApi,
  type ServedVersions,
  validateApiVersionsRequest,
  type Writer,
} from '@samsa/protocol'
import { writeResponse } from '../dispatch/response-codec.ts'

/** The request header fields needed to encode a response. */
export interface LoginRequestHeader {
  readonly api: AnyApi
  readonly version: number
  readonly correlationId: number
}

export type LoginRequest =
  /**
   * An ApiVersions request during a SASL login. `isRejected` means that the response will be an error, after which
   * the client may send ApiVersions again.
   */
  | { readonly kind: 'versions'; readonly header: LoginRequestHeader; readonly isRejected: boolean }
  | { readonly kind: 'handshake'; readonly header: LoginRequestHeader; readonly mechanism: string }
  | {
      readonly kind: 'authenticate'
      readonly header: LoginRequestHeader
      readonly token: Uint8Array
    }
  | { readonly kind: 'other'; readonly header: LoginRequestHeader }

function versionsOf(apiKey: number): ServedVersions | undefined {
  const api = apisByKey[apiKey]
  return api && { min: api.versionMin, max: api.versionMaxStable }
}

/**
 * Decodes a request received during a login; undefined if it is malformed. Bodies of unrelated APIs are not
 * decoded.
 */
export function readLoginRequest(frame: Uint8Array): LoginRequest | undefined {
  const negotiated = negotiate(frame, versionsOf)
  if (negotiated.kind === 'close') return undefined
  const { correlationId, requestApiVersion: version } = negotiated.header
  if (negotiated.kind === 'answer') {
    return {
      kind: 'versions',
      header: { api: apiVersionsApi, version: 0, correlationId },
      isRejected: true,
    }
  }
  const { api, reader } = negotiated
  const header = { api, version, correlationId }
  try {
    switch (api.key) {
      case saslHandshakeApi.key:
        return {
          kind: 'handshake',
          header,
          mechanism: saslHandshakeApi.request.decode(reader, version).mechanism,
        }
      case saslAuthenticateApi.key:
        return {
          kind: 'authenticate',
          header,
          token: saslAuthenticateApi.request.decode(reader, version).authBytes,
        }
      case apiVersionsApi.key: {
        const body = apiVersionsApi.request.decode(reader, version)
        return {
          kind: 'versions',
          header,
          isRejected: validateApiVersionsRequest(body, version, null) !== ErrorCode.NONE,
        }
      }
      default:
        return { kind: 'other', header }
    }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/** A function that writes the content of a response frame during a SASL login. */
export type Reply = (writer: Writer) => void

export function responseTo(
  { api, correlationId, version }: LoginRequestHeader,
  response: unknown,
): Reply {
  return (writer) => writeResponse(writer, api, version, correlationId, response)
}
