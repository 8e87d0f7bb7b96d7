import { DiskError, type Metrics, type Offset } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogTooManyFilesError } from '../errors.ts'
import { lacksFiles } from '../files/file-shortage.ts'
import { ByteThrottle } from '../job/byte-throttle.ts'
import type { Log } from '../partition/log.ts'
import { checkpointAfter, type CleanablePart, cleanablePartOf } from './cleanable-part.ts'
import type { CleanerConfig } from './cleaner-config.ts'
import { CleanerMetrics } from './cleaner-metrics.ts'
import { type CleanerTasks, createCleanerTasks } from './cleaner-tasks.ts'
import type { CleaningStats } from './cleaning-stats.ts'
import { isPassing } from './failures.ts'
import { LogCleaning } from './log-cleaning.ts'
import { MapMemories } from './map-memories.ts'
import { beginOffsetMap, offsetMapBytes } from './offset-map.ts'
import { CleaningStopped, type StopSignal } from './stop-signal.ts'
import { UncleanableLogs } from './uncleanable-logs.ts'

/** What the cleaner asks of whoever has the logs. */
export interface CleanerHost {
  readonly directories: readonly string[]
  logs(): Iterable<Log>
  /** It is being copied to another directory, and must stay as it is until then. */
  isMoving(log: Log): boolean
  /** Undefined: nobody knows yet, and the log is left alone. */
  highWatermark(log: Log): Offset | undefined
}

/** The largest piece that a task is given, but for batches that are larger. */
const CHUNK_BYTES_MAX = 1_048_576
const CHUNK_BYTES_MIN = 4096
/** Other work is let in after so many logs. */
const LOGS_PER_TURN = 64
/** Memory is kept for the next cleaning that begins within so long. */
const MEMORY_KEPT_MS = 60_000

/** Finds the log that needs it most, and cleans it, with what all cleanings of a node share. */
export class CleanerWork {
  readonly #environment: LogEnvironment
  readonly #config: () => CleanerConfig
  readonly #host: CleanerHost
  readonly #tasks: CleanerTasks
  readonly #throttle: ByteThrottle
  readonly #memories: MapMemories
  readonly #metrics: CleanerMetrics
  readonly #uncleanable: UncleanableLogs
  #lastCleaningMs: number

  constructor(
    environment: LogEnvironment,
    metrics: Metrics,
    config: () => CleanerConfig,
    host: CleanerHost,
  ) {
    this.#environment = environment
    this.#config = config
    this.#host = host
    this.#tasks = createCleanerTasks(environment)
    this.#throttle = new ByteThrottle(environment.clock, () => config().ioBytesPerSecondMax)
    this.#memories = new MapMemories(environment.jobs)
    this.#metrics = new CleanerMetrics(metrics, environment.clock)
    this.#uncleanable = new UncleanableLogs(metrics, host.directories)
    this.#lastCleaningMs = Number.NEGATIVE_INFINITY
  }

  /** The log with the largest share of new bytes, of those that are due; undefined when none is. */
  async dirtiest(): Promise<CleanablePart | undefined> {
    const { clock } = this.#environment
    const candidates = [...this.#host.logs()].filter((log) => this.#mayBeCleaned(log))
    let dirtiestRatio = 0
    let chosen: CleanablePart | undefined
    for (const [index, log] of candidates.entries()) {
      if (index % LOGS_PER_TURN === LOGS_PER_TURN - 1) {
        await new Promise<void>((next) => clock.afterIo(next))
      }
      const part = await this.#partOf(log)
      if (part === undefined) continue
      dirtiestRatio = Math.max(dirtiestRatio, part.dirtyRatio)
      const isDue = part.delayMs > 0 || part.dirtyRatio > log.config.minCleanableDirtyRatio
      if (isDue && part.dirtyRatio > (chosen?.dirtyRatio ?? 0)) chosen = part
    }
    this.#metrics.noteRun(clock.monotonicMs(), dirtiestRatio)
    return chosen
  }

  #mayBeCleaned(log: Log): boolean {
    if (!log.config.isCompacted || log.segmentCount === 1) return false
    if (!log.mayBeginCleaning || this.#host.isMoving(log)) return false
    return !log.isOffline && !this.#uncleanable.has(log)
  }

  async #partOf(log: Log): Promise<CleanablePart | undefined> {
    const highWatermark = this.#host.highWatermark(log)
    if (highWatermark === undefined || log.isOffline) return undefined
    try {
      const lastStableOffset = log.lastStableOffset(highWatermark)
      return await cleanablePartOf(log, lastStableOffset, this.#environment.clock.wallMs())
    } catch (error) {
      this.#onFailure(log, error)
      return undefined
    }
  }

  /** Whether it was cleaned; what went wrong is told. `cleaner`: one of those that work side by side. */
  async clean(part: CleanablePart, cleaner: number): Promise<boolean> {
    const { log } = part
    const { clock } = this.#environment
    if (!log.mayBeginCleaning || this.#host.isMoving(log)) return false
    try {
      await log.clean((signal) => this.#cleanNow(part, cleaner, signal))
      const highWatermark = this.#host.highWatermark(log)
      if (highWatermark !== undefined) await log.applyRetention(highWatermark, clock.wallMs())
      return true
    } catch (error) {
      this.#onFailure(log, error)
      return false
    } finally {
      this.#lastCleaningMs = clock.monotonicMs()
    }
  }

  async #cleanNow(part: CleanablePart, cleaner: number, signal: StopSignal): Promise<void> {
    const { compute, random } = this.#environment
    const { dedupeBufferBytes, ioBufferBytes, threads, loadFactor } = this.#config()
    const { log, firstDirtyOffset, endOffset } = part
    await log.checkpointFlushedUpTo(endOffset)
    const recordsMax = endOffset - firstDirtyOffset
    const size = { bytesMax: Math.floor(dedupeBufferBytes / threads), loadFactor, recordsMax }
    const map = await this.#memories.take(cleaner, offsetMapBytes(size))
    beginOffsetMap(map, random, firstDirtyOffset, size)
    const chunkBytes = Math.floor(ioBufferBytes / threads / 3)
    const cleaning = new LogCleaning(log, {
      compute,
      tasks: this.#tasks,
      throttle: this.#throttle,
      signal,
      map,
      chunkBytes: Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, chunkBytes)),
      firstDirtyOffset,
      endOffset,
    })
    const cleanedTo = await cleaning.run()
    await this.#noteProgress(log, cleanedTo)
    this.#metrics.noteCleaning(cleaner, cleaning.stats, part)
    this.#report(part, cleanedTo, cleaning.stats)
  }

  async #noteProgress(log: Log, cleanedTo: Offset): Promise<void> {
    const { core } = log
    const damaged = core.firstDamaged
    core.cleanedAroundTo = cleanedTo
    await log.setFirstDirtyOffset(checkpointAfter(core, cleanedTo))
    if (damaged === undefined || damaged.baseOffset >= cleanedTo) return
    const message =
      'a log is cleaned around a corrupt batch and keeps its tombstones. A follower mends it from the ' +
      'leader, so let another replica lead; without one, stop the node and run samsa log repair'
    this.#environment.logger.log('warn', message, { partition: log.name, path: damaged.log.path })
  }

  /** Nobody cleans for now. */
  rest(): void {
    const idleMs = this.#environment.clock.monotonicMs() - this.#lastCleaningMs
    if (idleMs > MEMORY_KEPT_MS) this.#memories.drop()
  }

  #report({ log, firstDirtyOffset }: CleanablePart, to: Offset, stats: CleaningStats): void {
    const { totalMs, indexMs, mapUtilization, ...counts } = stats
    this.#environment.logger.log('info', 'log cleaned', {
      partition: log.name,
      from: firstDirtyOffset,
      to,
      tookMs: Math.round(totalMs),
      indexMs: Math.round(indexMs),
      mapPercent: Math.round(100 * mapUtilization),
      ...counts,
    })
  }

  #onFailure(log: Log, error: unknown): void {
    const { logger } = this.#environment
    const fields = { partition: log.name, error }
    if (error instanceof CleaningStopped || log.isOffline) return
    // `FileShortage` has logged a lack of descriptors.
    if (lacksFiles(error) || error instanceof LogTooManyFilesError) return
    if (isPassing(error)) {
      logger.log('warn', 'a log could not be cleaned, and will be tried again', fields)
    } else if (error instanceof DiskError) {
      log.core.fail('compaction', error)
    } else {
      this.#uncleanable.add(log)
      logger.log('error', 'a log cannot be cleaned, and is left alone until the next start', fields)
    }
  }
}
