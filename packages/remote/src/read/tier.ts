import { type LeaderEpoch, type MemoryPool, NO_OFFSET, offset, type Offset } from '@samsa/base'
import type { LogRead, PartitionLog, TierRestart } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import type {
  RemoteLookup,
  RemoteReadOptions,
  RemoteReplica,
  RemoteTier,
  RemoteTierSettings,
  RestartPoint,
  SavedPartition,
  TierStart,
} from '@samsa/replica'
import { endEpochOf, epochAt } from '../metadata/spans.ts'
import { METADATA_TOPIC, type RemoteSegment } from '../metadata/types.ts'
import { listLocalRanges } from '../tasks/inspect-copies.ts'
import { startRemoteLogManager } from '../tasks/manager.ts'
import type {
  DeletedTopic,
  ManagerKey,
  RemoteLogHost,
  RemoteLogManager,
  TierProblem,
  TierStatus,
} from '../tasks/types.ts'
import { NotYetError, TierError } from '../work/problems.ts'
import type { ReadContext } from './context.ts'
import { corruptError } from './failure.ts'
import { FetchQuota } from './fetch-quota.ts'
import { ObjectCache } from './object-cache.ts'
import { ReadMemory } from './read-memory.ts'
import { type ReadCounters, type ReadProblem, ReadReport } from './read-report.ts'
import { RemoteReads } from './remote-reads.ts'
import { SegmentFile } from './segment-file.ts'
import { TimeSearch } from './timestamps.ts'

/** Apache Kafka's reader threads each stream a whole read, while a download here is one chunk. */
const DOWNLOADS_PER_THREAD = 4

type ReaderKey =
  | 'remote.fetch.max.wait.ms'
  | 'remote.list.offsets.request.timeout.ms'
  | 'remote.log.manager.fetch.max.bytes.per.second'
  | 'remote.log.manager.fetch.quota.window.size.seconds'
  | 'remote.log.reader.threads'
  | 'samsa.remote.read.memory.bytes.max'

/** What tiered storage needs from its broker. The tier closes the store. */
export interface TierHost extends Omit<RemoteLogHost, 'client' | 'number'> {
  readonly memory: MemoryPool
  readonly tools: BatchTools
  number(key: ManagerKey | ReaderKey): number
  flag(key: 'follower.fetch.last.tiered.offset.enable'): boolean
}

export interface NodeTierStatus extends Omit<TierStatus, 'problems'> {
  readonly problems: readonly (TierProblem | ReadProblem)[]
  readonly readCounters: ReadonlyMap<string, Readonly<ReadCounters>>
  readonly cacheBytes: number
  readonly bufferBytes: number
  readonly downloadedBytes: number
  readonly queuedDownloads: number
  readonly idleDownloadFraction: number
  readonly throttleMs: number
}

/** Tiered storage on a broker. Until it is started, all remote metadata counts as loading. */
export interface NodeTier extends RemoteTier {
  /** Starts the tasks, once the brokers can be reached. Throws REMOTE_STORE_CONFIG. */
  start(client: RemoteLogHost['client']): void
  /** See `RemoteLogManager`. Both do nothing before the start. */
  refresh(): void
  noteDeletedTopic(topic: DeletedTopic): void
  status(): NodeTierStatus
  close(): Promise<void>
}

export function createTier(host: TierHost): NodeTier {
  return new Tier(host)
}

const NOT_STARTED: TierStatus = {
  partitions: [],
  counters: new Map(),
  idleFraction: 1,
  problems: [],
}

class Tier implements NodeTier {
  readonly #host: TierHost
  readonly #context: ReadContext
  readonly #quota: FetchQuota
  readonly #reads: RemoteReads
  readonly #listeners = new Set<() => void>()
  #manager: RemoteLogManager | undefined
  #isChangeDue = false
  #isClosed = false

  constructor(host: TierHost) {
    const { clock, logger, store, tools } = host
    const halfBytes = (): number => host.number('samsa.remote.read.memory.bytes.max') / 2
    const downloadsMax = (): number =>
      DOWNLOADS_PER_THREAD * host.number('remote.log.reader.threads')
    this.#host = host
    this.#context = {
      ...tools,
      clock,
      store,
      cache: new ObjectCache(clock, { bytesMax: halfBytes, downloadsMax }),
      memory: new ReadMemory(clock, host.memory, halfBytes),
      report: new ReadReport(clock, logger),
      index: {
        locate: (log, at) => this.#manager?.index.locate(log, at) ?? { kind: 'loading' },
        spansFrom: (log, from) => this.#manager?.index.spansFrom(log, from),
      },
    }
    this.#quota = new FetchQuota(
      clock,
      () => host.number('remote.log.manager.fetch.max.bytes.per.second'),
      host.number('remote.log.manager.fetch.quota.window.size.seconds'),
    )
    this.#reads = new RemoteReads(this.#context, this.#quota, halfBytes)
  }

  start(client: RemoteLogHost['client']): void {
    if (this.#isClosed) return
    this.#manager = startRemoteLogManager({ ...this.#host, client })
    this.#manager.index.onChange(() => this.#handleChange())
    this.refresh()
  }

  /** The listeners change replicas, which must not happen in the middle of the manager's work. */
  #handleChange(): void {
    this.#reads.onIndexChange()
    if (this.#isChangeDue) return
    this.#isChangeDue = true
    this.#host.clock.endOfTurn(() => {
      this.#isChangeDue = false
      if (!this.#isClosed) for (const listener of [...this.#listeners]) listener()
    })
  }

  refresh(): void {
    if (this.#manager === undefined) return
    this.#manager.refresh()
    this.#context.report.keepOnly(Array.from(this.#host.replicas(), ({ log }) => log))
    this.#handleChange()
  }

  noteDeletedTopic(topic: DeletedTopic): void {
    this.#manager?.noteDeletedTopic(topic)
  }

  status(): NodeTierStatus {
    const { cache, memory, report } = this.#context
    const status = this.#manager?.status() ?? NOT_STARTED
    return {
      ...status,
      problems: [...status.problems, ...report.problems()],
      readCounters: report.counters,
      cacheBytes: cache.bytes,
      bufferBytes: memory.bytes,
      downloadedBytes: cache.downloadedBytes,
      queuedDownloads: cache.queuedCount,
      idleDownloadFraction: cache.idleFraction,
      throttleMs: this.#quota.waitMs(),
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#reads.close()
    await this.#manager?.close()
    this.#host.store.close()
  }

  settings(): RemoteTierSettings {
    const host = this.#host
    return {
      fetchWaitMsMax: host.number('remote.fetch.max.wait.ms'),
      lookupMsMax: host.number('remote.list.offsets.request.timeout.ms'),
      startsAtPendingUpload: host.flag('follower.fetch.last.tiered.offset.enable'),
    }
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  poll(
    replica: RemoteReplica,
    from: Offset,
    options: RemoteReadOptions,
    onReady: () => void,
  ): LogRead | undefined {
    return this.#reads.poll(replica, from, options, onReady)
  }

  hasSegment(log: PartitionLog, at: Offset): boolean {
    return this.#context.index.locate(log, at).kind === 'segment'
  }

  findByTimestamp(
    log: PartitionLog,
    timestamp: bigint,
    upTo: Offset,
    isCancelled: () => boolean,
  ): Promise<RemoteLookup> {
    const search = new TimeSearch(this.#context, log, upTo, () => this.#isClosed || isCancelled())
    return this.#run(search, (spans) => search.findFirst(spans, timestamp))
  }

  findMaxTimestamp(
    log: PartitionLog,
    atLeast: number | bigint,
    upTo: Offset,
    isCancelled: () => boolean,
  ): Promise<RemoteLookup> {
    const search = new TimeSearch(this.#context, log, upTo, () => this.#isClosed || isCancelled())
    return this.#run(search, (spans) => search.findMax(spans, atLeast))
  }

  #run(search: TimeSearch, find: Parameters<TimeSearch['run']>[0]): Promise<RemoteLookup> {
    return search
      .run(find, () => new Promise((resolve) => this.#reads.waitForChange(resolve)))
      .finally(() => this.#reads.keepTicking())
  }

  restartPoints(log: PartitionLog, epoch: LeaderEpoch, at: Offset): readonly RestartPoint[] {
    return (this.#manager?.index.segmentsAt(log, epoch, at) ?? []).map((segment) => ({
      nextOffset: offset(segment.endOffset + 1),
      lastEpoch: endEpochOf(segment),
      load: async (start) => {
        const end = await this.#loadEnd(log, segment)
        await this.#checkFollowerStart(log, start)
        return end
      },
    }))
  }

  /** A follower drops its own records. It may also skip some of the leader's, which a reassignment then deletes. */
  async #checkFollowerStart(log: PartitionLog, start: TierStart): Promise<void> {
    const { leaderLocalStartOffset, logStartOffset, point } = start
    const ranges = listLocalRanges(log, logStartOffset)
    const dropsRecords = ranges.length > 0
    const from = offset(Math.max(leaderLocalStartOffset, logStartOffset))
    if (from < point.nextOffset) ranges.push({ from, to: point.nextOffset })
    try {
      if (dropsRecords) await this.#manager!.checkOwnership()
      if (ranges.length > 0) await this.#manager!.requireCopies(log, ranges)
    } catch (error) {
      if (!(error instanceof NotYetError))
        this.#context.report.recordRefusedStart(log, point.nextOffset - 1, error)
      throw error
    }
    this.#context.report.recordSuccess(log, point.nextOffset - 1, point.nextOffset)
  }

  hasLaterRecords(log: PartitionLog): boolean | undefined {
    const newest = this.#findLater(log)
    return newest === undefined ? undefined : newest !== null
  }

  /** Returns the newest segment if the log is behind it, and undefined while loading. */
  #findLater(log: PartitionLog): RemoteSegment | null | undefined {
    if (this.#manager === undefined) return undefined
    if (!this.#hasMetadata) return null
    const { index } = this.#manager
    const newest = index.newestSegment(log)
    if (newest === undefined || newest === null) return newest
    if (newest.endOffset < log.logEndOffset) return null
    if (this.#isCopied(log)) return newest
    // Otherwise a log with a later epoch is the newer history, and the segment is left over from a lost one.
    if (endEpochOf(newest) < log.latestLeaderEpoch) return null
    const isEmpty = log.logEndOffset === log.logStartOffset
    return isEmpty || index.firstOffset(log) >= log.logEndOffset ? newest : null
  }

  get #hasMetadata(): boolean {
    return this.#host.image().topics.byName(METADATA_TOPIC) !== undefined
  }

  /** Whether a segment has the log's last record. */
  #isCopied(log: PartitionLog): boolean {
    const last = offset(log.logEndOffset - 1)
    if (last < log.logStartOffset) return false
    return this.restartPoints(log, log.epochForOffset(last), last).length > 0
  }

  async loadSaved(log: PartitionLog): Promise<SavedPartition | undefined> {
    if (this.#hasMetadata) await this.#manager?.catchUp(log)
    const newest = this.#findLater(log)
    if (newest === undefined) throw new TierError(`${METADATA_TOPIC} is being read again.`)
    if (newest === null) return undefined
    const isCopied = this.#isCopied(log)
    const saved = await this.#manager!.readSavedOffsets(log)
    const start = Math.max(log.logStartOffset, saved?.logStartOffset ?? 0)
    if (!isCopied && start < log.logEndOffset) return undefined
    const lastEpoch = endEpochOf(newest)
    // A blank log has no epoch of its own to show that the segment is left over from a lost history.
    if (!isCopied && epochAt(saved?.leaderEpochs ?? [], log.logEndOffset) > lastEpoch)
      return undefined
    const end = await this.#loadEnd(log, newest)
    const logStartOffset = offset(Math.min(start, end.nextOffset))
    this.#context.report.recordSuccess(log, newest.endOffset, end.nextOffset)
    // A store with the newest segment is the cluster's. A conflict must not stop this, because its repair needs a leader.
    await this.#manager!.requireCopies(log, listLocalRanges(log, logStartOffset))
    return { ...end, logStartOffset, highWatermark: saved?.highWatermark ?? NO_OFFSET }
  }

  /** The epochs have no checksum, so those of the segment itself are compared with its metadata. */
  async #loadEnd(
    log: PartitionLog,
    segment: RemoteSegment,
  ): Promise<Omit<TierRestart, 'logStartOffset'>> {
    const { cache, report } = this.#context
    report.count(log, 'startRequests')
    try {
      const file = await SegmentFile.open(this.#context, segment)
      const leaderEpochCheckpoint = bytesOf(await file.index('leaderEpoch'))
      const producerSnapshot = bytesOf(await file.index('producerSnapshot'))
      checkEpochs(segment, leaderEpochCheckpoint)
      return { nextOffset: offset(segment.endOffset + 1), leaderEpochCheckpoint, producerSnapshot }
    } catch (error) {
      report.count(log, 'startErrors')
      report.recordFailure(log, segment.endOffset, error)
      throw error
    } finally {
      // The log checks the snapshot, and a retry must not get the same corrupt bytes.
      cache.drop(segment.segmentId)
    }
  }
}

const bytesOf = (view: DataView): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength)

function checkEpochs(segment: RemoteSegment, checkpoint: Uint8Array): void {
  const lines = Buffer.from(checkpoint)
    .toString()
    .matchAll(/^(\d+) (\d+)$/gm)
  const epochs = [...lines].map(([, epoch, at]) => ({
    epoch: Number(epoch) as LeaderEpoch,
    startOffset: Number(at) as Offset,
  }))
  const first = Math.max(segment.leaderEpochs[0]?.startOffset ?? 0, epochs[0]?.startOffset ?? 0)
  const starts = [...segment.leaderEpochs, ...epochs].map(({ startOffset }) => startOffset)
  const offsets = [
    segment.endOffset,
    ...starts.filter((at) => at >= first && at <= segment.endOffset),
  ]
  if (offsets.some((at) => epochAt(epochs, at) !== epochAt(segment.leaderEpochs, at)))
    throw corruptError(segment, 'The leader epochs differ from the metadata')
}
