import {
  type BatchTools,
  type BatchView,
  BatchWalker,
  InvalidBatchHeaderError,
} from '@samsa/protocol'
import { RaftFileFormatError } from '../errors.ts'
import { decodeBatch } from '../record/batch-codec.ts'
import type { ControlRecord } from '../record/control-record.ts'
import type { MetadataRecord } from '../record/metadata-record.ts'
import type { Snapshot, SnapshotHead } from './snapshot.ts'
import type { SnapshotId } from './snapshot-id.ts'

/**
 * Decodes a complete `.checkpoint` file (`docs/formats/snapshot.md`). Throws `RaftFileFormatError` and
 * `MetadataBatchError`.
 */
export function decodeSnapshot(
  bytes: Uint8Array,
  path: string,
  id: SnapshotId,
  tools: BatchTools,
): Snapshot {
  const frame = new SnapshotFrame(path, id)
  const records: MetadataRecord[] = []
  const walker = new BatchWalker(bytes)
  for (const view of batchesOf(walker, path)) {
    const batch = decodeBatch(view, path, tools)
    frame.add(batch.controlRecords)
    for (const record of batch.records) records.push(record)
  }
  return { ...frame.head(walker.partialBytes), records }
}

/**
 * Iterates over a snapshot's batches. Each is valid only until the next one is yielded. Throws
 * `RaftFileFormatError`.
 */
export function* batchesOf(walker: BatchWalker, path: string): Generator<BatchView, void, void> {
  try {
    while (walker.next()) yield walker.batch
  } catch (error) {
    if (!(error instanceof InvalidBatchHeaderError)) throw error
    throw new RaftFileFormatError(path, error.message, { cause: error })
  }
}

/** Validates a snapshot's control records: the header must come first and the footer last. */
export class SnapshotFrame {
  readonly #path: string
  readonly #id: SnapshotId
  readonly #controls: ControlRecord[] = []

  constructor(path: string, id: SnapshotId) {
    this.#path = path
    this.#id = id
  }

  /**
   * Collects the control records of the snapshot's next batch. Must be called for every batch, even one that has
   * none. Throws `RaftFileFormatError`.
   */
  add(controlRecords: readonly ControlRecord[]): void {
    if (this.#controls.at(-1)?.kind === 'snapshotFooter') {
      throw new RaftFileFormatError(this.#path, 'the snapshot has a batch after its footer')
    }
    this.#controls.push(...controlRecords)
  }

  /**
   * Returns the snapshot's ID and header. Throws `RaftFileFormatError` if the snapshot is incomplete, which
   * includes having bytes left over after the last whole batch.
   */
  head(restBytes: number): SnapshotHead {
    const controls = this.#controls
    const [header] = controls
    if (header?.kind !== 'snapshotHeader') {
      throw new RaftFileFormatError(this.#path, 'the snapshot has no header')
    }
    if (controls.at(-1)?.kind !== 'snapshotFooter' || restBytes > 0) {
      throw new RaftFileFormatError(this.#path, 'the snapshot is truncated and has no footer')
    }
    const version = controls.find((record) => record.kind === 'kraftVersion')
    return {
      id: this.#id,
      lastContainedLogTimestampMs: header.message.lastContainedLogTimestamp,
      kraftVersion: version?.message.kRaftVersion ?? 0,
      voters: controls.find((record) => record.kind === 'voters')?.message ?? null,
    }
  }
}
