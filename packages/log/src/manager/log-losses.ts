import { type Logger, offset, partitionName } from '@samsa/base'
import { formatOffsetRange } from '../checkpoint/lost-records-file.ts'
import { fileNameOf } from '../files/names.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import type { Log } from '../partition/log.ts'
import type { LogLoss, AssignedPartition } from '../types.ts'
import { checkpointedEnd } from './directory-checkpoints.ts'
import { runOrFailDirectory } from './fail-directory.ts'
import type { LoadedDirectory } from './load-directory.ts'
import type { PartitionMap } from './partition-map.ts'
import type { ReplicaResolver } from './replica-resolver.ts'

const NAMES_LOGGED_MAX = 20

/** The records that one replica has lost since the previous run. */
export interface FoundLoss {
  readonly name: string
  readonly isOnlyReplica: boolean
  /** Undefined if the partition has no directory. */
  readonly log: Log | undefined
  /** Path of the log directory that holds or held the replica. */
  readonly directory: string
  readonly gaps: readonly OffsetRange[]
  /** The offsets that are lost at the end of the log. */
  readonly end?: OffsetRange | undefined
  readonly shortened?: LogLoss | undefined
}

/** Finds replicas that have lost records, from their manifests and the checkpoints of the previous run. */
export function findLosses(
  loaded: readonly LoadedDirectory[],
  logs: PartitionMap,
  partitions: Iterable<AssignedPartition>,
  replicas: ReplicaResolver,
): readonly FoundLoss[] {
  const directories = loaded.map((directory) => ({
    ...directory,
    names: new Set([...directory.unassigned, ...directory.partitions.map(({ log }) => log.name)]),
  }))
  const withheld = Map.groupBy(replicas.withheldLogs(), ({ name }) => name)
  const losses: FoundLoss[] = []
  for (const assigned of partitions) {
    const { isOnlyReplica, partition, topic } = assigned
    const name = partitionName(topic, partition)
    for (const log of withheld.get(name) ?? []) {
      const [{ gaps }, directory] = [log.core.damage, log.core.identity.directory.path]
      if (gaps.length > 0) losses.push({ name, isOnlyReplica, log, directory, gaps })
    }
    if (replicas.mayBeIntact(name)) continue
    const log = logs.get(topic, partition)
    // Ignore checkpoints from a log directory that holds a different copy of this partition, because they describe
    // that copy.
    const own = directories.filter(
      ({ names, state }) => state === log?.core.identity.directory || !names.has(name),
    )
    const loss = findLoss(assigned, log, own)
    if (loss !== undefined) losses.push(loss)
  }
  return losses
}

function findLoss(
  { isOnlyReplica, partition, topic }: AssignedPartition,
  log: Log | undefined,
  directories: readonly LoadedDirectory[],
): FoundLoss | undefined {
  const name = partitionName(topic, partition)
  const listing = directories.find(
    ({ checkpoints }) =>
      checkpoints.recoveryPoints.has(name) || checkpoints.highWatermarks.has(name),
  )
  const directory = (log?.core.identity.directory ?? listing?.state)?.path
  if (directory === undefined) return undefined
  const { gaps = [], endOffset = 0, isEndUnknown = !listing!.isCleanStop } = log?.core.damage ?? {}
  const ends = directories.map(({ checkpoints }) => checkpointedEnd(checkpoints, name))
  const expectedEndOffset = offset(Math.max(endOffset, ...ends))
  const from = log?.logEndOffset ?? listing!.checkpoints.logStartOffsets.get(name) ?? 0
  const to = isEndUnknown ? Infinity : expectedEndOffset
  const shortened =
    expectedEndOffset > (log?.logEndOffset ?? 0)
      ? { topic, partition, expectedEndOffset, logEndOffset: log?.logEndOffset }
      : undefined
  // A crash while a topic is deleted leaves checkpoint entries, which do not describe a new topic of that name.
  const wasDeleted =
    log === undefined &&
    listing!.pendingDeletion.some((path) => fileNameOf(path).startsWith(`${name}.`)) &&
    !listing!.isCleanStop
  const end = from < to && !wasDeleted ? { from, to } : undefined
  if (end === undefined && shortened === undefined && gaps.length === 0) return undefined
  return { name, isOnlyReplica, log, directory, gaps, end, shortened }
}

/**
 * Resets a log's cleaner checkpoint if it no longer matches the log's contents. Otherwise the cleaner would drop
 * tombstones while keeping the values they delete. It is also reset if the log ends before its recovery point,
 * which suggests a restore from an older backup, since a crash cannot cause that.
 */
export async function resetCleanerCheckpoints(
  loaded: readonly LoadedDirectory[],
  openLogs: ReadonlySet<Log>,
): Promise<void> {
  for (const { checkpoints, partitions, state } of loaded) {
    for (const { log } of partitions.filter((partition) => openLogs.has(partition.log))) {
      const { firstDirtyOffset, logEndOffset, logStartOffset } = log
      const isPastEnd = firstDirtyOffset > logEndOffset
      const mayBeBackup =
        firstDirtyOffset > logStartOffset &&
        logEndOffset < (checkpoints.recoveryPoints.get(log.name) ?? 0)
      if (isPastEnd) log.hasLostCleanedRecords = logEndOffset > logStartOffset
      const hasGaps = firstDirtyOffset > logStartOffset && log.core.damage.hasChanged
      if (isPastEnd || mayBeBackup || hasGaps)
        await runOrFailDirectory(state, () => log.setFirstDirtyOffset(logStartOffset))
    }
  }
}

export function logLosses(logger: Logger, losses: readonly FoundLoss[]): void {
  if (losses.length === 0) return
  const partitions = losses
    .slice(0, NAMES_LOGGED_MAX)
    .map(({ end, gaps, log, name, shortened }) => {
      const parts = gaps.map((gap) => `${formatOffsetRange(gap)} missing`)
      const found = log === undefined ? 'directory missing' : `ends at ${log.logEndOffset}`
      if (shortened !== undefined) parts.push(`${found}, expected ${shortened.expectedEndOffset}`)
      else if (end !== undefined) parts.push(`${found}, last segment missing`)
      return `${name} (${parts.join(', ')})`
    })
  const message =
    'partitions have lost records since this node last ran. Replicated partitions are restored from their ' +
    'other replicas. If a partition has no other replica, stop the node before clients write to it and ' +
    'restore its directory from a backup. "samsa status" shows the losses that remain, and any that block producers'
  logger.log('error', message, { count: losses.length, partitions: partitions.join(', ') })
}
