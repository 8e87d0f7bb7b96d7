import { type Clock, partitionNameOf, sleep } from '@samsa/base'
import { type Admin, ClientError, type FoundOffset, type OffsetAt } from '@samsa/client'
import type { ClusterModel, ModelPartition } from '../model/index.ts'
import { PartitionTraffic } from './partition-traffic.ts'
import { type ClusterReading, type ModelOptions, readCluster } from './read-model.ts'

export interface LoadMonitorOptions extends ModelOptions {
  readonly admin: Admin
  readonly clock: Clock
  /** The time over which traffic is averaged. Defaults to five minutes. */
  readonly windowMs?: number | undefined
}

export interface LoadMonitorState {
  readonly samples: number
  /** The time between the first and the latest sample of the cluster's load. */
  readonly observedMs: number
  /** When the cluster's load was last sampled, in milliseconds since the Unix epoch. */
  readonly lastSampleMs: number | undefined
  /** The share of the partitions whose leader responded to the last sample, from 0 to 1. */
  readonly monitoredShare: number
  readonly partitions: number
}

const DEFAULT_WINDOW_MS = 300_000
/**
 * The delay between the first two load samples. The first estimates produce rates from record timestamps, and so misses
 * producers that write old timestamps. The second detects those by the growth of the end offsets.
 */
const FIRST_INTERVAL_MS = 500

/**
 * Rough estimates of a broker's CPU seconds per byte or record. Unless a CPU capacity is configured, they only serve to
 * compare brokers with each other, so their absolute size does not matter.
 */
const cpuSecondsPer = { byteProduced: 2e-9, record: 1e-7, byteSent: 5e-10, byteReplicated: 1e-9 }

/**
 * Estimates each partition's traffic from what every Kafka broker reports: offsets, sizes and committed offsets. Each
 * active consumer group is assumed to fetch at the produce rate. A group that is catching up fetches faster, but only
 * temporarily, so that is ignored.
 */
export class LoadMonitor {
  readonly #options: LoadMonitorOptions
  readonly #windowMs: number
  /** The traffic estimate of each partition. The key includes the topic ID, so that a recreated topic starts over. */
  #traffic = new Map<string, PartitionTraffic>()
  #state: LoadMonitorState = {
    samples: 0,
    observedMs: 0,
    lastSampleMs: undefined,
    monitoredShare: 0,
    partitions: 0,
  }
  #sampling: Promise<ClusterReading> | undefined

  constructor(options: LoadMonitorOptions) {
    this.#options = options
    this.#windowMs = options.windowMs ?? DEFAULT_WINDOW_MS
  }

  state(): LoadMonitorState {
    return this.#state
  }

  /** Takes a sample, or waits for the one in progress. Rejects with `ClientError` if the cluster is unreachable. */
  async sample(): Promise<void> {
    await this.#sampleOnce()
  }

  /**
   * Returns the cluster's current replica assignments and sizes, with each partition's estimated traffic. Takes a load
   * sample first if a partition has no estimate yet.
   */
  async model(): Promise<ClusterModel> {
    const { admin, clock } = this.#options
    if (this.#state.samples === 0) await this.#sampleOnce()
    if (this.#state.samples === 1) await sleep(clock, FIRST_INTERVAL_MS)
    let reading = await (this.#state.samples === 1
      ? this.#sampleOnce()
      : readCluster(admin, this.#options))
    const isNew = (it: ModelPartition): boolean =>
      it.leader >= 0 && !this.#traffic.has(keyOf(reading, it))
    if (reading.model.partitions.some(isNew)) reading = await this.#sampleOnce()
    const partitions = reading.model.partitions.map((it) => this.#withTraffic(reading, it))
    return { ...reading.model, partitions }
  }

  #sampleOnce(): Promise<ClusterReading> {
    this.#sampling ??= this.#takeSample().finally(() => void (this.#sampling = undefined))
    return this.#sampling
  }

  async #takeSample(): Promise<ClusterReading> {
    const { admin, clock } = this.#options
    const reading = await readCluster(admin, this.#options)
    const { partitions } = reading.model
    const led = partitions.filter(({ leader }) => leader >= 0)
    const fresh = led.filter((it) => !this.#traffic.has(keyOf(reading, it)))
    const atMs = clock.wallMs()
    // The record size is the local size divided by the local offsets.
    const tiered = led.filter(({ topic }) => reading.tieredTopics.has(topic))
    const [ends, starts, localStarts, recents] = await Promise.all([
      lookUp(admin, led, 'latest'),
      lookUp(admin, led, 'earliest'),
      lookUp(admin, tiered, 'earliestLocal'),
      lookUp(admin, fresh, Math.max(Math.round(atMs - this.#windowMs), 0)),
    ])
    const next = new Map<string, PartitionTraffic>()
    for (const partition of partitions) {
      const key = keyOf(reading, partition)
      const start = localStarts.get(partition) ?? starts.get(partition)
      const end = ends.get(partition)
      let traffic = this.#traffic.get(key)
      if (start !== undefined && end !== undefined) {
        const { sizeBytes } = partition
        const sample = { atMs, startOffset: start.offset, endOffset: end.offset, sizeBytes }
        traffic?.add(sample)
        traffic ??= new PartitionTraffic(this.#windowMs, sample, recents.get(partition))
      }
      if (traffic !== undefined) next.set(key, traffic)
    }
    this.#traffic = next
    await this.#sampleGroups(reading)
    const { samples, observedMs, lastSampleMs = atMs } = this.#state
    this.#state = {
      samples: samples + 1,
      observedMs: observedMs + Math.max(atMs - lastSampleMs, 0),
      lastSampleMs: atMs,
      monitoredShare: partitions.length === 0 ? 1 : ends.size / partitions.length,
      partitions: partitions.length,
    }
    return reading
  }

  /** Finds the consumer and share groups of each partition. Keeps the known ones if ListGroups fails, as during a failover. */
  async #sampleGroups(reading: ClusterReading): Promise<void> {
    const { admin } = this.#options
    const groups = await admin.listGroups().catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error
    })
    if (groups === undefined) return
    const groupIds = new Set(groups.map(({ groupId }) => groupId))
    for (const traffic of this.#traffic.values()) traffic.retainGroups(groupIds)
    const shareIds = groups.filter(({ type }) => type === 'share').map(({ groupId }) => groupId)
    const committed = await admin.listGroupOffsets([...groupIds.difference(new Set(shareIds))])
    const started = await admin.listShareGroupOffsets(shareIds)
    for (const { groupId, state } of groups) {
      const outcome = committed.get(groupId) ?? started.get(groupId)
      for (const position of outcome?.ok ? outcome.value : []) {
        const offset = 'offset' in position ? position.offset : position.startOffset
        const traffic = this.#traffic.get(keyOf(reading, position))
        if (offset !== null) traffic?.addCommit(groupId, offset, state !== 'Empty')
      }
    }
  }

  #withTraffic(reading: ClusterReading, partition: ModelPartition): ModelPartition {
    const traffic = this.#traffic.get(keyOf(reading, partition))
    if (traffic === undefined) return partition
    const bytesIn = traffic.bytesPerSecond(reading.compactedTopics.has(partition.topic))
    const bytesOut = bytesIn * traffic.readers
    const bytesSent = bytesOut + bytesIn * (partition.replicas.length - 1)
    return {
      ...partition,
      recordsInPerSecond: traffic.recordsPerSecond,
      bytesInPerSecond: bytesIn,
      bytesOutPerSecond: bytesOut,
      leaderCpu:
        bytesIn * cpuSecondsPer.byteProduced +
        traffic.recordsPerSecond * cpuSecondsPer.record +
        bytesSent * cpuSecondsPer.byteSent,
      followerCpu: bytesIn * cpuSecondsPer.byteReplicated,
    }
  }
}

function keyOf(
  { topicIds }: ClusterReading,
  partition: Pick<ModelPartition, 'topic' | 'partition'>,
): string {
  return `${topicIds.get(partition.topic)} ${partitionNameOf(partition)}`
}

/** Calls ListOffsets, and leaves out the partitions whose leader does not respond or has no matching offset. */
async function lookUp(
  admin: Admin,
  partitions: readonly ModelPartition[],
  at: OffsetAt,
): Promise<ReadonlyMap<ModelPartition, FoundOffset>> {
  const outcomes = await admin.listOffsets(
    partitions.map(({ topic, partition }) => ({ topic, partition, at })),
  )
  return new Map(
    outcomes.flatMap((outcome, index) =>
      outcome.ok && outcome.value.offset >= 0 ? [[partitions[index]!, outcome.value]] : [],
    ),
  )
}
