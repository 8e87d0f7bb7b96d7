import { type LeaderEpoch, SerialQueue, type Uuid } from '@samsa/base'
import { chainOf, findGaps, type LogShape, spansOf } from '../metadata/spans.ts'
import type { SegmentSpan } from '../metadata/types.ts'
import type { RemotePartition } from '../segments/types.ts'
import { TierError } from '../work/problems.ts'
import { checkOwnership, type TaskContext } from './context.ts'
import { describeCopiedEnd, hasNewOutcomes } from './copied-end.ts'
import { inspectCopy } from './inspect-copies.ts'
import { type PartitionObject, partitionObjectKey, writePartitionObject } from './own-objects.ts'
import type { TieredLog, TieredReplica } from './types.ts'

/** Keeps the list within 5 MB of the partition object. */
const EXTRA_SEGMENTS_MAX = 200_000

export function shapeOf(log: TieredLog): LogShape {
  const { logStartOffset, localLogStartOffset, logEndOffset } = log
  return { leaderEpochs: log.tier.leaderEpochs, logStartOffset, localLogStartOffset, logEndOffset }
}

/** The log, role and leader epoch for which a replica's tasks run. The tasks end when any of the three changes. */
export class ReplicaScope {
  readonly context: TaskContext
  readonly replica: TieredReplica
  readonly log: TieredLog
  readonly partition: RemotePartition
  readonly isLeader: boolean
  readonly leaderEpoch: LeaderEpoch
  /** What is wrong with the recorded copies that `LocalDeletion` has found damaged, by segment ID. */
  readonly damagedCopies: Map<Uuid, string> = new Map()
  readonly #stop = new AbortController()
  readonly #publications = new SerialQueue()
  #published: PartitionObject | undefined = undefined
  #publishedMs = -Infinity
  #isVerified = false
  /** Undefined until the first `publish` has listed the directory. */
  #extraSegmentIds: readonly Uuid[] | undefined = undefined

  constructor(context: TaskContext, replica: TieredReplica) {
    const { topic, topicId, partition } = replica.log
    this.context = context
    this.replica = replica
    this.log = replica.log
    this.partition = { topic, topicId, partition }
    this.isLeader = replica.isLeader
    this.leaderEpoch = replica.leaderEpoch
  }

  get signal(): AbortSignal {
    return this.#stop.signal
  }

  get isCurrent(): boolean {
    const { log, isLeader, leaderEpoch } = this.replica
    const isSame =
      log === this.log && isLeader === this.isLeader && leaderEpoch === this.leaderEpoch
    return isSame && log.config.isTiered && !log.isOffline && !this.signal.aborted
  }

  /** Call it after each wait, before anything is changed. */
  ensureCurrent(): void {
    if (!this.isCurrent) throw new TierError('this broker no longer leads the partition.')
  }

  end(): void {
    this.#stop.abort()
  }

  /** Whether `publish` has work. A write is checked once later, because an earlier request may still replace it. */
  get isObjectStale(): boolean {
    return this.#hasChanged || (!this.#isVerified && this.#objectAgeMs >= this.context.settleMs)
  }

  /** Checks that this cluster owns the partition's directory, and brings the partition object up to date. */
  publish({ isForced = false }: { readonly isForced?: boolean } = {}): Promise<void> {
    const { context, partition, signal } = this
    const { store, clock } = context.host
    return this.#publications.run(async () => {
      const stored = await checkOwnership(context, partition, signal, this.#published)
      await this.#checkCopies(stored)
      this.#extraSegmentIds ??= await this.#listExtraSegments()
      const copiedEnd = await describeCopiedEnd(this.replica, await this.#readChain())
      this.ensureCurrent()
      if (stored !== undefined && stored.leaderEpoch > this.leaderEpoch) {
        throw new TierError(
          `${partitionObjectKey(store, partition)} has leader epoch ${stored.leaderEpoch}, and this broker has ` +
            `${this.leaderEpoch}. If this lasts and no other copy of the cluster is in use, run "samsa tier repair".`,
        )
      }
      const isOurs = JSON.stringify(stored) === JSON.stringify(this.#published)
      this.#isVerified = isOurs && this.#objectAgeMs >= context.settleMs
      const hasSameEnd = copiedEnd?.offset === stored?.copiedEnd?.offset
      if (isOurs && hasSameEnd && !isForced && !this.#hasChanged) return
      const object = { ...this.#describe(stored), copiedEnd }
      this.#isVerified = false
      await writePartitionObject(store, object, signal)
      this.#published = object
      this.#publishedMs = clock.monotonicMs()
    })
  }

  async #readChain(): Promise<readonly SegmentSpan[]> {
    const { context, log, partition } = this
    const segments =
      context.metadata.segmentsOf(partition) ?? (await context.metadata.catchUp(partition))
    return chainOf(spansOf(segments.finished(), shapeOf(log)), log.logStartOffset)
  }

  /**
   * If the store lacks the last segment that left the disk, and its partition object is from before that segment, all
   * brokers may have an earlier copy of the bucket. New copies there would split the partition between two stores.
   */
  async #checkCopies(stored: PartitionObject | undefined): Promise<void> {
    const { context, log, partition, signal } = this
    const { store } = context.host
    const last = (await this.#readChain()).findLast(
      (it) => it.startOffset < log.localLogStartOffset,
    )
    const storedEnd = stored?.copiedEnd?.offset ?? 0
    if (last === undefined || storedEnd > last.endOffset) return
    if ((await inspectCopy(store, last.segment, signal)) === undefined) return
    throw new TierError(
      `${store.directoryOf(partition)} in ${store.objects.location} lacks the segments that were copied. Give all ` +
        'brokers the same bucket or shared folder and the same rsm.config.key.prefix as before. If the objects are ' +
        'lost, run "samsa tier repair".',
    )
  }

  /**
   * Lists the segments that the metadata lacks. A cluster that is restored from a backup uses offsets and leader epochs
   * again, so nothing else in the store shows that they are of a lost history. Such a restore always restarts the tasks.
   */
  async #listExtraSegments(): Promise<readonly Uuid[]> {
    const { context, log, partition, signal } = this
    const listing = await context.host.store.listSegments(partition, signal)
    // A copy is recorded before its upload starts, so the metadata must be read after the listing.
    const recorded = await context.metadata.catchUp(partition)
    // A segment in a gap may be the only copy of its records, though too damaged to be recorded again.
    // A listing has no end offsets, so any segment that starts before a gap may reach into it.
    const gapsEnd = findGaps(recorded, shapeOf(log)).at(-1)?.to ?? 0
    return listing.segments
      .filter(({ segmentId }) => recorded.get(segmentId) === undefined)
      .filter(({ startOffset }) => startOffset >= gapsEnd)
      .map(({ segmentId }) => segmentId)
      .slice(-EXTRA_SEGMENTS_MAX)
  }

  get #objectAgeMs(): number {
    return this.context.host.clock.monotonicMs() - this.#publishedMs
  }

  /** Offsets that change all the time count less often. */
  get #hasChanged(): boolean {
    const published = this.#published
    if (published === undefined || hasNewOutcomes(this.replica, published.copiedEnd)) return true
    const current = this.#describe(published)
    if (layoutOf(current) !== layoutOf(published)) return true
    return (
      this.#objectAgeMs >= this.context.slowIntervalMs &&
      progressOf(current) !== progressOf(published)
    )
  }

  #describe(before: PartitionObject | undefined): PartitionObject {
    const { host, metadata, groupOffsets } = this.context
    const { log, partition } = this
    const bookmark = metadata.bookmarkOf(partition) ?? before?.bookmark ?? null
    const recorded = metadata.segmentsOf(partition)
    // A segment that `closeGaps` has recorded again is part of the log.
    this.#extraSegmentIds = this.#extraSegmentIds?.filter((id) => recorded?.get(id) === undefined)
    return {
      ...partition,
      clusterId: host.clusterId,
      partitionCount:
        host.image().topics.byId(partition.topicId)?.partitions.length ?? partition.partition + 1,
      configs: Object.fromEntries(host.tieringOf(partition.topic).overrides),
      brokerId: host.nodeId,
      leaderEpoch: this.leaderEpoch,
      leaderEpochs: log.tier.leaderEpochs.map(({ epoch, startOffset }) => ({ epoch, startOffset })),
      logStartOffset: log.logStartOffset,
      highWatermark: this.replica.highWatermark,
      groupOffsets: groupOffsets.of(partition) ?? before?.groupOffsets ?? [],
      extraSegmentIds: this.#extraSegmentIds ?? [],
      writtenMs: host.clock.wallMs(),
      bookmark,
    }
  }
}

const layoutOf = (one: PartitionObject): string =>
  JSON.stringify([
    one.partitionCount,
    one.configs,
    one.leaderEpoch,
    one.leaderEpochs,
    one.logStartOffset,
    one.extraSegmentIds?.length,
  ])

const progressOf = (one: PartitionObject): string =>
  JSON.stringify([one.highWatermark, one.groupOffsets])
