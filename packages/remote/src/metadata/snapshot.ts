import { crc32 } from 'node:zlib'
import { NO_NODE_ID, uuid } from '@samsa/base'
import { decodeEvent, encodeEvent, type MetadataEvent } from './events.ts'
import { type Bookmark, Shard } from './shard.ts'
import type { DeletionState } from './types.ts'

// The format is in docs/formats/remote-log-state.md.
const VERSION = 1
const HEADER_BYTES = 38
const CHECKSUM_BYTES = 4
const NOT_DELETED = -1 as DeletionState
/** Records between two pauses, so that a large snapshot does not hold up the event loop. */
const SLICE_RECORDS = 500

export const SNAPSHOT_BYTES_MAX: number = 1024 ** 3

export const snapshotNameOf = (partition: number): string =>
  `remote-log-metadata-${partition}.state`

/** Captures the shard at once, and encodes it piece by piece. */
export function encodeSnapshot(shard: Shard, bookmark: Bookmark): Iterable<Uint8Array> {
  const events = [...shard.partitions.values()].flatMap((entry): MetadataEvent[] => {
    const state = entry.deletion ?? NOT_DELETED
    const value = { ...entry.partition, state, brokerId: NO_NODE_ID, eventTimestampMs: -1 }
    const segments = entry.all().map((segment) => ({ type: 'segment' as const, value: segment }))
    return [{ type: 'deletion', value }, ...segments]
  })
  return encodePieces(bookmark, events)
}

function* encodePieces(
  bookmark: Bookmark,
  events: readonly MetadataEvent[],
): Generator<Uint8Array> {
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeInt16BE(VERSION, 0)
  header.write(bookmark.topicId, 2, 'base64url')
  header.writeInt32BE(bookmark.partitionCount, 18)
  header.writeInt32BE(bookmark.partition, 22)
  header.writeBigInt64BE(BigInt(bookmark.offset), 26)
  header.writeUInt32BE(bookmark.crc32, 34)
  let checksum = crc32(header)
  yield header
  for (let at = 0; at < events.length; at += SLICE_RECORDS) {
    const records = events.slice(at, at + SLICE_RECORDS).map(encodeEvent)
    const piece = Buffer.concat(records.flatMap((record) => [uint32(record.length), record]))
    checksum = crc32(piece, checksum)
    yield piece
  }
  yield uint32(checksum)
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

/** Returns undefined if the file is corrupt or has another version. */
export async function decodeSnapshot(
  file: Uint8Array,
  pause: () => Promise<void>,
): Promise<Shard | undefined> {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length)
  const end = bytes.length - CHECKSUM_BYTES
  if (end < HEADER_BYTES || bytes.readInt16BE(0) !== VERSION) return undefined
  if (crc32(bytes.subarray(0, end)) !== bytes.readUInt32BE(end)) return undefined
  const shard = new Shard({
    topicId: uuid(bytes.toString('base64url', 2, 18)),
    partitionCount: bytes.readInt32BE(18),
    partition: bytes.readInt32BE(22),
  })
  const offset = Number(bytes.readBigInt64BE(26))
  shard.bookmark = { ...shard.id, offset, crc32: bytes.readUInt32BE(34) }
  shard.position = offset + 1
  for (let at = HEADER_BYTES, count = 1; at < end; count++) {
    const next = at + 4 + bytes.readUInt32BE(at)
    const event = decodeEvent(bytes.subarray(at + 4, next))
    if (event?.type === 'segment') shard.entryOf(event.value).restore(event.value)
    else if (event !== undefined) shard.entryOf(event.value).replay(event)
    at = next
    if (count % SLICE_RECORDS === 0) await pause()
  }
  return shard
}
