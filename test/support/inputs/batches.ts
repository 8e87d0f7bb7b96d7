import { constants, crc32, deflateRawSync, gzipSync } from 'node:zlib'
import {
  ATTRIBUTES_OFFSET,
  buildBatch,
  CODEC_GZIP,
  LOG_OVERHEAD,
  patchCrc,
  RECORDS_OFFSET,
  type BatchFields,
  type NewRecord,
} from '@samsa/protocol'
import { newTools } from '@samsa/protocol/vectors'

const tools = newTools()

/** Builds a record batch as a producer would send it. */
export function batch(fields: BatchFields = {}, values: readonly string[] = ['value']): Buffer {
  const timestamp = Date.now()
  return batchOf(
    fields,
    values.map((value) => ({ key: Buffer.from('key'), value: Buffer.from(value), timestamp })),
  )
}

export function batchOf(fields: BatchFields, records: readonly NewRecord[]): Buffer {
  return Buffer.from(buildBatch(tools, fields, records))
}

/** Returns a copy of a batch, modified by the callback and with its CRC recomputed. */
export function edited(whole: Buffer, edit: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.from(whole)
  edit(bytes)
  patchCrc(bytes, 0, tools.checksum)
  return bytes
}

/** Builds a batch whose header declares one record and whose records section is `payload`. */
export function batchWithPayload(payload: Uint8Array, codec: number = 0): Buffer {
  const bytes = Buffer.concat([batch().subarray(0, RECORDS_OFFSET), payload])
  bytes.writeInt32BE(bytes.length - LOG_OVERHEAD, 8)
  return edited(bytes, (all) => all.writeInt16BE(codec, ATTRIBUTES_OFFSET))
}

const MIB = 1_048_576

/**
 * Builds a gzip batch with one record of `mib` MiB of zeroes, about a thousand times smaller when compressed. One
 * compressed MiB is repeated, because compressing it all would take longer than the broker needs to reject it.
 */
export function zeroes(mib: number): Buffer {
  // Leave the last of the zero bytes out of the value: it serves as the record's header count.
  const valueBytes = mib * MIB - 1
  const value = Buffer.concat([0, 0, 0, -1, valueBytes].map(varint))
  const head = Buffer.concat([varint(value.length + valueBytes + 1), value])
  const piece = deflateRawSync(Buffer.alloc(MIB), { finishFlush: constants.Z_FULL_FLUSH })
  const trailer = Buffer.alloc(8)
  const zero = Buffer.alloc(MIB)
  let sum = 0
  for (let index = 0; index < mib; index++) sum = crc32(zero, sum)
  trailer.writeUInt32LE(sum, 0)
  trailer.writeUInt32LE(mib * MIB, 4)
  const pieces = Array.from({ length: mib }, () => piece)
  const start = Buffer.from('1f8b08000000000000ff', 'hex')
  const member = Buffer.concat([start, ...pieces, Buffer.from([0x03, 0x00]), trailer])
  return batchWithPayload(Buffer.concat([gzipSync(head), member]), CODEC_GZIP)
}

function varint(value: number): Buffer {
  const bytes: number[] = []
  let raw = ((value << 1) ^ (value >> 31)) >>> 0
  for (; raw > 0x7f; raw >>>= 7) bytes.push((raw & 0x7f) | 0x80)
  return Buffer.from([...bytes, raw])
}
