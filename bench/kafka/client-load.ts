/** The load of a real cluster: idempotent producers at saturation, and consumer groups that follow the log end. */
import { valueOf } from '@samsa/client'
import { initProducerIdApi, initProducerIdRequest } from '@samsa/protocol'
import { eventually } from '@samsa/test/eventually'
import { progress } from '../runner/scope.ts'
import { sum } from '../runner/statistics.ts'
import { openConnection, range, waitUntil } from './clients.ts'
import { buildKeyedBatch, IdempotentFrames } from './idempotent-frames.ts'
import type { LoadStats } from './load-stats.ts'
import type { LoadedTopic, LoadGenerator, OpenGenerators } from './measure-loads.ts'
import { ProduceLoad } from './produce-load.ts'
import { SessionConsumer } from './session-consumer.ts'
import type { WorkloadShape } from './shapes.ts'
import type { LoadTarget } from './target.ts'

/** More often than the Java consumer's 5 s, so that every round has commits. */
const COMMIT_INTERVAL_MS = 1000
/** A group that keeps up may be about one full Fetch response behind. */
const LAG_BYTES_MAX = 64e6
/** A round fails if a group has read less than this part of its bytes. */
const READ_SHARE_MIN = 0.25
const CATCH_UP_MS_MAX = 30_000

export interface Producers {
  /** The connections to each leader. */
  readonly byLeader: readonly (readonly ProduceLoad[])[]
  readonly generators: readonly LoadGenerator[]
}

export type OpenProducers = (...sinks: Parameters<OpenGenerators>) => Producers

/** Returns the offset at which each partition ends if it has grown by exactly the acknowledged records. */
export function addAcknowledged(
  shape: WorkloadShape,
  { leaders }: LoadedTopic,
  byLeader: Producers['byLeader'],
  startOffsets: readonly number[],
): number[] {
  const offsets = [...startOffsets]
  for (const [at, { partitions }] of leaders.entries()) {
    for (const [turn, partition] of partitions.entries()) {
      const countBatches = ({ accepted }: Pick<ProduceLoad, 'accepted'>): number =>
        shape.isOneBatchPerRequest === true
          ? Math.ceil((accepted - turn) / partitions.length)
          : accepted
      offsets[partition]! += sum(byLeader[at]!.map(countBatches)) * shape.recordsPerBatch
    }
  }
  return offsets
}

export async function prepareClients(
  shape: WorkloadShape,
  target: LoadedTopic,
  startOffsets: readonly number[],
): Promise<OpenProducers> {
  const { admin, leaders, topic } = target
  const batchBytes = buildKeyedBatch(shape, 0, 0).length
  const producerIds =
    admin === undefined
      ? range(shape.connections)
      : await initProducerIds(leaders[0]!.address, shape.connections)
  // A group is one consumer that assigns itself every partition.
  const positionsByGroup = range(shape.consumerGroups).map(() => [...startOffsets])
  const commitGroup = async (positions: readonly number[], group: number): Promise<void> => {
    const offsets = positions.map((offset, partition) => ({ topic: topic.name, partition, offset }))
    for (const outcome of await admin!.alterGroupOffsets(`bench-group-${group}`, offsets))
      valueOf(outcome)
  }
  const commit = (): Promise<unknown> => Promise.all(positionsByGroup.map(commitGroup))
  // The first commit creates the offsets topic, which must not fall into the measured time.
  await commit()
  return (tally, onFailure) => {
    const byLeader = leaders.map(({ address, partitions }) =>
      producerIds.map(
        (id) =>
          new ProduceLoad(
            address,
            new IdempotentFrames(shape, topic.topicId, partitions, id),
            batchBytes * partitions.length,
            tally,
            onFailure,
          ),
      ),
    )
    const consumers = positionsByGroup.flatMap((positions) =>
      leaders.map(
        ({ address, partitions }) =>
          new SessionConsumer(
            address,
            { topic, batchBytes, batchRecords: shape.recordsPerBatch, partitions, positions },
            onFailure,
          ),
      ),
    )
    const readLagBytes = (): number => {
      const ends = addAcknowledged(shape, target, byLeader, startOffsets)
      const lags = positionsByGroup.map((positions) =>
        sum(ends.map((end, partition) => Math.max(0, end - positions[partition]!))),
      )
      return (Math.max(0, ...lags) / shape.recordsPerBatch) * batchBytes
    }
    const groups = runGroups(
      { commit, consumers, producers: byLeader.flat(), readLagBytes },
      tally,
      onFailure,
    )
    return { byLeader, generators: [groups, ...byLeader.flat()] }
  }
}

interface Groups {
  readonly consumers: readonly SessionConsumer[]
  readonly producers: readonly ProduceLoad[]
  readonly commit: () => Promise<unknown>
  /** The lag of the slowest group. */
  readonly readLagBytes: () => number
}

/** Stopping it also stops the producers, and waits until the groups have caught up. */
function runGroups(
  { commit, consumers, producers, readLagBytes }: Groups,
  tally: LoadStats,
  onFailure: (error: Error) => void,
): LoadGenerator {
  let committed: Promise<unknown> = Promise.resolve()
  const timer = setInterval(
    () => void (committed = committed.then(commit).catch(onFailure)),
    COMMIT_INTERVAL_MS,
  )
  const groups = {
    accepted: 1,
    uncountedBytes: 0,
    start: () => consumers.forEach((consumer) => consumer.start()),
    async stop() {
      clearInterval(timer)
      groups.uncountedBytes = judgeLag(readLagBytes(), tally.payloadBytes)
      await Promise.all(producers.map((producer) => producer.stop()))
      await waitUntil(
        'every group has read every record',
        () => readLagBytes() === 0,
        CATCH_UP_MS_MAX,
      )
      await committed
    },
    destroy() {
      clearInterval(timer)
      for (const consumer of consumers) consumer.destroy()
    },
  }
  return groups
}

/** Returns the bytes that do not count because a group has not read them, so that a broker gains nothing by serving producers first. */
function judgeLag(lagBytes: number, payloadBytes: number): number {
  if (lagBytes <= LAG_BYTES_MAX) return 0
  const problem = `a group is ${(lagBytes / 1e6).toFixed(0)} MB behind`
  if (1 - lagBytes / payloadBytes < READ_SHARE_MIN)
    throw new Error(`the consumers did not keep up: ${problem}`)
  progress(`${problem}, which are not counted`)
  return lagBytes
}

/** Retries while the broker waits for its first block of IDs. Each ID's epoch is 0. */
async function initProducerIds(address: LoadTarget, count: number): Promise<number[]> {
  const connection = await openConnection(address)
  const request = async (): Promise<number | undefined> => {
    const version = connection.versionOf(initProducerIdApi, 5)
    const response = await connection.send(
      initProducerIdApi,
      version,
      initProducerIdRequest({ transactionalId: null }),
    )
    return response.errorCode === 0 ? response.producerId : undefined
  }
  return Promise.all(
    range(count).map(() => eventually('the broker assigns a producer ID', request)),
  )
}
