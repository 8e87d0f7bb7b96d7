import { type Disk, offset, type Offset, type SerialQueue, type SyncClass } from '@samsa/base'
import { writeLeaderEpochs } from '../checkpoint/leader-epoch-checkpoint.ts'
import type { LogEnvironment } from '../environment.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogCore } from './log-core.ts'
import { undoOnFailure, syncEntries, syncIndexes, syncLogFile } from '../segment/sync-files.ts'
import { describeLog, needsManifest, writeManifest } from './update-manifest.ts'

/**
 * Flushes a log to disk and advances its recovery point. These must be durable before the recovery point passes
 * them: the batches; the transaction indexes, which are the only record of aborted transactions below it; the
 * indexes of closed segments, which startup trusts below it; the producer snapshots from rolls; the directory
 * entries of new files; the leader epochs; and, after all that it lists, the segment manifest.
 *
 * A failed fsync takes the log directory offline: the kernel may have dropped the pages, so a retry would report
 * success for lost data. If only file descriptors or the space for an index, snapshot or epoch file are lacking,
 * the recovery point stays and the next flush retries.
 */
export class Flusher {
  readonly #core: LogCore
  readonly #serial: SerialQueue
  /** A queued flush that has not started. Later callers share it. */
  #waiting: Promise<Offset> | undefined
  #waitingClass: SyncClass = 'flush'
  #isFlushScheduled = false

  constructor(core: LogCore, serial: SerialQueue) {
    this.#core = core
    this.#serial = serial
  }

  /**
   * Flushes the log and resolves with the new recovery point. Rejects with `LogPostponedError`, or with the failure
   * that took the log directory offline.
   */
  flush(syncClass: SyncClass): Promise<Offset> {
    if (syncClass === 'quorum') this.#waitingClass = 'quorum'
    this.#waiting ??= this.#serial.run(async () => {
      const waitingClass = this.#waitingClass
      this.#waiting = undefined
      this.#waitingClass = 'flush'
      return this.flushNow(waitingClass)
    })
    return this.#waiting
  }

  /**
   * Flushes the log immediately. The caller must be running in the log's serial queue, which orders syncs and
   * changes to closed segments. A closing log may pass an environment with the disk of `SharedSyncs`.
   */
  async flushNow(
    syncClass: SyncClass,
    environment: LogEnvironment = this.#core.environment,
  ): Promise<Offset> {
    const core = this.#core
    const { disk } = environment
    core.ensureOnline()
    const target = core.logEndOffset
    if (!this.#isNeeded(target)) return core.recoveryPoint
    const startMs = core.environment.clock.monotonicMs()
    const manifest = needsManifest(core) ? describeLog(core) : undefined
    // If the flush fails after writing the leader epochs, the next one must still write the manifest.
    core.isManifestStale ||= manifest !== undefined
    core.isFlushing = true
    try {
      await this.#writeSnapshots(disk)
      await this.#syncSegments(environment, target, syncClass)
      if (core.epochs.needsWrite(target)) await this.#writeEpochs(disk)
      await this.#syncDirectories(disk)
      if (manifest !== undefined) {
        await writeManifest(core, manifest, disk)
        await this.#syncDirectories(disk)
      }
    } catch (error) {
      const failure = core.failOrPostpone('flush', error)
      const isDue = target - core.recoveryPoint >= core.config.flushMessages
      if (isDue && !core.isOffline) await this.#syncBatchesOnly(target, syncClass)
      throw failure
    } finally {
      core.isFlushing = false
    }
    core.recoveryPoint = offset(Math.max(core.recoveryPoint, target))
    core.environment.metrics.flushMs.record(core.environment.clock.monotonicMs() - startMs)
    return core.recoveryPoint
  }

  /** Errors are ignored here, because a failed flush reports itself by taking the directory offline. */
  flushInBackground(): void {
    this.flush('flush').catch(() => undefined)
  }

  /** Schedules the flush for `flush.ms`, counted from the first append after a sync. */
  scheduleFlush(): void {
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    const { clock, wheel } = this.#core.environment
    wheel.schedule(clock.monotonicMs() + this.#core.config.flushMs, () => {
      this.#isFlushScheduled = false
      if (!this.#core.isOffline) this.flushInBackground()
    })
  }

  #isNeeded(target: Offset): boolean {
    const { recoveryPoint, isDirectoryDirty, epochs, pendingSnapshots } = this.#core
    return (
      recoveryPoint < target ||
      isDirectoryDirty ||
      this.#closedWithUnsyncedIndexes().length > 0 ||
      pendingSnapshots.length > 0 ||
      epochs.needsWrite(target) ||
      needsManifest(this.#core)
    )
  }

  async #writeEpochs(disk: Disk): Promise<void> {
    const { epochs, identity } = this.#core
    const { entries } = epochs
    await writeLeaderEpochs(disk, identity.path, entries)
    epochs.noteWritten(entries)
    this.#core.isDirectoryDirty = true
  }

  async #writeSnapshots(disk: Disk): Promise<void> {
    const core = this.#core
    while (core.pendingSnapshots.length > 0) {
      const { at, bytes } = core.pendingSnapshots[0]!
      await core.snapshots.write(at, bytes, disk)
      core.pendingSnapshots.shift()
      core.isDirectoryDirty = true
    }
  }

  async #syncSegments(
    environment: LogEnvironment,
    target: Offset,
    syncClass: SyncClass,
  ): Promise<void> {
    const dirty = this.#listUnsynced(target)
    for (const segment of new Set([...this.#closedWithUnsyncedIndexes(), ...dirty])) {
      await this.#syncTransactions(environment, segment)
    }
    for (const segment of this.#closedWithUnsyncedIndexes()) await syncIndexes(environment, segment)
    for (const segment of dirty) await syncLogFile(environment, segment.log, syncClass)
  }

  /**
   * Keeps the promise of `flush.messages` after a postponed flush. The batches stay in the log, so a producer's retry
   * or a follower's next fetch acknowledges them. Syncing them needs no space, and recovery rebuilds the other files.
   */
  async #syncBatchesOnly(target: Offset, syncClass: SyncClass): Promise<void> {
    const core = this.#core
    try {
      for (const { log } of this.#listUnsynced(target))
        await core.withRetries(() => syncLogFile(core.environment, log, syncClass))
      await this.#syncDirectories(core.environment.disk)
    } catch (error) {
      throw core.fail('flush', error)
    }
  }

  #listUnsynced(target: Offset): readonly Segment[] {
    const { segments, recoveryPoint } = this.#core
    const first = Math.max(0, segments.floorIndex(recoveryPoint))
    return segments.all.slice(first).filter((segment) => segment.baseOffset < target)
  }

  /**
   * Syncs a segment's transaction index, ahead of its other indexes. The file may be new, so this also marks the
   * directory as needing a sync.
   */
  async #syncTransactions(
    environment: LogEnvironment,
    { transactionIndex: { entries } }: Segment,
  ): Promise<void> {
    if (!entries.hasPending && !entries.needsSync) return
    this.#core.isDirectoryDirty = true
    await syncEntries(environment, entries)
  }

  /**
   * Returns the closed segments whose indexes are not synced. Segments below the recovery point are included,
   * because the recovery point can pass a segment whose batches are synced but whose indexes are not.
   */
  #closedWithUnsyncedIndexes(): readonly Segment[] {
    const { segments } = this.#core
    const { active } = segments
    return segments.all.filter((segment) => segment !== active && segment.needsIndexSync)
  }

  async #syncDirectories(disk: Disk): Promise<void> {
    const core = this.#core
    const { environment, identity } = core
    const { directory, path } = identity
    if (core.isDirectoryDirty) {
      core.isDirectoryDirty = false
      await undoOnFailure(disk.syncDirectory(path), () => (core.isDirectoryDirty = true))
    }
    // Other logs wait for this sync, so it must not be one that waits for them.
    await directory.sync(environment.disk)
  }
}
