/**
 * Extends the partitions of the last backup before a time with records of the next backup. The earlier backup's start
 * offset and objects are always kept, so records that were deleted or compacted after it come back.
 */
import { type BatchTools, type BatchView, openRecords } from '@samsa/protocol'
import { SCHEMAS_TOPIC, storesProgress } from '../create/topic-roles.ts'
import type { BackupStore } from '../format/backup-store.ts'
import { isCompacted, type OpenTransaction, type PartitionBackup } from '../format/manifest.ts'
import type { Findings } from './findings.ts'
import {
  isInTransactions,
  listRanges,
  nameOf,
  type PartitionSource,
  readRange,
} from './partition-source.ts'

export interface PointInTime {
  readonly store: BackupStore
  readonly tools: BatchTools
  readonly atMs: number
  readonly findings: Findings
}

interface Transaction extends OpenTransaction {
  readonly producerEpoch: number
}

export interface ExtendedPartition extends PartitionSource {
  /** The latest timestamp of the added records. */
  readonly latestMs?: number
  /** The transactions whose marker is not in the range. */
  readonly unfinished?: readonly Transaction[]
  /** Each producer's last transaction in the range, if no other transaction has the same epoch. */
  readonly lastFinished?: readonly Transaction[]
}

export async function extendPartition(
  point: PointInTime,
  before: PartitionSource,
  next: PartitionBackup,
): Promise<ExtendedPartition> {
  const { findings } = point
  const name = nameOf(before)
  if (
    storesProgress(
      { ...before.topic, partitionCount: before.topic.partitions.length },
      before.partition,
    )
  ) {
    findings.addNote(
      "Connect's offsets and the progress of delayed jobs get no records from the next backup, so work is repeated rather than skipped",
      name,
    )
    return before
  }
  if (await hasDiverged(point.store, before, next)) {
    findings.addNote(
      'These partitions get no records from the next backup, because they were truncated in between',
      name,
    )
    return before
  }
  if (next.startOffset > before.endOffset)
    findings.warnings.add(
      `Offsets ${before.endOffset} to ${next.startOffset - 1} of ${name} were deleted before the next backup, and are missing even if they existed at that time.`,
    )
  const startOffset = Math.max(next.startOffset, before.endOffset)
  if (startOffset >= next.endOffset) return before
  if (isCompacted(before.topic) && before.topic.name !== SCHEMAS_TOPIC)
    findings.addNote(
      'If compaction removed a record before the next backup, its key has an earlier value or none',
      name,
    )
  return readUntil(point, before, { ...next, startOffset })
}

/** Whether the next backup has other records than the earlier one at the same offsets. */
async function hasDiverged(
  store: BackupStore,
  before: PartitionSource,
  next: PartitionBackup,
): Promise<boolean> {
  const [chain] = before.chains
  if (chain === undefined || chain.chainId === next.chainId) return false
  if (next.followsTruncation || next.endOffset < chain.endOffset) return true
  // The backup that reported a truncation may have been pruned.
  const last = { ...before, startOffset: chain.endOffset - 1, chains: [next] }
  const [range] = chain.lastEpoch < 0 ? [] : await listRanges(store, last)
  const batches = range && (await readRange(store, last, range))
  return typeof batches === 'object' && batches.some((it) => it.leaderEpoch > chain.lastEpoch)
}

async function readUntil(
  point: PointInTime,
  before: PartitionSource,
  next: PartitionBackup,
): Promise<ExtendedPartition> {
  const chains = [...before.chains, next]
  const openInNext = next.openTransactions ?? []
  const open = new Map(
    before.openTransactions.map((it) => [it.producerId, { ...it, producerEpoch: -1 }]),
  )
  const finished = new Map<number, Transaction>()
  const track = (batch: BatchView): void => {
    const { producerId, producerEpoch, baseOffset } = batch
    const current = open.get(producerId)
    if (!batch.isControl)
      open.set(producerId, {
        producerId,
        producerEpoch,
        firstOffset: current?.firstOffset ?? baseOffset,
      })
    else if (current !== undefined && !isInTransactions(openInNext, batch)) {
      open.delete(producerId)
      if (producerEpoch > current.producerEpoch) finished.set(producerId, current)
      else finished.delete(producerId)
    }
  }
  const startOffset = Math.min(
    before.endOffset,
    ...before.openTransactions.map((it) => it.firstOffset),
  )
  let { endOffset } = next
  let latestMs = -Infinity
  for (const range of await listRanges(point.store, {
    ...before,
    chains,
    startOffset,
    endOffset,
  })) {
    if (range.startOffset >= endOffset) break
    const batches = await readRange(point.store, before, range)
    if (typeof batches === 'string') {
      point.findings.damage.add(`${batches} The next backup's later records are left out too.`)
      endOffset = range.startOffset
      break
    }
    for (const batch of batches) {
      const isAdded = range.startOffset >= next.startOffset
      if (!isAdded && !isInTransactions(before.openTransactions, batch)) continue
      const later = findLaterOffset(point, before.topic.name, batch)
      if (later === undefined || later > batch.baseOffset) {
        if (batch.isTransactional) track(batch)
        latestMs = Math.max(latestMs, Math.min(batch.maxTimestamp, point.atMs))
      }
      if (later === undefined) continue
      endOffset = later
      break
    }
  }
  if (latestMs === -Infinity || endOffset <= next.startOffset) return before
  const unfinished = [...open.values()]
  return {
    ...before,
    chains,
    endOffset,
    latestMs,
    openTransactions: unfinished,
    unfinished,
    lastFinished: [...finished.values()],
  }
}

/**
 * Returns the offset of the batch's first record that is not restored. A record can have an earlier timestamp than its
 * schema, so later schemas are restored too, up to the first permanent deletion of one.
 */
function findLaterOffset(
  { atMs, tools, findings }: PointInTime,
  topic: string,
  batch: BatchView,
): number | undefined {
  if (batch.maxTimestamp <= atMs) return undefined
  const isSchemas = topic === SCHEMAS_TOPIC
  if (!isSchemas && (batch.isControl || batch.isLogAppendTime)) return batch.baseOffset
  const cursor = openRecords(batch, tools.compression)
  while (cursor.next()) {
    const { key, value, offset, timestamp } = cursor
    if (!isSchemas && timestamp > atMs) return offset
    if (isSchemas && value === null && key !== null && Buffer.from(key).includes('"SCHEMA"')) {
      findings.addNote(`${topic} ends before offset ${offset}, which deleted a schema permanently.`)
      return offset
    }
  }
  return undefined
}

/**
 * A transaction's markers have slightly different timestamps. Returns a function that leaves a transaction out of a
 * partition if it is unfinished in another. Only producers that get a new epoch for each transaction allow that.
 */
export function alignTransactions(
  all: readonly ExtendedPartition[],
): (partition: ExtendedPartition) => PartitionSource {
  const keyOf = (it: Transaction): string => `${it.producerId} ${it.producerEpoch}`
  const unfinished = new Set(all.flatMap((it) => it.unfinished?.map(keyOf) ?? []))
  return (partition) => {
    const split = partition.lastFinished?.filter((it) => unfinished.has(keyOf(it))) ?? []
    return { ...partition, openTransactions: [...partition.openTransactions, ...split] }
  }
}
