import { Completion } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { ControllerChannel } from '@samsa/metadata'
import {
  type Authorizer,
  type ConnectionInfo,
  readResponse,
  type RequestContext,
} from '@samsa/network'
import { type Api, DecodeError, envelopeApi, envelopeRequest, Writer } from '@samsa/protocol'
import { hostBytes } from '../security/host-bytes.ts'
import { principalBytes } from '../security/principal-format.ts'

/** Upper bound on an Envelope's overhead: header, lengths and client address. */
const ENVELOPE_BYTES = 128

export interface ForwardingServices {
  readonly config: Pick<NodeConfig, 'number'>
  readonly authorizer: Pick<Authorizer, 'hasGroupDeny'>
}

/**
 * Forwards a copy of a request frame to the controller with the client's identity (KIP-590). Resolves with
 * undefined if there is no response.
 */
export function sendInEnvelope(
  channel: ControllerChannel,
  frame: Uint8Array,
  connection: ConnectionInfo,
  { authorizer, config }: ForwardingServices,
): Completion<Uint8Array | undefined> {
  const { principal, remote } = connection
  const requestPrincipal = principalBytes(principal, authorizer.hasGroupDeny(connection))
  // Do not send an oversized Envelope. On every retry, the controller would close the connection, which carries all
  // clients' forwarded requests.
  const sizeBytes = frame.length + requestPrincipal.length + ENVELOPE_BYTES
  if (sizeBytes > config.number('socket.request.max.bytes')) {
    return Completion.of<Uint8Array | undefined>(undefined)
  }
  const request = envelopeRequest({
    requestData: { pieces: [Buffer.from(frame)], sizeBytes: frame.length },
    requestPrincipal,
    clientHostAddress: hostBytes(remote.host),
  })
  return channel.send(envelopeApi, request).map((response) => response?.responseData ?? undefined)
}

/** Sends a request built by this broker in an Envelope on a client's behalf, so the client's ACLs and quotas apply. */
export function sendForClient<Request, Response>(
  channel: ControllerChannel,
  { clientId, connection, correlationId, services }: RequestContext<ForwardingServices>,
  api: Api<Request, Response>,
  version: number,
  request: Request,
): Completion<Response | undefined> {
  const writer = new Writer()
  writer.int16(api.key)
  writer.int16(version)
  writer.int32(correlationId)
  writer.nullableString(clientId)
  if (api.requestHeaderVersion(version) === 2) writer.onlyUnknownTags(null)
  api.request.encode(writer, request, version)
  return sendInEnvelope(channel, writer.finishBytes(), connection, services).map(
    (responseBytes) => {
      try {
        return responseBytes && readResponse(api, version, responseBytes)
      } catch (error) {
        if (error instanceof DecodeError) return undefined
        throw error
      }
    },
  )
}
