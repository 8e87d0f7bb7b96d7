import type { Timer } from '@samsa/base'
import { Admin } from '@samsa/client'
import { partitionKeyOf } from '../metadata/events.ts'
import { MetadataTopic } from '../metadata/metadata-topic.ts'
import type { PartitionSegments } from '../metadata/partition-segments.ts'
import type { OffsetRange } from '../metadata/spans.ts'
import { readTopicSettings } from '../metadata/topic-settings.ts'
import { METADATA_TOPIC } from '../metadata/types.ts'
import type { RemotePartition } from '../segments/types.ts'
import { CopyThrottle } from '../work/copy-throttle.ts'
import { Job } from '../work/job.ts'
import { ByteQuota, Slots } from '../work/limits.ts'
import { Problems, type Report } from '../work/problems.ts'
import { Cleaner } from './cleaner.ts'
import { confirmImage, type TaskContext } from './context.ts'
import { DeletedTopics } from './deleted-topics.ts'
import { GroupOffsets } from './group-offsets.ts'
import { requireCopies } from './inspect-copies.ts'
import { POLL_MS, readIntactPartitionObject } from './own-objects.ts'
import { Ownership } from './ownership.ts'
import { PartitionTasks } from './partition-tasks.ts'
import { PrefixClaim } from './prefix-claim.ts'
import { RepairResponder } from './repair-responder.ts'
import { SegmentIndex } from './segment-index.ts'
import type {
  DeletedTopic,
  RemoteLogHost,
  RemoteLogManager,
  SavedOffsets,
  TierCounters,
  TieredLog,
  TierStatus,
} from './types.ts'

const OPERATION_MS_MAX = 15_000
const ROUNDS_PER_SLOW_ROUND = 10
const INSPECTED_PARTITIONS_MAX = 8
const SETTLE_MS_MIN = 10_000
const INTERVAL_MS_MAX = 2 ** 31 - 1

/** Starts tiered storage on a broker. Returns at once. Throws REMOTE_STORE_CONFIG for an invalid `rlmm.config.*` key. */
export function startRemoteLogManager(host: RemoteLogHost): RemoteLogManager {
  return new Manager(host)
}

const noCounts = (): TierCounters => ({
  copyBytes: 0,
  copyRequests: 0,
  copyErrors: 0,
  deleteRequests: 0,
  deleteErrors: 0,
})

class Manager implements RemoteLogManager {
  readonly index: SegmentIndex
  readonly #context: TaskContext
  readonly #stop = new AbortController()
  readonly #partitions = new Map<string, PartitionTasks>()
  readonly #counters = new Map([['', noCounts()]])
  readonly #cleaner: Cleaner
  readonly #deletedTopics: DeletedTopics
  readonly #storeCheck: Job
  readonly #repairCheck: Job
  readonly #reportRetention: Report
  #timer: Timer
  #pollTimer: Timer
  #rounds = 0
  #incarnationIds = ''

  constructor(host: RemoteLogHost) {
    const context = (this.#context = this.#createContext(host))
    const { signal } = this.#stop
    this.index = new SegmentIndex(context.metadata, (one) =>
      this.#partitions.get(partitionKeyOf(one)),
    )
    this.#cleaner = new Cleaner(context, signal)
    this.#deletedTopics = new DeletedTopics(context, signal)
    this.#reportRetention = context.problems.reporter('metadata-lost')
    const polling = { ...context.jobSettings, backoffMsMax: POLL_MS, signal }
    this.#storeCheck = new Job(polling, {
      run: () => context.ownership.poll(signal),
      report: context.problems.reporter('store'),
      failureText: 'Nothing is copied to remote storage or deleted there',
    })
    const responder = new RepairResponder(context, () => {
      // The tasks remember objects, gaps and failures that the repair has changed.
      this.#endPartitions()
      this.refresh()
    })
    // The other job reports a store that fails, and the command reports a broker that does not respond.
    const unreported = { report: () => {}, failureText: '' }
    this.#repairCheck = new Job(polling, { ...unreported, run: () => responder.poll(signal) })
    this.#timer = host.clock.setTimer(0, () => this.#runRound())
    this.#pollTimer = host.clock.setTimer(0, () => this.#poll())
  }

  refresh(): void {
    if (this.#stop.signal.aborted) return
    const { host, metadata, copySlots, deleteSlots } = this.#context
    const replicas = [...host.replicas()].filter(({ log }) => log.config.isTiered && !log.isOffline)
    const byKey = new Map(replicas.map((replica) => [partitionKeyOf(replica.log), replica]))
    for (const [key, tasks] of this.#partitions) {
      if (tasks.scope.replica === byKey.get(key) && tasks.scope.isCurrent) continue
      tasks.end()
      this.#partitions.delete(key)
    }
    for (const [key, replica] of byKey) {
      if (this.#partitions.has(key)) continue
      this.#partitions.set(
        key,
        new PartitionTasks(this.#context, replica, () => this.index.notify()),
      )
    }
    metadata.refresh(replicas.map(({ log }) => log))
    copySlots.admit()
    deleteSlots.admit()
    // A broker that has started waits until this one's object lists it.
    const incarnationIds = host
      .brokers()
      .map(({ incarnationId }) => incarnationId)
      .join()
    if (incarnationIds !== this.#incarnationIds) this.#storeCheck.request()
    this.#incarnationIds = incarnationIds
  }

  noteDeletedTopic(topic: DeletedTopic): void {
    if (!this.#stop.signal.aborted) this.#deletedTopics.add(topic)
  }

  async catchUp(partition: RemotePartition): Promise<void> {
    await this.#context.metadata.catchUp(partition)
  }

  readSavedOffsets(partition: RemotePartition): Promise<SavedOffsets | undefined> {
    return readIntactPartitionObject(this.#context.host.store, partition, this.#stop.signal)
  }

  checkOwnership(): Promise<void> {
    return this.#context.ownership.check(this.#stop.signal)
  }

  requireCopies(log: TieredLog, ranges: readonly OffsetRange[]): Promise<void> {
    const { signal } = this.#stop
    return this.#context.inspectionSlots.run(signal, () =>
      requireCopies(this.#context, log, ranges, signal),
    )
  }

  status(): TierStatus {
    return {
      partitions: [...this.#partitions.values()].flatMap(({ leader }) => leader?.status() ?? []),
      counters: this.#counters,
      idleFraction: this.#context.copySlots.idleFraction,
      problems: this.#context.problems.list(),
    }
  }

  async close(): Promise<void> {
    const { metadata, admin } = this.#context
    this.#stop.abort()
    this.#timer.cancel()
    this.#pollTimer.cancel()
    this.#endPartitions()
    admin.close()
    await metadata.close()
    await this.#deletedTopics.idle()
    await this.#context.claim.idle()
  }

  #endPartitions(): void {
    for (const tasks of this.#partitions.values()) tasks.end()
    this.#partitions.clear()
  }

  #createContext(host: RemoteLogHost): TaskContext {
    const { clock, random, logger, disk, nodeId, directory } = host
    const settings = readTopicSettings(host.properties)
    if (settings.unusedKeys.length > 0)
      logger.log('info', `these configs of ${METADATA_TOPIC} have no effect`, {
        keys: settings.unusedKeys.join(', '),
      })
    const clientId = `__remote_log_metadata_client_${nodeId}`
    const limits = { operationMsMax: OPERATION_MS_MAX, requestMsMax: OPERATION_MS_MAX }
    const client = {
      ...host.client,
      ...limits,
      clock,
      random,
      clientId,
      allowsTopicCreation: false,
    }
    const admin = new Admin(client)
    const problems = new Problems(clock, logger)
    const intervalMs = Math.min(host.number('remote.log.manager.task.interval.ms'), INTERVAL_MS_MAX)
    const metadata = new MetadataTopic({
      ...{ clock, random, disk, logger, nodeId, directory, settings, client, admin, problems },
      layout: () => host.image().topics.byName(METADATA_TOPIC),
      onChange: (entries) => this.#handleChange(entries),
    })
    const parts = { host, admin, problems, metadata, claim: new PrefixClaim(host) }
    return {
      ...parts,
      ownership: new Ownership({ ...parts, confirmImage: (signal) => confirmImage(parts, signal) }),
      groupOffsets: new GroupOffsets(admin, logger),
      copySlots: new Slots(() => host.number('remote.log.manager.copier.thread.pool.size')),
      deleteSlots: new Slots(() => host.number('remote.log.manager.expiration.thread.pool.size')),
      inspectionSlots: new Slots(() => INSPECTED_PARTITIONS_MAX),
      copyThrottle: new CopyThrottle(clock, () =>
        this.#partitions
          .values()
          .filter(({ scope }) => scope.isLeader)
          .map(({ scope }) => scope.log),
      ),
      quota: new ByteQuota(
        clock,
        () => host.number('remote.log.manager.copy.max.bytes.per.second'),
        host.number('remote.log.manager.copy.quota.window.size.seconds'),
      ),
      intervalMs,
      slowIntervalMs: intervalMs * ROUNDS_PER_SLOW_ROUND,
      settleMs: Math.max(2 * intervalMs, SETTLE_MS_MIN),
      firstExpiryMs: clock.monotonicMs() + host.number('log.initial.task.delay.ms'),
      jobSettings: {
        clock,
        random,
        backoffMs: host.number('remote.log.manager.task.retry.backoff.ms'),
        backoffMsMax: host.number('remote.log.manager.task.retry.backoff.max.ms'),
      },
      count: (topic, counter, amount = 1) => {
        if (!this.#counters.has(topic)) this.#counters.set(topic, noCounts())
        for (const name of ['', topic]) this.#counters.get(name)![counter] += amount
      },
    }
  }

  #handleChange(entries: ReadonlySet<PartitionSegments> | undefined): void {
    if (entries === undefined) for (const tasks of this.#partitions.values()) tasks.handleChange()
    for (const entry of entries ?? []) {
      this.#partitions.get(partitionKeyOf(entry.partition))?.handleChange()
      if (this.#cleaner.planFor(entry) === 'deleted') this.#cleaner.request()
    }
    this.index.notify()
  }

  #poll(): void {
    this.#pollTimer = this.#context.host.clock.setTimer(POLL_MS, () => this.#poll())
    this.#storeCheck.request()
    this.#repairCheck.request()
  }

  #runRound(): void {
    const { host, metadata, groupOffsets, intervalMs } = this.#context
    const isSlowRound = this.#rounds++ % ROUNDS_PER_SLOW_ROUND === 0
    this.#timer = host.clock.setTimer(intervalMs, () => this.#runRound())
    this.refresh()
    this.#cleaner.request()
    this.#checkRetention()
    const isLeader = [...this.#partitions.values()].some(({ leader }) => leader !== undefined)
    if (!isLeader) groupOffsets.forget()
    else if (isSlowRound || !groupOffsets.isKnown) void groupOffsets.read()
    if (!isSlowRound) return
    metadata.save()
    for (const name of this.#counters.keys())
      if (name !== '' && host.image().topics.byName(name) === undefined) this.#counters.delete(name)
  }

  /** A client can auto-create the topic before a broker does, and it then has the default retention. */
  #checkRetention(): void {
    const { host } = this.#context
    const isSafe =
      host.image().topics.byName(METADATA_TOPIC) === undefined ||
      host.tieringOf(METADATA_TOPIC).overrides.has('retention.ms')
    const message = `${METADATA_TOPIC} has the default retention, and will lose its records. Set its retention.ms to -1.`
    this.#reportRetention(isSafe ? undefined : message)
  }
}
