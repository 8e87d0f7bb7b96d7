/**
 * A job that is sent without a delay has the ID PARTITION-OFFSET. A delayed job has a UUID in Kafka's text form:
 *
 * | version | written by | contents |
 * | --- | --- | --- |
 * | 7 (RFC 9562) | this release | the due time, 12 bits of a checksum that covers the topic's name, and 62 random bits |
 * | 4 | 0.3.0 | random bits |
 */
import { javaHash, type Random } from '@samsa/base'

const POSITION = /^(0|[1-9]\d{0,8})-(0|[1-9]\d{0,14})$/
const UUID_BYTES = 16
const TIME_BYTES = 6

export interface JobPosition {
  readonly partition: number
  readonly offset: number
}

export function createDelayedJobId(topic: string, dueMs: number, random: Random): string {
  const bytes = Buffer.from(random.bytes(UUID_BYTES))
  bytes.writeUIntBE(Math.floor(dueMs), 0, TIME_BYTES)
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  bytes.writeUInt16BE(computeVersionAndChecksum(topic, bytes), TIME_BYTES)
  return bytes.toString('base64url')
}

export function parsePosition(id: string): JobPosition | undefined {
  const [, partition, offset] = POSITION.exec(id) ?? []
  return partition === undefined
    ? undefined
    : { partition: Number(partition), offset: Number(offset) }
}

/** Returns undefined unless this topic can have issued the ID. An ID of version 4 has no due time. */
export function parseDelayedJobId(
  topic: string,
  id: string,
): { readonly dueMs: number | undefined } | undefined {
  const bytes = Buffer.from(id, 'base64url')
  const isUuid =
    bytes.length === UUID_BYTES && bytes[8]! >> 6 === 2 && bytes.toString('base64url') === id
  if (!isUuid) return undefined
  if (bytes[6]! >> 4 === 4) return { dueMs: undefined }
  return bytes.readUInt16BE(TIME_BYTES) === computeVersionAndChecksum(topic, bytes)
    ? { dueMs: bytes.readUIntBE(0, TIME_BYTES) }
    : undefined
}

/** Also covers the rest of the ID, because a mistyped ID would be counted as a cancelled job. */
function computeVersionAndChecksum(topic: string, bytes: Buffer): number {
  const rest = bytes.toString('latin1', 0, TIME_BYTES) + bytes.toString('latin1', TIME_BYTES + 2)
  return 0x7000 | (javaHash(topic + rest) & 0xfff)
}
