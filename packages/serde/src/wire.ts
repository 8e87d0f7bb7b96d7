// Confluent's wire format: a zero byte, the schema's ID in four bytes, and the payload.
import { SerdeError } from './serde-error.ts'

const PREFIX_BYTES = 5

export function frame(schemaId: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + payload.length)
  bytes[0] = 0
  bytes.writeInt32BE(schemaId, 1)
  bytes.set(payload, PREFIX_BYTES)
  return bytes
}

export function unframe(bytes: Uint8Array): { schemaId: number; payload: Buffer } {
  if (bytes.length < PREFIX_BYTES || bytes[0] !== 0)
    throw new SerdeError(
      'record',
      'Unknown magic byte: the data does not start with a zero byte and a schema ID, ' +
        'so it was not written with a schema registry.',
    )
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return { schemaId: buffer.readInt32BE(1), payload: buffer.subarray(PREFIX_BYTES) }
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

  /** Reads a zigzag varint. Values above 2^52 lose precision, but are far beyond any valid length. */
  read(): number {
    let value = 0
    for (let index = 0, factor = 1; index < 10; index++, factor *= 128) {
      this.skip(1)
      const byte = this.bytes[this.at - 1]!
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2
    }
    throw new SerdeError('record', 'The data has an integer of more than ten bytes.')
  }

  skip(length: number): void {
    if (length < 0 || length > this.remaining)
      throw new SerdeError('record', 'The data is truncated, or was written with another schema.')
    this.at += length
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
