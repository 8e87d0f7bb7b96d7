import type { AnyApi, Writer } from '@samsa/protocol'

/** Encodes a response's header and body. Throws `EncodeError` if the version cannot express it. */
export function writeResponse(
  writer: Writer,
  api: AnyApi,
  version: number,
  correlationId: number,
  response: unknown,
): void {
  writer.int32(correlationId)
  if (api.responseHeaderVersion(version) === 1) writer.onlyUnknownTags(null)
  api.response.encode(writer, response, version)
}
