/** The batches of these loads have no producer ID, so a broker accepts the same requests any number of times. */
import { isDeepStrictEqual } from 'node:util'
import type { Figures } from '../runner/results.ts'
import { sum } from '../runner/statistics.ts'
import { callAtFixedRate } from './call-at-fixed-rate.ts'
import {
  addAcknowledged,
  type OpenProducers,
  prepareClients,
  type Producers,
} from './client-load.ts'
import { inChunks, openAdmin, range, type Servers } from './clients.ts'
import { EndToEndLoad } from './end-to-end-load.ts'
import { FetchLoad } from './fetch-load.ts'
import {
  type LoadedTopic,
  type LoadGenerator,
  type LoadTiming,
  measureLoads,
} from './measure-loads.ts'
import { buildShapeBatch } from './payload.ts'
import { PRODUCE_VERSION, produceFrame, ProduceLoad } from './produce-load.ts'
import type { WorkloadShape } from './shapes.ts'
import { readEndOffsets, whenInSync } from './topics.ts'

/** Apache Kafka and the load generator sustain this rate on two shared cores. */
const END_TO_END_BATCHES_PER_SECOND = 2000

/** Finds the leaders of a topic. Its admin client uses the same listener as the load. */
export async function locateTopic(
  { bootstrap, listener, pids }: Servers,
  name: string,
): Promise<LoadedTopic> {
  const admin = openAdmin(listener ?? bootstrap)
  const topic = await whenInSync(admin, name)
  const { brokers } = await admin.describeCluster()
  const leaders = [...Map.groupBy(topic.partitions, ({ leaderId }) => leaderId)].map(
    ([id, led]) => ({
      address: listener ?? brokers.find(({ nodeId }) => nodeId === id)!,
      partitions: led.map(({ partition }) => partition),
    }),
  )
  return { topic, leaders, pids, admin }
}

/**
 * Measures a workload on a topic, which for a consumer must be filled with the shape's first batch. Bytes count once,
 * regardless of the replication factor. Rejects if a request fails, or unless the logs grow by the acknowledged records.
 */
export async function runShape(
  shape: WorkloadShape,
  target: LoadedTopic,
  timing: LoadTiming,
): Promise<Figures> {
  const { admin, leaders, topic } = target
  const readEnds = async (): Promise<number[]> =>
    admin === undefined
      ? range(shape.partitions).fill(0)
      : readEndOffsets(admin, [topic.name], shape.partitions)
  const offsets = await readEnds()
  const batch = buildShapeBatch(shape, 0)
  const fetched = {
    topic: topic.name,
    partitions: shape.partitions,
    batchBytes: batch.length,
    batchRecords: shape.recordsPerBatch,
  }
  const { address } = leaders[0]!
  if (shape.kind === 'consume')
    return measureLoads(shape, target, timing, (...sinks) =>
      range(shape.connections).map(() => new FetchLoad(address, fetched, ...sinks)),
    )
  if (shape.kind === 'end-to-end') {
    const frames = offsets.map((_, partition) => produceFrame(topic.name, [[partition, batch]], -1))
    return measureLoads(shape, target, timing, (...sinks) => [
      new EndToEndLoad(
        address,
        {
          ...fetched,
          producers: shape.connections,
          frames,
          offsets,
          batchesPerSecond: END_TO_END_BATCHES_PER_SECOND,
        },
        ...sinks,
      ),
    ])
  }
  const open =
    shape.kind === 'clients'
      ? await prepareClients(shape, target, offsets)
      : prepareProducers(shape, target)
  let producers: Producers | undefined
  const figures = await measureLoads(
    shape,
    target,
    timing,
    (...sinks) => (producers = open(...sinks)).generators,
  )
  if (
    admin !== undefined &&
    !isDeepStrictEqual(
      await readEnds(),
      addAcknowledged(shape, target, producers!.byLeader, offsets),
    )
  )
    throw new Error(`the logs of ${topic.name} have not grown by exactly the acknowledged records`)
  return figures
}

/** A connection's requests have one batch for each partition that its broker leads, together or in turn. */
function prepareProducers(shape: WorkloadShape, { leaders, topic }: LoadedTopic): OpenProducers {
  const requests = leaders.map(({ address, partitions }) => {
    const batches = partitions.map(
      (partition) => [partition, buildShapeBatch(shape, partition)] as const,
    )
    const frames = inChunks(batches, shape.isOneBatchPerRequest === true ? 1 : batches.length).map(
      (some) => produceFrame(topic.name, some, shape.acks),
    )
    return { address, frames, bytes: sum(batches.map(([, { length }]) => length)) / frames.length }
  })
  return (...sinks) => {
    const byLeader = requests.map(({ address, bytes, frames }) =>
      range(shape.connections).map(() => {
        let sent = 0
        const next = (): Buffer => frames[sent++ % frames.length]!
        return new ProduceLoad(address, { version: PRODUCE_VERSION, next }, bytes, ...sinks)
      }),
    )
    if (shape.megabytesPerSecond === undefined) return { byLeader, generators: byLeader.flat() }
    return {
      byLeader,
      generators: [
        pace(byLeader, (shape.megabytesPerSecond * 1e6) / sum(requests.map(({ bytes }) => bytes))),
      ],
    }
  }
}

/** Sends requests to each leader at a fixed rate, on its connections in turn. */
function pace(byLeader: Producers['byLeader'], perSecond: number): LoadGenerator {
  const all = byLeader.flat()
  const stopping = new AbortController()
  let sent = 0
  const sendNext = (): void => {
    for (const loads of byLeader) loads[sent % loads.length]!.sendOne()
    sent++
  }
  return {
    get accepted() {
      return Math.min(...all.map(({ accepted }) => accepted))
    },
    start: () => void callAtFixedRate(perSecond, Infinity, sendNext, stopping.signal),
    async stop() {
      stopping.abort()
      await Promise.all(all.map((load) => load.stop()))
    },
    destroy() {
      stopping.abort()
      for (const load of all) load.destroy()
    },
  }
}
