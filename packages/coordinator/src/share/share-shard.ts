import { type Clock, type Logger, TimeSlice } from '@samsa/base'
import type { MetadataDelta } from '@samsa/metadata'
import {
  shareCoordinatorKey,
  shareRecords,
  ShareRecordType,
  type ShareSnapshotValue,
  type ShareUpdateValue,
  type Writer,
} from '@samsa/protocol'
import type { SharePartitionId } from '../group/share/share-state-admin.ts'
import type {
  CoordinatorRecord,
  CoordinatorRecordPosition,
  ShardContext,
  ShardState,
} from '../runtime/operation.ts'
import { CORRUPT_BATCH_ADVICE } from '../runtime/shard-loader.ts'
import { TimelineMap } from '../runtime/timeline-map.ts'
import { writeInSlices } from '../runtime/write-in-slices.ts'
import {
  applySnapshot,
  applyUpdate,
  buildSnapshot,
  type RecordOrigin,
  type ShareState,
  stateWithoutSnapshot,
} from './share-state.ts'

const { ShareSnapshot, ShareUpdate } = ShareRecordType
const RECORD_VERSION = 0
const COLD_TIMER = 'cold snapshots'
const PRUNE_TIMER = 'prune'
const GAP_PROBLEM =
  'this replica has lost records that another replica may still have. Once a follower is in the ISR, replace this ' +
  'replica as "samsa docs recovery/partitions#replace-a-corrupt-replica" describes, and delete lost-records in its log directory. If no replica ' +
  'has the records, only delete that file and run "samsa status"; share groups may then repeat or skip records.'

/** A new update also holds its contents for the replay. A loaded record has only its bytes. */
interface ShareRecord extends CoordinatorRecord {
  readonly decoded?: { readonly key: string; readonly update: ShareUpdateValue }
}

export interface ShareShardOptions {
  readonly clock: Clock
  readonly writer: Writer
  readonly logger: Logger
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number
  /** `share.coordinator.cold.partition.snapshot.interval.ms` */
  readonly coldSnapshotMs: number
  /** `share.coordinator.state.topic.prune.interval.ms` */
  readonly pruneMs: number
  /** Whether the cluster metadata has the share partition's topic. */
  readonly hasTopic: (id: SharePartitionId) => boolean
  /** Whether the log has lost records before its end, and no administrator has accepted that. */
  readonly hasGap: () => boolean
}

export const keyOf = ({ groupId, topicId, partition }: SharePartitionId): string =>
  shareCoordinatorKey(groupId, topicId, partition)

/**
 * The share coordinator's state for one `__share_group_state` partition.
 *
 * The topic is not compacted. Instead, the log is pruned up to the oldest snapshot that is still needed, and idle
 * share partitions get a new snapshot so that they do not hold that offset back. Both tasks stop once the log holds
 * nothing but one snapshot for each share partition.
 */
export class ShareShard implements ShardState {
  /** The durable state, by `group:topicId:partition`. */
  readonly states: TimelineMap<string, ShareState>
  /** The offset up to which this coordinator has last pruned the log; −1 before the first time. */
  prunedOffset = -1
  readonly #context: ShardContext<ShareShard>
  readonly #options: ShareShardOptions
  #isActive = false
  #hasSkipped = false

  constructor(context: ShardContext<ShareShard>, options: ShareShardOptions) {
    this.states = new TimelineMap(context.registry)
    this.#context = context
    this.#options = options
  }

  replay(record: ShareRecord, { offset }: CoordinatorRecordPosition): void {
    if (this.#isActive) this.#scheduleMaintenance()
    if (record.decoded !== undefined) {
      const { key, update } = record.decoded
      return this.states.set(key, applyUpdate(this.states.get(key)!, update))
    }
    const decoded = shareRecords.decodeKey(record.key)
    if (decoded === null) return
    const key = keyOf(decoded.message)
    if (record.value === null) {
      if (decoded.type === ShareSnapshot) this.states.delete(key)
      return
    }
    const before = this.states.get(key)
    const origin = (): RecordOrigin => ({
      id: before?.base.id ?? decoded.message,
      // Copy the key, so that it does not keep the writer's whole buffer alive.
      updateKey:
        before?.base.updateKey ?? Uint8Array.from(this.#encodeKey(ShareUpdate, decoded.message)),
      offset,
    })
    const { type, message } = shareRecords.decodeValue(decoded.type, record.value)
    const after =
      type === ShareSnapshot
        ? applySnapshot(before, origin(), message)
        : applyUpdate(before ?? stateWithoutSnapshot(origin(), message.snapshotEpoch), message)
    this.states.set(key, after)
  }

  /** `__share_group_state` is never part of a transaction. */
  replayMarker(): void {}

  onSkipped(): void {
    this.#hasSkipped = true
  }

  /**
   * Any corrupt batch fails the load, because it may hold the only snapshot of a share partition. Serving the rest
   * would also let pruning delete that batch from the intact replicas. Lost segments fail the load for
   * the second reason alone, so only if there are followers.
   */
  checkLoaded(hasFollowers: boolean): Error | undefined {
    if (hasFollowers && this.#options.hasGap()) return new Error(GAP_PROBLEM)
    if (!this.#hasSkipped) return undefined
    return new Error(
      `a corrupt batch holds state of share groups. ${CORRUPT_BATCH_ADVICE}; acknowledged records may then be ` +
        'delivered again, and a share group that has lost the start offset of a partition needs its offsets reset.',
    )
  }

  onLoaded(): Iterable<void> {
    return []
  }

  onActive(): void {
    this.#isActive = true
    const { partition, registry } = this.#context
    const incomplete = [...this.states.values()].filter(({ base }) => !base.hasSnapshot)
    if (incomplete[0] !== undefined) {
      const message =
        'share partitions have lost their snapshot in __share_group_state; acknowledged records may be delivered again'
      const fields = { partition, count: incomplete.length, first: keyOf(incomplete[0].base.id) }
      this.#options.logger.log('error', message, fields)
    }
    // A topic may have been deleted while this partition had no coordinator.
    this.#rewrite(({ base }) => !base.hasSnapshot || !this.#options.hasTopic(base.id))
    if (registry.writingEpoch > 0) this.#scheduleMaintenance()
  }

  onMetadata({ topics }: MetadataDelta): void {
    if (topics.deleted.length === 0 || this.states.size === 0) return
    // All partitions get this change in the same turn. Even short jobs would add up there, so start in a later one.
    new TimeSlice(this.#options.clock).onNext(() =>
      this.#rewrite(({ base }) => !this.#options.hasTopic(base.id)),
    )
  }

  onClosed(): void {
    this.#isActive = false
  }

  /** Returns the record that stores an update: a ShareUpdate, or a snapshot if enough updates precede it. */
  updateRecord(
    key: string,
    state: ShareState,
    update: ShareUpdateValue,
    nowMs: number,
  ): ShareRecord {
    const { updatesPerSnapshot, writer } = this.#options
    if (state.updatesCount >= updatesPerSnapshot) {
      return this.snapshotRecord(state.base.id, buildSnapshot(applyUpdate(state, update), nowMs))
    }
    const value = shareRecords.encodeValue(ShareUpdate, RECORD_VERSION, update, writer)
    return { key: state.base.updateKey, value, decoded: { key, update } }
  }

  /** Returns a snapshot record, or a tombstone if the snapshot is null. */
  snapshotRecord(id: SharePartitionId, snapshot: ShareSnapshotValue | null): CoordinatorRecord {
    const { writer } = this.#options
    return {
      key: this.#encodeKey(ShareSnapshot, id),
      value: snapshot && shareRecords.encodeValue(ShareSnapshot, RECORD_VERSION, snapshot, writer),
    }
  }

  #encodeKey(type: 0 | 1, id: SharePartitionId): Uint8Array {
    return shareRecords.encodeKey(type, id, this.#options.writer)
  }

  #scheduleMaintenance(): void {
    const { timers } = this.#context
    const { coldSnapshotMs, pruneMs } = this.#options
    if (!timers.has(COLD_TIMER)) timers.set(COLD_TIMER, coldSnapshotMs, () => this.#snapshotCold())
    if (!timers.has(PRUNE_TIMER)) timers.set(PRUNE_TIMER, pruneMs, () => void this.#prune())
  }

  /**
   * Returns the offset of the first record that a new coordinator may need. This uses the committed state, because
   * a failover can lose a later snapshot or tombstone.
   */
  #firstNeededOffset(): number {
    const { committedEpoch } = this.#context.registry
    let first = committedEpoch
    for (const [, { base }] of this.states.entriesAt(committedEpoch))
      first = Math.min(first, base.offset)
    return first
  }

  async #prune(): Promise<void> {
    const { registry } = this.#context
    if (registry.committedEpoch < registry.writingEpoch) this.#scheduleMaintenance()
    const offset = this.#firstNeededOffset()
    if (await this.#context.deleteRecordsBefore(offset)) this.prunedOffset = offset
  }

  #snapshotCold(): void {
    const { coldSnapshotMs, hasTopic } = this.#options
    const neededCount = this.#context.registry.writingEpoch - this.#firstNeededOffset()
    const hasRedundant = neededCount > this.states.size
    if (hasRedundant) this.#scheduleMaintenance()
    const nowMs = this.#context.wallMs()
    // A snapshot from the future counts as old too, because the clock may have been set back.
    const isCold = ({ base }: ShareState): boolean =>
      hasRedundant && Math.abs(nowMs - base.writeTimestamp) >= coldSnapshotMs
    this.#rewrite((state) => isCold(state) || !hasTopic(state.base.id))
  }

  /** Writes a snapshot for each selected share partition, or a tombstone if its topic is deleted. */
  #rewrite(isSelected: (state: ShareState) => boolean): void {
    const { clock, hasTopic } = this.#options
    writeInSlices(clock, this.#context, {
      name: 'rewriteShareState',
      keys: this.states.keys(),
      visit: (key, nowMs) => {
        const state = this.states.get(key)
        if (state === undefined || !isSelected(state)) return []
        const { id, createTimestamp } = state.base
        return [
          this.snapshotRecord(
            id,
            hasTopic(id) ? buildSnapshot(state, nowMs, createTimestamp) : null,
          ),
        ]
      },
      onFailed: () => this.#scheduleMaintenance(),
    })
  }
}
