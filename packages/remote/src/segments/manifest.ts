import { isObject, leaderEpoch, nodeId, offset, tryParseJson } from '@samsa/base'
import type { ByteRange } from '@samsa/object-store/core'
import { CHUNK_BYTES_MAX, CHUNKS_MAX, decodeChunkSizes } from './chunks.ts'
import {
  type IndexKind,
  type Manifest,
  type SegmentInfo,
  type SegmentName,
  SegmentStoreError,
} from './types.ts'

export const MANIFEST_BYTES_MAX: number = 4 * 1024 * 1024
/** `segment.index.bytes` is 10 MiB by default, and the snapshot of a million producers has 46 MB. */
const INDEX_BYTES_MAX = 256 * 1024 * 1024
/** The order in the `.indexes` object. */
export const INDEX_KINDS: readonly IndexKind[] = [
  'offset',
  'timestamp',
  'producerSnapshot',
  'leaderEpoch',
  'transaction',
]
const INT32_MAX = 2 ** 31 - 1

type Fields = Readonly<Record<string, unknown>>

/** Writes exactly the fields of Aiven's plug-in, in its order, for a segment that is not compressed. */
export function encodeManifest(
  info: SegmentInfo,
  { sizeBytes, chunkBytes }: { readonly sizeBytes: number; readonly chunkBytes: number },
  indexes: Readonly<Record<IndexKind, Uint8Array | undefined>>,
): Uint8Array {
  let end = 0
  const ranges = INDEX_KINDS.map((kind) => {
    const size = indexes[kind]?.length
    if (size === undefined) return [kind, null]
    end += size
    return [kind, { position: end - size, size }]
  })
  const { topic, partition, topicId, leaderEpochs } = info
  const manifest = {
    version: '1',
    chunkIndex: {
      type: 'fixed',
      originalChunkSize: chunkBytes,
      originalFileSize: sizeBytes,
      transformedChunkSize: chunkBytes,
      finalTransformedChunkSize: ((sizeBytes - 1) % chunkBytes) + 1,
    },
    segmentIndexes: Object.fromEntries(ranges) as unknown,
    compression: false,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: {
        topicIdPartition: { topicId, topicPartition: { topic, partition } },
        id: info.segmentId,
      },
      startOffset: info.startOffset,
      endOffset: info.endOffset,
      maxTimestampMs: info.maxTimestampMs,
      brokerId: info.brokerId,
      eventTimestampMs: info.eventTimestampMs,
      segmentLeaderEpochs: Object.fromEntries(
        leaderEpochs.map((one) => [one.epoch, one.startOffset]),
      ),
    },
  }
  return Buffer.from(JSON.stringify(manifest))
}

/** A manifest has no checksum, so everything that its fields imply about each other is checked. */
export function decodeManifest(bytes: Uint8Array, name: SegmentName, where: string): Manifest {
  return new ManifestReader(where).read(bytes, name)
}

class ManifestReader {
  readonly #where: string

  constructor(where: string) {
    this.#where = where
  }

  read(bytes: Uint8Array, name: SegmentName): Manifest {
    if (bytes.length > MANIFEST_BYTES_MAX) this.#corrupt(`it has over ${MANIFEST_BYTES_MAX} bytes`)
    const root = this.#object({ JSON: tryParseJson(Buffer.from(bytes).toString()) }, 'JSON')
    const { version, chunkIndex, segmentIndexes, compression, ...rest } = root
    const { encryption, remoteLogSegmentMetadata: _, ...unknown } = rest
    if (typeof version !== 'string') this.#invalid('version')
    if (version !== '1') this.#unsupported(`has version ${JSON.stringify(version.slice(0, 20))}`)
    if (encryption !== undefined && encryption !== null)
      this.#unsupported('is encrypted (rsm.config.encryption.enabled=true)')
    if (typeof compression !== 'boolean') this.#invalid('compression')
    const info = this.#readInfo(this.#object(root, 'remoteLogSegmentMetadata'), name)
    const { indexes, indexBytes } = this.#readIndexes(
      this.#object({ segmentIndexes }, 'segmentIndexes'),
    )
    const log = this.#readChunks(this.#object({ chunkIndex }, 'chunkIndex'), compression)
    // An unknown field may describe a transformation, without which the bytes would be misread.
    for (const field of Object.keys(unknown))
      this.#unsupported(`has the field ${JSON.stringify(field.slice(0, 50))}`)
    const storedBytes = { log: log.chunks?.positions.at(-1) ?? log.sizeBytes, indexes: indexBytes }
    return { info, ...log, storedBytes, indexes }
  }

  /** Other fields are allowed here, because the plug-in serializes a class of the Kafka version that it runs in. */
  #readInfo(fields: Fields, name: SegmentName): SegmentInfo {
    const id = this.#object(fields, 'remoteLogSegmentId')
    const owner = this.#object(id, 'topicIdPartition')
    const { topic, topicId, partition, segmentId, startOffset } = name
    const isSame =
      id['id'] === segmentId &&
      owner['topicId'] === topicId &&
      this.#object(owner, 'topicPartition')['partition'] === partition &&
      fields['startOffset'] === startOffset
    if (!isSame) this.#corrupt('it describes another segment')
    const epochs = this.#object(fields, 'segmentLeaderEpochs')
    // JavaScript lists keys that are integers in ascending order.
    const leaderEpochs = Object.keys(epochs).map((key) => ({
      epoch: leaderEpoch(/^\d{1,10}$/.test(key) ? Number(key) : this.#invalid('leader epoch')),
      startOffset: offset(this.#integer(epochs, key, 0, Number.MAX_SAFE_INTEGER)),
    }))
    if (leaderEpochs.some((one, at) => one.startOffset < (leaderEpochs[at - 1]?.startOffset ?? 0)))
      this.#invalid('segmentLeaderEpochs')
    return {
      topic,
      topicId,
      partition,
      segmentId,
      startOffset,
      endOffset: offset(this.#integer(fields, 'endOffset', startOffset, Number.MAX_SAFE_INTEGER)),
      maxTimestampMs: this.#integer(fields, 'maxTimestampMs', -Infinity, Infinity),
      brokerId: nodeId(this.#integer(fields, 'brokerId', -1, INT32_MAX)),
      eventTimestampMs: this.#integer(fields, 'eventTimestampMs', -Infinity, Infinity),
      leaderEpochs,
    }
  }

  #readIndexes(fields: Fields): { indexes: Manifest['indexes']; indexBytes: number } {
    const indexes = {} as Record<IndexKind, ByteRange | undefined>
    let position = 0
    for (const kind of INDEX_KINDS) {
      // An absent field is not taken as null: a transaction index that is overlooked exposes aborted records.
      if (kind === 'transaction' && fields[kind] === null) continue
      const range = this.#object(fields, kind)
      this.#integer(range, 'position', position, position)
      const sizeBytes = this.#integer(range, 'size', 0, INDEX_BYTES_MAX)
      indexes[kind] = { position, sizeBytes }
      position += sizeBytes
    }
    return { indexes, indexBytes: position }
  }

  #readChunks(fields: Fields, isCompressed: boolean): Pick<Manifest, 'sizeBytes' | 'chunks'> {
    const chunkBytes = this.#integer(fields, 'originalChunkSize', 1, INT32_MAX)
    const sizeBytes = this.#integer(fields, 'originalFileSize', 1, Number.MAX_SAFE_INTEGER)
    const count = Math.ceil(sizeBytes / chunkBytes)
    const lastBytes = sizeBytes - (count - 1) * chunkBytes
    if (!isCompressed && fields['type'] === 'fixed') {
      this.#integer(fields, 'transformedChunkSize', chunkBytes, chunkBytes)
      this.#integer(fields, 'finalTransformedChunkSize', lastBytes, lastBytes)
      return { sizeBytes, chunks: undefined }
    }
    if (Math.min(chunkBytes, sizeBytes) > CHUNK_BYTES_MAX || count > CHUNKS_MAX)
      this.#unsupported(`has ${count} compressed chunks of ${chunkBytes} bytes`)
    const positions = new Float64Array(count + 1)
    for (const [index, storedBytes] of this.#readChunkSizes(fields, count).entries()) {
      const originalBytes = index === count - 1 ? lastBytes : chunkBytes
      // zstd adds less than 1% and a header to data that it cannot compress.
      const isPossible = storedBytes > 0 && storedBytes <= originalBytes * 1.01 + 1024
      if (isCompressed ? !isPossible : storedBytes !== originalBytes) this.#invalid('chunk size')
      positions[index + 1] = positions[index]! + storedBytes
    }
    return { sizeBytes, chunks: isCompressed ? { chunkBytes, positions } : undefined }
  }

  #readChunkSizes(fields: Fields, count: number): readonly number[] {
    const { type, transformedChunks: encoded } = fields
    if (type === 'fixed') {
      const usual = this.#integer(fields, 'transformedChunkSize', 0, INT32_MAX)
      const last = this.#integer(fields, 'finalTransformedChunkSize', 0, INT32_MAX)
      return Array.from({ length: count }, (_, index) => (index === count - 1 ? last : usual))
    }
    if (type !== 'variable') this.#invalid('type')
    const sizes = typeof encoded === 'string' ? decodeChunkSizes(encoded, count) : undefined
    return sizes ?? this.#invalid('transformedChunks')
  }

  #object(fields: Fields, name: string): Fields {
    const value = fields[name]
    return isObject(value) ? value : this.#invalid(name)
  }

  #integer(fields: Fields, name: string, min: number, max: number): number {
    const value = fields[name] as number
    return Number.isInteger(value) && value >= min && value <= max ? value : this.#invalid(name)
  }

  #invalid(name: string): never {
    this.#corrupt(`it has no valid ${name}`)
  }

  #corrupt(reason: string): never {
    throw new SegmentStoreError('REMOTE_OBJECT_CORRUPT', `${this.#where} is corrupt: ${reason}.`)
  }

  #unsupported(reason: string): never {
    throw new SegmentStoreError(
      'REMOTE_OBJECT_UNSUPPORTED',
      `Samsa cannot read the segment of ${this.#where}, which ${reason}. Read it with Aiven's plug-in.`,
    )
  }
}
