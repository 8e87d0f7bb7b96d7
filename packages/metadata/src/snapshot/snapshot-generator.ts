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

/** When a snapshot of the metadata is due. */
export interface SnapshotLimits {
  /** `metadata.log.max.record.bytes.between.snapshots` */
  readonly recordBytesMax: number
  /** `metadata.log.max.snapshot.interval.ms`; 0 makes none because of time alone. */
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
 * Has the metadata written as a snapshot once so much was committed since the last one, or so much time
 * has gone by since it and anything was. To be registered behind the loader.
 *
 * | state | committed | interval is over | snapshot is written, or could not be |
 * | --- | --- | --- | --- |
 * | counting | writing, if that is enough | writing | – |
 * | writing | counted for the next | – | counting; writing, if that is enough |
 */
export class SnapshotGenerator implements RaftListener {
  readonly #options: SnapshotGeneratorOptions
  /** Committed since what the last snapshot stands for. */
  #recordBytes: number
  #lastMs: number
  #timer: Timer | undefined
  #writing: Promise<void> | undefined
  #isStarted: boolean
  #isClosed: boolean

  constructor(options: SnapshotGeneratorOptions) {
    this.#options = options
    this.#recordBytes = 0
    this.#lastMs = options.clock.monotonicMs()
    this.#timer = undefined
    this.#writing = undefined
    this.#isStarted = false
    this.#isClosed = false
  }

  handleCommit(batches: readonly CommittedBatch[]): void {
    for (const { sizeBytes } of batches) this.#recordBytes += sizeBytes
    this.#consider()
  }

  handleLoadSnapshot(_snapshot: SnapshotStream): void {
    // It is on this node's disk: what is counted is what has come since.
    this.#recordBytes = 0
    this.#lastMs = this.#options.clock.monotonicMs()
    this.#timer?.cancel()
    this.#timer = undefined
  }

  handleLeaderChange(_leader: LeaderAndEpoch): void {
    // Snapshots are made of what is committed, whoever leads.
  }

  /** From now on; what was committed before counts. */
  start(): void {
    this.#isStarted = true
    this.#consider()
  }

  /** Writes one now, whether it is due or not. Call it before `start`. */
  async writeNow(): Promise<void> {
    await this.#write()
  }

  /** Resolves when nothing is being written; nothing will be. */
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

  /** Where there was none the log is still whole: the next commit asks again. */
  async #write(): Promise<boolean> {
    const { clock, loader, logger } = this.#options
    try {
      await loader.whenIdle()
      // What a transaction holds is in no image yet.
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
      logger.log('error', 'cannot write a snapshot of the metadata', { error })
      return false
    }
  }
}
