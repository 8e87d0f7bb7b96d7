import {
  createMemoryPool,
  type MemoryPool,
  createMetrics,
  leaderEpoch,
  type LeaderEpoch,
  type Logger,
  type Net,
  nodeId,
  type NodeId,
  offset,
  type Offset,
  replaceFile,
  silentLogger,
  type Uuid,
  uuid,
  Wheel,
} from '@samsa/base'
import {
  defaultLogConfig,
  type LogConfig,
  type LogLimits,
  openPartitionLog,
  type OwnedPartitionLog,
} from '@samsa/log'
import {
  type BatchTools,
  buildBatch,
  createChecksum,
  createCompression,
  records,
  walkBatches,
} from '@samsa/protocol'
import {
  createFollowers,
  type FollowedPartition,
  type RunningFollowers,
  Truncator,
} from '@samsa/replica'
import type { SimHost, Simulation } from '@samsa/testkit'
import { FetchService, servedByLeaders } from './fetch-service.ts'
import { type LedLog, readFrom } from './led-log.ts'
import { servePlainly } from './plain-server.ts'

export const TOPIC = 'story'
export const TOPIC_ID: Uuid = uuid('EjRWeJCrze9-3LoJh2VDIQ')
const PORT = 9092
const DATA = '/data'

export const tools: BatchTools = {
  checksum: createChecksum({ native: undefined }),
  compression: createCompression({ lz4WasmBytes: undefined, reuseContexts: false }),
}

/** Apache Kafka's defaults for the replica fetcher settings. */
export const defaultConfig: Readonly<Record<string, number>> = {
  'num.replica.fetchers': 1,
  'replica.fetch.backoff.ms': 1000,
  'replica.fetch.max.bytes': 1_048_576,
  'replica.fetch.min.bytes': 1,
  'replica.fetch.response.max.bytes': 10_485_760,
  'replica.fetch.wait.max.ms': 500,
  'replica.socket.timeout.ms': 30_000,
}

/** Numeric configs that can change while the broker runs. */
export class LiveNumbers {
  readonly #values: Map<string, number>
  readonly #listeners: Set<() => void>

  constructor(values: Readonly<Record<string, number>>) {
    this.#values = new Map(Object.entries({ ...defaultConfig, ...values }))
    this.#listeners = new Set()
  }

  number(key: string): number {
    return this.#values.get(key)!
  }

  onChange(_keys: readonly string[], listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  set(key: string, value: number): void {
    this.#values.set(key, value)
    for (const listener of this.#listeners) listener()
  }
}

/** A replica of one partition, as leader or follower. */
export class TestPartition implements FollowedPartition, LedLog {
  readonly topic: string = TOPIC
  readonly topicId: Uuid = TOPIC_ID
  readonly hosted: FollowedPartition['hosted'] = { config: { followerThrottled: null } }
  readonly partition: number
  readonly log: OwnedPartitionLog
  leaderEpoch: LeaderEpoch
  highWatermark: Offset
  isLeading: boolean
  /** Each follower's log end offset, by node ID. */
  readonly progress: Map<number, number>
  /** Number of followers that must have a record before it is committed. */
  followersCount: number

  constructor(partition: number, log: OwnedPartitionLog) {
    this.partition = partition
    this.log = log
    this.leaderEpoch = leaderEpoch(-1)
    this.highWatermark = offset(0)
    this.isLeading = false
    this.progress = new Map()
    this.followersCount = 1
  }

  followed(highWatermark: Offset): void {
    this.highWatermark = highWatermark
  }
}

export interface TestBrokerOptions {
  readonly partitions?: number
  readonly config?: Readonly<Record<string, number>>
  readonly logConfig?: Partial<LogConfig>
  readonly logLimits?: Partial<LogLimits>
  readonly logger?: Logger
  /** Wraps the network through which the broker fetches. */
  readonly netOn?: (below: Net) => Net
}

/** A broker with real logs and no controller. The test makes it lead or follow. */
export class TestBroker {
  readonly id: NodeId
  readonly host: SimHost
  readonly config: LiveNumbers
  readonly #options: TestBrokerOptions
  partitions: TestPartition[]
  followers!: RunningFollowers
  /** Holds the Fetch responses. It overwrites released memory, so that any later use shows in the log. */
  readonly responseMemory: MemoryPool = createMemoryPool({ poison: true })
  service!: FetchService
  /** The timing wheel for the follower fetchers' timeouts. Nothing else uses it. */
  wheel!: Wheel
  /** Whether the metadata has the broker in the ISR or the ELR. */
  isElectable = false
  needsRecopy = false
  /**
   * For test assertions: the log end offset at each moment when the follower reported that it may have lost records.
   */
  readonly markedAt: number[] = []
  #recordsCount: number

  constructor(simulation: Simulation, id: number, options: TestBrokerOptions = {}) {
    this.id = nodeId(id)
    this.host = simulation.host(`broker-${id}`)
    this.config = new LiveNumbers(options.config ?? {})
    this.#options = options
    this.partitions = []
    this.#recordsCount = 0
  }

  get partition(): TestPartition {
    return this.partitions[0]!
  }

  get log(): OwnedPartitionLog {
    return this.partition.log
  }

  /** Shuts down cleanly and restarts with an empty leader epoch checkpoint. */
  async loseEpochs(): Promise<void> {
    await this.log.close()
    // Write a leader epoch checkpoint without entries. Deleting the file would not work, because it would be
    // rebuilt at load.
    const noEntries = Buffer.from('0\n0\n')
    await replaceFile(this.host.doors.disk, this.log.path, 'leader-epoch-checkpoint', noEntries)
    await this.host.doors.disk.unlink(`${this.log.path}/segment-manifest`)
    this.host.kill()
    this.host.restart()
    await this.start(true)
  }

  /** Starts the test broker and opens its logs. It does not lead or follow any partition yet. */
  async start(isCleanStop = false): Promise<void> {
    const { doors } = this.host
    const { disk, clock, net } = doors
    if ((await disk.status(DATA)) === undefined) await disk.makeDirectory(DATA)
    const { logger = silentLogger } = this.#options
    const wheel = new Wheel(clock)
    this.wheel = wheel
    this.partitions = []
    for (let index = 0; index < (this.#options.partitions ?? 1); index++) {
      const log = await openPartitionLog({
        doors,
        memory: createMemoryPool(),
        ...tools,
        logger: silentLogger,
        metrics: createMetrics(),
        directory: DATA,
        topic: TOPIC,
        partition: index,
        topicId: TOPIC_ID,
        isCleanStop,
        limits: this.#options.logLimits ?? {},
        config: { ...defaultLogConfig, ...this.#options.logConfig },
      })
      this.partitions.push(new TestPartition(index, log))
    }
    const led = (index: number): TestPartition | undefined => {
      const partition = this.partitions[index]
      return partition?.isLeading === true ? partition : undefined
    }
    this.service = new FetchService(clock, {
      byId: (_topicId, index) => led(index),
      byName: (_topic, index) => led(index),
      onFollower: (one, replicaId, from) => this.#onFollower(one as TestPartition, replicaId, from),
    })
    const answer = this.service.answer.bind(this.service)
    await servePlainly(doors, PORT, servedByLeaders, answer)
    this.followers = createFollowers({
      clock,
      net: this.#options.netOn?.(net) ?? net,
      memory: this.responseMemory,
      wheel,
      logger,
      checksum: tools.checksum,
      config: this.config,
      nodeId: this.id,
      truncator: new Truncator({
        logger,
        kept: { keep: () => Promise.resolve(undefined) },
        uncleanElections: { has: () => false },
      }),
      brokerEpoch: () => 7,
      isInSync: () => true,
      isElectable: () => this.isElectable,
      markIncomplete: (log, needsRecopy) => {
        this.needsRecopy = needsRecopy
        if (needsRecopy) this.markedAt.push(log.logEndOffset)
        return Promise.resolve()
      },
      hasUnknownEpochs: () => false,
      needsRecopy: () => this.needsRecopy,
      addressOf: (id) => ({ host: `broker-${id}`, port: PORT }),
    })
  }

  /**
   * Makes this test broker the leader of all its partitions. A record is committed once the given number of
   * followers have it.
   */
  lead(epoch: number, followersCount = 1): void {
    for (const partition of this.partitions) {
      partition.followersCount = followersCount
      this.followers.unfollow(partition, () => {
        partition.leaderEpoch = leaderEpoch(epoch)
        partition.log.assignEpochStartOffset(partition.leaderEpoch, partition.log.logEndOffset)
        partition.progress.clear()
        partition.isLeading = true
        this.service.notify()
      })
    }
  }

  follow(leader: TestBroker, epoch: number): void {
    for (const partition of this.partitions) {
      partition.isLeading = false
      partition.leaderEpoch = leaderEpoch(epoch)
      this.followers.follow(partition, leader.id)
    }
    this.service.notify()
  }

  /** Appends records of an epoch, with content that is identical in every replica. */
  async fill(epoch: number, count: number): Promise<void> {
    for (let left = count; left > 0; left--) {
      await this.#append(this.partition, epoch, `${epoch}/${this.log.logEndOffset}`)
    }
  }

  /** Appends a record at a given offset, as replication would. */
  async replicate(epoch: number, baseOffset: number, timestamp = 1000): Promise<void> {
    const record = { key: null, value: Buffer.from(`${epoch}/${baseOffset}`), timestamp }
    const bytes = buildBatch(tools, { baseOffset, leaderEpoch: epoch }, [record])
    const entry = { origin: 'replication', leaderEpoch: leaderEpoch(epoch), bytes } as const
    await new Promise((resolve) => void this.log.append(entry, resolve))
  }

  /** Appends one batch of `count` records. */
  async writeBatch(count: number): Promise<void> {
    await this.#append(this.partition, this.partition.leaderEpoch, 'one of many', count)
    this.service.notify()
  }

  /** Appends batches of one record each, as a producer would. */
  async write(count = 1, partition: TestPartition = this.partition): Promise<void> {
    const { leaderEpoch: epoch } = partition
    for (let left = count; left > 0; left--) {
      if (!partition.isLeading || partition.leaderEpoch !== epoch) return
      await this.#append(partition, epoch, `${this.id}/${epoch}/${++this.#recordsCount}`)
    }
    this.service.notify()
  }

  /** Returns the log's content: one line per batch, with a checksum of its bytes. */
  async content({ log }: TestPartition = this.partition): Promise<readonly string[]> {
    const lines: string[] = []
    walkBatches(await readFrom(log, log.logStartOffset), (batch) => {
      const [record] = records(batch, tools.compression)
      const value = Buffer.from(record!.value!).toString()
      const sum = tools.checksum.crc32c(batch.bytes, batch.position, batch.endPosition)
      lines.push(`${batch.baseOffset} of epoch ${batch.leaderEpoch}: ${value} ${sum}`)
    })
    return lines
  }

  #append({ log }: TestPartition, epoch: number, text: string, count = 1): Promise<unknown> {
    const record = { key: null, value: Buffer.from(text), timestamp: 1000 }
    const bytes = buildBatch(
      tools,
      {},
      Array.from({ length: count }, () => record),
    )
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(epoch), bytes } as const
    return new Promise((resolve) => void log.append(entry, resolve))
  }

  #onFollower(partition: TestPartition, replicaId: number, from: number): void {
    partition.progress.set(replicaId, from)
    if (partition.progress.size < partition.followersCount) return
    const committed = Math.min(partition.log.logEndOffset, ...partition.progress.values())
    if (committed > partition.highWatermark) partition.highWatermark = offset(committed)
  }
}
