import type { Disk } from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  buildBatch,
  buildEndMarker,
  type Checksum,
} from '@samsa/protocol'
import { LogMarkersLostError, LogOldFormatError } from '../errors.ts'
import { LOG_SUFFIX, offsetFileName } from '../files/names.ts'
import { listedLocalStart } from '../manifest/manifest-file.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import { endTransactionMarkerOf, NO_COORDINATOR_EPOCH } from '../producer/control-marker.ts'
import { firstOffsetsOf } from '../recovery/undecided-gaps.ts'
import {
  decideMarker,
  type InterruptedTransaction,
  type MarkerOutcome,
  OpenTransactions,
} from './lost-markers.ts'
import { readMarkerEvidence, readSnapshotAfter } from './marker-evidence.ts'
import { type SegmentPart, segmentParts } from './segment-parts.ts'
import type { PartitionSurvey } from './survey.ts'
import {
  ensureGapsAreKnown,
  type LaterMarker,
  reopenAborted,
  TIERED_REMEDY,
} from './tiered-repair.ts'

/** A byte range in a segment file that contains only valid batches. */
export interface Run {
  readonly position: number
  end: number
}

/** Offsets whose batches are unreadable or gone. */
export interface Gap extends OffsetRange {
  readonly transactions: readonly InterruptedTransaction[]
  readonly markersFrom: number
  /** The batches to write in place of the lost ones. */
  readonly markers: Uint8Array[]
}

export interface SegmentPlan {
  readonly baseOffset: number
  /** The new content of the segment, in order. */
  readonly pieces: (Run | Gap)[]
  lostBytes: number
}

/** A transaction whose marker a repair writes again. */
export interface EndedTransaction {
  readonly producerId: number
  readonly firstOffset: number
  readonly outcome: MarkerOutcome
}

export interface RepairPlan {
  readonly segments: readonly SegmentPlan[]
  /** Number of unreadable byte ranges. */
  readonly faults: number
  readonly gaps: readonly OffsetRange[]
  readonly transactions: readonly EndedTransaction[]
}

/**
 * Reads a whole partition and decides what its segments will contain. Writes nothing. Rejects with `DiskError`,
 * `LogOldFormatError` or `LogMarkersLostError`.
 */
export async function planRepair(
  disk: Disk,
  tools: BatchTools,
  survey: PartitionSurvey,
): Promise<RepairPlan> {
  const scan = new RepairScan(disk, tools.checksum, survey)
  await scan.run()
  ensureGapsAreKnown(survey)
  const ended = new Map<InterruptedTransaction, EndedTransaction>()
  const isTiered = survey.mayBeTiered
  const all = [...scan.gaps, ...scan.holes]
  for (const gap of all.filter(({ transactions }) => isTiered || transactions.length > 0)) {
    const spanning = new Set(gap.transactions.map(({ producerId }) => producerId))
    const evidence = await readMarkerEvidence(disk, tools.checksum, survey, gap)
    for (const transaction of gap.transactions.filter((it) => !ended.has(it))) {
      const outcome = decideMarker(transaction, gap, evidence)
      if (outcome === undefined) continue
      const { firstOffset, producerEpoch, producerId, timestamp } = transaction
      ended.set(transaction, { producerId, firstOffset, outcome })
      if (isTiered && outcome === 'unknown' && isAbortedLater(survey, scan.gaps, gap, transaction))
        continue
      spanning.delete(producerId)
      const baseOffset = gap.markersFrom + gap.markers.length
      if (baseOffset >= gap.to && !gap.isAtEnd) throw new LogMarkersLostError(survey.path, gap.to)
      const fields = { baseOffset, producerId, producerEpoch, leaderEpoch: gap.epochAt(baseOffset) }
      const type = outcome === 'commit' ? 'commit' : 'abort'
      gap.markers.push(buildEndMarker(tools, type, NO_COORDINATOR_EPOCH, timestamp, fields))
    }
    if (!isTiered || gap.isAtEnd || gap.to <= survey.logStartOffset) continue
    // Only the indexes after the gap count here, and a start rebuilds those from the snapshot at their own segment.
    const later = await readMarkerEvidence(
      disk,
      tools.checksum,
      { ...survey, earlierGaps: [] },
      gap,
    )
    // A transaction may have begun in this gap and been aborted in a later one.
    const hasAny =
      scan.hasTransactions || firstOffsetsOf(later.snapshot?.producers ?? []).length > 0
    if (hasAny && all.some(({ from, to }) => from > gap.from && to > later.completeUpTo))
      throw new LogMarkersLostError(survey.path, gap.to, TIERED_REMEDY)
    const next = scan.segments.find(({ baseOffset }) => baseOffset > gap.from)
    const free = { from: gap.markersFrom + gap.markers.length, to: next?.baseOffset ?? gap.to }
    gap.markers.push(...reopenAborted(tools, survey.path, gap, later, free, [...spanning]))
  }
  if (survey.manifest?.isTiered === true) fillEmptySegments(tools, scan.segments, all)
  const { faults, gaps, segments } = scan
  return { segments, faults, gaps, transactions: [...ended.values()] }
}

/**
 * Whether a tiered log leaves an abort to the producer's next marker. The gap's original batches may replace a marker in
 * it, and the later marker would then abort nothing. Throws `LogMarkersLostError` if that marker may be lost too.
 */
function isAbortedLater(
  { path }: PartitionSurvey,
  gaps: readonly OffsetRange[],
  gap: OffsetRange,
  { nextMarker }: InterruptedTransaction,
): boolean {
  if (gaps.some(({ from }) => from > gap.from && from < (nextMarker?.nextOffset ?? Infinity)))
    throw new LogMarkersLostError(path, gap.to, TIERED_REMEDY)
  return nextMarker?.isCommit === false
}

/** An empty segment is never copied, and the hole in remote storage would be mistaken for lost objects. */
function fillEmptySegments(
  tools: BatchTools,
  segments: readonly SegmentPlan[],
  gaps: readonly ScannedGap[],
): void {
  for (const [index, { pieces }] of segments.slice(0, -1).entries()) {
    if (pieces.some((piece) => 'end' in piece || piece.markers.length > 0)) continue
    const baseOffset = segments[index + 1]!.baseOffset - 1
    const gap = gaps.find((it) => it.from + it.markers.length <= baseOffset && baseOffset < it.to)
    if (gap === undefined) continue
    const fields = { baseOffset, leaderEpoch: gap.epochAt(baseOffset), lastOffsetDelta: 0 }
    pieces.push({ ...gap, markers: [buildBatch(tools, fields, [])] })
  }
}

interface ScannedGap extends Gap {
  /** Returns the leader epoch for a batch that is written in the gap. */
  readonly epochAt: (at: number) => number
  readonly isAtEnd: boolean
  readonly laterMarkers: Map<number, LaterMarker>
}

/** Splits a log into valid batches and gaps. Offsets that compaction has removed are not a gap. */
class RepairScan {
  readonly segments: SegmentPlan[] = []
  readonly gaps: ScannedGap[] = []
  /** Offsets that are missing at the end of a tiered log's segment, although no marker is lost in them. */
  readonly holes: ScannedGap[] = []
  faults = 0
  hasTransactions = false
  readonly #disk: Disk
  readonly #checksum: Checksum
  readonly #survey: PartitionSurvey
  readonly #knownGaps: readonly OffsetRange[]
  readonly #open = new OpenTransactions()
  /** The unreadable parts since the last valid batch. */
  #unreadable: UnreadablePart[] = []
  #lacksProducers = false
  #nextOffset = 0
  #leaderEpoch = -1

  constructor(disk: Disk, checksum: Checksum, survey: PartitionSurvey) {
    this.#disk = disk
    this.#checksum = checksum
    this.#survey = survey
    this.#knownGaps = [...survey.gaps, ...survey.earlierGaps]
  }

  async run(): Promise<void> {
    const { expectedEndOffset, isEndUnknown, sizes } = this.#survey
    const bases = [...sizes.keys()]
    this.#nextOffset = bases[0] ?? 0
    await this.#continueRemoteRecords(bases[0])
    for (const [index, baseOffset] of bases.entries()) {
      await this.#scanSegment(baseOffset, bases[index + 1])
    }
    const lastBase = bases.at(-1) ?? 0
    if (lastBase > this.#nextOffset) this.#reach(lastBase)
    // An incomplete last batch that no checkpoint covers was never acknowledged.
    const hasWholeBatch = this.#unreadable.some(({ isWholeBatch }) => isWholeBatch)
    const to = Math.max(expectedEndOffset, this.#nextOffset + Number(hasWholeBatch))
    if (isEndUnknown || to > this.#nextOffset) this.#addGap(isEndUnknown ? Infinity : to, true)
  }

  /** In a tiered log, transactions that began in remote storage may end in a local gap. */
  async #continueRemoteRecords(firstBase: number | undefined): Promise<void> {
    const { isBehind, logStartOffset, manifest } = this.#survey
    if (!this.#survey.mayBeTiered) return
    const listed = isBehind ? undefined : listedLocalStart(manifest, logStartOffset)
    if (listed !== undefined && listed < (firstBase ?? Infinity)) {
      this.segments.push({ baseOffset: listed, pieces: [], lostBytes: 0 })
      this.#nextOffset = listed
    }
    const at = this.#nextOffset
    if (at <= logStartOffset) return
    this.#leaderEpoch =
      manifest?.epochs.findLast(({ startOffset }) => startOffset < at)?.epoch ?? -1
    const snapshot = await readSnapshotAfter(this.#disk, this.#checksum, this.#survey, at)
    if (snapshot?.at === at) this.#open.load(snapshot.producers)
    else this.#lacksProducers = true
  }

  async #scanSegment(baseOffset: number, nextBase: number | undefined): Promise<void> {
    const { manifest, path, sizes } = this.#survey
    const log = `${path}/${offsetFileName(baseOffset, LOG_SUFFIX)}`
    const plan: SegmentPlan = { baseOffset, pieces: [], lostBytes: 0 }
    this.segments.push(plan)
    const sizeBytes = sizes.get(baseOffset)!
    const listed = manifest?.segments.at(-1)
    const isListed = listed?.baseOffset === baseOffset && listed.sizeBytes === sizeBytes
    const to = nextBase ?? (isListed ? (listed.endOffset ?? manifest!.logEndOffset) : Infinity)
    const offsets = { from: Math.max(baseOffset, this.#nextOffset), to }
    const file = await this.#disk.open(log, 'read')
    try {
      for (const part of segmentParts(
        this.#disk,
        file,
        sizeBytes,
        baseOffset,
        this.#checksum,
        offsets,
      )) {
        if (part.fault === 'format')
          throw new LogOldFormatError(log, part.position, part.batch.magic)
        this.#take(plan, part)
      }
    } finally {
      await this.#disk.close(file)
    }
  }

  #take(plan: SegmentPlan, part: SegmentPart): void {
    const { batch, end, fault, position } = part
    if (fault !== undefined) {
      this.faults += 1
      plan.lostBytes += end - position
      this.#unreadable.push(describeUnreadable(part))
      return
    }
    this.#reach(batch.baseOffset)
    if (batch.isTransactional) this.#takeTransactional(batch)
    this.#nextOffset = batch.nextOffset
    this.#leaderEpoch = batch.leaderEpoch
    const last = plan.pieces.at(-1)
    if (last !== undefined && 'end' in last && last.end === position) last.end = end
    else plan.pieces.push({ position, end })
  }

  #takeTransactional(batch: BatchView): void {
    this.hasTransactions = true
    this.#open.take(batch)
    if (!batch.isControl) return
    const { baseOffset: offset, producerEpoch, producerId } = batch
    for (const { laterMarkers } of [...this.gaps, ...this.holes]) {
      if (laterMarkers.has(producerId)) continue
      const isCommit = endTransactionMarkerOf(batch)?.isCommit === true
      laterMarkers.set(producerId, { offset, isCommit, producerEpoch })
    }
  }

  /** Moves on to the next offset that is known to be intact. */
  #reach(at: number): void {
    const { logStartOffset, manifest, path } = this.#survey
    if (at > this.#nextOffset && at <= (listedLocalStart(manifest, logStartOffset) ?? 0))
      throw new LogMarkersLostError(path, at, SET_ASIDE_FIRST)
    if (at > this.#nextOffset && (this.#unreadable.length > 0 || this.#isKnownGap(at))) {
      this.#addGap(at, false)
    } else if (
      at > this.#nextOffset &&
      manifest?.isTiered === true &&
      this.segments.at(-1)!.baseOffset > this.#nextOffset
    ) {
      this.#add(this.holes, {
        to: at,
        transactions: [],
        markersFrom: this.#nextOffset,
        isAtEnd: false,
      })
    }
    if (this.#unreadable.length > 0) this.#unreadable = []
    this.#nextOffset = at
  }

  #isKnownGap(at: number): boolean {
    return this.#knownGaps.some(({ from, to }) => from < at && this.#nextOffset < to)
  }

  /** Returns the only producers whose markers can be in a gap, if a start has examined it and no more is lost since. */
  #undecidedProducers(from: number, to: number): readonly number[] | undefined {
    const overlaps = (gap: OffsetRange): boolean => gap.from < to && from < gap.to
    if (this.#unreadable.length > 0 || this.#survey.gaps.some(overlaps)) return undefined
    const examined = this.#survey.undecided.filter(overlaps)
    return examined.length === 0 ? undefined : examined.flatMap(({ producerIds }) => producerIds)
  }

  #addGap(to: number, isAtEnd: boolean): void {
    const from = this.#nextOffset
    const [part, ...others] = this.#unreadable
    const isOneBatch =
      part?.isWholeBatch === true &&
      others.length === 0 &&
      !this.#isKnownGap(to) &&
      (!isAtEnd || to - from <= part.offsetCount)
    const isHarmless = from <= this.#survey.logStartOffset || (isOneBatch && part.isData)
    if (this.#lacksProducers && !isHarmless)
      throw new LogMarkersLostError(this.#survey.path, to, RESTORE_FIRST)
    const suspects = isAtEnd ? undefined : this.#undecidedProducers(from, to)
    const open = (isHarmless ? [] : this.#open.interrupt()).filter(
      ({ producerId }) => suspects?.includes(producerId) ?? true,
    )
    const own = isOneBatch ? open.filter(({ producerId }) => producerId === part.producerId) : []
    // After a crash the transaction indexes are incomplete, so only the corrupt marker's header shows whose it is.
    const transactions = own.length > 0 && !this.#survey.isCleanStop ? own : open
    const segment = this.segments.findLast(({ baseOffset }) => baseOffset <= from)
    // Markers follow a lost end, because a follower that still has those offsets would not fetch them again.
    const knownEnd = Math.max(from, this.#survey.expectedEndOffset)
    const offsetMax = (segment?.baseOffset ?? from) + SEGMENT_OFFSETS_MAX - transactions.length
    const markersFrom = isAtEnd && knownEnd <= offsetMax ? knownEnd : from
    if (transactions.length > 0) this.hasTransactions = true
    this.#add(this.gaps, { to, transactions, markersFrom, isAtEnd })
  }

  #add(
    list: ScannedGap[],
    fields: Pick<ScannedGap, 'to' | 'transactions' | 'markersFrom' | 'isAtEnd'>,
  ): void {
    const [from, leaderEpoch] = [this.#nextOffset, this.#leaderEpoch]
    const { manifest } = this.#survey
    // A tiered log keeps the epochs that begin in a gap, and a batch with an earlier one would make followers diverge.
    const kept = manifest?.isTiered === true && !fields.isAtEnd ? manifest.epochs : []
    const epochAt = (at: number): number =>
      Math.max(leaderEpoch, kept.findLast(({ startOffset }) => startOffset <= at)?.epoch ?? -1)
    const gap = { ...fields, from, epochAt, markers: [], laterMarkers: new Map() }
    list.push(gap)
    this.segments.findLast(({ baseOffset }) => baseOffset <= from)?.pieces.push(gap)
  }
}

/** What the header of an unreadable part says. Only a part that is one whole batch has a usable header. */
interface UnreadablePart {
  readonly isWholeBatch: boolean
  /** Whether two independent fields of the header say that the batch is not a marker. */
  readonly isData: boolean
  readonly producerId: number
  readonly offsetCount: number
}

function describeUnreadable({ batch, end, fault, position }: SegmentPart): UnreadablePart {
  const isWholeBatch =
    (fault === 'crc' || fault === 'offsets') && batch.sizeBytes === end - position
  if (!isWholeBatch) return { isWholeBatch, isData: false, producerId: -1, offsetCount: 0 }
  const isData =
    !batch.isControl &&
    (batch.isTransactional
      ? batch.baseSequence >= 0
      : batch.sizeBytes > MARKER_BYTES_MAX || !batch.hasProducerId)
  return {
    isWholeBatch,
    isData,
    producerId: batch.producerId,
    offsetCount: batch.lastOffsetDelta + 1,
  }
}

/** A marker has 78 bytes, and a few more once the cleaner has given it a delete horizon. */
const MARKER_BYTES_MAX = 96
/** An offset index stores offsets as 32-bit distances from the segment's base offset. */
const SEGMENT_OFFSETS_MAX = 0x7fffffff

const SET_ASIDE_FIRST =
  'Start the node, which sets aside the segments that local retention had deleted, and repair the partition then.'
const RESTORE_FIRST =
  'Start the node, which restores the first producer snapshot of a tiered topic from remote storage, and repair the ' +
  'partition then. If it reports that it cannot, restore the partition from another replica or a backup.'
