/**
 * A partition cannot recognize the retries of producers that it has evicted, so it refuses every batch that could be one.
 * What it must remember for that is stored as two more producer entries (docs/formats/producer-snapshot.md). They are
 * therefore in the same snapshots that lack the evicted ones, and expire when the last of those would have.
 *
 * Timestamps cannot tell a retry from a new batch, because KafkaJS sets them again for each attempt.
 */
import { offset, type ProducerId, producerId } from '@samsa/base'
import type { SummaryFields } from '@samsa/protocol'
import { ProducerEntry } from './producer-entry.ts'

/** The bounds of all producers that a partition has evicted. */
export interface EvictedProducers {
  readonly idMin: number
  readonly idMax: number
  readonly epochMax: number
  readonly baseSequenceMax: number
  readonly lastTimestamp: number
}

/** No batch has these producer IDs. */
const ID_MIN_ENTRY: ProducerId = producerId(-2)
const ID_MAX_ENTRY: ProducerId = producerId(-3)
/** An ID is split over two fields of 32 bits, because Apache Kafka acts on the values of the wider ones. */
const ID_SPLIT = 2 ** 31

export const isBoundsEntry = ({ producerId }: ProducerEntry): boolean =>
  producerId === ID_MIN_ENTRY || producerId === ID_MAX_ENTRY

/** Whether the producer has a batch that it could retry after an eviction. */
export function canRetry(entry: ProducerEntry): boolean {
  // A transactional batch can only repeat one of an open transaction, whose entry is never evicted.
  const isTransactional = entry.coordinatorEpoch >= 0
  return !isTransactional && !isBoundsEntry(entry) && entry.batches.length > 0
}

export function getBounds(entry: ProducerEntry): EvictedProducers | undefined {
  if (!canRetry(entry)) return undefined
  return {
    idMin: entry.producerId,
    idMax: entry.producerId,
    epochMax: entry.producerEpoch,
    baseSequenceMax: entry.maxBaseSequence,
    lastTimestamp: entry.lastTimestamp,
  }
}

export function mergeBounds(one: EvictedProducers, other: EvictedProducers): EvictedProducers {
  return {
    idMin: Math.min(one.idMin, other.idMin),
    idMax: Math.max(one.idMax, other.idMax),
    epochMax: Math.max(one.epochMax, other.epochMax),
    baseSequenceMax: Math.max(one.baseSequenceMax, other.baseSequenceMax),
    lastTimestamp: Math.max(one.lastTimestamp, other.lastTimestamp),
  }
}

export function encodeBounds(evicted: EvictedProducers): ProducerEntry[] {
  const encode = (entryId: ProducerId, id: number): ProducerEntry => {
    const entry = new ProducerEntry(entryId)
    entry.producerEpoch = evicted.epochMax
    entry.coordinatorEpoch = Math.floor(id / ID_SPLIT)
    entry.lastTimestamp = evicted.lastTimestamp
    entry.addBatch(evicted.baseSequenceMax, offset(0), id % ID_SPLIT, evicted.lastTimestamp)
    return entry
  }
  return [encode(ID_MIN_ENTRY, evicted.idMin), encode(ID_MAX_ENTRY, evicted.idMax)]
}

export function decodeBounds(entries: readonly ProducerEntry[]): EvictedProducers | undefined {
  const [lowest, highest] = [ID_MIN_ENTRY, ID_MAX_ENTRY].map((id) =>
    entries.find((it) => it.producerId === id && it.batches.length > 0),
  )
  if (lowest === undefined || highest === undefined) return undefined
  return {
    idMin: lowest.coordinatorEpoch * ID_SPLIT + lowest.lastOffsetDelta,
    idMax: highest.coordinatorEpoch * ID_SPLIT + highest.lastOffsetDelta,
    epochMax: highest.producerEpoch,
    baseSequenceMax: highest.lastSequence,
    lastTimestamp: highest.lastTimestamp,
  }
}

/** Whether a batch may already be in the log, although its producer's entry does not show it. */
export function mayBeRetry(
  evicted: EvictedProducers,
  batch: SummaryFields,
  entry: ProducerEntry | undefined,
): boolean {
  const isWithinBounds =
    !batch.isTransactional &&
    batch.producerId >= evicted.idMin &&
    batch.producerId <= evicted.idMax &&
    batch.producerEpoch <= evicted.epochMax &&
    batch.baseSequence <= evicted.baseSequenceMax
  if (!isWithinBounds || entry === undefined) return isWithinBounds
  // A follower that evicts a producer between two of its batches has a new entry that lacks the first.
  return (
    batch.producerEpoch === entry.producerEpoch &&
    batch.baseSequence <= entry.lastSequence &&
    entry.findDuplicate(batch) === undefined
  )
}
