import type { Address } from '@samsa/base'
import { apis, exactWriter, Reader, type AnyApi } from '@samsa/protocol'
import {
  apiSchemas,
  messageFromJson,
  messageToJson,
  type ApiSchema,
  type JsonObject,
} from '@samsa/protocol/schema'
import { framed, header, RawConnection } from './raw-connection.ts'

const CORRELATION_ID = 1

export const CLOSED = 'closed'
/** A response as JSON, or `CLOSED` if the broker closed the connection instead. */
export type ResponseOrClosed = JsonObject | typeof CLOSED

/** Looks up an API by its Kafka name, such as `ListOffsets`. */
export function apiOf(name: string): AnyApi {
  const api = apis.find((one) => one.name === name)
  if (api === undefined) throw new Error(`unknown API ${name}`)
  return api
}

export function schemaOf(name: string): ApiSchema {
  const schema = apiSchemas.find((one) => one.name === name)
  if (schema === undefined) throw new Error(`unknown API ${name}`)
  return schema
}

/** Encodes a request given as JSON into a complete frame. Omitted fields get their default values. */
export function frameOf(name: string, version: number, request: JsonObject): Buffer {
  const api = apiOf(name)
  const writer = exactWriter()
  api.request.encode(writer, messageFromJson(schemaOf(name).request, request), version)
  const tags = api.requestHeaderVersion(version) === 2 ? Buffer.from([0]) : null
  return framed(header(api.key, version, CORRELATION_ID, tags), writer.finishBytes())
}

/** Sends a request on an open connection and decodes the whole response. */
export async function sendRequestOn(
  connection: RawConnection,
  name: string,
  version: number,
  request: JsonObject,
): Promise<ResponseOrClosed> {
  connection.send(frameOf(name, version, request))
  const frame = await connection.frameOrEnd()
  return frame === undefined ? CLOSED : decodeResponse(frame, name, version)
}

/** Sends a request on a new connection and closes the connection after the response. */
export async function sendRequest(
  address: Address,
  name: string,
  version: number,
  request: JsonObject,
): Promise<ResponseOrClosed> {
  const connection = await RawConnection.open(address)
  try {
    return await sendRequestOn(connection, name, version, request)
  } finally {
    connection.close()
  }
}

/** Decodes a response frame to JSON. Throws if any bytes are left over. */
export function decodeResponse(frame: Buffer, name: string, version: number): JsonObject {
  const api = apiOf(name)
  const reader = new Reader(frame)
  const id = reader.int32()
  if (id !== CORRELATION_ID) throw new Error(`${name} v${version}: unexpected correlation ID ${id}`)
  if (api.responseHeaderVersion(version) === 1) reader.unknownTags()
  const response = api.response.decode(reader, version) as object
  const { bytesLeft } = reader
  if (bytesLeft > 0)
    throw new Error(`${name} v${version}: ${bytesLeft} trailing bytes after the response`)
  return messageToJson(schemaOf(name).response, response, version)
}
