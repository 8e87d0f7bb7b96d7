import { ZERO_UUID } from '@samsa/base'
import { apiOf, frameOf } from '../schema-client.ts'
import { filledRequest } from './requests.ts'

/** The protocol's limit. One more would close the connection. */
const TAGS = 10_000
/** The number of tagged fields, 10,000, encoded as an unsigned varint. */
const COUNT = Buffer.from([0x90, 0x4e])
/** A tagged field with the unknown tag 100 and one byte. The field and its value each count as a decoded element. */
const TAG = Buffer.from([0x64, 0x01, 0x00])

/** Length of the size prefix plus request header v1 with the client ID `test`. */
const HEADER_BYTES = 18

/**
 * Builds a request with its last byte removed and the size prefix adjusted. Returns undefined if the version has no
 * fields.
 */
export function truncatedRequest(api: string, version: number): Buffer | undefined {
  const names = { text: 'nobody', topicId: ZERO_UUID }
  const whole = frameOf(api, version, filledRequest(api, version, names))
  if (whole.length <= HEADER_BYTES) return undefined
  return resized(whole.subarray(0, -1))
}

function resized(bytes: Uint8Array): Buffer {
  const frame = Buffer.from(bytes)
  frame.writeInt32BE(frame.length - 4, 0)
  return frame
}

/**
 * Builds a well-formed request with more tagged fields than a node will decode. Returns undefined for versions
 * without tagged fields, where a request would have to be megabytes long to reach the decoding limit.
 */
export function tooManyTags(api: string, version: number): Buffer | undefined {
  const { flexibleSince } = apiOf(api)
  if (flexibleSince === null || version < flexibleSince) return undefined
  const frame = frameOf(api, version, {})
  // The last byte of the frame is the count of the request's top-level tagged fields.
  const tags = Array.from({ length: TAGS }, () => TAG)
  return resized(Buffer.concat([frame.subarray(0, -1), COUNT, ...tags]))
}
