import { type Compute, DiskError, type Offset, offset } from '@samsa/base'
import { createCheckTask } from '../check/check-task.ts'
import { checkSegment } from '../check/segment-check.ts'
import type { LogEnvironment } from '../environment.ts'
import type { ByteThrottle } from '../job/byte-throttle.ts'
import type { LogCore } from '../partition/log-core.ts'
import type { Log } from '../partition/log.ts'
import { makeReadable } from '../partition/segment-readiness.ts'
import type { Segment } from '../segment/segment.ts'
import { decideBatches, decideKeys, type FateRules } from './batch-fates.ts'
import { CleanedSegment } from './cleaned-segment.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import type { BatchesInput, CleanerTasks, Filtered } from './cleaner-tasks.ts'
import { type CleaningStats, newCleaningStats } from './cleaning-stats.ts'
import { isPassing } from './failures.ts'
import { groupsOf } from './groups-of.ts'
import { OffsetMap } from './offset-map.ts'
import { type Chunk, type ChunkBuffers, chunkBuffers, SegmentChunks } from './segment-chunks.ts'
import { CleaningStopped, type StopSignal } from './stop-signal.ts'

/** What a cleaning may use, and what is to be cleaned. */
export interface CleaningOptions {
  readonly compute: Compute
  readonly tasks: CleanerTasks
  readonly throttle: ByteThrottle
  readonly signal: StopSignal
  /** Of an empty offset map from `firstDirtyOffset` on. */
  readonly map: SharedArrayBuffer
  /** Read at once; three times that is held to read, and twice to write. */
  readonly chunkBytes: number
  readonly firstDirtyOffset: Offset
  /** Where a segment begins: that one and all behind it stay as they are. */
  readonly endOffset: Offset
}

/**
 * One cleaning of a log, in two passes as in Apache Kafka: the first notes the newest offset of each key
 * in the part that is dirty, as far as the map has room; the second writes all segments up to there
 * anew, without records that have a newer one. Appends and reads go on meanwhile.
 *
 * A segment with a corrupt batch is left as it is. The keys and transactions of that batch are unknown, so
 * all tombstones and markers behind it stay.
 */
export class LogCleaning {
  readonly stats: CleaningStats
  readonly #log: Log
  readonly #core: LogCore
  readonly #environment: LogEnvironment
  readonly #options: CleaningOptions
  readonly #buffers: ChunkBuffers
  /** One is written to the disk while a task fills the other. */
  readonly #outputs: [SharedArrayBuffer, SharedArrayBuffer]
  readonly #nowMs: number

  constructor(log: Log, options: CleaningOptions) {
    const { environment } = log.core
    const { chunkBytes } = options
    this.stats = newCleaningStats()
    this.#log = log
    this.#core = log.core
    this.#environment = environment
    this.#options = options
    this.#buffers = chunkBuffers(chunkBytes)
    this.#outputs = [new SharedArrayBuffer(chunkBytes), new SharedArrayBuffer(chunkBytes)]
    this.#nowMs = environment.clock.wallMs()
  }

  /**
   * Resolves with the offset up to which the log is clean now. Rejects with `CleaningStopped` when it was
   * interrupted, with `DiskError`, or with what is wrong with a batch; the log is good in any case.
   */
  async run(): Promise<Offset> {
    const { clock } = this.#environment
    const { segments } = this.#core
    if (!segments.baseOffsets.includes(this.#options.endOffset)) {
      throw new CleaningStopped('the log was cut since it was looked at')
    }
    const startMs = clock.monotonicMs()
    const latestOffset = await this.#collectKeys()
    this.stats.indexMs = clock.monotonicMs() - startMs
    this.stats.mapUtilization = new OffsetMap(this.#options.map).utilization
    const cleanedTo = offset(latestOffset + 1)
    const toClean = segments.all.filter(({ baseOffset }) => baseOffset < cleanedTo)
    const transactions = new CleanedTransactions()
    for (const group of await groupsOf(this.#core, toClean, this.#options.endOffset)) {
      if (group[0]!.isDamaged) transactions.skipTo(this.#endOf(group.at(-1)!))
      else await this.#cleanGroup(group, latestOffset, transactions)
    }
    this.stats.totalMs = clock.monotonicMs() - startMs
    return cleanedTo
  }

  /** The last offset that the map knows of. */
  async #collectKeys(): Promise<Offset> {
    const { firstDirtyOffset, endOffset } = this.#options
    const segments = this.#core.segments.all
    const first = Math.max(0, this.#core.segments.floorIndex(firstDirtyOffset))
    const transactions = new CleanedTransactions()
    transactions.add(await this.#log.abortedTransactions(firstDirtyOffset, endOffset))
    for (const segment of segments.slice(first)) {
      if (segment.baseOffset >= endOffset) break
      if (segment.isDamaged) {
        transactions.skipTo(this.#endOf(segment))
        continue
      }
      const latestOffset = await this.#collectFrom(segment, transactions)
      if (latestOffset !== undefined) return latestOffset
    }
    // Also where the last batches of the last segment are gone already.
    return offset(endOffset - 1)
  }

  /** Undefined when all of the segment fitted, else the last offset that did. */
  async #collectFrom(
    segment: Segment,
    transactions: CleanedTransactions,
  ): Promise<Offset | undefined> {
    const { compute, tasks, map, firstDirtyOffset: startOffset } = this.#options
    await makeReadable(this.#environment, segment, this.#core.config)
    const position = segment.baseOffset < startOffset ? segment.offsetIndex.lookup(startOffset) : 0
    let latestOffset = Math.max(segment.baseOffset, startOffset) - 1
    const isDone = await this.#goThrough(segment, position, {
      prepare: (chunk) => {
        this.stats.bytesIndexed += chunk.bytes.length
        decideKeys(chunk, transactions)
        return () => compute.run(tasks.collectKeys, { map, ...batchesIn(chunk), startOffset })
      },
      take: (collected) => {
        latestOffset = Math.max(latestOffset, collected.latestOffset)
        return Promise.resolve(!collected.isFull)
      },
    })
    return isDone ? undefined : offset(latestOffset)
  }

  /** Each piece of a segment goes through a task; false when `take` did not want any more. */
  async #goThrough<Output>(
    segment: Segment,
    position: number,
    steps: PassSteps<Output>,
  ): Promise<boolean> {
    const { throttle, signal } = this.#options
    const chunks = await SegmentChunks.open(this.#environment, segment, position, this.#buffers)
    let running: Promise<Output> | undefined
    try {
      for (;;) {
        signal.check()
        const chunk = await chunks.next()
        if (chunk !== undefined) await throttle.spend(chunk.bytes.length, signal)
        const start = chunk && steps.prepare(chunk)
        if (running !== undefined && !(await steps.take(await running))) return false
        if (start === undefined) return true
        running = start()
        // Whoever waits for it is told.
        running.catch(() => undefined)
      }
    } catch (error) {
      throw await this.#explained(segment, error)
    } finally {
      await running?.catch(() => undefined)
      await chunks.close()
    }
  }

  /** Where a corrupt batch is to blame for `error`, the next cleaning goes around it. */
  async #explained(segment: Segment, error: unknown): Promise<unknown> {
    if (error instanceof CleaningStopped || error instanceof DiskError || isPassing(error))
      return error
    const { signal } = this.#options
    if (!segment.isDamaged)
      await checkSegment(this.#log, segment, createCheckTask(this.#environment), signal)
    signal.check()
    return segment.isDamaged ? new CleaningStopped('a batch is corrupt') : error
  }

  #endOf(segment: Segment): Offset {
    const { segments } = this.#core
    const index = segments.indexOf(segment)
    if (index < 0) throw new CleaningStopped('retention has taken some of the segments')
    return segments.at(index + 1)!.baseOffset
  }

  async #cleanGroup(
    group: readonly Segment[],
    latestOffset: Offset,
    transactions: CleanedTransactions,
  ): Promise<void> {
    const { signal } = this.#options
    const output = await CleanedSegment.create(this.#core, group[0]!.baseOffset)
    try {
      for (const segment of group) {
        await this.#filter(segment, output, latestOffset, transactions)
      }
      await output.finish()
      signal.check()
      if (!(await this.#log.replaceSegments([output.segment], group))) {
        throw new CleaningStopped('retention has taken some of the segments')
      }
    } catch (error) {
      await output.discard()
      throw error
    }
  }

  async #filter(
    segment: Segment,
    output: CleanedSegment,
    latestOffset: Offset,
    transactions: CleanedTransactions,
  ): Promise<void> {
    const { endOffset, throttle, signal, compute, tasks, map } = this.#options
    const { config, producers } = this.#core
    const nextOffset = this.#endOf(segment)
    transactions.add(await this.#log.abortedTransactions(segment.baseOffset, nextOffset))
    const { transactionIndex } = output.segment
    const rules: FateRules = {
      // Behind a damaged segment no delete horizon counts as passed.
      nowMs: transactions.hasSkipped ? Number.NEGATIVE_INFINITY : this.#nowMs,
      endOffset,
      producers,
      transactions,
      onAborted: (transaction) => transactionIndex.append(transaction),
    }
    const deleteHorizonMs = Math.min(
      this.#nowMs + config.deleteRetentionMs,
      Number.MAX_SAFE_INTEGER,
    )
    await this.#goThrough(segment, 0, {
      prepare: (chunk) => {
        this.stats.bytesRead += chunk.bytes.length
        // The task runs also where all of them go: a corrupt header may be what says so.
        decideBatches(chunk, rules)
        const { nowMs } = rules
        const input = { map, ...batchesIn(chunk), latestOffset, nowMs, deleteHorizonMs }
        return () => compute.run(tasks.filterBatches, { ...input, output: this.#nextOutput() })
      },
      take: async (filtered) => {
        const { sizeBytes, grownBytes } = filtered
        await output.append(grownBytes ?? new Uint8Array(this.#outputs[1], 0, sizeBytes))
        await throttle.spend(sizeBytes, signal)
        this.#count(filtered)
        return true
      },
    })
  }

  /**
   * A task begins once the output of the one before was handed to the segment, which had written the one
   * before that: this one's.
   */
  #nextOutput(): SharedArrayBuffer {
    const [next, last] = this.#outputs
    this.#outputs[0] = last
    this.#outputs[1] = next
    return next
  }

  #count({ sizeBytes, recordsRead, recordsKept, keylessCount }: Filtered): void {
    this.stats.bytesWritten += sizeBytes
    this.stats.recordsRead += recordsRead
    this.stats.recordsKept += recordsKept
    this.stats.keylessRecords += keylessCount
  }
}

/** What a pass does with each piece of a segment. */
interface PassSteps<Output> {
  /** While the task of the piece before runs; answers how to start its own. */
  prepare(chunk: Chunk): () => Promise<Output>
  /** In order; whether to go on. */
  take(output: Output): Promise<boolean>
}

function batchesIn({ memory, bytes, batchesCount }: Chunk): Omit<BatchesInput, 'map'> {
  return { chunk: memory, batchesBytes: bytes.length, batchesCount }
}
