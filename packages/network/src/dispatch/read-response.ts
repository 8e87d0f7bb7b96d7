import { type Api, Reader } from '@samsa/protocol'

/** Decodes a response's body, skipping its header. Throws `DecodeError`. */
export function readResponse<Request, Response>(
  api: Api<Request, Response>,
  version: number,
  bytes: Uint8Array,
): Response {
  const reader = new Reader(Buffer.from(bytes))
  reader.int32()
  if (api.responseHeaderVersion(version) === 1) reader.unknownTags()
  return api.response.decode(reader, version)
}
