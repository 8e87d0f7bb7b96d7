import { NO_OFFSET, offset, type Offset } from '@samsa/base'
import { abortedTransactionAt, TRANSACTION_ENTRY_BYTES } from '../index/transaction-index.ts'
import { distinctGaps, writeLostMarkers } from '../manifest/lost-markers-file.ts'
import type { OffsetRange, UndecidedGap } from '../manifest/offset-range.ts'
import { findUncommittedAt } from '../partition/aborted-transactions.ts'
import type { LogCore } from '../partition/log-core.ts'
import { syncEntries } from '../partition/sync-files.ts'
import { truncateGaps } from '../partition/tracked-gap.ts'
import { ProducerEntry } from '../producer/producer-entry.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producer/snapshot-format.ts'
import { replayProducers } from '../recovery/replay-producers.ts'
import { findOpenBefore, firstOffsetsOf } from '../recovery/undecided-gaps.ts'

/*
 * Only the snapshot at a tiered log's first segment shows which transactions began in remote storage. Indexes and
 * snapshots rebuilt without it may lack them. Its absence is the durable sign of that, so it is written last.
 */

/**
 * Derives the producers at an offset from the snapshot and the transaction index of the remote segment that has the offset
 * before it. A transaction that commits within that segment is left out, which changes no reader's result.
 */
export function rewindSnapshot(
  later: readonly ProducerEntry[],
  transactionIndex: Uint8Array,
  at: Offset,
): ProducerEntry[] {
  const producers = new Map(later.map((entry) => [entry.producerId, entry]))
  for (const entry of later) {
    entry.batches.length = entry.batches.filter(({ lastOffset }) => lastOffset < at).length
    if (entry.currentTransactionFirstOffset >= at) entry.currentTransactionFirstOffset = NO_OFFSET
  }
  for (let position = 0; position < transactionIndex.length; position += TRANSACTION_ENTRY_BYTES) {
    const { firstOffset, lastOffset, producerId } = abortedTransactionAt(transactionIndex, position)
    if (firstOffset >= at || lastOffset < at) continue
    if (!producers.has(producerId)) producers.set(producerId, new ProducerEntry(producerId))
    producers.get(producerId)!.currentTransactionFirstOffset = firstOffset
  }
  return [...producers.values()].filter(
    (entry) => entry.batches.length > 0 || entry.currentTransactionFirstOffset !== NO_OFFSET,
  )
}

/** Makes these the producers at the first segment. The caller must hold both locks. Rejects with `DiskError`. */
export async function restoreProducers(
  core: LogCore,
  producers: readonly ProducerEntry[],
  gaps: readonly OffsetRange[],
): Promise<void> {
  const { environment, identity, producerState, segments, snapshots } = core
  const { baseOffset } = segments.first
  const bytes = encodeProducerSnapshot(producers, environment.checksum)
  // DeleteRecords takes no lock, and must not release readers while a transaction index is incomplete.
  core.unknownProducersAt = offset(Number.MAX_SAFE_INTEGER)
  try {
    if (firstOffsetsOf(producers).length > 0) await replayFrom(core, producers, gaps)
    else producerState.load(producers.filter((it) => !producerState.producers.has(it.producerId)))
  } finally {
    core.unknownProducersAt = baseOffset
  }
  // A replay drops the sequences that came from a gap's copy.
  core.gaps = truncateGaps(core.gaps, core.logEndOffset)
  core.restoredProducersAt = baseOffset
  await environment.disk.syncDirectory(identity.path)
  await snapshots.write(baseOffset, bytes)
  core.isDirectoryDirty = true
  core.isManifestStale = true
  core.unknownProducersAt = NO_OFFSET
}

/** Rebuilds the transaction indexes, the later snapshots and the undecided gaps. */
async function replayFrom(
  core: LogCore,
  producers: readonly ProducerEntry[],
  gaps: readonly OffsetRange[],
): Promise<void> {
  const { config, environment, logEndOffset, segments, snapshots } = core
  const state = new ProducerState(segments.first.baseOffset)
  const undecided = [...core.undecided]
  state.load(copyOf(core, producers))
  // Only the snapshot after a gap shows the transactions that began in it.
  const begun = new Map<number, readonly ProducerEntry[]>()
  for (const at of [...snapshots.offsets]) {
    const loaded = await snapshots.loadNewest(at)
    if (loaded?.at !== at) continue
    begun.set(
      at,
      loaded.producers.filter((it) => it.currentTransactionFirstOffset !== NO_OFFSET),
    )
  }
  core.pendingSnapshots = []
  await snapshots.remove(() => true)
  for (const gap of gaps) undecided.push(...(await findUndecided(core, producers, gap)))
  core.undecided = distinctGaps(undecided)
  if (gaps.length > 0) await writeLostMarkers(environment.disk, core.identity.path, core.undecided)
  for (const [index, { baseOffset, sizeBytes, transactionIndex }] of segments.all.entries()) {
    const end = segments.at(index + 1)?.baseOffset
    // The index of a lost segment is evidence for a repair.
    if (sizeBytes > 0) await transactionIndex.truncateTo(0)
    await replayProducers(environment, segments, config, state, end ?? logEndOffset, (aborted) =>
      transactionIndex.append(aborted),
    )
    await syncEntries(environment, transactionIndex.entries)
    if (end === undefined) break
    state.addTransactions(begun.get(end) ?? [])
    state.reopen(await findUncommittedAt(core, end), baseOffset)
    const bytes = encodeProducerSnapshot(state.producers.values(), environment.checksum)
    core.pendingSnapshots.push({ at: end, bytes })
  }
  core.producerState.reset(segments.active.baseOffset, logEndOffset)
  core.producerState.load([...state.producers.values()])
  core.producerState.endOffset = logEndOffset
}

/** Like `findUndecidedGaps`, which needs the first snapshot on disk. */
async function findUndecided(
  core: LogCore,
  producers: readonly ProducerEntry[],
  { from, to }: OffsetRange,
): Promise<UndecidedGap[]> {
  const { config, environment, logEndOffset, segments } = core
  if (to > logEndOffset || to <= segments.first.baseOffset) return []
  const state = new ProducerState(segments.first.baseOffset)
  state.load(copyOf(core, producers))
  await replayProducers(environment, segments, config, state, offset(to))
  const open = findOpenBefore(state, from)
  if (open.length === 0) return []
  const producerIds = open.map(({ producerId }) => producerId)
  return [{ from, to, stableOffset: Math.min(...firstOffsetsOf(open)), producerIds }]
}

/** A replay changes the entries that it starts from. */
function copyOf(core: LogCore, producers: readonly ProducerEntry[]): readonly ProducerEntry[] {
  const { checksum } = core.environment
  return decodeProducerSnapshot(
    encodeProducerSnapshot(producers, checksum),
    checksum,
    core.identity.path,
  )
}
