import { type Api, Reader } from '@samsa/protocol'

/** The body of an answer that comes with its header. Throws `DecodeError`. */
export function readResponse<Request, Response>(
  api: Api<Request, Response>,
  version: number,
  answer: Uint8Array,
): Response {
  const reader = new Reader(Buffer.from(answer))
  reader.int32()
  if (api.responseHeaderVersion(version) === 1) reader.unknownTags()
  return api.response.decode(reader, version)
}
