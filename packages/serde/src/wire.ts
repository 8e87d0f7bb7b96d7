// Confluent's wire format: a zero byte, the schema's ID in four bytes, and the payload. Since Confluent 8, a
// record header may have the prefix instead, with a byte of 1 and the schema's GUID in place of the zero and the ID.
import { Buffer } from 'node:buffer'
import { toBuffer } from '@samsa/base'
import { SerdeError } from './serde-error.ts'

const PREFIX_BYTES = 5
const GUID_PREFIX_BYTES = 17
const HEADER_NAMES = {
  key: Buffer.from('__key_schema_id'),
  value: Buffer.from('__value_schema_id'),
}

export function frame(schemaId: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + payload.length)
  bytes[0] = 0
  bytes.writeInt32BE(schemaId, 1)
  bytes.set(payload, PREFIX_BYTES)
  return bytes
}

export function unframe(bytes: Uint8Array): { schemaId: number; payload: Buffer } {
  const schemaId = findSchemaName(bytes)
  if (typeof schemaId !== 'number')
    throw new SerdeError(
      'record',
      'Unknown magic byte: the data does not start with a zero byte and a schema ID, ' +
        'so it was not written with a schema registry.',
    )
  const buffer = toBuffer(bytes)
  return { schemaId, payload: buffer.subarray(PREFIX_BYTES) }
}

/** Returns the header that names the schema of a record's key or value, if the record has one. */
export function findSchemaHeader(
  headers: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[],
  part: 'key' | 'value',
): Uint8Array | undefined {
  const name = part === 'key' ? HEADER_NAMES.key : HEADER_NAMES.value
  for (let index = headers.length - 1; index >= 0; index--) {
    const { key, value } = headers[index]!
    if (key.length === name.length && name.equals(key)) return value ?? undefined
  }
  return undefined
}

/** Returns the schema's ID or GUID, which is in `header` if there is one, and else at the start of `bytes`. */
export function findSchemaName(
  bytes: Uint8Array,
  header?: Uint8Array,
): number | string | undefined {
  if (header?.[0] === 1 && header.length >= GUID_PREFIX_BYTES)
    return Buffer.from(header.subarray(1, GUID_PREFIX_BYTES))
      .toString('hex')
      .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  const prefix = header ?? bytes
  if (prefix.length < PREFIX_BYTES || prefix[0] !== 0) return undefined
  return (prefix[1]! << 24) | (prefix[2]! << 16) | (prefix[3]! << 8) | prefix[4]!
}

/** Like `unframe` for a record whose prefix is in a header. The schema's ID is then a GUID, unless it is a number. */
export function unframeHeader(
  header: Uint8Array,
  bytes: Uint8Array,
): { schemaId: number | string; payload: Buffer } {
  const schemaId = findSchemaName(bytes, header)
  if (schemaId === undefined)
    throw new SerdeError('record', 'The schema header has neither a schema GUID nor a schema ID.')
  // Protobuf's message indexes are in the header too.
  const indexes = header.subarray(typeof schemaId === 'number' ? PREFIX_BYTES : GUID_PREFIX_BYTES)
  return { schemaId, payload: Buffer.concat([indexes, bytes]) }
}

/** Reads the zigzag varints of Avro and of Protobuf's message indexes, and never past the end. */
export class VarintReader {
  readonly bytes: Buffer
  at = 0

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  get remaining(): number {
    return this.bytes.length - this.at
  }

  /** Reads a zigzag varint. Values above 2^53 lose precision, but are far beyond any valid length. */
  read(): number {
    const first = this.bytes[this.skip(1)]!
    if (first < 0x80) return (first >>> 1) ^ -(first & 1)
    let value = (first >>> 1) & 0x3f
    for (let index = 1, factor = 64; index < 10; index++, factor *= 128) {
      const byte = this.bytes[this.skip(1)]!
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return (first & 1) === 0 ? value : -value - 1
    }
    throw new SerdeError('record', 'The data has an integer of more than ten bytes.')
  }

  /** Like `read`, but returns a bigint if a number would lose precision. */
  readExactly(): number | bigint {
    const start = this.at
    const rounded = this.read()
    if (Number.isSafeInteger(rounded)) return rounded
    let zigzag = 0n
    for (let at = this.at - 1; at >= start; at--)
      zigzag = (zigzag << 7n) | BigInt(this.bytes[at]! & 0x7f)
    return (zigzag >> 1n) ^ -(zigzag & 1n)
  }

  /** Returns the position of the skipped bytes. */
  skip(length: number): number {
    const start = this.at
    if (length < 0 || length > this.remaining)
      throw new SerdeError('record', 'The data is truncated, or was written with another schema.')
    this.at = start + length
    return start
  }
}

/** Encodes small non-negative integers, such as Protobuf message indexes, as zigzag varints. */
export function writeVarints(values: readonly number[]): Buffer {
  const bytes: number[] = []
  for (const value of values) {
    let rest = value * 2
    for (; rest >= 0x80; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80)
    bytes.push(rest)
  }
  return Buffer.from(bytes)
}
