import {
  type Address,
  type Clock,
  type Logger,
  type MemoryPool,
  type Net,
  type NodeId,
  type Wheel,
} from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import { type Checksum, javaHash } from '@samsa/protocol'
import type { ClientSecurity } from '@samsa/security'
import type { Truncator } from '../recovery/truncator.ts'
import { ReplicationThrottle } from '../throttle/replication-throttle.ts'
import { TombstoneWindow } from './core/tombstone-window.ts'
import { ReplicaFetcher, type FetcherOptions } from './fetcher.ts'
import type { FollowedPartition, Followers } from './followers.ts'
import { LogUse } from './log-use.ts'
import { LogRepairer } from './log-repairer.ts'
import {
  type FollowerState,
  PartitionFetcher,
  type PartitionFetcherTools,
} from './partition-fetcher.ts'
import { fetchSettingsOf } from './settings.ts'

export interface FollowersOptions extends Pick<
  PartitionFetcherTools,
  'hasUnknownEpochs' | 'isElectable' | 'markIncomplete' | 'needsRecopy' | 'tier'
> {
  readonly clock: Clock
  readonly net: Net
  readonly memory: MemoryPool
  readonly security?: ClientSecurity | undefined
  readonly wheel: Wheel
  readonly logger: Logger
  readonly checksum: Checksum
  readonly config: Pick<NodeConfig, 'number' | 'onChange'>
  readonly nodeId: NodeId
  readonly truncator: Truncator
  /** The broker epoch of this node's registration; −1 before it has registered. */
  brokerEpoch(): number
  /** Returns a node's inter-broker address, or undefined if unknown. Called for every connection attempt. */
  addressOf(nodeId: NodeId): Address | undefined
  readonly addressConflictOf?: PartitionFetcherTools['addressConflictOf']
  /** Whether the metadata has this node in the partition's ISR. */
  isInSync(partition: FollowedPartition): boolean
}

/** Replicates the partitions that this node follows. Adds metrics and shutdown to the `Followers` interface. */
export interface RunningFollowers extends Followers {
  /** Returns how many committed records of the leader the partition lacks, or −1 if unknown. */
  lag(partition: FollowedPartition): number
  /** Returns the largest `lag` among the followed partitions, or 0 if there are none. */
  maxLag(): number
  /** Bytes fetched and appended since the node started. */
  readonly bytesIn: number
  /**
   * Stops all replication. Call it before the timer wheel is closed. Calls to `unfollow` still complete afterwards,
   * once in-flight work on the partition's log has ended.
   */
  close(): void
}

const FETCHERS_KEY = 'num.replica.fetchers'

export function createFollowers(options: FollowersOptions): RunningFollowers {
  return new NodeFollowers(options)
}

/** The replication state of a partition that this node follows or has just stopped following. */
interface FollowerEntry extends FollowerState {
  replication: PartitionFetcher | undefined
}

class NodeFollowers implements RunningFollowers {
  readonly #config: FollowersOptions['config']
  readonly #fetching: FetcherOptions
  readonly #tools: PartitionFetcherTools
  readonly #entries = new Map<FollowedPartition, FollowerEntry>()
  /** Replica fetchers, keyed by the leader's node ID and then by a fetcher number derived from the partition name. */
  readonly #fetchers = new Map<NodeId, Map<number, ReplicaFetcher>>()
  readonly #repairer: LogRepairer
  readonly #unsubscribe: () => void
  #isClosed = false

  constructor(options: FollowersOptions) {
    const { checksum, clock, config, logger, net, nodeId, truncator, wheel } = options
    const settings = fetchSettingsOf(config)
    const { backOffMs } = settings
    this.#config = config
    this.#fetching = {
      clock,
      net,
      memory: options.memory,
      security: options.security,
      wheel,
      logger,
      nodeId,
      settings,
      throttle: new ReplicationThrottle(clock, () =>
        config.number('follower.replication.throttled.rate'),
      ),
      isInSync: (partition) => options.isInSync(partition),
      brokerEpoch: () => options.brokerEpoch(),
      addressOf: (id) => options.addressOf(id),
    }
    const { addressConflictOf } = options
    this.#tools = {
      addressConflictOf,
      backOffMs,
      checksum,
      clock,
      logger,
      truncator,
      tier: options.tier,
      traffic: { bytesIn: 0 },
      isElectable: (partition) => options.isElectable(partition),
      markIncomplete: (log, needsRecopy) => options.markIncomplete(log, needsRecopy),
      hasUnknownEpochs: (log) => options.hasUnknownEpochs(log),
      needsRecopy: (log) => options.needsRecopy(log),
    }
    this.#repairer = new LogRepairer(this.#fetching, checksum, () =>
      [...this.#entries.values()].flatMap(({ replication }) =>
        replication?.isOver === false ? [replication] : [],
      ),
    )
    this.#unsubscribe = config.onChange([FETCHERS_KEY], () => this.#redistribute())
  }

  follow(partition: FollowedPartition, leader: NodeId): void {
    if (this.#isClosed) return
    const entry = this.#entryFor(partition)
    const { replication: known } = entry
    const isKnown = known?.leader === leader && known.leaderEpoch === partition.leaderEpoch
    if (isKnown && !known.isOver) return
    this.#begin(entry, partition, leader)
  }

  unfollow(partition: FollowedPartition, done: () => void): void {
    const entry = this.#entries.get(partition)
    if (entry === undefined) return done()
    entry.replication?.end()
    entry.replication = undefined
    if (!this.#isClosed) this.#repairer.onChange()
    entry.use.whenFree(() => {
      if (entry.replication === undefined) this.#entries.delete(partition)
      done()
    })
  }

  noteLogStart(partition: FollowedPartition): void {
    this.#entries.get(partition)?.replication?.notifyOwner()
  }

  lag(partition: FollowedPartition): number {
    return this.#entries.get(partition)?.replication?.lag ?? -1
  }

  maxLag(): number {
    let lag = 0
    for (const { replication } of this.#entries.values()) {
      if (replication?.isOver === false) lag = Math.max(lag, replication.lag)
    }
    return lag
  }

  get bytesIn(): number {
    return this.#tools.traffic.bytesIn
  }

  close(): void {
    this.#isClosed = true
    this.#unsubscribe()
    for (const { replication } of this.#entries.values()) replication?.end()
    this.#repairer.close()
    for (const fetchers of this.#fetchers.values()) {
      for (const fetcher of fetchers.values()) fetcher.close()
    }
  }

  #entryFor(partition: FollowedPartition): FollowerEntry {
    const known = this.#entries.get(partition)
    if (known !== undefined) return known
    const entry = { use: new LogUse(), tombstones: new TombstoneWindow(), replication: undefined }
    this.#entries.set(partition, entry)
    return entry
  }

  /**
   * Starts a new fetcher for the partition, replacing any current one. It begins to fetch once the old fetcher has
   * stopped using the log.
   */
  #begin(entry: FollowerEntry, partition: FollowedPartition, leader: NodeId): void {
    const replication = new PartitionFetcher(partition, leader, entry, this.#tools)
    entry.replication?.end()
    entry.replication = replication
    this.#repairer.onChange()
    entry.use.whenFree(() => {
      if (!replication.isOver) this.#fetcherFor(replication).add(replication)
    })
  }

  #fetcherFor({ leader, partition }: PartitionFetcher): ReplicaFetcher {
    let fetchers = this.#fetchers.get(leader)
    if (fetchers === undefined) this.#fetchers.set(leader, (fetchers = new Map()))
    const hash = Math.imul(31, javaHash(partition.topic)) + partition.partition
    const number = Math.abs(hash | 0) % this.#config.number(FETCHERS_KEY)
    const known = fetchers.get(number)
    if (known !== undefined) return known
    const fetcher = new ReplicaFetcher(leader, this.#fetching, () => this.#forget(leader, number))
    fetchers.set(number, fetcher)
    return fetcher
  }

  #forget(leader: NodeId, number: number): void {
    const fetchers = this.#fetchers.get(leader)
    fetchers?.delete(number)
    if (fetchers?.size === 0) this.#fetchers.delete(leader)
  }

  /** Redistributes the partitions after `num.replica.fetchers` has changed. */
  #redistribute(): void {
    for (const [partition, entry] of this.#entries) {
      const { replication } = entry
      if (replication !== undefined) this.#begin(entry, partition, replication.leader)
    }
  }
}
