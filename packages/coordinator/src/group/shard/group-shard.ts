import { type Clock, estimateBytes, type Logger, type Uuid, type Wheel } from '@samsa/base'
import type { MetadataDelta } from '@samsa/metadata'
import { groupRecords, type Writer } from '@samsa/protocol'
import type {
  CoordinatorRecord,
  CoordinatorRecordPosition,
  ShardContext,
  ShardState,
} from '../../runtime/operation.ts'
import type { SnapshotRegistry } from '../../runtime/snapshot-registry.ts'
import { TimelineMap } from '../../runtime/timeline-map.ts'
import type { GroupSettings } from '../classic/effects.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { RebalanceCounts } from '../group-coordinator.ts'
import type { GroupEnvironment } from '../group-environment.ts'
import {
  type CommittedOffset,
  type GroupRecord,
  OFFSETS_ONLY,
  type StoredGroup,
} from '../group-records.ts'
import type { AnyExclusiveGroup } from '../modern/exclusive-group.ts'
import { OffsetDecoder, type OffsetKey, toStoredOffset } from '../offsets/offset-decoder.ts'
import { LATEST, OffsetStore } from '../offsets/offset-store.ts'
import { OpenTransactions } from '../offsets/open-transactions.ts'
import type { ShareGroup } from '../share/share-group.ts'
import type { ShareStateAdmin } from '../share/share-state-admin.ts'
import { ShareStateTasks } from '../share/state-tasks.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'
import type { Group, GroupStore } from '../types/group-type.ts'
import { groupTypeOf, groupTypes } from '../types/group-types.ts'
import { LiveGroups } from './live-groups.ts'
import type { RebalanceLog } from '../rebalance-log.ts'
import type { MemoryMeter } from '../../runtime/memory-meter.ts'

/** Writes tombstones for the offsets of deleted topics. */
export interface DeletedTopicsCleaner {
  forgetTopics(
    shard: GroupShard,
    topics: readonly { readonly name: string; readonly id: Uuid }[],
  ): void
}

export interface GroupShardOptions {
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly settings: GroupSettings
  /** Buffer for encoding records. Several coordinator partitions may share one. */
  readonly writer: Writer
  readonly topicsCleaner: DeletedTopicsCleaner
  readonly environment: GroupEnvironment
  readonly shareState: ShareStateAdmin
  /**
   * Rebalance counters. All coordinator partitions share them, so that they do not drop when a partition moves away.
   */
  readonly rebalances: RebalanceCounts
  readonly rebalanceLog: RebalanceLog
  /** Starts the member timers of a group that was loaded from the log. */
  restoreGroup(shard: GroupShard, groupId: string, group: Group): void
}

/**
 * The groups stored in one `__consumer_offsets` partition.
 *
 * The `groups`, `offsets` and `transactions` fields are durable state, which changes only by replaying records. The
 * members of classic groups (the `live` field), `shareTasks` and all timers exist only in memory. A group exists as long as it is
 * in `groups`, and keeps its offsets when its type changes.
 */
export class GroupShard implements ShardState, GroupStore {
  /** Whether this node has stopped coordinating the partition. */
  isClosed: boolean = false
  readonly groups: TimelineMap<string, Group>
  readonly offsets: OffsetStore
  readonly transactions: OpenTransactions
  readonly live: LiveGroups
  readonly clock: Clock
  readonly logger: Logger
  readonly settings: GroupSettings
  readonly environment: GroupEnvironment
  readonly shareState: ShareStateAdmin
  readonly rebalances: RebalanceCounts
  readonly rebalanceLog: RebalanceLog
  readonly writer: Writer
  readonly context: ShardContext<GroupShard>
  readonly registry: SnapshotRegistry
  readonly shareTasks: ShareStateTasks = new ShareStateTasks()
  readonly #options: GroupShardOptions
  readonly #offsetDecoder = new OffsetDecoder()

  constructor(context: ShardContext<GroupShard>, options: GroupShardOptions) {
    const { registry } = context
    this.context = context
    this.registry = registry
    this.#options = options
    this.groups = new TimelineMap(registry, registry.meter, weighGroup)
    this.clock = options.clock
    this.logger = options.logger
    this.settings = options.settings
    this.environment = options.environment
    this.shareState = options.shareState
    this.rebalances = options.rebalances
    this.rebalanceLog = options.rebalanceLog
    this.offsets = new OffsetStore(registry)
    this.transactions = new OpenTransactions(registry)
    this.writer = options.writer
    this.live = new LiveGroups({
      ...options,
      meter: registry.meter,
      submit: (name, decide) => context.submit({ name, decide, errorResponse: () => undefined }),
      settled: (groupId) => (this.isSettled(groupId) ? this.classicGroup(groupId) : undefined),
    })
  }

  classicGroup(groupId: string, epoch: number = LATEST): StoredGroup | undefined {
    const group = this.groups.getAt(groupId, epoch)
    return group?.type === 'classic' ? group : undefined
  }

  consumerGroup(groupId: string): ConsumerGroup | undefined {
    const group = this.groups.get(groupId)
    return group?.type === 'consumer' ? group : undefined
  }

  shareGroup(groupId: string): ShareGroup | undefined {
    const group = this.groups.get(groupId)
    return group?.type === 'share' ? group : undefined
  }

  streamsGroup(groupId: string): StreamsGroup | undefined {
    const group = this.groups.get(groupId)
    return group?.type === 'streams' ? group : undefined
  }

  exclusiveGroup(groupId: string): AnyExclusiveGroup | undefined {
    return this.consumerGroup(groupId) ?? this.streamsGroup(groupId)
  }

  replay(record: GroupRecord, position: CoordinatorRecordPosition): void {
    const { key, value, commit } = record
    if (commit !== undefined) return this.#replayOffset(commit, value, position, commit.stored)
    const offsetKey = this.#offsetDecoder.decodeKey(key)
    if (offsetKey !== undefined) return this.#replayOffset(offsetKey, value, position)
    const decoded = groupRecords.decodeKey(key)
    if (decoded === null) return
    // A record that no group type knows is ignored and stays in the log.
    for (const type of Object.values(groupTypes)) if (type.replay(this, decoded, record)) return
  }

  replayMarker(producerId: number, isCommitted: boolean): void {
    this.transactions.end(producerId, isCommitted, this.offsets)
  }

  /** Restores the members of the loaded groups, each with a full session timeout. */
  *onLoaded(): Generator<void, void> {
    for (const [groupId, group] of this.groups.entries()) {
      this.#options.restoreGroup(this, groupId, group)
      yield
    }
  }

  onMetadata({ topics }: MetadataDelta): void {
    if (topics.deleted.length > 0) this.#options.topicsCleaner.forgetTopics(this, topics.deleted)
  }

  onClosed(): void {
    this.isClosed = true
    this.live.unload()
  }

  /** Whether a group is known to have no members. */
  isEmpty(groupId: string): boolean {
    const group = this.groups.get(groupId) ?? OFFSETS_ONLY
    return groupTypeOf(group).isEmpty(this, groupId, group)
  }

  /** Returns the records that delete a group, but not its offsets. */
  groupTombstones(groupId: string): CoordinatorRecord[] {
    const group = this.groups.get(groupId) ?? OFFSETS_ONLY
    return groupTypeOf(group).tombstones(this, groupId, group)
  }

  deleteIfType(groupId: string, type: Group['type']): void {
    if (this.groups.get(groupId)?.type !== type) return
    if (this.offsets.hasOffsets(groupId)) this.groups.set(groupId, OFFSETS_ONLY)
    else this.groups.delete(groupId)
  }

  #replayOffset(
    key: OffsetKey,
    value: Uint8Array | null,
    { offset, producerId }: CoordinatorRecordPosition,
    decoded?: CommittedOffset,
  ): void {
    const { group, topic, partition } = key
    if (value === null) {
      this.offsets.delete(group, topic, partition)
      this.transactions.delete(group, topic, partition)
      return
    }
    const stored =
      decoded !== undefined
        ? toStoredOffset(decoded, offset)
        : this.#offsetDecoder.decodeValue(value, offset)
    if (!this.groups.has(group)) this.groups.set(group, OFFSETS_ONLY)
    if (producerId < 0) this.offsets.set(group, topic, partition, stored)
    else this.transactions.set(producerId, group, topic, partition, stored)
  }

  /** Whether the group's latest record is committed. */
  isSettled(groupId: string): boolean {
    const { committedEpoch } = this.registry
    return this.groups.get(groupId) === this.groups.getAt(groupId, committedEpoch)
  }
}

function weighGroup(group: Group): number | MemoryMeter {
  return group.type === 'classic' ? estimateBytes(group, OFFSETS_ONLY) : group.meter
}
