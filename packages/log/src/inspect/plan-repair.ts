import type { Disk } from '@samsa/base'
import { type BatchTools, buildEndMarker, type Checksum } from '@samsa/protocol'
import { LogMarkersLostError, LogOldFormatError } from '../errors.ts'
import { LOG_SUFFIX, offsetFileName } from '../files/names.ts'
import { listedLocalStart } from '../manifest/manifest-file.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import { NO_COORDINATOR_EPOCH } from '../producer/control-marker.ts'
import {
  decideMarker,
  type InterruptedTransaction,
  type MarkerOutcome,
  OpenTransactions,
} from './lost-markers.ts'
import { readMarkerEvidence, readSnapshotAfter } from './marker-evidence.ts'
import { type SegmentPart, segmentParts } from './segment-parts.ts'
import type { PartitionSurvey } from './survey.ts'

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
  const ended = new Map<InterruptedTransaction, EndedTransaction>()
  for (const gap of scan.gaps.filter(({ transactions }) => transactions.length > 0)) {
    const evidence = await readMarkerEvidence(disk, tools.checksum, survey, gap)
    for (const transaction of gap.transactions.filter((it) => !ended.has(it))) {
      const outcome = decideMarker(transaction, gap, evidence)
      if (outcome === undefined) continue
      const { firstOffset, producerEpoch, producerId, timestamp } = transaction
      ended.set(transaction, { producerId, firstOffset, outcome })
      if (outcome === 'unknown' && isAbortedLater(survey, scan.gaps, gap, transaction)) continue
      const baseOffset = gap.markersFrom + gap.markers.length
      if (baseOffset >= gap.to && !gap.isAtEnd) throw new LogMarkersLostError(survey.path, gap.to)
      const fields = { baseOffset, producerId, producerEpoch, leaderEpoch: gap.leaderEpoch }
      const type = outcome === 'commit' ? 'commit' : 'abort'
      gap.markers.push(buildEndMarker(tools, type, NO_COORDINATOR_EPOCH, timestamp, fields))
    }
  }
  const { faults, gaps, segments } = scan
  return { segments, faults, gaps, transactions: [...ended.values()] }
}

/**
 * Whether a tiered log should leave an abort to the producer's next marker. Remote storage may have the gap's original
 * batches, which replace a marker in it once local retention has passed. The later marker would then abort nothing.
 */
function isAbortedLater(
  { manifest }: PartitionSurvey,
  gaps: readonly OffsetRange[],
  gap: OffsetRange,
  { nextMarker }: InterruptedTransaction,
): boolean {
  if (manifest?.isTiered !== true || nextMarker?.isCommit !== false) return false
  return !gaps.some(({ from }) => from > gap.from && from < nextMarker.nextOffset)
}

/** Splits a log into valid batches and gaps. Offsets that compaction has removed are not a gap. */
class RepairScan {
  readonly segments: SegmentPlan[] = []
  readonly gaps: (Gap & { readonly leaderEpoch: number; readonly isAtEnd: boolean })[] = []
  faults = 0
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
    if (manifest !== undefined && manifest.isTiered !== true) return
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
    // Without a manifest, only the checkpoints show that records precede the first segment.
    else this.#lacksProducers = manifest !== undefined || this.#survey.recoveryPoint > 0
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
    this.#open.take(batch)
    this.#nextOffset = batch.nextOffset
    this.#leaderEpoch = batch.leaderEpoch
    const last = plan.pieces.at(-1)
    if (last !== undefined && 'end' in last && last.end === position) last.end = end
    else plan.pieces.push({ position, end })
  }

  /** Moves on to the next offset that is known to be intact. */
  #reach(at: number): void {
    if (at > this.#nextOffset && (this.#unreadable.length > 0 || this.#isKnownGap(at))) {
      this.#addGap(at, false)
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
    const leaderEpoch = this.#leaderEpoch
    const gap = { from, to, transactions, markersFrom, markers: [], leaderEpoch, isAtEnd }
    this.gaps.push(gap)
    segment?.pieces.push(gap)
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

const RESTORE_FIRST =
  'Start the node, which restores the first producer snapshot of a tiered topic from remote storage, and repair the ' +
  'partition then. If it reports that it cannot, restore the partition from another replica or a backup.'
