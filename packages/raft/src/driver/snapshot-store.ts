import { assert, type Clock, type Disk, type Logger, type Offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import { snapshotBatches } from '../snapshot/build-snapshot.ts'
import type { SnapshotHead, SnapshotStream } from '../snapshot/snapshot.ts'
import { snapshotFileName, type SnapshotId, snapshotIdOf } from '../snapshot/snapshot-id.ts'
import { SnapshotReader } from '../snapshot/snapshot-reader.ts'
import {
  latestSnapshotIn,
  leftoverOf,
  readSnapshotHead,
  writeSnapshotFile,
} from '../store/snapshot-files.ts'

/** How much of the past is kept beside the newest snapshot and the log behind it. */
export interface SnapshotRetention {
  /** `metadata.max.retention.bytes`, of log and snapshots together; −1 without bound. */
  readonly bytesMax: number
  /** `metadata.max.retention.ms`, since a snapshot was written; −1 for ever. */
  readonly msMax: number
}

export interface SnapshotStoreOptions {
  readonly clock: Clock
  readonly disk: Disk
  readonly logger: Logger
  readonly tools: BatchTools
  /** `__cluster_metadata-0`, open. */
  readonly log: PartitionLog
  readonly retention: SnapshotRetention
}

/** A snapshot on disk. */
export interface KeptSnapshot {
  readonly id: SnapshotId
  readonly sizeBytes: number
  readonly writtenMs: number
}

/**
 * The snapshots beside a metadata log, and what they allow to let go. The log always begins at or
 * below the oldest snapshot that is kept, and the newest is always kept, so that state can be read from
 * either of them on. One call at a time.
 */
export class SnapshotStore {
  readonly #options: SnapshotStoreOptions
  /** Of the last `check`. */
  #checked: SnapshotHead | undefined

  constructor(options: SnapshotStoreOptions) {
    this.#options = options
    this.#checked = undefined
  }

  /** Rejects with `RaftFileFormatError`, `MetadataBatchError`, `DiskError`. */
  async check(id: SnapshotId): Promise<SnapshotHead> {
    this.#checked = await readSnapshotHead(this.#options, this.#options.log.path, id)
    return this.#checked
  }

  /** Keeps the newest one open during `tell`; does nothing without one. Rejects as `check`. */
  async readNewest(tell: (snapshot: SnapshotStream) => Promise<void>): Promise<void> {
    const { disk, log } = this.#options
    const id = await latestSnapshotIn(disk, log.path)
    if (id === undefined) return
    const known = this.#checked?.id.offset === id.offset ? this.#checked : undefined
    await SnapshotReader.use(
      this.#options,
      `${log.path}/${snapshotFileName(id)}`,
      async (reader) => {
        const head = known ?? (await reader.check(id, 'checksums'))
        await tell({ ...head, records: await reader.records() })
      },
    )
  }

  /**
   * Writes a snapshot of committed records, a batch at a time; on the platter when it resolves. Rejects
   * with `DiskError`.
   */
  async write(draft: SnapshotStream): Promise<void> {
    const { clock, disk, log, logger, tools } = this.#options
    assert(draft.id.offset <= log.recoveryPoint, 'a snapshot stands for what is on the platter')
    const name = snapshotFileName(draft.id)
    const batches = snapshotBatches(tools, draft, clock.wallMs())
    await writeSnapshotFile(disk, log.path, name, batches, 'flush')
    logger.log('info', 'wrote a snapshot of the metadata', { name })
  }

  /**
   * Lets go of the oldest snapshots that are beyond the retention, each with the segments that only it
   * needs; also of what a crash left half done. Rejects with `DiskError`, `LogOfflineError`.
   */
  async clean(highWatermark: Offset): Promise<void> {
    const { clock, log } = this.#options
    await this.#removeLeftovers()
    for (;;) {
      const snapshots = await this.list()
      const [oldest, next] = snapshots
      // The newest one stays whatever its age and size.
      if (oldest === undefined || next === undefined || !this.#isBeyondRetention(snapshots)) return
      // The segments first: should it stop in between, nothing is missing.
      await log.deleteRecordsBefore(next.id.offset)
      await log.applyRetention(highWatermark, clock.wallMs())
      await this.#remove(snapshotFileName(oldest.id))
    }
  }

  #isBeyondRetention(snapshots: readonly KeptSnapshot[]): boolean {
    const { clock, log, retention } = this.#options
    const { bytesMax, msMax } = retention
    const bytes = snapshots.reduce((sum, { sizeBytes }) => sum + sizeBytes, log.sizeBytes)
    if (bytesMax >= 0 && bytes > bytesMax) return true
    return msMax >= 0 && clock.wallMs() - snapshots[0]!.writtenMs > msMax
  }

  /** Oldest first; that of formatting too. */
  async list(): Promise<readonly KeptSnapshot[]> {
    const { disk, log } = this.#options
    const found: KeptSnapshot[] = []
    for (const name of await disk.list(log.path)) {
      const id = snapshotIdOf(name)
      if (id === undefined) continue
      const status = await disk.status(`${log.path}/${name}`)
      if (status === undefined) continue
      found.push({ id, sizeBytes: status.sizeBytes, writtenMs: status.modifiedMs })
    }
    return found.sort((a, b) => a.id.offset - b.id.offset || a.id.epoch - b.id.epoch)
  }

  /** One that is newer than all that are here may be on its way from the leader. */
  async #removeLeftovers(): Promise<void> {
    const { disk, log } = this.#options
    const newest = (await this.list()).at(-1)?.id.offset ?? -1
    for (const name of await disk.list(log.path)) {
      const id = leftoverOf(name)
      if (id !== undefined && id.offset <= newest) await this.#remove(name)
    }
  }

  async #remove(name: string): Promise<void> {
    const { disk, log, logger } = this.#options
    await disk.unlink(`${log.path}/${name}`)
    logger.log('info', 'removed a snapshot of the metadata', { name })
  }
}
