import { offset, uuid } from '@samsa/base'
import type { LogConfig, LogLimits, LogRead, PartitionLog, SegmentView } from '@samsa/log'
import type { Prng, SimHost } from '@samsa/testkit'
import {
  newTopic,
  observed,
  type TopicGuarantees,
  truncated,
  type WrittenBatch,
} from './guarantees.ts'
import { batchesIn } from './log-view.ts'
import { configOf, openNode, type StorageNode } from './storage-node.ts'
import { appendTo, batchAt, type BatchOptions, markerAt, nextPosition } from './writer.ts'

/**
 * The API for crash test scripts: each method operates on a node's logs and records which data must now survive a
 * crash. Each topic has one partition and is created on first use.
 */
export class LogDriver {
  readonly random: Prng
  readonly #host: SimHost
  readonly #limits: Partial<LogLimits>
  readonly #topics: Map<string, TopicGuarantees>
  /** Topics whose high watermark the test currently keeps from advancing. */
  readonly #held: Set<string>
  /** The last segment of each topic that was copied to remote storage. */
  readonly #lastCopied = new Map<string, SegmentView>()
  #node: StorageNode | undefined

  constructor(host: SimHost, random: Prng, limits: Partial<LogLimits>) {
    this.random = random
    this.#host = host
    this.#limits = limits
    this.#topics = new Map()
    this.#held = new Set()
    this.#node = undefined
  }

  /** Returns, for each topic, which data must currently survive a crash. Throws if a log has already violated that. */
  guarantees(): readonly TopicGuarantees[] {
    for (const [name, topic] of this.#topics) {
      const log = this.#node?.manager.get(name, 0)
      if (log !== undefined && log.topicId === topic.topicId && !topic.isBeingRemoved) {
        this.#topics.set(name, observed(topic, log))
      }
    }
    return [...this.#topics.values()]
  }

  async start(): Promise<void> {
    const highWatermark = (log: PartitionLog): number => this.#topic(log.topic).highWatermark
    this.#node = await openNode(this.#host, { limits: this.#limits, highWatermark })
  }

  /** Stops the node cleanly, or abandons its state as a crash would, and starts it again. */
  async restart(how: 'cleanly' | 'as after a crash'): Promise<void> {
    const { manager, memory } = this.#running()
    if (how === 'cleanly') {
      await manager.close()
      for (const topic of this.#topics.values()) {
        this.#change(topic.name, { durableEnd: topic.acknowledged.at(-1)?.nextOffset ?? 0 })
      }
    } else await manager.abandon()
    if (memory.leasedBytes > 0) throw new Error(`${memory.leasedBytes} bytes are still leased`)
    this.#node = undefined
    await this.start()
  }

  async stop(): Promise<void> {
    await this.#running().manager.close()
    this.#node = undefined
  }

  async append(name: string, options: BatchOptions = {}): Promise<void> {
    await this.burst(name, 1, options)
  }

  /** Appends several batches concurrently, as a pipelining producer does. */
  async burst(name: string, batches: number, options: BatchOptions = {}): Promise<void> {
    const log = await this.#log(name)
    let place = nextPosition(this.#topic(name), log, options.producer ?? 1)
    const timestamp = options.timestamp ?? this.#nowMs() + this.random.integer(20)
    const appended: Promise<void>[] = []
    for (let index = 0; index < batches; index += 1) {
      const batch = batchAt(this.#topic(name), place, { ...options, timestamp })
      const { baseOffset, nextOffset } = batch
      const baseSequence = place.baseSequence + nextOffset - baseOffset
      place = { baseOffset: nextOffset, baseSequence }
      appended.push(this.#append(log, batch))
    }
    await Promise.all(appended)
  }

  /** Commits or aborts the producer's open transaction. */
  async end(name: string, producer: number, outcome: 'commit' | 'abort'): Promise<void> {
    const log = await this.#log(name)
    const topic = this.#topic(name)
    const marker = markerAt(topic, log.logEndOffset, producer, outcome, this.#nowMs())
    await this.#append(log, marker, 'coordinator')
  }

  async #append(
    log: PartitionLog,
    batch: WrittenBatch,
    origin: 'client' | 'coordinator' = 'client',
  ): Promise<void> {
    const name = log.topic
    this.#change(name, { attempted: [...this.#topic(name).attempted, batch] })
    const { errorCode, baseOffset } = await appendTo(log, batch, origin)
    if (errorCode !== 0) throw new Error(`an append to ${name} returned error code ${errorCode}`)
    if (baseOffset !== batch.baseOffset)
      throw new Error(`${name}: the batch was appended at unexpected offset ${baseOffset}`)
    const { acknowledged, highWatermark } = this.#topic(name)
    this.#change(name, {
      acknowledged: [...acknowledged, batch],
      highWatermark: this.#held.has(name) ? highWatermark : batch.nextOffset,
    })
  }

  /** Starts a new leader epoch for the topic. */
  elect(name: string): void {
    this.#change(name, { leaderEpoch: this.#topic(name).leaderEpoch + 1 })
  }

  /** Keeps the high watermark from advancing, as a slow follower would, until `releaseHighWatermark` is called. */
  holdHighWatermark(name: string): void {
    this.#held.add(name)
  }

  releaseHighWatermark(name: string): void {
    this.#held.delete(name)
    const end = this.#topic(name).acknowledged.at(-1)?.nextOffset ?? 0
    this.#change(name, { highWatermark: end })
  }

  async roll(name: string): Promise<void> {
    await (await this.#log(name)).roll()
  }

  async flush(name: string): Promise<void> {
    const reached = await (await this.#log(name)).flush('flush')
    const { durableEnd } = this.#topic(name)
    this.#change(name, { durableEnd: Math.max(durableEnd, reached) })
  }

  /** Truncates the last batches, as a follower does after a leader change. */
  async truncate(name: string, batches: number): Promise<void> {
    const log = await this.#log(name)
    const at = this.#topic(name).acknowledged.at(-batches)?.baseOffset
    if (at === undefined || at < log.logStartOffset) return
    this.#replace(
      truncated(this.#topic(name), at < log.localLogStartOffset ? log.logStartOffset : at),
    )
    await log.truncateTo(offset(at))
    this.#change(name, { truncatingTo: Number.POSITIVE_INFINITY })
  }

  /**
   * Empties the log and moves its start beyond its old end by the given number of offsets, as after fetching a
   * snapshot.
   */
  async truncateFully(name: string, offsets: number): Promise<void> {
    const log = await this.#log(name)
    const at = log.logEndOffset + offsets
    this.#replace({ ...truncated(this.#topic(name), 0), startMax: at, highWatermark: at })
    await log.truncateFullyAndStartAt(offset(at))
    this.#change(name, { truncatingTo: Number.POSITIVE_INFINITY })
  }

  /** Deletes records from the start of the log, keeping only the given number of batches. */
  async deleteRecords(name: string, batches: number): Promise<void> {
    const log = await this.#log(name)
    const at = this.#topic(name).acknowledged.at(-batches)?.baseOffset
    if (at === undefined || at > this.#topic(name).highWatermark) return
    const reached = await log.deleteRecordsBefore(offset(at))
    const { deletedTo } = this.#topic(name)
    this.#change(name, { deletedTo: Math.max(deletedTo, reached) })
  }

  /** Copies a tiered topic's stable closed segments to remote storage, and tells the log. */
  async copyToTier(name: string): Promise<void> {
    const log = await this.#log(name)
    const stableOffset = log.lastStableOffset(offset(this.#topic(name).highWatermark))
    const copiedEnd = (): number => this.#lastCopied.get(name)?.nextOffset ?? 0
    for (const { baseOffset, nextOffset } of log.tier.closedSegments(offset(copiedEnd()))) {
      if (nextOffset > stableOffset) break
      const view = await log.tier.viewSegment(baseOffset)
      const bytes = new Uint8Array(view.sizeBytes)
      await view.read(0, bytes)
      const added = batchesIn(bytes).filter((batch) => batch.baseOffset >= copiedEnd())
      this.#change(name, { remote: [...this.#topic(name).remote, ...added] })
      this.#lastCopied.set(name, view)
    }
    const epoch = this.#lastCopied.get(name)?.leaderEpochs.at(-1)?.epoch
    log.tier.setCopyCheck((wantedEnd) => wantedEnd)
    if (epoch !== undefined) log.tier.setHighestRemoteOffset(offset(copiedEnd() - 1), epoch)
  }

  /** Replaces the local log with one that continues after the last remote segment, as a lagging follower does. */
  async restartFromTier(name: string): Promise<void> {
    const log = await this.#log(name)
    const view = this.#lastCopied.get(name)!
    this.#replace({ ...truncated(this.#topic(name), 0), highWatermark: view.nextOffset })
    await log.tier.restart({ ...view, logStartOffset: log.logStartOffset })
    await this.flush(name)
    this.#change(name, { acknowledged: this.#topic(name).remote, truncatingTo: Infinity })
  }

  /** Runs one retention pass over all topics with these configs. */
  async retain(config: Partial<LogConfig>): Promise<void> {
    const { manager } = this.#running()
    for (const name of this.#topics.keys()) {
      manager.updateConfig(name, { ...configOf(name), ...config })
    }
    await manager.runRetention()
    for (const name of this.#topics.keys()) manager.updateConfig(name, configOf(name))
  }

  configure(name: string, config: Partial<LogConfig>): void {
    this.#running().manager.updateConfig(name, { ...configOf(name), ...config })
  }

  async clean(): Promise<void> {
    await this.#running().manager.runCleaner()
  }

  async checkpoint(): Promise<void> {
    await this.#running().manager.writeCheckpoints()
  }

  /** Moves the partition to the other log directory. The copy runs in the background. */
  async move(name: string): Promise<void> {
    const log = await this.#log(name)
    const { manager } = this.#running()
    const other = manager.directories.find(({ path }) => !log.path.startsWith(`${path}/`))
    await manager.move(name, 0, other!)
  }

  /**
   * Deletes the partition's log, or renames it as a stray directory. Using the topic name again creates a new
   * topic.
   */
  async removeTopic(name: string, how: 'deleted' | 'moved aside'): Promise<void> {
    const { manager } = this.#running()
    this.#change(name, { isBeingRemoved: true })
    if (how === 'deleted') await manager.delete(name, 0)
    else await manager.moveStrayAside(name, 0)
    this.#replace(this.#newTopic(name, this.#topic(name).generation + 1))
  }

  /** Reads from the start of the log, like a consumer or follower whose batches are sent with sendfile. */
  async read(name: string, isForFollower: boolean = false): Promise<void> {
    const log = await this.#log(name)
    const { localLogStartOffset, logEndOffset } = log
    const options = { maxBytes: 400, upTo: logEndOffset, minOneBatch: true, isToBeSent: true }
    const got = await new Promise<LogRead>((resolve) =>
      log.read(localLogStartOffset, { ...options, isForFollower }, resolve),
    )
    const { span } = got
    if (span !== undefined) {
      const bytes = new Uint8Array(span.byteLength)
      await new Promise<void>((resolve) => span.read(bytes, 0, () => resolve()))
    }
    got.release()
    if (got.errorCode !== 0)
      throw new Error(`a read of ${name} returned error code ${got.errorCode}`)
  }

  async readVolumeSizes(): Promise<void> {
    const { manager } = this.#running()
    for (const directory of manager.directories) await manager.volumeOf(directory)
  }

  /** Waits for the given simulated time. In this test, the log removes deleted files after 50 ms. */
  async pause(ms: number): Promise<void> {
    await new Promise<void>((resolve) => this.#host.doors.clock.setTimer(ms, resolve))
  }

  #nowMs(): number {
    return this.#host.doors.clock.wallMs()
  }

  #running(): StorageNode {
    if (this.#node === undefined) throw new Error('the node is not running')
    return this.#node
  }

  #log(name: string): Promise<PartitionLog> {
    const { topicId } = this.#topic(name)
    return this.#running().manager.getOrCreate(name, topicId, 0, configOf(name))
  }

  #topic(name: string): TopicGuarantees {
    return this.#topics.get(name) ?? this.#replace(this.#newTopic(name, 1))
  }

  #newTopic(name: string, generation: number): TopicGuarantees {
    const place = [...this.#topics.keys(), name].indexOf(name)
    const digits = `${place}${generation}`.padStart(3, '0')
    return newTopic(name, generation, uuid(`${digits}WeJCrze9-3LoJh2VDIQ`))
  }

  #replace(topic: TopicGuarantees): TopicGuarantees {
    this.#topics.set(topic.name, topic)
    return topic
  }

  #change(name: string, change: Partial<TopicGuarantees>): void {
    this.#replace({ ...this.#topic(name), ...change })
  }
}
