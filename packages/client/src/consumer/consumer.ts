import { BrokerError, type Timer, type TopicPartition } from '@samsa/base'
import type { Int64 } from '@samsa/protocol'
import { Cluster } from '../cluster/cluster.ts'
import { ClientError } from '../errors.ts'
import { CoordinatorLink } from '../group/coordinator-link.ts'
import { type GroupMetadata, GroupOffsets, type OffsetToCommit } from '../group/group-offsets.ts'
import { Membership } from '../group/membership.ts'
import { PartitionCounts } from '../group/partition-counts.ts'
import type { ConsumedRecord } from './fetched-records.ts'
import { Fetcher } from './fetcher.ts'
import { EARLIEST, LATEST, offsetsFor } from './list-offsets.ts'
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts'
import { PartitionState } from './partition-state.ts'
import { PatternSubscription } from './pattern-subscription.ts'

/** Rebalance callbacks. They run inside `poll`, which waits for them. */
export interface RebalanceListener {
  /** Called before a rebalance takes partitions away from this consumer, while it can still commit their offsets. */
  onRevoked?(partitions: readonly TopicPartition[]): Promise<void> | void
  /**
   * Called when the consumer has lost its partitions and other members may already own them, so commits would be
   * rejected. Defaults to `onRevoked`.
   */
  onLost?(partitions: readonly TopicPartition[]): Promise<void> | void
  onAssigned?(partitions: readonly TopicPartition[]): Promise<void> | void
}

/** Margin on top of the rebalance timeout, which is the longest that the coordinator delays a JoinGroup response. */
const JOIN_MARGIN_MS = 5000
/** The longest that `poll` sleeps before checking its state again. */
const WAIT_MS_MAX = 60_000
const TIMER_MS_MAX = 2 ** 31 - 1

interface Group {
  readonly groupId: string
  readonly membership: Membership
  readonly offsets: GroupOffsets
}

/**
 * Reads either explicitly assigned partitions (`assign`) or its share of a group's partitions (`subscribe`: classic
 * protocol, eager rebalancing, range assignor). Only one `poll` may run at a time. Heartbeats continue between
 * polls.
 */
export class Consumer {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  readonly #group: Group | undefined
  readonly #fetcher: Fetcher
  #topics: readonly string[]
  #pattern: PatternSubscription | undefined
  #listener: RebalanceListener
  #states: readonly PartitionState[]
  /** The last known partition count of each topic that was passed to `assignTopics`. */
  #assignedTopics: PartitionCounts | undefined
  /**
   * The pending group join, kept until its assignment is applied, because a rebalance may take longer than one
   * `poll`.
   */
  #joining: Promise<readonly TopicPartition[]> | undefined
  /**
   * The pending lookup of the new assignment's committed offsets. It may also outlast a `poll`, because it waits for
   * open transactions that have sent offsets.
   */
  #starting: Promise<readonly PartitionState[]> | undefined
  #wake: (() => void) | undefined
  #isClosed: boolean

  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings(options)
    const groupRequestMsMax = this.#settings.rebalanceTimeoutMs + JOIN_MARGIN_MS
    this.#cluster = new Cluster({ groupRequestMsMax, ...options })
    const wake = (): void => this.#wake?.()
    this.#fetcher = new Fetcher(this.#cluster, this.#settings, wake)
    this.#group = createGroup(this.#cluster, this.#settings, wake)
    this.#topics = []
    this.#pattern = undefined
    this.#listener = {}
    this.#states = []
    this.#assignedTopics = undefined
    this.#joining = undefined
    this.#starting = undefined
    this.#wake = undefined
    this.#isClosed = false
  }

  get assignment(): readonly TopicPartition[] {
    return this.#states.map(({ topic, partition }) => ({ topic, partition }))
  }

  /** The group generation that this member last joined; -1 if it is not a member. */
  get generation(): number {
    return this.#group?.membership.identity.generationId ?? -1
  }

  /** This consumer's identity in its group, for the producer's `sendOffsetsToTransaction`. It changes in a rebalance. */
  groupMetadata(): GroupMetadata {
    const { groupId, membership } = this.#groupOrThrow()
    return { groupId, ...membership.identity }
  }

  /** Lists a topic's partitions, for `assign`. The request may auto-create the topic. */
  async partitionsOf(topic: string): Promise<readonly TopicPartition[]> {
    const { partitions } = await this.#cluster.topic(topic)
    return partitions.map(({ partition }) => ({ topic, partition }))
  }

  /**
   * Replaces the assignment with these partitions and leaves the group, if subscribed. Each starts at the group's
   * committed offset if there is one, otherwise according to `offsetReset`.
   */
  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#isSubscribed) await this.#group?.membership.leave()
    this.#clearSubscription()
    this.#joining = undefined
    this.#starting = undefined
    for (const name of topicsOf(partitions)) await this.#cluster.topic(name)
    this.#dropStates()
    this.#setStates(await this.#createStates(partitions))
  }

  /** Assigns all partitions of these topics. Partitions that are added later are read from their beginning. */
  async assignTopics(topics: readonly string[]): Promise<void> {
    const partitions = await Promise.all(topics.map((topic) => this.partitionsOf(topic)))
    await this.assign(partitions.flat())
    const counts = topics.map((topic, index): [string, number] => [
      topic,
      partitions[index]!.length,
    ])
    this.#assignedTopics = new PartitionCounts(new Map(counts))
  }

  /**
   * Subscribes to topics by name, or to all non-internal topics that match a pattern now or later. The consumer joins
   * the group in the next `poll`.
   */
  subscribe(topics: readonly string[] | RegExp, listener: RebalanceListener = {}): void {
    this.#groupOrThrow()
    this.#clearSubscription()
    if (topics instanceof RegExp) {
      this.#pattern = new PatternSubscription(this.#cluster, topics, () => this.#wake?.())
    } else this.#topics = [...new Set(topics)]
    this.#listener = listener
  }

  /**
   * Stops returning and fetching records of these partitions until `resume` or the next rebalance. Their positions
   * are kept, and the consumer stays in its group as long as it polls.
   */
  pause(partitions: readonly TopicPartition[]): void {
    for (const state of partitions.map((partition) => this.#stateOf(partition))) state.pause()
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const state of partitions.map((partition) => this.#stateOf(partition))) state.resume()
    this.#wake?.()
  }

  get paused(): readonly TopicPartition[] {
    return this.#states
      .filter(({ isPaused }) => isPaused)
      .map(({ topic, partition }) => ({ topic, partition }))
  }

  /** Throws CLIENT_REFUSED for an invalid offset. */
  seek(partition: TopicPartition, offset: number): void {
    if (!Number.isSafeInteger(offset) || offset < 0) {
      throw new ClientError(
        'CLIENT_REFUSED',
        `invalid offset ${offset}: it must be a non-negative integer.`,
      )
    }
    this.#stateOf(partition).seek(offset)
  }

  seekToBeginning(partition: TopicPartition): void {
    this.#stateOf(partition).reset(EARLIEST)
  }

  seekToEnd(partition: TopicPartition): void {
    this.#stateOf(partition).reset(LATEST)
  }

  /** Seeks to the first record at or after the time (ms since 1970), or to the end if there is none. */
  seekToTime(partition: TopicPartition, timestampMs: Int64): void {
    this.#stateOf(partition).reset(validateTimestamp(timestampMs))
  }

  /** Offset of the next record that `poll` will return; -1 while unknown. */
  position(partition: TopicPartition): number {
    return this.#stateOf(partition).position
  }

  /** The partitions' log start offsets, in input order. */
  beginningOffsets(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, EARLIEST)
  }

  /** The offsets after the last records that this consumer can currently read at its isolation level. */
  endOffsets(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, LATEST, this.#settings.isolationLevel)
  }

  /** Offsets of the first records at or after the time; -1 for a partition that has none. */
  offsetsForTime(
    partitions: readonly TopicPartition[],
    timestampMs: Int64,
  ): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, validateTimestamp(timestampMs))
  }

  /**
   * Returns up to `pollRecordsMax` records as soon as any are available, or none after the timeout. Joins the group
   * first if needed; a rebalance that outlasts the timeout continues in the background. The consumer remains usable
   * after an error.
   *
   * The optional callback runs after every change of the consumer's state, and ends the wait by returning true.
   * This lets a caller stop at the end of a partition, which the position can reach without a record being
   * returned.
   */
  async poll(
    waitMsMax: number,
    isEnough: () => boolean = () => false,
  ): Promise<readonly ConsumedRecord[]> {
    const { clock } = this.#cluster.settings
    const deadlineMs = clock.monotonicMs() + waitMsMax
    this.#group?.membership.onPoll(true)
    try {
      for (;;) {
        this.#ensureOpen()
        this.#keepFresh()
        if (this.#isSubscribed && !(await this.#hasJoined(deadlineMs))) return []
        this.#addPartitions()
        this.#fetcher.pump()
        const records = this.#take()
        const leftMs = deadlineMs - clock.monotonicMs()
        if (records.length > 0 || leftMs <= 0 || isEnough()) return records
        // The buffer may have been full of records that were all skipped, which kept the fetcher from sending.
        this.#fetcher.pump()
        await this.#waitForChange(leftMs)
      }
    } finally {
      this.#group?.membership.onPoll(false)
    }
  }

  /**
   * Yields the records from the current positions up to the partitions' current ends: `for await (const records of
   * consumer.readToEnd()) …`. Paused partitions are skipped.
   */
  async *readToEnd(): AsyncGenerator<readonly ConsumedRecord[], void> {
    const partitions = this.assignment
    const ends = await this.endOffsets(partitions)
    const isAtEnd = (): boolean =>
      partitions.every((partition, index) => {
        const state = this.#find(partition)
        return state === undefined || state.isPaused || state.position >= ends[index]!
      })
    while (!isAtEnd()) {
      const records = await this.poll(WAIT_MS_MAX, isAtEnd)
      if (records.length > 0) yield records
    }
  }

  /**
   * Commits the given offsets or, by default, the current positions in all topics that still exist. Rejects with
   * `ClientError`.
   */
  async commit(chosen?: readonly OffsetToCommit[]): Promise<void> {
    const { membership, offsets: committed } = this.#groupOrThrow()
    const offsets =
      chosen?.map((one) => {
        const state = this.#find(one)
        return state?.position === one.offset ? { leaderEpoch: state.positionEpoch, ...one } : one
      }) ?? this.#positions()
    if (offsets.length === 0) return
    await committed.commit(offsets, membership.identity, chosen === undefined)
  }

  /** The group's committed offsets; -1 for a partition that has none. */
  committed(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return this.#groupOrThrow()
      .offsets.committed(partitions)
      .then((positions) => positions.map(({ offset }) => offset))
  }

  /** Leaves the group and closes the connections, without committing. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#fetcher.close()
    await this.#group?.membership.leave()
    this.#cluster.close()
    this.#wake?.()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Stops the consumer immediately, like a crash. The group coordinator notices only when the session times out. */
  abort(): void {
    this.#isClosed = true
    this.#fetcher.close()
    this.#group?.membership.abandon()
    this.#cluster.close()
    this.#wake?.()
  }

  get #isSubscribed(): boolean {
    return this.#topics.length > 0 || this.#pattern !== undefined
  }

  #clearSubscription(): void {
    this.#topics = []
    this.#pattern?.close()
    this.#pattern = undefined
    this.#assignedTopics = undefined
  }

  /** Refreshes expired metadata, because brokers do not announce new partitions or leaders. */
  #keepFresh(): void {
    if (this.#cluster.freshForMs > 0) return
    void this.#cluster.refresh().then(
      () => this.#wake?.(),
      () => this.#wake?.(),
    )
  }

  /** Assigns the consumer any new partitions of the topics that were passed to `assignTopics`. */
  #addPartitions(): void {
    const { metadata } = this.#cluster
    const known = this.#assignedTopics
    if (known?.differFrom(metadata) !== true) return
    const now = PartitionCounts.of([...known.byTopic.keys()], metadata)
    const added: PartitionState[] = []
    for (const [topic, count] of now.byTopic) {
      for (let partition = known.byTopic.get(topic)!; partition < count; partition++) {
        const state = new PartitionState(topic, partition)
        state.reset(EARLIEST)
        added.push(state)
      }
    }
    if (added.length === 0) return
    this.#assignedTopics = now
    this.#setStates([...this.#states, ...added])
  }

  /** Joins the group if needed. Returns false if the join has not completed by the deadline. */
  async #hasJoined(deadlineMs: number): Promise<boolean> {
    const { membership } = this.#groupOrThrow()
    if (this.#joining === undefined) {
      const pattern = this.#pattern
      const topics =
        pattern === undefined
          ? this.#topics
          : (pattern.topics ?? (await this.#withDeadline(deadlineMs, pattern.load())))
      if (topics === undefined) return false
      if (!membership.needsJoin(topics)) return true
      await this.#revokePartitions(membership.isMember)
      this.#joining = membership.join(topics)
    }
    try {
      const assigned = await this.#withDeadline(deadlineMs, this.#joining)
      if (assigned === undefined) return false
      this.#starting ??= this.#createStates(assigned)
      const states = await this.#withDeadline(deadlineMs, this.#starting)
      if (states === undefined) return false
      this.#setStates(states)
    } catch (error) {
      // If initializing the newly assigned partitions fails, the next poll retries that without rejoining the
      // group.
      this.#starting = undefined
      if (!membership.isMember) this.#joining = undefined
      throw error
    }
    this.#joining = undefined
    this.#starting = undefined
    await this.#listener.onAssigned?.(this.assignment)
    return true
  }

  async #revokePartitions(isMember: boolean): Promise<void> {
    const given = this.assignment
    const listener = this.#listener
    try {
      if (given.length === 0) return
      if (!isMember && listener.onLost !== undefined) await listener.onLost(given)
      else await listener.onRevoked?.(given)
    } finally {
      this.#dropStates()
    }
  }

  #dropStates(): void {
    for (const state of this.#states) {
      state.isAssigned = false
      state.clearRetryState()
    }
    this.#setStates([])
  }

  #setStates(states: readonly PartitionState[]): void {
    this.#states = states
    this.#fetcher.states = states
  }

  async #createStates(partitions: readonly TopicPartition[]): Promise<readonly PartitionState[]> {
    const states = partitions.map(({ topic, partition }) => new PartitionState(topic, partition))
    // A group leader with stale metadata may assign a deleted topic. That must not prevent reading the other
    // topics.
    await this.#cluster.loadTopics(topicsOf(partitions))
    const offsets = (await this.#group?.offsets.committed(partitions)) ?? []
    states.forEach((state, index) => {
      const { offset = -1, leaderEpoch } = offsets[index] ?? {}
      // No log reaches an offset above 2^53, so such a commit is treated as missing.
      if (offset >= 0 && Number.isSafeInteger(offset)) state.seek(offset, leaderEpoch)
      else this.#applyOffsetReset(state)
    })
    return states
  }

  #applyOffsetReset(state: PartitionState): void {
    switch (this.#settings.offsetReset) {
      case 'earliest':
        return state.reset(EARLIEST)
      case 'latest':
        return state.reset(LATEST)
      case 'none':
        return state.fail(this.#noOffsetError(state))
    }
  }

  #noOffsetError({ name }: PartitionState): ClientError {
    const { groupId } = this.#settings
    const what =
      groupId === undefined
        ? `no start offset for partition ${name}`
        : `group ${groupId} has no committed offset for ${name}`
    const remedy = "and offsetReset is 'none': call seek, or use 'earliest' or 'latest'."
    return new ClientError('CLIENT_NO_OFFSET', `${what}, ${remedy}`)
  }

  #take(): readonly ConsumedRecord[] {
    const records: ConsumedRecord[] = []
    while (records.length < this.#settings.pollRecordsMax) {
      const fetched = this.#fetcher.first()
      if (fetched === undefined) break
      try {
        if (!fetched.takeInto(records, this.#settings.pollRecordsMax)) this.#fetcher.dropFirst()
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        // Return the records before the corrupt batch first. The application decides whether to seek past it.
        fetched.state.fail(error)
        if (records.length > 0) break
      }
    }
    return records
  }

  /** Waits until the consumer's state changes, `waitMsMax` has passed, or the cached metadata expires. */
  #waitForChange(waitMsMax: number): Promise<void> {
    const { clock } = this.#cluster.settings
    const freshForMs = this.#cluster.freshForMs || WAIT_MS_MAX
    const waitMs = Math.ceil(Math.min(waitMsMax, freshForMs, WAIT_MS_MAX))
    return new Promise((resolve) => {
      const timer = clock.setTimer(waitMs, () => this.#wake?.())
      this.#wake = () => {
        this.#wake = undefined
        timer.cancel()
        resolve()
      }
    })
  }

  /** Resolves with the promise's value, or with undefined at the deadline. */
  async #withDeadline<Value>(
    deadlineMs: number,
    promise: Promise<Value>,
  ): Promise<Value | undefined> {
    const { clock } = this.#cluster.settings
    const leftMs = Math.min(Math.max(0, deadlineMs - clock.monotonicMs()), TIMER_MS_MAX)
    let timer: Timer | undefined
    const late = new Promise<undefined>((resolve) => {
      timer = clock.setTimer(leftMs, () => resolve(undefined))
    })
    try {
      return await Promise.race([promise, late])
    } finally {
      timer?.cancel()
    }
  }

  #positions(): readonly OffsetToCommit[] {
    return this.#states
      .filter(({ position }) => position >= 0)
      .map(({ topic, partition, position, positionEpoch }) => ({
        topic,
        partition,
        offset: position,
        leaderEpoch: positionEpoch,
      }))
  }

  #find({ topic, partition }: TopicPartition): PartitionState | undefined {
    return this.#states.find((one) => one.topic === topic && one.partition === partition)
  }

  #stateOf(partition: TopicPartition): PartitionState {
    const state = this.#find(partition)
    if (state !== undefined) return state
    const { topic, partition: index } = partition
    throw new ClientError(
      'CLIENT_REFUSED',
      `partition ${topic}-${index} is not assigned to this consumer.`,
    )
  }

  #groupOrThrow(): Group {
    if (this.#group !== undefined) return this.#group
    throw new ClientError(
      'CLIENT_UNSUPPORTED',
      'group and offset operations require a consumer with a groupId.',
    )
  }

  #ensureOpen(): void {
    if (!this.#isClosed) return
    throw new ClientError('CLIENT_CLOSED', 'the consumer is closed.')
  }
}

function topicsOf(partitions: readonly TopicPartition[]): readonly string[] {
  return [...new Set(partitions.map(({ topic }) => topic))]
}

function validateTimestamp(timestampMs: Int64): Int64 {
  const isExact = typeof timestampMs === 'bigint' || Number.isSafeInteger(timestampMs)
  if (isExact && timestampMs >= 0 && timestampMs < 2n ** 63n) return timestampMs
  throw new ClientError(
    'CLIENT_REFUSED',
    `invalid timestamp ${timestampMs}: expected milliseconds since 1970.`,
  )
}

function createGroup(
  cluster: Cluster,
  settings: ConsumerSettings,
  onOut: () => void,
): Group | undefined {
  const { groupId } = settings
  if (groupId === undefined) return undefined
  const link = new CoordinatorLink(cluster, groupId)
  return {
    groupId,
    membership: new Membership(cluster, settings, groupId, link, onOut),
    offsets: new GroupOffsets(cluster, groupId, link),
  }
}
