import type { Completion } from '@samsa/base'
import type { ControllerChannel } from '@samsa/metadata'
import { type ConnectionInfo, readResponse, type RequestContext } from '@samsa/network'
import { type Api, DecodeError, envelopeApi, envelopeRequest, Writer } from '@samsa/protocol'
import { hostBytes } from '../security/host-bytes.ts'
import { principalBytes } from '../security/principal-bytes.ts'

/** Sends a copy of a frame to the controller with the client's identity (KIP-590). Undefined without an answer. */
export function sendInEnvelope(
  channel: ControllerChannel,
  frame: Uint8Array,
  { principal, remote }: ConnectionInfo,
): Completion<Uint8Array | undefined> {
  const request = envelopeRequest({
    requestData: { pieces: [Buffer.from(frame)], sizeBytes: frame.length },
    requestPrincipal: principalBytes(principal),
    clientHostAddress: hostBytes(remote.host),
  })
  return channel.ask(envelopeApi, request).map((response) => response?.responseData ?? undefined)
}

/** The same for a request that this broker has made up: the client's rights and quotas apply to it. */
export function askForClient<Request, Response>(
  channel: ControllerChannel,
  { clientId, connection, correlationId }: RequestContext<unknown>,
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
  return sendInEnvelope(channel, writer.finishBytes(), connection).map((answer) => {
    try {
      return answer && readResponse(api, version, answer)
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  })
}
