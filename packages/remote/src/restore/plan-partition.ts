/**
 * Decides what a restore writes to one partition, by reading all of it. Nothing that a `read_committed` consumer of
 * the old cluster could not read is restored: no record below the log start offset, of another leader's history, or
 * of a transaction that is not known to be committed.
 */
import { formatCount, messageOf, offset, type Offset } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import {
  chainOf,
  estimateBytes,
  lastEpochOf,
  type OffsetRange,
  spansOf,
} from '../metadata/spans.ts'
import type { SegmentSpan } from '../metadata/types.ts'
import type { Manifest, SegmentStore } from '../segments/types.ts'
import { completeEpochs } from './history.ts'
import type { SourcePartition } from './list-source.ts'
import { isDamage, readBatches } from './read-batches.ts'
import { truncateReplacedRecords } from './replaced-records.ts'
import { Transactions } from './transactions.ts'

/** How far the clocks of two leaders are taken to differ at most. */
const CLOCK_SKEW_MS_MAX = 300_000

export interface RestoreSource {
  readonly store: SegmentStore
  readonly tools: BatchTools
}

/** The part of a segment that is restored. */
export interface Piece extends SegmentSpan {
  readonly manifest: Manifest
}

export interface PartitionPlan {
  readonly partition: number
  readonly startOffset: number
  /** The offset after the last restored one. */
  readonly endOffset: number
  /** Where the old partition ended when it was last described; undefined if unknown. */
  readonly highWatermark: number | undefined
  /** Whether the end is the start of a transaction whose outcome is not in the store. */
  readonly endsAtTransaction: boolean
  readonly sizeBytes: number
  /** One sentence for each loss that a missing or corrupt object causes. */
  readonly damage: readonly string[]
  readonly pieces: readonly Piece[]
  readonly transactions: Transactions
}

export async function planPartition(
  from: RestoreSource,
  source: SourcePartition,
  onRead: (bytes: number) => void,
): Promise<PartitionPlan> {
  const { object, manifests } = source
  const spans = await truncateReplacedRecords(listSpans(source), ({ segment }) =>
    readBatches(from.store, segment, manifests.get(segment)!, from.tools.checksum),
  )
  const startOffset = object?.logStartOffset ?? spans[0]?.startOffset ?? offset(0)
  const damage = [...source.damage]
  const pieces: Piece[] = []
  const transactions = new Transactions()
  let at: Offset = startOffset
  let usable = spans
  let chain = chainOf(usable, at).reverse()
  /** Why segments were unusable since the last intact one. They matter only if no other copy replaces them. */
  let failures: string[] = []
  while (chain.length > 0) {
    const span = chain.pop()!
    const piece = { ...span, manifest: manifests.get(span.segment)! }
    const undo = transactions.save(at)
    const undecided = span.startOffset > at ? transactions.excludeOpen(at) : 0
    try {
      await scan(from, piece, transactions, onRead)
    } catch (error) {
      if (!isDamage(error)) throw error
      undo()
      failures.push(messageOf(error))
      usable = usable.filter(({ segment }) => segment !== span.segment)
      chain = chainOf(usable, at).reverse()
      continue
    }
    if (span.startOffset > at)
      damage.push(...failures, describeHole({ from: at, to: span.startOffset }, undecided))
    failures = []
    pieces.push(piece)
    at = offset(span.endOffset + 1)
  }
  const copied = isObjectCurrent(source) ? source.copiedEnd : undefined
  if (copied?.abortedProducerIds && copied.offset <= at)
    transactions.decideOpen(copied.offset, copied.abortedProducerIds)
  const storedEnd = spans.reduce<number>(
    (end, span) => Math.max(end, span.endOffset + 1),
    copied?.offset ?? 0,
  )
  if (storedEnd > at) damage.push(...failures, describeHole({ from: at, to: offset(storedEnd) }, 0))
  const endOffset = Math.max(startOffset, Math.min(at, transactions.firstOpenOffset))
  const kept = pieces.filter((piece) => piece.startOffset < endOffset)
  return {
    partition: source.partition.partition,
    startOffset,
    endOffset,
    highWatermark: object?.highWatermark,
    endsAtTransaction: endOffset < at,
    sizeBytes: kept.reduce((sum, piece) => sum + estimateBytes(piece), 0),
    damage,
    pieces: kept,
    transactions,
  }
}

/**
 * A delayed request of an earlier leader can overwrite the partition object. But a higher epoch from long before the
 * object is of a history that the cluster lost when it was restored from a backup.
 */
function isObjectCurrent({ object, manifests }: SourcePartition): boolean {
  return manifests
    .keys()
    .filter(
      ({ eventTimestampMs }) => eventTimestampMs > (object?.writtenMs ?? 0) - CLOCK_SKEW_MS_MAX,
    )
    .every((segment) => lastEpochOf(segment) <= (object?.leaderEpoch ?? -1))
}

/** The parts of the segments that belong to the history of the partition's last leader. */
function listSpans(source: SourcePartition): SegmentSpan[] {
  const segments = [...source.manifests.keys()]
  const known = isObjectCurrent(source) ? source.object?.leaderEpochs : undefined
  const leaderEpochs = completeEpochs(known ?? [], segments)
  const logEndOffset = offset(Number.MAX_SAFE_INTEGER)
  const [logStartOffset, localLogStartOffset] = [offset(0), logEndOffset]
  return spansOf(segments, { leaderEpochs, logStartOffset, localLogStartOffset, logEndOffset })
}

/** Reads the whole segment, because a corrupt offset may show only in the next batch. */
async function scan(
  { store, tools }: RestoreSource,
  { segment, manifest, startOffset, endOffset }: Piece,
  transactions: Transactions,
  onRead: (bytes: number) => void,
): Promise<void> {
  for await (const batches of readBatches(store, segment, manifest, tools.checksum)) {
    for (const batch of batches)
      if (batch.lastOffset >= startOffset && batch.baseOffset <= endOffset)
        transactions.add(batch, tools.compression)
    onRead(batches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0))
  }
}

function describeHole({ from, to }: OffsetRange, undecided: number): string {
  const hole = `No intact segment has offsets ${from} to ${to - 1}.`
  if (undecided === 0) return hole
  return `${hole} The earlier records of ${formatCount(undecided, 'transaction')} that may have ended there are left out too.`
}
