import { offset, type Uuid } from '@samsa/base'
import type {
  AbortedTransaction,
  ActiveProducer,
  EpochEntry,
  LogRead,
  PartitionLog,
} from '@samsa/log'
import { BatchView, records } from '@samsa/protocol'
import type { WrittenBatch } from './guarantees.ts'
import { tools } from './storage-node.ts'

/** A copy of a log's contents and state, read through its public API. */
export interface LogView {
  readonly name: string
  readonly topicId: Uuid
  readonly startOffset: number
  readonly localStartOffset: number
  readonly isTiered: boolean
  /** The leader epochs of the records that are only in remote storage. */
  readonly epochs: readonly EpochEntry[]
  readonly endOffset: number
  readonly batches: readonly WrittenBatch[]
  readonly producers: readonly ActiveProducer[]
  readonly aborted: readonly AbortedTransaction[]
  readonly lastStableOffset: number
  /** The first offset of each gap that the log reports as lost. */
  readonly lostFrom: readonly number[]
}

const READ_BYTES = 2000

/** Reads a log from start to end. Throws if a read returns an error or makes no progress. */
export async function viewOf(log: PartitionLog): Promise<LogView> {
  const { logStartOffset, logEndOffset } = log
  const batches: WrittenBatch[] = []
  let at: number = log.localLogStartOffset
  while (at < logEndOffset) {
    const got = await readAt(log, at, READ_BYTES)
    if (got.length === 0) break
    batches.push(...got)
    const { nextOffset } = got.at(-1)!
    if (nextOffset <= at) throw new Error(`${log.name}: a read at ${at} ends at ${nextOffset}`)
    at = nextOffset
  }
  return {
    name: log.name,
    topicId: log.topicId,
    startOffset: logStartOffset,
    localStartOffset: log.localLogStartOffset,
    isTiered: log.config.isTiered,
    epochs: log.tier.leaderEpochs.filter(
      ({ startOffset }) => startOffset < log.localLogStartOffset,
    ),
    endOffset: logEndOffset,
    batches,
    producers: log.activeProducers().toSorted((one, other) => one.producerId - other.producerId),
    aborted: await log.abortedTransactions(logStartOffset, logEndOffset),
    lastStableOffset: log.lastStableOffset(logEndOffset),
    lostFrom: log.tier.lostGaps().map(({ from }) => from),
  }
}

async function readAt(log: PartitionLog, at: number, maxBytes: number): Promise<WrittenBatch[]> {
  const options = { maxBytes, upTo: log.logEndOffset, minOneBatch: true }
  const got = await new Promise<LogRead>((resolve) => log.read(offset(at), options, resolve))
  const bytes = Buffer.concat(got.pieces)
  got.release()
  if (got.errorCode !== 0) {
    throw new Error(`${log.name}: a read at ${at} returned error code ${got.errorCode}`)
  }
  return batchesIn(bytes)
}

export function batchesIn(bytes: Uint8Array): WrittenBatch[] {
  const found: WrittenBatch[] = []
  const batch = new BatchView(bytes)
  for (let position = 0; position < bytes.length; position += batch.sizeBytes) {
    batch.position = position
    const { baseOffset, nextOffset, sizeBytes } = batch
    if (sizeBytes <= 0 || position + sizeBytes > bytes.length) {
      throw new Error(`invalid batch size ${sizeBytes} in a read of ${bytes.length} bytes`)
    }
    found.push({ baseOffset, nextOffset, bytes: bytes.subarray(position, position + sizeBytes) })
  }
  return found
}

/**
 * Returns a fingerprint that is equal for equivalent logs. It omits state that a log may forget: producers whose
 * batches were all deleted, and the first offset of a transaction whose first batches were deleted. It also omits
 * the coordinator epoch of a producer whose transaction markers were all deleted, which a move between log
 * directories loses.
 */
export function fingerprintOf(view: LogView): string {
  const batches = view.batches.map(({ baseOffset, nextOffset, bytes }) => [
    baseOffset,
    nextOffset,
    bytes.length,
    new BatchView(bytes).crc,
  ])
  const all = view.batches.map(({ bytes }) => new BatchView(bytes))
  const data = all.filter((one) => !one.isControl)
  const markers = all.filter((one) => one.isControl && one.recordsCount > 0)
  const marked = new Set(markers.map(({ producerId }) => producerId))
  const writers = new Set(data.map(({ producerId }) => producerId))
  const producers = view.producers
    .filter(({ producerId }) => writers.has(producerId))
    .map((producer) => ({
      ...producer,
      coordinatorEpoch: marked.has(producer.producerId) ? producer.coordinatorEpoch : undefined,
      currentTransactionFirstOffset: Math.sign(producer.currentTransactionFirstOffset),
    }))
  const aborted = view.aborted.filter(({ producerId }) => writers.has(producerId))
  return JSON.stringify({ ...view, batches, producers, aborted, lastStableOffset: undefined })
}

/**
 * Queries the log by offset, leader epoch and timestamp, and throws if a result contradicts the log contents in
 * `view`.
 */
export async function checkLookUps(log: PartitionLog, view: LogView): Promise<void> {
  for (const batch of view.batches.toReversed()) {
    const at = Math.max(batch.nextOffset - 1, view.startOffset)
    const [found] = await readAt(log, at, 1)
    if (found === undefined || Buffer.compare(found.bytes, batch.bytes) !== 0) {
      throw new Error(
        `${log.name}: a read at ${at} returned the wrong batch, at ${found?.baseOffset}`,
      )
    }
    const { leaderEpoch } = new BatchView(batch.bytes)
    if (log.epochForOffset(offset(at)) !== leaderEpoch) {
      const known = log.epochForOffset(offset(at))
      throw new Error(
        `${log.name}: the leader epoch of offset ${at} is ${known}, but its batch has ${leaderEpoch}`,
      )
    }
  }
  for (const { bytes } of view.batches.filter((_batch, index) => index % 4 === 1)) {
    await checkTime(log, view, new BatchView(bytes).maxTimestamp)
  }
}

async function checkTime(log: PartitionLog, view: LogView, timestamp: number): Promise<void> {
  const expected = firstFrom(view, timestamp)
  const found = await log.offsetForTimestamp(timestamp, log.logEndOffset)
  if (found?.offset === expected) return
  throw new Error(
    `${log.name}: timestamp ${timestamp} resolves to offset ${found?.offset}, expected ${expected}`,
  )
}

function firstFrom(view: LogView, timestamp: number): number | undefined {
  for (const { bytes } of view.batches) {
    const batch = new BatchView(bytes)
    if (batch.maxTimestamp < timestamp) continue
    for (const record of records(batch, tools.compression)) {
      if (record.timestamp >= timestamp && record.offset >= view.startOffset) return record.offset
    }
  }
  return undefined
}
