import { NO_OFFSET, offset, producerId } from '@samsa/base'
import type { Checksum } from '@samsa/protocol'
import {
  readInt16,
  readInt32,
  readInt64,
  readUint32,
  writeInt16,
  writeInt32,
  writeInt64,
} from '../bytes.ts'
import { LogFileFormatError } from '../errors.ts'
import { ProducerEntry } from './producer-entry.ts'

/** Layout of `<offset>.snapshot`. See the tables in `docs/formats/producer-snapshot.md`. */
const SNAPSHOT_VERSION = 1
const CRC_OFFSET = 2
const COUNT_OFFSET = 6
const ENTRIES_OFFSET = 10

const ENTRY_BYTES = 46
const EPOCH = 8
const LAST_SEQUENCE = 10
const LAST_OFFSET = 14
const OFFSET_DELTA = 22
const TIMESTAMP = 26
const COORDINATOR_EPOCH = 34
const TRANSACTION_OFFSET = 38

/**
 * Encodes a producer snapshot. This runs synchronously at every roll and a partition may have 100,000 producers, so
 * it does no more per producer than write its bytes.
 */
export function encodeProducerSnapshot(
  producers: Iterable<ProducerEntry>,
  checksum: Checksum,
): Uint8Array {
  const entries = [...producers]
  const bytes = new Uint8Array(ENTRIES_OFFSET + entries.length * ENTRY_BYTES)
  writeInt16(bytes, 0, SNAPSHOT_VERSION)
  writeInt32(bytes, COUNT_OFFSET, entries.length)
  let at = ENTRIES_OFFSET
  for (const entry of entries) {
    writeEntry(bytes, at, entry)
    at += ENTRY_BYTES
  }
  writeInt32(bytes, CRC_OFFSET, checksum.crc32c(bytes, COUNT_OFFSET, bytes.length))
  return bytes
}

function writeEntry(bytes: Uint8Array, at: number, entry: ProducerEntry): void {
  writeInt64(bytes, at, entry.producerId)
  writeInt16(bytes, at + EPOCH, entry.producerEpoch)
  writeInt32(bytes, at + LAST_SEQUENCE, entry.lastSequence)
  writeInt64(bytes, at + LAST_OFFSET, entry.lastOffset)
  writeInt32(bytes, at + OFFSET_DELTA, entry.lastOffsetDelta)
  writeInt64(bytes, at + TIMESTAMP, entry.lastTimestamp)
  writeInt32(bytes, at + COORDINATOR_EPOCH, entry.coordinatorEpoch)
  writeInt64(bytes, at + TRANSACTION_OFFSET, entry.currentTransactionFirstOffset)
}

/** Decodes a producer snapshot. Throws `LogFileFormatError` if the version, CRC or structure is invalid. */
export function decodeProducerSnapshot(
  bytes: Uint8Array,
  checksum: Checksum,
  path: string,
): ProducerEntry[] {
  if (bytes.length < ENTRIES_OFFSET) throw new LogFileFormatError(path, 'the file is truncated')
  const version = readInt16(bytes, 0)
  if (version !== SNAPSHOT_VERSION) {
    throw new LogFileFormatError(path, `unsupported version ${version}`)
  }
  if (readUint32(bytes, CRC_OFFSET) !== checksum.crc32c(bytes, COUNT_OFFSET, bytes.length)) {
    throw new LogFileFormatError(path, 'the CRC is wrong')
  }
  const count = readInt32(bytes, COUNT_OFFSET)
  if (count < 0 || ENTRIES_OFFSET + count * ENTRY_BYTES > bytes.length) {
    throw new LogFileFormatError(
      path,
      `the file declares ${count} producers, but has only ${bytes.length} bytes`,
    )
  }
  const entries: ProducerEntry[] = []
  for (let index = 0; index < count; index++) {
    const at = ENTRIES_OFFSET + index * ENTRY_BYTES
    // Skip producer IDs above 2^53, which no broker assigns. A client that made one up loses its state on restart,
    // without affecting other producers.
    if (Number.isSafeInteger(readInt64(bytes, at))) entries.push(entryAt(bytes, at, path))
  }
  return entries
}

/** Decodes one producer entry. Only a producer's last batch is stored, so the earlier ones are lost on restart. */
function entryAt(bytes: Uint8Array, at: number, path: string): ProducerEntry {
  const entry = new ProducerEntry(producerId(readInt64(bytes, at)))
  const lastOffset = exactAt(bytes, at + LAST_OFFSET, path)
  const transactionOffset = exactAt(bytes, at + TRANSACTION_OFFSET, path)
  const timestamp = readInt64(bytes, at + TIMESTAMP)
  entry.producerEpoch = readInt16(bytes, at + EPOCH)
  entry.coordinatorEpoch = readInt32(bytes, at + COORDINATOR_EPOCH)
  entry.lastTimestamp = timestamp
  entry.currentTransactionFirstOffset = offset(Math.max(NO_OFFSET, transactionOffset))
  if (lastOffset >= 0) {
    const lastSequence = readInt32(bytes, at + LAST_SEQUENCE)
    const offsetDelta = readInt32(bytes, at + OFFSET_DELTA)
    entry.addBatch(lastSequence, offset(lastOffset), offsetDelta, timestamp)
  }
  return entry
}

/** Reads an offset. A value that a JavaScript number cannot hold exactly is never a valid offset. */
function exactAt(bytes: Uint8Array, at: number, path: string): number {
  const value = readInt64(bytes, at)
  if (!Number.isSafeInteger(value)) {
    throw new LogFileFormatError(path, `invalid offset at byte ${at}`)
  }
  return value
}
