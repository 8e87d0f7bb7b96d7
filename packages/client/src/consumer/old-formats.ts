/**
 * Message formats 0 and 1, from before Kafka 0.11. Brokers before 4.0 return them as they are stored: in old segments,
 * and in topics with an old `message.format.version`.
 */
import { BrokerError } from '@samsa/base'
import {
  BatchBuilder,
  batchSizeAt,
  type BatchTools,
  CREATE_TIME,
  DECOMPRESSED_BYTES_MAX,
  LegacyBatchView,
  LOG_APPEND_TIME,
  MAGIC_OFFSET,
  MAGIC_V2,
  readLegacyBatch,
} from '@samsa/protocol'
import { ClientError } from '../errors.ts'

/**
 * Returns fetched data in which each old message is a format 2 batch with the same offsets, timestamps and codec.
 * Data without old messages is returned as it is. The result ends before a corrupt old message, unless the data
 * starts with that message, which `ensureConverted` then reports.
 */
export function convertOldFormats(bytes: Uint8Array, tools: BatchTools): Uint8Array {
  if (!hasOldFormat(bytes)) return bytes
  const builder = new BatchBuilder(tools)
  const batches: Uint8Array[] = []
  for (let at = 0, size; (size = batchSizeAt(bytes, at, bytes.length)) > 0; at += size) {
    const batch = bytes.subarray(at, at + size)
    try {
      batches.push(batch[MAGIC_OFFSET] === MAGIC_V2 ? batch : convert(batch, builder, tools))
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      break
    }
  }
  return batches.length === 0 ? bytes : Buffer.concat(batches)
}

export function ensureConverted(magic: number): void {
  if (magic === MAGIC_V2) return
  throw new ClientError('CLIENT_BAD_RESPONSE', `a message in format v${magic} is corrupt.`)
}

function hasOldFormat(bytes: Uint8Array): boolean {
  for (let at = 0, size; (size = batchSizeAt(bytes, at, bytes.length)) > 0; at += size)
    if (bytes[at + MAGIC_OFFSET] !== MAGIC_V2) return true
  return false
}

function convert(bytes: Uint8Array, builder: BatchBuilder, tools: BatchTools): Uint8Array {
  const message = new LegacyBatchView(bytes)
  message.ensureValid()
  const records = readLegacyBatch(message, tools.compression, DECOMPRESSED_BYTES_MAX)
  const baseOffset = records[0]!.offset
  for (const { offset, timestamp, key, value } of records)
    builder.append({ key, value, timestamp, offsetDelta: offset - baseOffset })
  const timestampType = message.timestampType === 'LogAppendTime' ? LOG_APPEND_TIME : CREATE_TIME
  return builder.build({ baseOffset, codec: message.codec, timestampType })
}
