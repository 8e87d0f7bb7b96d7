import type { Clock, Disk, FileDescriptor } from '@samsa/base'
import { transferred } from '@samsa/log'
import { type BatchTools, BatchView, BatchWalker, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { RaftFileFormatError } from '../errors.ts'
import { batchSteps, checkBatch, recordsIn } from '../record/batch-codec.ts'
import type { MetadataRecord } from '../record/metadata-record.ts'
import { atOnce, inTurns, type Steps } from '../steps.ts'
import { batchesOf, SnapshotFrame } from './decode-snapshot.ts'
import type { SnapshotHead } from './snapshot.ts'
import type { SnapshotId } from './snapshot-id.ts'

/** Read at a time, unless a batch is larger. */
const SLICE_BYTES = 262_144
/** Apache Kafka's have 8 MiB; a larger length than this is damage. */
const BATCH_BYTES_MAX = 536_870_912

export interface SnapshotSource {
  readonly disk: Disk
  readonly tools: BatchTools
  /** Where others must not wait: it is checked in turns. */
  readonly clock?: Clock
}

/** An open snapshot of any size, of which one slice is in memory at a time. */
export class SnapshotReader {
  readonly #source: SnapshotSource
  readonly #path: string
  readonly #file: FileDescriptor

  private constructor(source: SnapshotSource, path: string, file: FileDescriptor) {
    this.#source = source
    this.#path = path
    this.#file = file
  }

  /** The file stays readable during `work`, whatever becomes of its name. Rejects with `DiskError`. */
  static async use<Result>(
    source: SnapshotSource,
    path: string,
    work: (reader: SnapshotReader) => Promise<Result>,
  ): Promise<Result> {
    const file = await source.disk.open(path, 'read')
    try {
      return await work(new SnapshotReader(source, path, file))
    } finally {
      await source.disk.close(file)
    }
  }

  /**
   * Goes through all of it, and looks at its frame and at the CRCs, or at every record. Rejects with
   * `RaftFileFormatError`, `MetadataBatchError`, `DiskError`.
   */
  async check(id: SnapshotId, depth: 'checksums' | 'records'): Promise<SnapshotHead> {
    const { clock, disk } = this.#source
    const frame = new SnapshotFrame(this.#path, id)
    const slices = new Slices(await disk.sizeOf(this.#file))
    for (let into = slices.room(); into !== undefined; into = slices.room()) {
      const count = await transferred((done) => disk.read(this.#file, into, slices.position, done))
      const steps = this.#checkSteps(slices.batchesIn(into, count, this.#path), frame, depth)
      if (clock === undefined) atOnce(steps)
      else await inTurns(clock, steps)
    }
    return frame.head(slices.restBytes)
  }

  *#checkSteps(
    batches: Iterable<BatchView>,
    frame: SnapshotFrame,
    depth: 'checksums' | 'records',
  ): Steps<void> {
    const { tools } = this.#source
    for (const batch of batches) {
      if (batch.isControl || depth === 'records') {
        frame.add((yield* batchSteps(batch, this.#path, tools)).controlRecords)
      } else {
        checkBatch(batch, this.#path, tools)
        frame.add([])
      }
    }
  }

  /**
   * The records of one that was checked, read while they are asked for: synchronously, as the check has just
   * brought the file into the page cache. Going through them throws what `check` rejects with.
   */
  async records(): Promise<Iterable<MetadataRecord>> {
    const sizeBytes = await this.#source.disk.sizeOf(this.#file)
    return { [Symbol.iterator]: () => this.#records(sizeBytes) }
  }

  *#records(sizeBytes: number): Generator<MetadataRecord, void, void> {
    const { disk, tools } = this.#source
    const slices = new Slices(sizeBytes)
    for (let into = slices.room(); into !== undefined; into = slices.room()) {
      const count = disk.readNow(this.#file, into, slices.position)
      for (const batch of slices.batchesIn(into, count, this.#path)) {
        if (!batch.isControl) yield* recordsIn(batch, this.#path, tools)
      }
    }
    if (slices.restBytes > 0) throw new RaftFileFormatError(this.#path, 'it is cut short')
  }
}

/** Cuts a file into slices that begin with a batch. */
class Slices {
  /** Of the next slice. */
  position: number
  readonly #sizeBytes: number
  #memory: Uint8Array
  /** Of the next slice; 0 where no whole batch follows. */
  #wantedBytes: number

  constructor(sizeBytes: number) {
    this.position = 0
    this.#sizeBytes = sizeBytes
    this.#memory = new Uint8Array(0)
    this.#wantedBytes = SLICE_BYTES
  }

  get restBytes(): number {
    return this.#sizeBytes - this.position
  }

  /** Where the next slice is read to; undefined at the end. */
  room(): Uint8Array | undefined {
    const sizeBytes = Math.min(this.#wantedBytes, this.restBytes)
    if (sizeBytes === 0) return undefined
    if (this.#memory.length < sizeBytes) this.#memory = new Uint8Array(sizeBytes)
    return this.#memory.subarray(0, sizeBytes)
  }

  /** The whole ones among `count` bytes that were read. Throws `RaftFileFormatError`. */
  *batchesIn(room: Uint8Array, count: number, path: string): Generator<BatchView, void, void> {
    const walker = new BatchWalker(room.subarray(0, count))
    yield* batchesOf(walker, path)
    const wholeBytes = count - walker.partialBytes
    this.position += wholeBytes
    this.#wantedBytes = SLICE_BYTES
    if (wholeBytes > 0) return
    const batchBytes = count < RECORD_BATCH_OVERHEAD ? 0 : new BatchView(room).sizeBytes
    const isThere = batchBytes > room.length && batchBytes <= this.restBytes
    this.#wantedBytes = isThere && batchBytes <= BATCH_BYTES_MAX ? batchBytes : 0
  }
}
