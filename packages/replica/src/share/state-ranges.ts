import { assert } from '@samsa/base'
import type { UnfinishedRange } from '@samsa/protocol'
import type { StateBatch } from './share-services.ts'

/** The delivery states of a record, with the codes that the share coordinator stores. */
export const AVAILABLE = 0
export const ACQUIRED = 1
export const ACKNOWLEDGED = 2
/** The record waits to be written to the group's dead-letter topic. */
export const ARCHIVING = 3
export const ARCHIVED = 4

/** The acquisition lock on the records that one request acquired or renewed in one partition. */
export interface Lock {
  readonly memberId: string
  readonly expiresMs: number
  /** How many records were delivered together. */
  recordCount: number
}

/** The lock on records that a member of an earlier leader may hold (`leader-grace.ts`). No member has this ID. */
export const UNCLAIMED: Lock = { memberId: '', expiresMs: Infinity, recordCount: 0 }

/** Consecutive offsets that agree in everything that a share partition knows about them. */
export interface StateRange {
  firstOffset: number
  lastOffset: number
  state: number
  deliveryCount: number
  /** Set exactly if the records are acquired. */
  lock: Lock | undefined
  /** How many records were in the last delivery of available records; 0 if that is unknown. */
  lastDeliverySize: number
  /** Whether acquired records are in a batch from which compaction has removed some. */
  isPartlyCompacted: boolean
  /** Whether archiving records were rejected by a consumer. Otherwise they have reached the delivery limit. */
  isRejected: boolean
  /** Whether the range has changed since it was last sent to the share coordinator. */
  isChanged: boolean
}

export const sizeOf = (range: Pick<StateRange, 'firstOffset' | 'lastOffset'>): number =>
  range.lastOffset - range.firstOffset + 1

const isComplete = ({ state }: StateRange): boolean => state === ACKNOWLEDGED || state === ARCHIVED

/**
 * The states of a share partition's records, as offset ranges that ignore batch boundaries.
 *
 * The ranges cover `startOffset` up to `endOffset` without holes. All records below the start offset are complete
 * (acknowledged or archived), and all from the end offset on are available and have never been delivered. A caller
 * changes ranges that `isolate` returns, and then calls `normalize`.
 */
export class StateRanges {
  startOffset: number
  endOffset: number
  /** The end of the highest batch with acquired records. It is above `endOffset` if `record_limit` has split the batch. */
  batchEndOffset: number
  /** The lowest available offset, as of the last `normalize`. */
  nextOffset: number
  /** The number of complete offsets above the start offset, as of the last `normalize`. */
  completeCount = 0
  /** The number of offsets under the lock `UNCLAIMED`, as of the last `normalize`. */
  unclaimedCount = 0
  /** Whether all complete neighbours are joined, which keeps the ranges few if no lock limit bounds the complete ones. */
  joinsComplete = false
  readonly all: StateRange[] = []
  /** Called for the records that are archived, except for transaction markers and aborted records. */
  onUnfinished: ((range: UnfinishedRange) => void) | undefined
  onAccepted: ((count: number) => void) | undefined

  /** Offsets between the stored ranges were acquired under an earlier leader or never, so they are available. */
  constructor(startOffset: number, stored: readonly StateBatch[]) {
    this.startOffset = startOffset
    this.endOffset = startOffset
    this.batchEndOffset = startOffset
    this.nextOffset = startOffset
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stored) {
      const isKept = deliveryState >= ACKNOWLEDGED && deliveryState <= ARCHIVED
      for (const range of this.isolate(firstOffset, lastOffset)) {
        range.state = isKept ? deliveryState : AVAILABLE
        range.deliveryCount = deliveryCount
      }
    }
    this.normalize()
  }

  /** `completeCount` as it is stored, in 32 bits. */
  get deliveryCompleteCount(): number {
    return Math.min(this.completeCount, 2 ** 31 - 1)
  }

  /** Returns the index of the range that has the offset; 0 below the first range, and the count above the last. */
  indexOf(offset: number): number {
    let [low, high] = [0, this.all.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.all[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Splits or adds ranges, and returns those that cover exactly these offsets, as far as they are not below the start. */
  isolate(firstOffset: number, lastOffset: number): StateRange[] {
    const first = Math.max(firstOffset, this.startOffset)
    if (lastOffset < first) return []
    if (lastOffset >= this.endOffset) {
      this.all.push(neverDelivered(this.endOffset, lastOffset))
      this.endOffset = lastOffset + 1
    }
    const from = this.#splitBefore(first)
    return this.all.slice(from, this.#splitBefore(lastOffset + 1))
  }

  /** Returns the index of the range that begins at the offset. */
  #splitBefore(offset: number): number {
    const index = this.indexOf(offset)
    const range = this.all[index]
    if (range === undefined || range.firstOffset === offset) return index
    this.all.splice(index + 1, 0, { ...range, firstOffset: offset })
    range.lastOffset = offset - 1
    return index + 1
  }

  /** Advances the start offset past complete records, and joins neighbours that no longer differ. */
  normalize(): void {
    const { all } = this
    let kept = 0
    let expected = this.startOffset
    this.nextOffset = this.endOffset
    this.completeCount = 0
    this.unclaimedCount = 0
    for (const range of all) {
      assert(range.firstOffset === expected, 'the ranges of a share partition must have no holes')
      expected = range.lastOffset + 1
      if (kept === 0 && isComplete(range)) {
        this.startOffset = expected
        continue
      }
      if (isComplete(range)) this.completeCount += sizeOf(range)
      if (range.lock === UNCLAIMED) this.unclaimedCount += sizeOf(range)
      if (range.state === AVAILABLE) this.nextOffset = Math.min(this.nextOffset, range.firstOffset)
      const previous = kept === 0 ? undefined : all[kept - 1]!
      if (previous !== undefined && areAlike(previous, range)) {
        previous.lastOffset = range.lastOffset
        previous.isChanged ||= range.isChanged
      } else if (this.joinsComplete && previous && isComplete(previous) && isComplete(range)) {
        joinComplete(previous, range)
      } else all[kept++] = range
    }
    all.length = kept
  }
}

/**
 * A share coordinator, also Apache Kafka's, keeps the higher delivery count and then the higher state of each offset. So
 * with the higher of both, the joined range replaces all of its stored parts.
 */
function joinComplete(previous: StateRange, range: StateRange): void {
  previous.lastOffset = range.lastOffset
  previous.state = Math.max(previous.state, range.state)
  previous.deliveryCount = Math.max(previous.deliveryCount, range.deliveryCount)
  previous.isChanged = true
}

function neverDelivered(firstOffset: number, lastOffset: number): StateRange {
  return {
    firstOffset,
    lastOffset,
    state: AVAILABLE,
    deliveryCount: 0,
    lock: undefined,
    lastDeliverySize: 0,
    isPartlyCompacted: false,
    isRejected: false,
    isChanged: false,
  }
}

function areAlike(one: StateRange, other: StateRange): boolean {
  return (
    one.state === other.state &&
    one.deliveryCount === other.deliveryCount &&
    one.lock === other.lock &&
    one.lastDeliverySize === other.lastDeliverySize &&
    one.isPartlyCompacted === other.isPartlyCompacted &&
    one.isRejected === other.isRejected
  )
}
