import {
  type AnyApi,
  apisByKey,
  apiVersionsApi,
  DecodeError,
  isClientSoftwareLegal,
  negotiate,
  saslAuthenticateApi,
  saslHandshakeApi,
  type ServedVersions,
  type Writer,
} from '@samsa/protocol'
import { writeResponse } from '../dispatch/write-response.ts'

/** The request header fields needed to encode a response. */
export interface Asked {
  readonly api: AnyApi
  readonly version: number
  readonly correlationId: number
}

export type LoginRequest =
  /** `isRejected`: the response will be an error, after which the client may send ApiVersions again. */
  | { readonly kind: 'versions'; readonly asked: Asked; readonly isRefused: boolean }
  | { readonly kind: 'handshake'; readonly asked: Asked; readonly mechanism: string }
  | { readonly kind: 'authenticate'; readonly asked: Asked; readonly token: Uint8Array }
  | { readonly kind: 'other'; readonly asked: Asked }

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
      asked: { api: apiVersionsApi, version: 0, correlationId },
      isRefused: true,
    }
  }
  const { api, reader } = negotiated
  const asked = { api, version, correlationId }
  try {
    switch (api.key) {
      case saslHandshakeApi.key:
        return {
          kind: 'handshake',
          asked,
          mechanism: saslHandshakeApi.request.decode(reader, version).mechanism,
        }
      case saslAuthenticateApi.key:
        return {
          kind: 'authenticate',
          asked,
          token: saslAuthenticateApi.request.decode(reader, version).authBytes,
        }
      case apiVersionsApi.key: {
        const body = apiVersionsApi.request.decode(reader, version)
        const software = [body.clientSoftwareName, body.clientSoftwareVersion]
        return {
          kind: 'versions',
          asked,
          isRefused: version >= 3 && !software.every(isClientSoftwareLegal),
        }
      }
      default:
        return { kind: 'other', asked }
    }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/** Writes the content of a frame. */
export type Reply = (writer: Writer) => void

export function responseTo({ api, correlationId, version }: Asked, response: unknown): Reply {
  return (writer) => writeResponse(writer, api, version, correlationId, response)
}
