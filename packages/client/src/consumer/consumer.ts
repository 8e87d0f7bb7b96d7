import { BrokerError, type Timer, type TopicPartition } from '@samsa/base'
import type { Int64 } from '@samsa/protocol'
import { Cluster } from '../cluster/cluster.ts'
import { ClientError } from '../errors.ts'
import { CoordinatorLink } from '../group/coordinator-link.ts'
import { GroupOffsets, type OffsetToCommit } from '../group/group-offsets.ts'
import { Membership } from '../group/membership.ts'
import { PartitionCounts } from '../group/partition-counts.ts'
import type { ConsumedRecord } from './fetched-records.ts'
import { Fetcher } from './fetcher.ts'
import { EARLIEST, LATEST, offsetsFor } from './list-offsets.ts'
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts'
import { PartitionState } from './partition-state.ts'

/** Called within `poll`, before it goes on. */
export interface RebalanceListener {
  /** Still this consumer's: the moment to commit. */
  onRevoked?(partitions: readonly TopicPartition[]): Promise<void> | void
  /** Others may have them already, and commits are refused. Without it `onRevoked` is called. */
  onLost?(partitions: readonly TopicPartition[]): Promise<void> | void
  onAssigned?(partitions: readonly TopicPartition[]): Promise<void> | void
}

/** JoinGroup is answered when the last member has come, after the rebalance timeout at the latest. */
const JOIN_MARGIN_MS = 5000
/** Longest wait without a look around. */
const WAIT_MS_MAX = 60_000
const TIMER_MS_MAX = 2 ** 31 - 1

interface Group {
  readonly membership: Membership
  readonly offsets: GroupOffsets
}

/**
 * Reads partitions, either those it is told (`assign`) or its share of a group's (`subscribe`: classic
 * protocol, eager, range assignor). One call of `poll` at a time; heartbeats go on between polls.
 */
export class Consumer {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  readonly #group: Group | undefined
  readonly #fetcher: Fetcher
  #topics: readonly string[]
  #listener: RebalanceListener
  #states: readonly PartitionState[]
  /** Topics that are read as a whole, with the partitions that are known. */
  #whole: PartitionCounts | undefined
  /** Under way, or done and not taken up yet: a rebalance may outlast a `poll`. */
  #joining: Promise<readonly TopicPartition[]> | undefined
  #wake: (() => void) | undefined
  #isClosed: boolean

  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings(options)
    const groupRequestMsMax = this.#settings.rebalanceTimeoutMs + JOIN_MARGIN_MS
    this.#cluster = new Cluster({ groupRequestMsMax, ...options })
    const wake = (): void => this.#wake?.()
    this.#fetcher = new Fetcher(this.#cluster, this.#settings, wake)
    this.#group = groupOf(this.#cluster, this.#settings, wake)
    this.#topics = []
    this.#listener = {}
    this.#states = []
    this.#whole = undefined
    this.#joining = undefined
    this.#wake = undefined
    this.#isClosed = false
  }

  get assignment(): readonly TopicPartition[] {
    return this.#states.map(({ topic, partition }) => ({ topic, partition }))
  }

  /** Of the group, as this member last joined it; −1 while it is in none. */
  get generation(): number {
    return this.#group?.membership.identity.generationId ?? -1
  }

  /** All partitions of a topic, for `assign`. Made by the broker where that is its way. */
  async partitionsOf(topic: string): Promise<readonly TopicPartition[]> {
    const { partitions } = await this.#cluster.topic(topic)
    return partitions.map(({ partition }) => ({ topic, partition }))
  }

  /**
   * Reads these and no others, each from its committed offset where there is a group and one is
   * committed, else as `offsetReset` says. Leaves the group that it is a member of.
   */
  async assign(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#topics.length > 0) await this.#group?.membership.leave()
    this.#topics = []
    this.#whole = undefined
    this.#joining = undefined
    for (const name of topicsOf(partitions)) await this.#cluster.topic(name)
    await this.#replaceStates(partitions)
  }

  /** Reads all partitions of these topics, and from their beginning those that are added later. */
  async assignTopics(topics: readonly string[]): Promise<void> {
    const partitions = await Promise.all(topics.map((topic) => this.partitionsOf(topic)))
    await this.assign(partitions.flat())
    const counts = topics.map((topic, index): [string, number] => [
      topic,
      partitions[index]!.length,
    ])
    this.#whole = new PartitionCounts(new Map(counts))
  }

  /** Takes part in the group from the next `poll` on. */
  subscribe(topics: readonly string[], listener: RebalanceListener = {}): void {
    this.#groupOrThrow()
    this.#topics = [...new Set(topics)]
    this.#whole = undefined
    this.#listener = listener
  }

  /** Throws CLIENT_REFUSED for what is no offset. */
  seek(partition: TopicPartition, offset: number): void {
    if (!Number.isSafeInteger(offset) || offset < 0) {
      throw new ClientError('CLIENT_REFUSED', `${offset} is no offset: 0 is the first.`)
    }
    this.#stateOf(partition).seek(offset)
  }

  seekToBeginning(partition: TopicPartition): void {
    this.#stateOf(partition).reset(EARLIEST)
  }

  seekToEnd(partition: TopicPartition): void {
    this.#stateOf(partition).reset(LATEST)
  }

  /** To the first record of that time or later (ms since 1970); to the end where there is none. */
  seekToTime(partition: TopicPartition, timestampMs: Int64): void {
    this.#stateOf(partition).reset(timeOf(timestampMs))
  }

  /** Offset of the next record that `poll` will give; −1 while it is not known. */
  position(partition: TopicPartition): number {
    return this.#stateOf(partition).position
  }

  /** Offsets of the first records that are still there, in the order asked for. */
  beginningOffsets(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, EARLIEST)
  }

  /** Offsets after the last records that this consumer may read by now. */
  endOffsets(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, LATEST, this.#settings.isolationLevel)
  }

  /** Offsets of the first records of that time or later; −1 where there is none. */
  offsetsForTime(
    partitions: readonly TopicPartition[],
    timestampMs: Int64,
  ): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, timeOf(timestampMs))
  }

  /**
   * Up to `pollRecordsMax` records, as soon as there are some; none when nothing comes in `waitMsMax`.
   * Joins the group first where that is due; a rebalance that takes longer goes on, and the next call
   * takes it up. Rejects with what went wrong; the next call goes on. `isEnough` is asked whenever something
   * has changed, and ends the wait: a position may reach the end without another record.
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
        if (this.#topics.length > 0 && !(await this.#hasJoined(deadlineMs))) return []
        this.#addPartitions()
        this.#fetcher.pump()
        const records = this.#take()
        const leftMs = deadlineMs - clock.monotonicMs()
        if (records.length > 0 || leftMs <= 0 || isEnough()) return records
        await this.#changed(leftMs)
      }
    } finally {
      this.#group?.membership.onPoll(false)
    }
  }

  /**
   * What is in the assigned partitions by now, from where the consumer stands; ends there:
   * `for await (const records of consumer.readToEnd()) …`
   */
  async *readToEnd(): AsyncGenerator<readonly ConsumedRecord[], void> {
    const partitions = this.assignment
    const ends = await this.endOffsets(partitions)
    const isAtEnd = (): boolean =>
      partitions.every((partition, index) => {
        const state = this.#find(partition)
        return state === undefined || state.position >= ends[index]!
      })
    while (!isAtEnd()) {
      const records = await this.poll(WAIT_MS_MAX, isAtEnd)
      if (records.length > 0) yield records
    }
  }

  /**
   * Commits these; by default what `poll` has given so far, of topics that are still there. Rejects with
   * CLIENT_REFUSED, ….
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

  /** −1 where nothing is committed. */
  committed(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    return this.#groupOrThrow()
      .offsets.committed(partitions)
      .then((positions) => positions.map(({ offset }) => offset))
  }

  /** Leaves the group and ends the connections. Commits nothing. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#fetcher.close()
    await this.#group?.membership.leave()
    this.#cluster.close()
    this.#wake?.()
  }

  /** For `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Ends at once, as a crash would: the group learns of it when the session times out. */
  abort(): void {
    this.#isClosed = true
    this.#fetcher.close()
    this.#group?.membership.abandon()
    this.#cluster.close()
    this.#wake?.()
  }

  /** Partitions and leaders change without a word. */
  #keepFresh(): void {
    if (this.#cluster.freshForMs > 0) return
    void this.#cluster.refresh().then(
      () => this.#wake?.(),
      () => this.#wake?.(),
    )
  }

  /** Those that topics which are read as a whole have got since. */
  #addPartitions(): void {
    const { metadata } = this.#cluster
    const known = this.#whole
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
    this.#whole = now
    this.#states = [...this.#states, ...added]
    this.#fetcher.states = this.#states
  }

  /** Whether the group is settled, as far as this member knows; false: not by then. */
  async #hasJoined(deadlineMs: number): Promise<boolean> {
    const { membership } = this.#groupOrThrow()
    if (this.#joining === undefined) {
      if (!membership.needsJoin(this.#topics)) return true
      await this.#giveUpPartitions(membership.isMember)
      this.#joining = membership.join(this.#topics)
    }
    try {
      const assigned = await this.#before(deadlineMs, this.#joining)
      if (assigned === undefined) return false
      // Tried again by the next call where it fails.
      await this.#replaceStates(assigned)
    } catch (error) {
      if (!membership.isMember) this.#joining = undefined
      throw error
    }
    this.#joining = undefined
    await this.#listener.onAssigned?.(this.assignment)
    return true
  }

  async #giveUpPartitions(isMember: boolean): Promise<void> {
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
      state.onAnswered()
    }
    this.#states = []
    this.#fetcher.states = []
  }

  async #replaceStates(partitions: readonly TopicPartition[]): Promise<void> {
    this.#dropStates()
    const states = partitions.map(({ topic, partition }) => new PartitionState(topic, partition))
    // One that is gone may still be given out, by a member that has not heard: the others are read all the same.
    await this.#cluster.lookFor(topicsOf(partitions))
    const offsets = (await this.#group?.offsets.committed(partitions)) ?? []
    states.forEach((state, index) => {
      const { offset = -1, leaderEpoch } = offsets[index] ?? {}
      // Nobody's log is that long: what is committed there is as good as gone.
      if (offset >= 0 && Number.isSafeInteger(offset)) state.seek(offset, leaderEpoch)
      else this.#beginWithout(state)
    })
    this.#states = states
    this.#fetcher.states = states
  }

  #beginWithout(state: PartitionState): void {
    switch (this.#settings.offsetReset) {
      case 'earliest':
        return state.reset(EARLIEST)
      case 'latest':
        return state.reset(LATEST)
      case 'none':
        return state.fail(this.#withoutOffset(state))
    }
  }

  #withoutOffset({ name }: PartitionState): ClientError {
    const { groupId } = this.#settings
    const what =
      groupId === undefined
        ? `nothing says where to begin in ${name}`
        : `group ${groupId} has no committed offset for ${name}`
    const remedy = "and offsetReset is 'none': seek, or choose 'earliest' or 'latest'."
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
        // What came before it is given first. To go on behind damaged records is for the application to say.
        fetched.state.fail(error)
        if (records.length > 0) break
      }
    }
    return records
  }

  /** Until something came, the time is over, or metadata is to be asked for anew. */
  #changed(waitMsMax: number): Promise<void> {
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

  /** What the promise gives; undefined when it takes longer. */
  async #before<Value>(deadlineMs: number, promise: Promise<Value>): Promise<Value | undefined> {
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
    throw new ClientError('CLIENT_REFUSED', `${topic}-${index} is not assigned here.`)
  }

  #groupOrThrow(): Group {
    if (this.#group !== undefined) return this.#group
    throw new ClientError(
      'CLIENT_UNSUPPORTED',
      'groups and offsets need a consumer with a groupId.',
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

function timeOf(timestampMs: Int64): Int64 {
  const isExact = typeof timestampMs === 'bigint' || Number.isSafeInteger(timestampMs)
  if (isExact && timestampMs >= 0 && timestampMs < 2n ** 63n) return timestampMs
  throw new ClientError('CLIENT_REFUSED', `${timestampMs} is no time in milliseconds since 1970.`)
}

function groupOf(
  cluster: Cluster,
  settings: ConsumerSettings,
  onOut: () => void,
): Group | undefined {
  const { groupId } = settings
  if (groupId === undefined) return undefined
  const link = new CoordinatorLink(cluster, groupId)
  return {
    membership: new Membership(cluster, settings, groupId, link, onOut),
    offsets: new GroupOffsets(cluster, groupId, link),
  }
}
