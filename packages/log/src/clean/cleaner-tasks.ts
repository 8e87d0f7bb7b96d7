import type { ComputeTask } from '@samsa/base'
import {
  BatchFilter,
  type BatchTools,
  type BatchView,
  BatchWalker,
  ByteSink,
  ensureValid,
  LegacyBatchView,
  MAGIC_V2,
} from '@samsa/protocol'
import { batchAction, lastOffsetOf } from './batch-actions.ts'
import { KeyCollector, NewestRecordFilter } from './key-passes.ts'
import { OffsetMap } from './offset-map.ts'

/**
 * Input of a cleaner task: whole batches, followed by one byte per batch that says what to do with it. It is all in
 * shared memory, because a 256 KiB worker message would be copied twice and create garbage whose collection stalls
 * the event loop.
 */
export interface BatchesInput {
  /** The shared memory that holds the cleaner's offset map. */
  readonly map: SharedArrayBuffer
  readonly chunk: SharedArrayBuffer
  readonly batchesBytes: number
  readonly batchesCount: number
}

export interface CollectInput extends BatchesInput {
  readonly startOffset: number
}

export interface CollectKeysResult {
  readonly isFull: boolean
  /** All keys up to this offset are in the offset map; −1 if no record was examined. */
  readonly latestOffset: number
}

export interface FilterInput extends BatchesInput {
  /**
   * Output buffer for the batches that the log cleaner keeps. The input is not overwritten, because the task may be
   * retried.
   */
  readonly output: SharedArrayBuffer
  /** Last offset that the cleaner's first pass added to the offset map. */
  readonly latestOffset: number
  readonly deleteHorizonMs: number
}

export interface FilterBatchesResult {
  /**
   * Total size of the batches that the cleaner kept. They are at the start of the output buffer, unless they
   * outgrew it.
   */
  readonly sizeBytes: number
  /**
   * The batches that the cleaner kept, if recompression made them too large for the output buffer; otherwise
   * undefined.
   */
  readonly grownBytes: Uint8Array | undefined
  readonly recordsRead: number
  readonly recordsKept: number
  readonly keylessCount: number
}

/**
 * The CPU-heavy parts of log cleaning, as tasks that can run in a worker thread. They are pure except for writes to
 * the offset map.
 */
export interface CleanerTasks {
  /** Adds keys to the offset map. Only one such task may run per map at a time. */
  readonly collectKeys: ComputeTask<CollectInput, CollectKeysResult>
  readonly filterBatches: ComputeTask<FilterInput, FilterBatchesResult>
}

/**
 * Creates the cleaner tasks; each thread needs its own. The tasks throw `CorruptBatchError`, `InvalidRecordError`
 * or `CompressionError` for unreadable data, which must not be rewritten with a valid CRC.
 */
export function createCleanerTasks(tools: BatchTools): CleanerTasks {
  const filter = new BatchFilter(tools)
  const output = new ByteSink()
  return {
    collectKeys: {
      name: 'log/collect-keys',
      run: (input) => collectKeys(input, filter, tools),
    },
    filterBatches: {
      name: 'log/filter-batches',
      run: (input) => filterBatches(input, filter, output, tools),
    },
  }
}

function batchesOf({ chunk, batchesBytes, batchesCount }: BatchesInput): {
  readonly walker: BatchWalker
  readonly actions: Uint8Array
} {
  const walker = new BatchWalker(new Uint8Array(chunk, 0, batchesBytes))
  return { walker, actions: new Uint8Array(chunk, batchesBytes, batchesCount) }
}

function collectKeys(
  input: CollectInput,
  filter: BatchFilter,
  tools: BatchTools,
): CollectKeysResult {
  const collector = new KeyCollector(new OffsetMap(input.map), input.startOffset)
  const { walker, actions } = batchesOf(input)
  for (let index = 0; walker.next() && !collector.isFull; index++) {
    const { batch } = walker
    check(batch, tools)
    if (actions[index] !== batchAction.drop) filter.visit(batch, collector)
    if (!collector.isFull) collector.latestOffset = lastOffsetOf(batch)
  }
  const { isFull, latestOffset } = collector
  return { isFull, latestOffset }
}

function filterBatches(
  input: FilterInput,
  filter: BatchFilter,
  output: ByteSink,
  tools: BatchTools,
): FilterBatchesResult {
  const { map, latestOffset, deleteHorizonMs } = input
  const recordFilter = new NewestRecordFilter(new OffsetMap(map), latestOffset)
  const { walker, actions } = batchesOf(input)
  output.sizeBytes = 0
  let recordsRead = 0
  let recordsKept = 0
  for (let index = 0; walker.next(); index++) {
    const { batch } = walker
    check(batch, tools)
    const decided = actions[index]!
    if (decided === batchAction.drop) continue
    recordFilter.retention =
      (decided & batchAction.dropRecords) !== 0
        ? 'keep none'
        : (decided & batchAction.keepRecords) !== 0
          ? 'keep all'
          : 'keep the newest'
    recordFilter.dropsTombstones = (decided & batchAction.isExpired) !== 0
    const staysEmpty = (decided & batchAction.keepIfEmpty) !== 0
    const isMarkerOfNothing = (decided & batchAction.isOrphanMarker) !== 0
    const batchRetention = {
      keepsEmptyBatch: staysEmpty,
      isObsoleteMarker: isMarkerOfNothing,
      deleteHorizonMs,
      resetsDeleteHorizon: (decided & batchAction.resetHorizon) !== 0,
    }
    recordsRead += batch.magic === MAGIC_V2 ? batch.recordsCount : 1
    recordsKept += filter.filter(batch, batchRetention, recordFilter, output)
  }
  const { sizeBytes } = output
  const hasGrown = sizeBytes > input.output.byteLength
  if (!hasGrown) new Uint8Array(input.output).set(output.bytes.subarray(0, sizeBytes))
  const grownBytes = hasGrown ? output.take() : undefined
  return {
    sizeBytes,
    grownBytes,
    recordsRead,
    recordsKept,
    keylessCount: recordFilter.keylessCount,
  }
}

function check(batch: BatchView, tools: BatchTools): void {
  if (batch.magic === MAGIC_V2) ensureValid(batch, tools.checksum)
  else new LegacyBatchView(batch.bytes, batch.position).ensureValid()
}
