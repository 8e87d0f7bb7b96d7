/**
 * Chooses the transactions of a cut, which is a backup or a point in time. An exactly-once application has the same
 * totals after a restore only if these hold:
 *
 * 1. A transaction is included whole, with its offset commits, or not at all. So are its producer's earlier ones.
 * 2. If an included transaction has consumed another one's records, that is included too.
 *
 * The cut starts with every transaction that has a marker before it, and only grows. All that the rules add had
 * committed before such a marker was written, so its records existed at the cut.
 *
 * Kafka has no ID for a transaction. With a producer's markers sorted by epoch and time, a transaction ends between two
 * of them if one of these is true:
 *
 * | Evidence | Why |
 * | --- | --- |
 * | The epochs differ. | Since Kafka 4.0 (KIP-890) each transaction has its own epoch, and no other rule is needed. |
 * | The producer committed offsets in between. | It cannot do so until all earlier markers are written. |
 * | The producer wrote to one partition only. | |
 * | The producer commits no offsets, and pauses for `searchMsMax`. | Only a failover delays a marker so long. |
 *
 * Without evidence the longest pause is taken, and the producer is reported.
 */
import { partitionNameOf } from '@samsa/base'
import type { ReplayedOffsets } from './group-offsets.ts'
import { type CommitMarker, include, type TransactionPart } from './transaction-parts.ts'

/** How far the brokers' clocks may differ. */
const CLOCK_SKEW_MS_MAX = 20

type CommittedPart = TransactionPart & { readonly marker: CommitMarker }

export interface ChoiceOptions {
  readonly groupOffsets: ReplayedOffsets
  /** How much later than a required marker the end of its transaction is searched. */
  readonly searchMsMax: number
  /** Whether every transaction that has a marker among the parts has all of them there, or `lacksMarker`. */
  readonly hasAllMarkers: boolean
}

export interface Doubts {
  /** The producers whose last included transaction may be incomplete. */
  readonly producerIds: ReadonlySet<number>
  /** The groups whose offsets may not match the included transactions. */
  readonly groupIds: ReadonlySet<string>
}

/** Sets `isIncluded` in the parts, and replays their offset commits. */
export function chooseTransactions(
  parts: readonly TransactionPart[],
  options: ChoiceOptions,
): Doubts {
  const { groupOffsets } = options
  const producers = new Map<number, ProducerHistory>()
  for (const [producerId, own] of Map.groupBy(parts, (it) => it.producerId))
    producers.set(producerId, new ProducerHistory(own, options))
  for (const producer of producers.values()) producer.includeDue()

  const byPartition = Map.groupBy(parts, (it) => it.partitionName)
  const groupIds = new Set<string>()
  for (let hasGrown = true; hasGrown;) {
    hasGrown = false
    groupIds.clear()
    for (const commit of groupOffsets.commits) {
      const { value, markerMs, groupId } = commit
      if (value === null || markerMs === undefined) continue
      for (const part of byPartition.get(partitionNameOf(commit)) ?? []) {
        if (part.isIncluded || part.firstOffset >= value[1]) continue
        // A later marker means that the group reads uncommitted records, or that a clock is wrong.
        if (!isCommitted(part) || part.marker.timeMs > markerMs) groupIds.add(groupId)
        else {
          producers.get(part.producerId)!.includeThrough(part)
          hasGrown = true
        }
      }
    }
  }
  const producerIds = new Set(producers.keys().filter((it) => !producers.get(it)!.isCertain))
  return { producerIds, groupIds: groupIds.union(new Set(groupOffsets.groupsOf(producerIds))) }
}

const isCommitted = (part: TransactionPart): part is CommittedPart => part.marker !== undefined

class ProducerHistory {
  /** Whether the included parts are known to end with a whole transaction. */
  isCertain = true
  readonly #options: ChoiceOptions
  readonly #all: readonly TransactionPart[]
  readonly #committed: readonly CommittedPart[]

  constructor(parts: readonly TransactionPart[], options: ChoiceOptions) {
    this.#options = options
    this.#all = parts
    this.#committed = parts
      .filter(isCommitted)
      .sort(
        ({ marker: one }, { marker: other }) =>
          one.epoch - other.epoch || one.timeMs - other.timeMs,
      )
  }

  includeDue(): void {
    const last = this.#committed.findLast(({ marker }) => marker.isDue)
    if (last !== undefined) this.includeThrough(last)
  }

  /** Includes the part's transaction, and all earlier ones. */
  includeThrough(last: CommittedPart): void {
    const required = this.#committed.indexOf(last) + 1
    const end = this.#findEnd(required)
    const count = end ?? this.#guessEnd(required)
    this.isCertain = end !== undefined
    // In doubt, repeating work is better than skipping it.
    for (const [index, part] of this.#committed.slice(0, count).entries())
      if (this.isCertain || index < required || !part.isProgress)
        include(part, this.#options.groupOffsets)
    this.#includeUnmarked(this.#committed[count - 1]!.marker)
  }

  /** A part without its marker belongs to the last included transaction, or to an earlier one, if its epoch is lower. */
  #includeUnmarked(marker: CommitMarker): void {
    for (const part of this.#all.filter((it) => it.lacksMarker && !it.isIncluded)) {
      if (part.epoch! < marker.epoch) {
        part.marker = marker
        include(part, this.#options.groupOffsets)
      } else if (part.epoch === marker.epoch && this.#sharesEpochs()) this.isCertain = false
    }
  }

  /** Whether the producer's transactions may share an epoch, as before Kafka 4.0. */
  #sharesEpochs(): boolean {
    return !this.#committed.some(({ epoch, marker }) => epoch !== undefined && epoch < marker.epoch)
  }

  /** Returns the number of parts up to the end of a transaction, which is at least `required`. */
  #findEnd(required: number): number | undefined {
    const parts = this.#committed
    const { epoch } = parts[required - 1]!.marker
    const epochEnd = parts.findLastIndex(({ marker }) => marker.epoch === epoch) + 1
    const hasOwnEpoch = parts.some((it) => it.marker.epoch === epoch && (it.epoch ?? epoch) < epoch)
    if (hasOwnEpoch || required === epochEnd) return epochEnd
    if (new Set(this.#all.map((it) => it.partitionName)).size === 1) return required
    const commitsOffsets = this.#all.some(({ offsets }) => offsets !== undefined)
    return this.#listCandidates(required).find((count) => {
      if (count === parts.length)
        return this.#options.hasAllMarkers || this.#isOneTransaction(required)
      const [lastMs, nextMs] = [parts[count - 1]!.marker.timeMs, parts[count]!.marker.timeMs]
      if (count === epochEnd) return true
      if (!commitsOffsets) return nextMs - lastMs > this.#options.searchMsMax
      return this.#all.some(
        ({ offsets }) =>
          offsets !== undefined &&
          lastMs + CLOCK_SKEW_MS_MAX <= offsets.timeMs &&
          offsets.timeMs <= nextMs,
      )
    })
  }

  /** Whether the parts after the required ones are the rest of their transaction, because no new one has committed offsets. */
  #isOneTransaction(required: number): boolean {
    const { timeMs } = this.#committed[required - 1]!.marker
    const rest = this.#committed.slice(required - 1)
    return (
      this.#committed.some(({ offsets }) => offsets !== undefined) &&
      this.#all.every(({ offsets }) => offsets === undefined || offsets.timeMs <= timeMs) &&
      new Set(rest.map((it) => it.partitionName)).size === rest.length
    )
  }

  /** The markers of one transaction are usually written within milliseconds. */
  #guessEnd(required: number): number {
    const pauseAfter = (count: number): number =>
      (this.#committed[count]?.marker.timeMs ?? Infinity) -
      this.#committed[count - 1]!.marker.timeMs
    const candidates = this.#listCandidates(required)
    const longestMs = candidates.reduce((most, count) => Math.max(most, pauseAfter(count)), 0)
    return candidates.find((count) => pauseAfter(count) >= longestMs / 2)!
  }

  #listCandidates(required: number): number[] {
    const untilMs = this.#committed[required - 1]!.marker.timeMs + this.#options.searchMsMax
    const counts = [required]
    const seen = new Set([this.#committed[required - 1]!.partitionName])
    for (const { marker, partitionName } of this.#committed.slice(required)) {
      // A second marker in a partition is of a later transaction, which a point in time must not include.
      if (marker.timeMs > untilMs || (this.#options.hasAllMarkers && seen.has(partitionName))) break
      seen.add(partitionName)
      counts.push(counts.at(-1)! + 1)
    }
    return counts
  }
}
