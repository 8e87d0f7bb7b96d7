import { type Clock, type Logger, offset, type Timer, type Wheel } from '@samsa/base'
import type {
  CommittedBatch,
  LeaderAndEpoch,
  RaftListener,
  SnapshotContent,
  SnapshotStream,
} from '@samsa/raft'
import type { MetadataLoader } from '../image/loader.ts'
import { imageRecords } from './image-records.ts'

/** Thresholds that trigger a metadata snapshot. */
export interface SnapshotLimits {
  /** How many bytes of new metadata records trigger a snapshot (`metadata.log.max.record.bytes.between.snapshots`). */
  readonly recordBytesMax: number
  /** Maximum time between snapshots (`metadata.log.max.snapshot.interval.ms`); 0 disables time-based snapshots. */
  readonly intervalMsMax: number
}

export interface SnapshotGeneratorOptions {
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly loader: MetadataLoader
  readonly limits: SnapshotLimits
  createSnapshot(content: SnapshotContent): Promise<void>
}

/**
 * Writes a metadata snapshot once enough bytes have been committed since the last one, or once the interval has
 * passed and anything was committed. Must be registered after the loader.
 *
 * | state | records are committed | interval ends | snapshot completes or fails |
 * | --- | --- | --- | --- |
 * | counting | writing, if over the threshold | writing | – |
 * | writing | counted toward the next snapshot | – | counting; writing, if over the threshold |
 */
export class SnapshotGenerator implements RaftListener {
  readonly #options: SnapshotGeneratorOptions
  /** Bytes committed since the last snapshot. */
  #recordBytes = 0
  #lastMs: number
  #timer: Timer | undefined = undefined
  #writing: Promise<void> | undefined = undefined
  #isStarted = false
  #isClosed = false

  constructor(options: SnapshotGeneratorOptions) {
    this.#options = options
    this.#lastMs = options.clock.monotonicMs()
  }

  handleCommit(batches: readonly CommittedBatch[]): void {
    for (const { sizeBytes } of batches) this.#recordBytes += sizeBytes
    this.#consider()
  }

  handleLoadSnapshot(_snapshot: SnapshotStream): void {
    // A snapshot that was just loaded is already on this node's disk, so restart the byte count and the timer that
    // trigger the next one.
    this.#recordBytes = 0
    this.#lastMs = this.#options.clock.monotonicMs()
    this.#timer?.cancel()
    this.#timer = undefined
  }

  handleLeaderChange(_leader: LeaderAndEpoch): void {
    // Ignore KRaft leader changes: a snapshot contains only committed records, which no new leader can change.
  }

  /**
   * Starts taking metadata snapshots. Records committed before this call count toward the first snapshot's size
   * threshold.
   */
  start(): void {
    this.#isStarted = true
    this.#consider()
  }

  /** Writes a snapshot now, whether or not one is due. Call this before `start`. */
  async writeNow(): Promise<void> {
    await this.#write()
  }

  /** Disables snapshots and waits for any write in progress. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    await this.#writing
  }

  #consider(): void {
    if (!this.#isStarted || this.#isClosed || this.#writing !== undefined) return
    if (this.#recordBytes >= this.#options.limits.recordBytesMax) this.#begin()
    else if (this.#recordBytes > 0) this.#awaitInterval()
  }

  #awaitInterval(): void {
    const { limits, wheel } = this.#options
    if (limits.intervalMsMax === 0 || this.#timer !== undefined) return
    this.#timer = wheel.schedule(this.#lastMs + limits.intervalMsMax, () => {
      this.#timer = undefined
      if (this.#writing === undefined) this.#begin()
    })
  }

  #begin(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#writing = this.#write().then((isWritten) => {
      this.#writing = undefined
      if (isWritten) this.#consider()
    })
  }

  /**
   * Writes a metadata snapshot, and returns false if none was written. A skipped snapshot is harmless, because the
   * next commit checks again whether one is due.
   */
  async #write(): Promise<boolean> {
    const { clock, loader, logger } = this.#options
    try {
      await loader.whenIdle()
      // Skip the snapshot while a metadata transaction is open, because its records are not in the metadata image
      // yet.
      if (loader.isInTransaction) return false
      this.#recordBytes = 0
      this.#lastMs = clock.monotonicMs()
      const image = loader.image()
      await this.#options.createSnapshot({
        id: { offset: offset(image.offset + 1), epoch: image.leaderEpoch },
        lastContainedLogTimestampMs: loader.lastAppendTimestampMs,
        records: imageRecords(image),
      })
      return true
    } catch (error) {
      logger.log('error', 'failed to write a metadata snapshot', { error })
      return false
    }
  }
}
