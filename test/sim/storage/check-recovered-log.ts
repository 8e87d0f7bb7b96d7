import { offset, producerId as asProducerId, ZERO_UUID } from '@samsa/base'
import { type BatchRecord, BatchView, records } from '@samsa/protocol'
import type { LogView } from './log-view.ts'
import { guaranteedBatches, type TopicGuarantees, type WrittenBatch } from './guarantees.ts'
import { tools } from './storage-node.ts'
import { checkTransactions, isCommittedIn, transactionsOf } from './transaction-rules.ts'

/** Checks a topic's log after a crash against what was acknowledged and flushed before it. Throws on any violation. */
export function checkRecoveredLog(
  topic: TopicGuarantees,
  local: LogView | undefined,
  hasLostPower: boolean,
): void {
  const promised = guaranteedBatches(topic, hasLostPower)
  if (local === undefined) {
    if (promised.length === 0 || topic.isBeingRemoved) return
    throw new Error(`${topic.name} is missing`)
  }
  const view = withRemoteBatches(topic, local)
  if (view.topicId !== ZERO_UUID && view.topicId !== topic.topicId) {
    throw new Error(`${topic.name} has the ID of a topic that was removed`)
  }
  const { startOffset } = view
  if (startOffset < topic.deletedTo || startOffset > topic.startMax) {
    const bounds = `${topic.deletedTo} to ${topic.startMax}`
    throw new Error(`${view.name} starts at ${startOffset}, expected ${bounds}`)
  }
  const left = promised.filter(({ nextOffset }) => nextOffset > startOffset)
  if (topic.isCompacted) checkCompactedRecords(topic, view, left)
  else {
    checkBatches(topic, view, left)
    // Allow offset gaps only after a power loss, which can drop the end of a segment and keep the next segment.
    if (!hasLostPower) checkNoGaps(view)
  }
  checkProducers(view, left)
  checkTransactions(view, topic.isCompacted)
}

/**
 * Adds the batches that a tiered log claims to be in remote storage, so that the other checks cover its whole range.
 * Throws if they were never copied, or if the log has lost their leader epochs.
 */
function withRemoteBatches({ remote }: TopicGuarantees, view: LogView): LogView {
  const { name, startOffset, localStartOffset } = view
  if (startOffset === localStartOffset) return view
  const batches = remote.filter(
    (it) => it.nextOffset > startOffset && it.baseOffset < localStartOffset,
  )
  const tier = { ...view, batches, endOffset: localStartOffset }
  checkNoGaps({ ...tier, name: `the remote storage of ${name}` })
  for (const { bytes, nextOffset } of batches) {
    const known = view.epochs.findLast((entry) => entry.startOffset < nextOffset)?.epoch
    if (known === new BatchView(bytes).leaderEpoch) continue
    throw new Error(
      `${name} has the wrong leader epoch, ${known}, for remote offset ${nextOffset - 1}`,
    )
  }
  const aborted = transactionsOf(tier).aborted.map(({ producerId, firstOffset, lastOffset }) => ({
    producerId: asProducerId(producerId),
    firstOffset: offset(firstOffset),
    lastOffset: offset(lastOffset),
    lastStableOffset: offset(lastOffset),
  }))
  return { ...view, batches: [...batches, ...view.batches], aborted: [...aborted, ...view.aborted] }
}

function checkBatches(
  topic: TopicGuarantees,
  view: LogView,
  promised: readonly WrittenBatch[],
): void {
  for (const batch of view.batches) {
    if (topic.attempted.some((attempt) => isSame(attempt, batch))) continue
    throw new Error(`${view.name}: the batch at ${batch.baseOffset} was never written`)
  }
  const found = new Map(view.batches.map((batch) => [batch.baseOffset, batch]))
  for (const batch of promised) {
    const there = found.get(batch.baseOffset)
    if (there !== undefined && isSame(there, batch)) continue
    const { startOffset, endOffset } = view
    throw new Error(
      `${view.name} has lost the batch at ${batch.baseOffset}; the log spans ${startOffset} to ${endOffset}`,
    )
  }
}

/** Checks that there is no offset gap between two batches or after the last one. */
function checkNoGaps({ name, startOffset, endOffset, batches }: LogView): void {
  let at = Math.min(startOffset, batches[0]?.baseOffset ?? startOffset)
  for (const { baseOffset, nextOffset } of [...batches, { baseOffset: endOffset, nextOffset: 0 }]) {
    if (baseOffset !== at) throw new Error(`${name} has a gap from ${at} to ${baseOffset}`)
    at = nextOffset
  }
}

const isSame = (one: WrittenBatch, other: WrittenBatch): boolean =>
  one.baseOffset === other.baseOffset && Buffer.compare(one.bytes, other.bytes) === 0

/** Checks a compacted log: every record is as it was written, and each key has its latest record. */
function checkCompactedRecords(
  topic: TopicGuarantees,
  view: LogView,
  promised: readonly WrittenBatch[],
): void {
  const written = new Set(topic.attempted.flatMap(recordsIn).map(textOf))
  const found = view.batches.flatMap(recordsIn)
  for (const record of found) {
    if (written.has(textOf(record))) continue
    throw new Error(`${view.name}: the record at ${record.offset} was never written`)
  }
  const counting = view.batches.filter(isCommittedIn(view)).flatMap(recordsIn)
  const newest = new Map(counting.map((record) => [keyOf(record), record.offset]))
  for (const record of promised.filter(isPlain).flatMap(recordsIn)) {
    if (record.offset < view.startOffset) continue
    if ((newest.get(keyOf(record)) ?? -1) >= record.offset) continue
    throw new Error(`${view.name} has lost key ${keyOf(record)} at offset ${record.offset}`)
  }
}

/**
 * Whether a batch is non-transactional. Transactional records may have been aborted, in which case compaction may
 * remove them.
 */
const isPlain = ({ bytes }: WrittenBatch): boolean => !new BatchView(bytes).isTransactional

function recordsIn({ bytes }: WrittenBatch): BatchRecord[] {
  const batch = new BatchView(bytes)
  return batch.isControl ? [] : [...records(batch, tools.compression)]
}

const keyOf = ({ key }: BatchRecord): string => Buffer.from(key ?? []).toString()

function textOf(record: BatchRecord): string {
  const value = record.value === null ? null : Buffer.from(record.value).toString('base64')
  return `${record.offset} ${record.timestamp} ${keyOf(record)} ${value}`
}

/**
 * Checks the log's last sequence number for each producer that has batches in the log, or had some before
 * compaction.
 */
function checkProducers(view: LogView, promised: readonly WrittenBatch[]): void {
  const known = new Map(view.producers.map((one) => [one.producerId as number, one.lastSequence]))
  for (const [producerId, sequence] of lastSequences(view.batches)) {
    if (known.get(producerId) === sequence) continue
    const mismatch = `has last sequence ${known.get(producerId)}, but the log has ${sequence}`
    throw new Error(`${view.name}: producer ${producerId} ${mismatch}`)
  }
  for (const [producerId, sequence] of lastSequences(promised)) {
    if ((known.get(producerId) ?? -1) >= sequence) continue
    const mismatch = `has last sequence ${known.get(producerId)}, but ${sequence} was acknowledged`
    throw new Error(`${view.name}: producer ${producerId} ${mismatch}`)
  }
}

function lastSequences(batches: readonly WrittenBatch[]): ReadonlyMap<number, number> {
  const last = new Map<number, number>()
  for (const { bytes } of batches) {
    const batch = new BatchView(bytes)
    if (batch.lastSequence >= 0 && !batch.isControl) last.set(batch.producerId, batch.lastSequence)
  }
  return last
}
