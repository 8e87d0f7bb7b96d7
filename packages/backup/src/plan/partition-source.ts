/** The part of a store that one partition is restored from. */
import { partitionName } from '@samsa/base'
import { type BatchView, BatchWalker } from '@samsa/protocol'
import { isDamage } from '../errors.ts'
import type { BackupStore } from '../format/backup-store.ts'
import type { Chain, OpenTransaction, TopicBackup } from '../format/manifest.ts'
import {
  chainFolder,
  listChainFolder,
  type OffsetRange,
  readRecordObject,
  type RecordObject,
  resolveChain,
} from '../format/record-objects.ts'
import type { PartitionToRestore } from '../restore/plan.ts'

/** Partitions that are listed or read at a time. */
export const PARALLEL_READS = 8

export interface PartitionSource extends OffsetRange {
  readonly topic: TopicBackup
  readonly partition: number
  /** In the order of their offsets, without overlap. The last can reach beyond `endOffset`. */
  readonly chains: readonly Chain[]
  readonly openTransactions: readonly OpenTransaction[]
}

export const sourcesOf = (topic: TopicBackup): PartitionSource[] =>
  topic.partitions.map((chain, partition) => {
    const { startOffset, endOffset, openTransactions = [] } = chain
    return { topic, partition, startOffset, endOffset, chains: [chain], openTransactions }
  })

export const nameOf = ({ topic, partition }: PartitionSource): string =>
  partitionName(topic.name, partition)

/** A range of a partition, and the object that has it; undefined if that is missing. */
export interface StoredRange extends OffsetRange {
  readonly object: RecordObject | undefined
}

export async function listRanges(
  store: BackupStore,
  source: PartitionSource,
): Promise<StoredRange[]> {
  const ranges: StoredRange[] = []
  for (const chain of source.chains) {
    const from = Math.max(chain.startOffset, source.startOffset)
    const to = Math.min(chain.endOffset, source.endOffset)
    if (from >= to) continue
    const add = (range: OffsetRange, object?: RecordObject): void => {
      const startOffset = Math.max(from, range.startOffset)
      const endOffset = Math.min(to, range.endOffset)
      if (startOffset < endOffset) ranges.push({ startOffset, endOffset, object })
    }
    const folder = chainFolder(store, source.topic.topicId, source.partition, chain.chainId)
    const { objects, missing } = resolveChain(await listChainFolder(store, folder), chain)
    for (const object of objects) add(object, object)
    for (const range of missing) add(range)
  }
  return ranges.sort((one, other) => one.startOffset - other.startOffset)
}

export const describeLoss = (
  source: PartitionSource,
  { startOffset, endOffset }: OffsetRange,
  reason: string = 'their object is missing.',
): string =>
  `Offsets ${startOffset} to ${endOffset - 1} of ${nameOf(source)} cannot be restored: ${reason}`

/** Returns the batches that overlap the range, in one reused view, or else a sentence about the damage. */
export async function readRange(
  store: BackupStore,
  source: PartitionSource,
  range: StoredRange,
  memory?: Uint8Array,
): Promise<Generator<BatchView> | string> {
  if (range.object === undefined) return describeLoss(source, range)
  try {
    return walkRange(await readRecordObject(store, range.object, memory), range)
  } catch (error) {
    if (!isDamage(error)) throw error
    return describeLoss(source, range, error.message)
  }
}

function* walkRange(bytes: Uint8Array, range: OffsetRange): Generator<BatchView> {
  const walker = new BatchWalker(bytes)
  while (walker.next() && walker.batch.baseOffset < range.endOffset)
    if (walker.batch.nextOffset > range.startOffset) yield walker.batch
}

export const isInTransactions = (
  transactions: readonly OpenTransaction[],
  batch: BatchView,
): boolean =>
  batch.isTransactional &&
  transactions.some(
    (it) => it.producerId === batch.producerId && it.firstOffset <= batch.lastOffset,
  )

/** Lists the objects only when the partition is written. A damaged one is skipped, unless `onDamage` throws. */
export function toPartitionToRestore(
  store: BackupStore,
  source: PartitionSource,
  onDamage: (sentence: string) => void,
): PartitionToRestore {
  return {
    startOffset: source.startOffset,
    endOffset: source.endOffset,
    pieces: async () =>
      (await listRanges(store, source)).map((range) => ({
        startOffset: range.startOffset,
        endOffset: range.endOffset,
        async *read(memory) {
          const batches = await readRange(store, source, range, memory)
          if (typeof batches === 'string') onDamage(batches)
          else yield batches.filter((batch) => !isInTransactions(source.openTransactions, batch))
        },
      })),
  }
}
