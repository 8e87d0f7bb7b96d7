import {
  BrokerError,
  type LeaderEpoch,
  type NodeId,
  type Offset,
  type TopicPartition,
  type Uuid,
} from '@samsa/base'
import type {
  ByteRange,
  ListedObject,
  ObjectStore,
  ReadRange,
  UploadId,
} from '@samsa/object-store/core'

export interface RemotePartition extends TopicPartition {
  readonly topicId: Uuid
}

/** What determines the keys of a segment's objects. */
export interface SegmentName extends RemotePartition {
  readonly startOffset: Offset
  readonly segmentId: Uuid
  /** The `CustomMetadata` of the segment's metadata record, which may point to other keys and has checksums. */
  readonly customMetadata?: Uint8Array | null | undefined
}

/** What a manifest repeats of the segment's metadata record. */
export interface SegmentInfo extends SegmentName {
  /** The last offset. */
  readonly endOffset: Offset
  readonly maxTimestampMs: number
  readonly brokerId: NodeId
  readonly eventTimestampMs: number
  /** In ascending order. */
  readonly leaderEpochs: readonly { readonly epoch: LeaderEpoch; readonly startOffset: Offset }[]
}

/** The files of a segment. The log's `SegmentView` has this shape. */
export interface SegmentSource {
  readonly sizeBytes: number
  readonly offsetIndex: Uint8Array
  readonly timeIndex: Uint8Array
  readonly producerSnapshot: Uint8Array
  readonly leaderEpochCheckpoint: Uint8Array
  readonly transactionIndex: Uint8Array | undefined
  /** Fills `into` from the `.log` file. Each byte is read once, in order, and at most 4 MiB at a time. */
  read(position: number, into: Uint8Array): Promise<void>
}

export type IndexKind = 'offset' | 'timestamp' | 'producerSnapshot' | 'leaderEpoch' | 'transaction'

export interface Manifest {
  readonly info: SegmentInfo
  /** The size of the `.log` file before compression. */
  readonly sizeBytes: number
  /** The sizes that the `.log` and `.indexes` objects must have. */
  readonly storedBytes: { readonly log: number; readonly indexes: number }
  /** Where each index is in the `.indexes` object. Only `transaction` can be missing. */
  readonly indexes: Readonly<Record<IndexKind, ByteRange | undefined>>
  /** Undefined unless the `.log` object is compressed. A read then costs every chunk that it touches. */
  readonly chunks: CompressedChunks | undefined
}

export interface CompressedChunks {
  /** The size of each chunk but the last, before compression. */
  readonly chunkBytes: number
  /** Where each chunk starts in the object, and where the last one ends. */
  readonly positions: Float64Array
}

/** The objects of one segment that a listing found. The manifest is written last and deleted first. */
export interface ListedSegment extends SegmentName {
  readonly log: ListedObject | undefined
  readonly indexes: ListedObject | undefined
  readonly manifest: ListedObject | undefined
}

export interface PartitionListing {
  /** In the order of their start offsets. */
  readonly segments: readonly ListedSegment[]
  /** Objects that belong to no segment, such as Samsa's own. */
  readonly others: readonly ListedObject[]
}

export interface UndeletedSegment<Name> {
  readonly segment: Name
  readonly message: string
}

/**
 * Segments in the layout of Aiven's plug-in (docs/formats/remote-segments.md). Requests are retried for a limited time.
 * Methods reject with `ObjectStoreError` or `SegmentStoreError`. Nothing is cached, and record CRCs are not checked.
 */
export interface SegmentStore {
  /** The bucket, with retries, for objects that are not segments. Its keys include `prefix`. */
  readonly objects: ObjectStore
  readonly prefix: string
  /** Returns `PREFIX` + `TOPIC-TOPICID/PARTITION/`. */
  directoryOf(partition: RemotePartition): string

  /**
   * Uploads the three objects with one part in memory, and returns the `CustomMetadata` to record. It rejects with an
   * error of `source.read` unchanged. After a failure, the caller must `delete` the segment and use a new ID.
   */
  upload(
    info: SegmentInfo,
    source: SegmentSource,
    signal?: AbortSignal,
  ): Promise<{ readonly customMetadata: Uint8Array }>
  readManifest(segment: SegmentName, signal?: AbortSignal): Promise<Manifest>
  /** A missing transaction index is returned as an empty one. Checks the checksum, if `segment` has one. */
  readIndex(
    segment: SegmentName,
    manifest: Manifest,
    kind: IndexKind,
    signal?: AbortSignal,
  ): Promise<Uint8Array>
  /**
   * Reads bytes of the original `.log` file. The result is shorter only where the range passes `manifest.sizeBytes`.
   * A compressed segment does not use `range.into`.
   */
  readLog(
    segment: SegmentName,
    manifest: Manifest,
    range: ReadRange,
    signal?: AbortSignal,
  ): Promise<Uint8Array>
  /**
   * Deletes any number of segments and their unfinished uploads, and returns those of which something may remain.
   * It deletes only in `directoryOf` the segment, wherever `customMetadata` points.
   */
  delete<Name extends SegmentName>(
    segments: readonly Name[],
    signal?: AbortSignal,
  ): Promise<readonly UndeletedSegment<Name>[]>

  listTopics(signal?: AbortSignal): Promise<readonly Omit<RemotePartition, 'partition'>[]>
  listPartitions(
    topic: Omit<RemotePartition, 'partition'>,
    signal?: AbortSignal,
  ): Promise<readonly RemotePartition[]>
  listSegments(partition: RemotePartition, signal?: AbortSignal): Promise<PartitionListing>
  /** Lists multipart uploads that are running or were left by a crash. `objects.abortUpload` removes one. */
  listUploads(
    partition: RemotePartition,
    signal?: AbortSignal,
  ): Promise<readonly (UploadId & { readonly segment: SegmentName | undefined })[]>

  /** Cancels all requests, and closes the bucket. */
  close(): void
}

export type SegmentStoreFailure = 'REMOTE_OBJECT_CORRUPT' | 'REMOTE_OBJECT_UNSUPPORTED'

export class SegmentStoreError extends BrokerError {
  override readonly name = 'SegmentStoreError'
  readonly code: SegmentStoreFailure

  constructor(code: SegmentStoreFailure, message: string) {
    super(message)
    this.code = code
  }
}
