import { leaderEpoch } from '@samsa/base'
import type { AppendOrigin, AppendOutcome, PartitionLog } from '@samsa/log'
import { BatchView, buildBatch, buildEndMarker } from '@samsa/protocol'
import type { TopicGuarantees, WrittenBatch } from './guarantees.ts'
import { tools } from './storage-node.ts'

export interface BatchOptions {
  /** Number of records in the batch; 1 by default. */
  readonly count?: number
  /** Size of each record value in bytes; 60 by default. */
  readonly valueBytes?: number
  /** Which test producer writes the batch; 1 by default. 0 means a non-idempotent producer. */
  readonly producer?: number
  readonly isTransactional?: boolean
  readonly codec?: number
  readonly timestamp?: number
  /** Key of the first record; the following records get consecutive keys. No keys by default. */
  readonly key?: number
  /** Whether the batch's records are tombstones, with null values. */
  readonly isTombstone?: boolean
}

/** The base offset and base sequence of a batch. */
export interface BatchPosition {
  readonly baseOffset: number
  readonly baseSequence: number
}

/** Returns a producer ID that changes when the topic is recreated under the same name. */
export function producerIdOf(topic: TopicGuarantees, producer: number): number {
  return producer === 0 ? -1 : topic.generation * 100 + producer
}

/** Returns the offset and sequence for a producer's next batch at the end of the log. */
export function nextPosition(
  topic: TopicGuarantees,
  log: PartitionLog,
  producer: number,
): BatchPosition {
  const producerId = producerIdOf(topic, producer)
  const known = log.activeProducers().find((one) => one.producerId === producerId)
  return { baseOffset: log.logEndOffset, baseSequence: (known?.lastSequence ?? -1) + 1 }
}

/** Builds a batch with exactly the bytes that the log will store. */
export function batchAt(
  topic: TopicGuarantees,
  { baseOffset, baseSequence }: BatchPosition,
  options: BatchOptions,
): WrittenBatch {
  const { count = 1, producer = 1, isTransactional, codec, key } = options
  const producerId = producerIdOf(topic, producer)
  const isIdempotent = producer > 0
  const fields = {
    baseOffset,
    leaderEpoch: topic.leaderEpoch,
    codec,
    isTransactional,
    ...(isIdempotent ? { producerId, producerEpoch: 0, baseSequence } : {}),
  }
  const records = Array.from({ length: count }, (_, index) => ({
    key: key === undefined ? null : Buffer.from(`key-${key + index}`),
    value: options.isTombstone === true ? null : valueOf(topic, index, options.valueBytes ?? 60),
    timestamp: options.timestamp ?? 1000,
  }))
  return writtenBatch(buildBatch(tools, fields, records))
}

/** Returns a record value that is unique within the topic. */
function valueOf(topic: TopicGuarantees, index: number, bytes: number): Uint8Array {
  const serial = topic.attempted.length
  const text = `${topic.name} ${topic.generation} ${serial} ${index} `
  return Buffer.from(text.padEnd(bytes, String(serial)))
}

/** Builds the marker that commits or aborts a producer's transaction. */
export function markerAt(
  topic: TopicGuarantees,
  baseOffset: number,
  producer: number,
  outcome: 'commit' | 'abort',
  timestamp: number,
): WrittenBatch {
  const producerId = producerIdOf(topic, producer)
  const { leaderEpoch: epoch } = topic
  const fields = { baseOffset, leaderEpoch: epoch, producerId, producerEpoch: 0 }
  return writtenBatch(buildEndMarker(tools, outcome, 0, timestamp, fields))
}

function writtenBatch(bytes: Uint8Array): WrittenBatch {
  const { baseOffset, nextOffset } = new BatchView(bytes)
  return { baseOffset, nextOffset, bytes: Uint8Array.from(bytes) }
}

/** Appends a copy of the batch, because the log modifies the bytes in place. */
export function appendTo(
  log: PartitionLog,
  { bytes }: WrittenBatch,
  origin: AppendOrigin = 'client',
): Promise<AppendOutcome> {
  const epoch = leaderEpoch(new BatchView(bytes).leaderEpoch)
  const entry = { origin, leaderEpoch: epoch, bytes: Uint8Array.from(bytes) } as const
  return new Promise((resolve) => log.append(entry, resolve))
}
