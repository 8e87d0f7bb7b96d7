/** The load of a real cluster: idempotent producers at saturation, and consumer groups that follow the log end. */
import type { Admin, KnownTopic } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { whenInSync } from '../cluster/clients.ts'
import { progress } from '../progress.ts'
import { BenchTopics } from './bench-topics.ts'
import { buildKeyedBatch, IdempotentFrames, IN_FLIGHT_MAX } from './idempotent-frames.ts'
import type { LoadStats } from './load-stats.ts'
import { type Load, type LoadTiming, measureLoads, type ShapeResult } from './measure-loads.ts'
import { ProduceLoad } from './produce-load.ts'
import { SessionConsumer } from './session-consumer.ts'
import type { ClientShape } from './shapes.ts'
import type { LoadTarget } from './target.ts'

/** More often than the Java consumer's 5 s, so that every round has commits. */
const COMMIT_INTERVAL_MS = 1000
/** A group that keeps up may be about one full Fetch response behind. */
const LAG_BYTES_MAX = 64e6
/** A round fails if a group has read less than this part of its bytes. */
const READ_SHARE_MIN = 0.25
const CATCH_UP_MS_MAX = 30_000

interface ClientOptions extends LoadTiming {
  readonly pids: readonly number[]
  readonly skipsStallProbe?: boolean
  /** The listener of a single node, with its security settings. `admin` must use the same one. */
  readonly listener?: LoadTarget | undefined
}

interface ClientPlan {
  readonly shape: ClientShape
  readonly batchBytes: number
  readonly topic: KnownTopic
  readonly leaders: readonly {
    readonly address: LoadTarget
    readonly partitions: readonly number[]
  }[]
  readonly producerIds: readonly number[]
  readonly startOffsets: readonly number[]
  commit(group: number, positions: readonly number[]): Promise<void>
}

/**
 * Measures the load on an existing topic. Bytes count once, when they are acknowledged. Rejects if a request fails, if
 * a group falls far behind, or unless the logs and every group got exactly the acknowledged records.
 */
export async function measureClientLoad(
  shape: ClientShape,
  admin: Admin,
  topic: string,
  options: ClientOptions,
): Promise<ShapeResult> {
  const plan = await planClients(shape, admin, await whenInSync(admin, topic), options.listener)
  // The first commit creates the offsets topic, which must not fall into the measured time.
  for (let group = 0; group < shape.consumerGroups; group++)
    await plan.commit(group, plan.startOffsets)
  const addresses =
    options.skipsStallProbe === true ? [] : plan.leaders.map(({ address }) => address)
  let load: ClientLoad | undefined
  const result = await measureLoads(
    { ...options, shape, addresses, batchBytes: plan.batchBytes, inFlight: IN_FLIGHT_MAX },
    (tally, onFailure) => [(load = new ClientLoad(plan, tally, onFailure))],
  )
  const expected = load!.acknowledgedOffsets()
  for (const [partition, end] of (await readEndOffsets(admin, plan.topic)).entries()) {
    if (end !== expected[partition])
      throw new Error(
        `${topic}-${partition} ends at offset ${end}, expected ${expected[partition]}`,
      )
  }
  return load!.finalLagBytes > LAG_BYTES_MAX ? subtractLag(result, load!.finalLagBytes) : result
}

/** Counts only the bytes that every group has read, so that a broker gains nothing by serving producers first. */
function subtractLag(result: ShapeResult, lagBytes: number): ShapeResult {
  const share = 1 - lagBytes / result.payloadBytes
  const problem = `a group is ${(lagBytes / 1e6).toFixed(0)} MB behind`
  if (share < READ_SHARE_MIN) throw new Error(`the consumers did not keep up: ${problem}`)
  progress(`${problem}, which are not counted`)
  const perGigabyte = (seconds: number | null): number | null => seconds && seconds / share
  return {
    ...result,
    megabytesPerSecond: result.megabytesPerSecond * share,
    recordsPerSecond: result.recordsPerSecond * share,
    serverCpuSecondsPerGigabyte: perGigabyte(result.serverCpuSecondsPerGigabyte),
    mainThreadCpuSecondsPerGigabyte: perGigabyte(result.mainThreadCpuSecondsPerGigabyte),
    mainThreadUserSecondsPerGigabyte: perGigabyte(result.mainThreadUserSecondsPerGigabyte),
  }
}

async function planClients(
  shape: ClientShape,
  admin: Admin,
  topic: KnownTopic,
  listener: LoadTarget | undefined,
): Promise<ClientPlan> {
  const { brokers } = await admin.describeCluster()
  const leaders = [...Map.groupBy(topic.partitions, ({ leaderId }) => leaderId)].map(
    ([id, led]) => ({
      address: listener ?? brokers.find(({ nodeId }) => nodeId === id)!,
      partitions: led.map(({ partition }) => partition),
    }),
  )
  const broker = await BenchTopics.open(leaders[0]!.address)
  const producerIds = await Promise.all(
    Array.from({ length: shape.connections }, () => broker.initProducerId()),
  ).finally(() => broker.close())
  return {
    shape,
    topic,
    leaders,
    producerIds,
    batchBytes: buildKeyedBatch(shape, 0, 0).length,
    startOffsets: await readEndOffsets(admin, topic),
    commit: async (group, positions) => {
      const offsets = positions.map((offset, partition) => ({
        topic: topic.name,
        partition,
        offset,
      }))
      for (const outcome of await admin.alterGroupOffsets(`bench-group-${group}`, offsets))
        if (!outcome.ok) throw outcome.failure
    },
  }
}

async function readEndOffsets(admin: Admin, { name, partitions }: KnownTopic): Promise<number[]> {
  const queries = partitions.map(({ partition }) => ({
    topic: name,
    partition,
    at: 'latest' as const,
  }))
  return (await admin.listOffsets(queries)).map((outcome) => {
    if (!outcome.ok) throw outcome.failure
    return outcome.value.offset
  })
}

/** All producers and consumers of the load. A group is one consumer that assigns itself every partition. */
class ClientLoad implements Load {
  /** The lag of the slowest group when the measured time was over. */
  finalLagBytes = 0
  readonly #plan: ClientPlan
  readonly #producersByLeader: readonly (readonly ProduceLoad[])[]
  readonly #positionsByGroup: readonly number[][]
  readonly #consumers: readonly SessionConsumer[]
  readonly #commitTimer: NodeJS.Timeout
  #committed: Promise<unknown> = Promise.resolve()

  constructor(plan: ClientPlan, tally: LoadStats, onFailure: (error: Error) => void) {
    const { batchBytes, leaders, producerIds, shape, startOffsets, topic } = plan
    this.#plan = plan
    this.#producersByLeader = leaders.map(({ address, partitions }) =>
      producerIds.map((producerId) => {
        const frames = new IdempotentFrames(shape, topic.topicId, partitions, producerId)
        return new ProduceLoad(address, frames, batchBytes * partitions.length, tally, onFailure)
      }),
    )
    this.#positionsByGroup = Array.from({ length: shape.consumerGroups }, () => [...startOffsets])
    const target = { topic, batchBytes, batchRecords: shape.recordsPerBatch }
    this.#consumers = this.#positionsByGroup.flatMap((positions) =>
      leaders.map(
        ({ address, partitions }) =>
          new SessionConsumer(address, { ...target, partitions, positions }, onFailure),
      ),
    )
    const commit = (): Promise<unknown> =>
      Promise.all(this.#positionsByGroup.map((positions, group) => plan.commit(group, positions)))
    this.#commitTimer = setInterval(() => {
      this.#committed = this.#committed.then(commit).catch(onFailure)
    }, COMMIT_INTERVAL_MS)
  }

  get accepted(): number {
    return Math.min(...this.#producersByLeader.flat().map(({ accepted }) => accepted))
  }

  start(inFlight: number): void {
    for (const consumer of this.#consumers) consumer.start()
    for (const producer of this.#producersByLeader.flat()) producer.start(inFlight)
  }

  async stop(): Promise<void> {
    clearInterval(this.#commitTimer)
    this.finalLagBytes = this.#lagBytes()
    await Promise.all(this.#producersByLeader.flat().map((producer) => producer.stop()))
    await eventually(
      'every group has read every record',
      () => this.#lagBytes() === 0 || undefined,
      CATCH_UP_MS_MAX,
    )
    await this.#committed
    this.destroy()
  }

  destroy(): void {
    clearInterval(this.#commitTimer)
    for (const client of [...this.#producersByLeader.flat(), ...this.#consumers]) client.destroy()
  }

  /** Returns the offset at which each partition ends if it has exactly the acknowledged records. */
  acknowledgedOffsets(): readonly number[] {
    const { leaders, shape, startOffsets } = this.#plan
    const offsets = [...startOffsets]
    for (const [at, { partitions }] of leaders.entries()) {
      const batches = this.#producersByLeader[at]!.reduce((sum, { accepted }) => sum + accepted, 0)
      for (const partition of partitions) offsets[partition]! += batches * shape.recordsPerBatch
    }
    return offsets
  }

  /** The lag of the slowest group. */
  #lagBytes(): number {
    const ends = this.acknowledgedOffsets()
    const lags = this.#positionsByGroup.map((positions) =>
      ends.reduce((sum, end, partition) => sum + Math.max(0, end - positions[partition]!), 0),
    )
    return (Math.max(0, ...lags) / this.#plan.shape.recordsPerBatch) * this.#plan.batchBytes
  }
}
