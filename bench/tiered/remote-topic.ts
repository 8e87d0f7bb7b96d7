/** A topic whose records are in the store, and a consumer that costs little because it does not decode them. */
import { type Admin, valueOf } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { OPERATION_MS_MAX, withAdmin } from '../cluster/clients.ts'
import type { ComparedBroker } from '../compare/compared-brokers.ts'
import { flushDisk } from '../loads/load-side.ts'
import { findShape } from '../loads/named-loads.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import {
  countBatches,
  encodeFetch,
  type FetchTarget,
  openFetchSocket,
} from '../saturate/fetch-load.ts'
import { addressOf } from '../saturate/options.ts'
import { buildShapeBatch } from '../saturate/payload.ts'
import { frameForPartitions, sendRepeatedly } from '../saturate/produce-load.ts'
import type { TieredPlan } from './plan.ts'

const TOPIC = 'remote'
const SHAPE = findShape('consume 1KiB p12')
const SEGMENTS_PER_PARTITION = 8
const READ_MS_MAX = 120_000

export interface RemoteTopic extends FetchTarget {
  readonly bootstrap: string
  /** The number of batches in each partition that are only in the store. */
  readonly batchesEach: number
}

/** The batches from `first` to before `end` of some partitions. */
export interface Slice {
  readonly partitions: readonly number[]
  readonly first: number
  readonly end: number
}

export interface SliceRead {
  readonly bytes: number
  /** The longest time for which the reader got no records. */
  readonly longestWaitMs: number
}

export async function createRemoteTopic(
  { bootstrap, dataDirectory }: ComparedBroker,
  { readBytes, readPartitions: partitions }: TieredPlan,
): Promise<RemoteTopic> {
  const address = addressOf(bootstrap)
  const batch = buildShapeBatch(SHAPE, 0)
  const segmentBytes = Math.max(readBytes / partitions / SEGMENTS_PER_PARTITION, 2 ** 20)
  const segmentBatches = Math.ceil(segmentBytes / batch.length)
  const batchesEach = SEGMENTS_PER_PARTITION * segmentBatches
  const topics = await BenchTopics.open(address)
  await topics
    .create(TOPIC, partitions, {
      'remote.storage.enable': 'true',
      'segment.bytes': String(segmentBatches * batch.length),
      'local.retention.bytes': '1',
    })
    .finally(() => topics.close())
  // One more batch closes the last segment.
  await sendRepeatedly(address, frameForPartitions(TOPIC, partitions, batch), batchesEach + 1)
  const batchRecords = SHAPE.recordsPerBatch
  await withAdmin(bootstrap, (admin) =>
    waitForLocalStart(admin, TOPIC, partitions, batchesEach * batchRecords),
  )
  await flushDisk(dataDirectory)
  const sizes = { partitions, batchBytes: batch.length, batchRecords, batchesEach }
  return { topic: TOPIC, bootstrap, ...sizes }
}

/** Waits until no partition has an offset below `offset` on its leader's disk. */
export async function waitForLocalStart(
  admin: Admin,
  topic: string,
  partitions: number,
  offset: number,
): Promise<void> {
  const queries = Array.from({ length: partitions }, (_, partition) => ({
    topic,
    partition,
    at: 'earliestLocal' as const,
  }))
  const hasLeft = async (): Promise<true | undefined> =>
    (await admin.listOffsets(queries)).every((one) => valueOf(one).offset >= offset) || undefined
  await eventually(`the old segments of ${topic} are only in the store`, hasLeft, OPERATION_MS_MAX)
}

/** Reads on one connection with the Java consumer's fetch sizes. Rejects on an error code or a wrong offset. */
export async function readSlice(target: RemoteTopic, slice: Slice): Promise<SliceRead> {
  const { batchBytes, batchRecords, bootstrap, topic } = target
  const offsets = new Map(slice.partitions.map((one) => [one, slice.first * batchRecords]))
  const done = Promise.withResolvers<void>()
  let [bytes, longestWaitMs, receivedMs] = [0, 0, performance.now()]
  const onPartition = (partition: number, baseOffset: number, _: number, size: number): void => {
    if (baseOffset < 0) return
    const batches = countBatches(target, partition, offsets.get(partition)!, baseOffset, size)
    const next = baseOffset + batches * batchRecords
    if (next < slice.end * batchRecords) offsets.set(partition, next)
    else offsets.delete(partition)
    bytes += batches * batchBytes
    longestWaitMs = Math.max(longestWaitMs, performance.now() - receivedMs)
    receivedMs = performance.now()
  }
  const fetchNext = (): void => {
    if (offsets.size === 0) done.resolve()
    else socket.write(encodeFetch(topic, [...offsets], 0, -1))
  }
  const handler = { onPartition, onRecordBytes: () => {}, onResponse: fetchNext }
  const socket = openFetchSocket(addressOf(bootstrap), topic, handler, done.reject)
  const message = `a reader did not finish within ${READ_MS_MAX} ms`
  const timer = setTimeout(() => done.reject(new Error(message)), READ_MS_MAX)
  try {
    fetchNext()
    await done.promise
    return { bytes, longestWaitMs }
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}

export function wholeOf({ batchesEach, partitions }: RemoteTopic): Slice {
  return {
    partitions: Array.from({ length: partitions }, (_, at) => at),
    first: 0,
    end: batchesEach,
  }
}
