import { offset } from '@samsa/base'
import { keepTiering, type LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { LeaderEpochCache } from '../epoch/leader-epoch-cache.ts'
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  MANIFEST_FILE,
  offsetFileName,
  offsetOfFileName,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/names.ts'
import {
  checkSegmentsInGaps,
  compareSegments,
  findFirstGap,
  type SegmentComparison,
} from '../manifest/compare-segments.ts'
import { readUndecidedGaps } from '../manifest/lost-markers-file.ts'
import {
  listedLocalStart,
  readManifest,
  removeManifest,
  type SegmentManifest,
} from '../manifest/manifest-file.ts'
import type { LoadedLog, LogDamage } from '../partition/log-core.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { ProducerSnapshots } from '../producer/snapshots.ts'
import { SegmentList } from '../segment/list.ts'
import { cursorFrom } from '../segment/locate.ts'
import { Segment } from '../segment/segment.ts'
import { loadEpochs } from './load-epochs.ts'
import {
  type LoadHints,
  type LoadingLog,
  loadProducers,
  type LostProducers,
  readLostProducers,
  removeSegments,
} from './loading-log.ts'
import { readTail } from './read-tail.ts'
import { recoverLog } from './recover-log.ts'
import { rebuildIndexes } from './recover-segment.ts'
import { tidyDirectory } from './tidy-directory.ts'
import { TransactionIndexes } from './transaction-indexes.ts'
import { removeOffloadedSegments, removeUnusedSegments } from './unused-segments.ts'

/**
 * Loads a log from its partition directory. After a clean shutdown, only the tail of the last segment is read.
 * Otherwise every segment from the recovery point on is scanned, and the log is truncated at the first invalid
 * batch. Loading is idempotent. Rejects with `DiskError`, `LogOldFormatError`, `LogRestoreConflictError` or
 * `MetadataLogDamagedError`.
 */
export async function loadLog(
  environment: LogEnvironment,
  path: string,
  topicConfig: LogConfig,
  hints: LoadHints,
): Promise<LoadedLog> {
  const { disk, logger } = environment
  const files = hints.files ?? (await disk.list(path))
  let manifest: SegmentManifest | undefined
  if (files.includes(MANIFEST_FILE)) {
    if (hints.isForeign === true) await removeManifest(disk, path)
    manifest = await readManifest(disk, path, (error) =>
      logger.log('warn', 'ignoring malformed segment manifest', { error }),
    )
  }
  const logStartOffset = offset(Math.max(hints.logStartOffset, manifest?.logStartOffset ?? 0))
  // Recovery truncates everything after a corrupt batch, so it skips the only replica's synced segments even if the
  // checkpoint is behind.
  const syncedTo = hints.isOnlyReplica === true ? manifest?.segments.at(-1)?.baseOffset : undefined
  const recoveryPoint = offset(Math.max(hints.recoveryPoint, syncedTo ?? 0))
  const config = manifest?.isTiered === true ? keepTiering(topicConfig) : topicConfig
  const segments = new SegmentList()
  const log: LoadingLog = {
    environment,
    path,
    config,
    hints: { ...hints, logStartOffset, recoveryPoint },
    manifest,
    segments,
    transactionIndexes: new TransactionIndexes(environment, segments, config),
    pendingSnapshots: [],
    knownEndOffset: manifest?.logEndOffset ?? 0,
    isManifestBehind: false,
    gaps: [],
  }
  return loadSegments(log, files)
}

async function loadSegments(log: LoadingLog, found: readonly string[]): Promise<LoadedLog> {
  const { disk, logger } = log.environment
  const swapEnd = (name: string): Promise<number> => findSwapEnd(log, name)
  const names = await tidyDirectory(disk, logger, log.path, found, swapEnd)
  await findSegments(log, names)
  await removeUnusedSegments(log)
  await removeOffloadedSegments(log)
  const comparison = await compareWithManifest(log, found)
  const epochs = await loadEpochs(log, names, comparison)
  const snapshots = new ProducerSnapshots(log.environment, log.path, names, log.manifest?.snapshots)
  const hadSnapshots = snapshots.offsets.length > 0
  const lostProducers = await readLostProducers(log, snapshots)
  expectTransactionIndexes(log, names, comparison)
  // If the first local segment is lost, its snapshot is still the only record of the producers in remote segments.
  const localStart = listedLocalStart(log.manifest, log.hints.logStartOffset)
  const { baseOffsets } = log.segments
  await snapshots.removeStray(
    localStart === undefined ? baseOffsets : [offset(localStart), ...baseOffsets],
  )
  if (log.segments.length === 0) await createSegment(log, localStart ?? log.hints.logStartOffset)

  const producers = new ProducerState(log.segments.first.baseOffset)
  let logEndOffset = log.hints.isCleanStop ? await readTail(log) : -1
  const isRecovered = logEndOffset < 0
  if (isRecovered) {
    const recover = (): Promise<number> => recoverLog(log, epochs, producers, snapshots)
    logEndOffset = await (log.hints.slots?.run(recover) ?? recover())
  }
  await keepStart(log, comparison)
  const logStartOffset = chooseStartOffset(log, logEndOffset)
  if (logEndOffset < logStartOffset) {
    await restart(log, logStartOffset, epochs, producers, snapshots)
    logEndOffset = logStartOffset
  }
  epochs.truncateFromEnd(offset(logEndOffset))
  epochs.truncateFromStart(offset(logStartOffset))
  await snapshots.remove((at) => at > logEndOffset)
  const isRebuilt = await adoptTransactionIndexes(log, snapshots, logEndOffset)
  if (log.hints.isCleanStop) await rebuildMissingIndexes(log, names)
  // The metadata log has no producers, so it is not replayed for their state.
  if (!isRecovered && !hadSnapshots && log.hints.isContiguous)
    producers.endOffset = offset(logEndOffset)
  else if (!isRecovered) await loadProducers(log, producers, snapshots, offset(logEndOffset))
  producers.removeExpired(log.environment.clock.wallMs(), log.config.producerIdExpirationMs)
  const damage = await describeDamage(log, comparison, names, logEndOffset)
  return {
    segments: log.segments,
    manifest: log.manifest,
    isManifestStale: isRebuilt || isRecovered || damage.hasChanged,
    damage: { ...damage, ...lostProducers },
    epochs,
    producers,
    snapshots,
    pendingSnapshots: log.pendingSnapshots,
    lacksFirstSnapshot: await lacksFirstSnapshot(log, snapshots, logStartOffset),
    isRecovered,
    logStartOffset: offset(logStartOffset),
    logEndOffset: offset(logEndOffset),
    // Keep the recovery point at or above the log start offset. Otherwise the next checkpoint would lower the log
    // start offset, which is capped at the recovery point when written.
    recoveryPoint: offset(
      isRecovered
        ? Math.max(
            logStartOffset,
            log.segments.first.baseOffset,
            Math.min(log.hints.recoveryPoint, logEndOffset),
          )
        : logEndOffset,
    ),
  }
}

async function lacksFirstSnapshot(
  { segments }: LoadingLog,
  snapshots: ProducerSnapshots,
  logStartOffset: number,
): Promise<boolean> {
  const { baseOffset } = segments.first
  if (logStartOffset >= baseOffset) return false
  const loaded = await snapshots.loadNewest(baseOffset)
  return loaded?.at !== baseOffset
}

async function compareWithManifest(
  log: LoadingLog,
  names: readonly string[],
): Promise<SegmentComparison> {
  const sizes = new Map(log.segments.all.map((it) => [it.baseOffset, it.sizeBytes]))
  const found = { ...log.hints, path: log.path, names, sizes }
  const comparison = await compareSegments(log.environment.disk, log.manifest, found)
  log.isManifestBehind = comparison.isBehind
  log.gaps = comparison.gaps
  await checkSegmentsInGaps(
    log.environment.disk,
    log.manifest,
    { ...found, ...comparison },
    log.config.isCompacted,
  )
  return comparison
}

function adoptTransactionIndexes(
  log: LoadingLog,
  snapshots: ProducerSnapshots,
  logEndOffset: number,
): Promise<boolean> {
  return log.transactionIndexes.adopt(logEndOffset, async (at, earlier) => {
    if (earlier?.endOffset === at && !snapshots.offsets.includes(at)) return earlier
    const before = new ProducerState(at)
    await loadProducers(log, before, snapshots, at)
    return before
  })
}

async function describeDamage(
  log: LoadingLog,
  comparison: SegmentComparison,
  names: readonly string[],
  logEndOffset: number,
): Promise<Omit<LogDamage, keyof LostProducers>> {
  const { hasChanged, isBehind, isEndUnknown } = comparison
  const gaps = comparison.gaps
    .map(({ from, to }) => ({ from, to: Math.min(to, logEndOffset) }))
    .filter(({ from, to }) => from < to)
  const endOffset = log.knownEndOffset
  return {
    gaps,
    endOffset,
    isEndUnknown,
    hasChanged: hasChanged || isBehind || logEndOffset < endOffset,
    undecided: await readUndecidedGaps(log.environment.disk, log.path, names, log.manifest),
  }
}

/**
 * Puts an empty segment in place of lost first segments. Otherwise the log start offset would rise, and if this
 * replica became the leader, its followers would delete their copies of the lost records.
 */
async function keepStart(log: LoadingLog, comparison: SegmentComparison): Promise<void> {
  const gap = findFirstGap(log.manifest, comparison, log.hints.logStartOffset)
  if (gap === undefined || gap.from >= log.segments.first.baseOffset) return
  const listed = log.manifest!.segments.findLast(({ baseOffset }) => baseOffset <= gap.from)!
  const later = log.segments.remove(0, log.segments.length)
  await (await createSegment(log, listed.baseOffset)).trimPreallocation()
  for (const segment of later) log.segments.add(segment)
  await log.environment.disk.syncDirectory(log.path)
}

/**
 * Decides what each segment's transaction index must contain. For a segment that the manifest does not list, a
 * missing offset index is the only sign that its transaction index may have been deleted too.
 */
function expectTransactionIndexes(
  log: LoadingLog,
  names: readonly string[],
  { isBehind }: SegmentComparison,
): void {
  if (log.hints.isContiguous) return
  const present = new Set(names)
  const byBase = new Map(log.manifest?.segments.map((listed) => [listed.baseOffset, listed]))
  for (const segment of log.segments.all) {
    const listed = byBase.get(segment.baseOffset)
    const hasIndex = present.has(offsetFileName(segment.baseOffset, INDEX_SUFFIX))
    if (listed?.sizeBytes === segment.sizeBytes) {
      log.transactionIndexes.expect(segment, listed.abortsChecksum)
    } else if (listed !== undefined || isBehind || !hasIndex) {
      log.transactionIndexes.expect(segment, null)
    }
  }
}

/**
 * Returns the log start offset, normally from the checkpoint. The log should never end below the checkpointed
 * offset, because that offset is written only once the log is durable up to it. If it does, synced batches were
 * lost or the checkpoint is from an earlier topic of the same name. A log with records then keeps them, and an
 * empty log restarts at the checkpointed offset. Only a tiered log can start below its first segment.
 */
function chooseStartOffset(log: LoadingLog, logEndOffset: number): number {
  const { logStartOffset } = log.hints
  const { baseOffset } = log.segments.first
  const { isTiered } = log.config
  // Retention does not checkpoint the start of a log that is not tiered, and a manifest from that time shows it.
  const untieredStart = log.manifest?.isTiered ? 0 : (log.manifest?.segments[0]?.baseOffset ?? 0)
  if (logEndOffset >= logStartOffset)
    return Math.max(logStartOffset, isTiered ? Math.min(untieredStart, baseOffset) : baseOffset)
  const listedStart = log.manifest?.logStartOffset ?? 0
  const mayHaveRemote = isTiered && listedStart < baseOffset
  const isEmpty = log.segments.sizeBytes === 0 && !mayHaveRemote
  log.environment.logger.log(
    'warn',
    isEmpty
      ? 'empty log ends before its checkpointed start offset; the log now starts at that offset'
      : 'log ends before its checkpointed start offset; ignoring the checkpoint',
    { path: log.path, logEndOffset, logStartOffset },
  )
  if (mayHaveRemote) return listedStart
  return isEmpty ? logStartOffset : baseOffset
}

async function findSegments(log: LoadingLog, names: readonly string[]): Promise<void> {
  const bases = names
    .map((name) => offsetOfFileName(name, LOG_SUFFIX))
    .filter((base) => base >= 0)
    .sort((a, b) => a - b)
  const present = new Set(names)
  for (const base of bases) {
    const segment = new Segment(log.environment, log.path, offset(base), log.config, 0)
    const status = await log.environment.disk.status(segment.log.path)
    // Ignore a subdirectory that is named like a segment file.
    if (status?.isDirectory === true) continue
    segment.sizeBytes = status?.sizeBytes ?? 0
    segment.writtenBackTo = segment.sizeBytes
    log.segments.add(segment)
    const hasTransactions = present.has(offsetFileName(base, TRANSACTION_INDEX_SUFFIX))
    if (hasTransactions) log.transactionIndexes.noteFile(segment)
  }
}

/** Rebuilds the indexes of segments that have no offset index, without changing their log files. */
async function rebuildMissingIndexes(log: LoadingLog, names: readonly string[]): Promise<void> {
  const present = new Set(names)
  for (const segment of log.segments.all) {
    if (present.has(offsetFileName(segment.baseOffset, INDEX_SUFFIX))) continue
    if (segment.isIndexLoaded) continue
    await rebuildIndexes(log.environment, segment, log.config)
  }
}

async function createSegment(log: LoadingLog, at: number): Promise<Segment> {
  const segment = new Segment(log.environment, log.path, offset(at), log.config, 0)
  const { files } = log.environment
  await files.pin(segment.initialFiles, async () => {
    for (const file of segment.initialFiles) await files.open(file, 'create')
    await segment.preallocate(log.config)
  })
  segment.initialise()
  log.segments.add(segment)
  return segment
}

async function restart(
  log: LoadingLog,
  at: number,
  epochs: LeaderEpochCache,
  producers: ProducerState,
  snapshots: ProducerSnapshots,
): Promise<void> {
  await removeSegments(log, log.segments.remove(0, log.segments.length))
  await createSegment(log, at)
  epochs.clear()
  producers.reset(offset(at))
  await snapshots.remove(() => true)
}

/** Returns the offset after the last batch of a `.swap` segment. */
async function findSwapEnd(log: LoadingLog, name: string): Promise<number> {
  const base = offsetOfFileName(name.slice(0, LOG_NAME_LENGTH), LOG_SUFFIX)
  const segment = new Segment(log.environment, log.path, offset(base), log.config, 0)
  segment.log.path = `${log.path}/${name}`
  const descriptor = await log.environment.files.open(segment.log, 'read')
  segment.sizeBytes = await log.environment.disk.sizeOf(descriptor)
  const cursor = cursorFrom(log.environment, segment, 0, log.config.indexIntervalBytes)
  let end = base
  while (cursor.next()) end = cursor.batch.nextOffset
  await log.environment.files.close(segment.log)
  return end
}

const LOG_NAME_LENGTH = 24
