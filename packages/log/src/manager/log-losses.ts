import { type Logger, offset, partitionName } from '@samsa/base'
import type { Log } from '../partition/log.ts'
import type { LogLoss, AssignedPartition } from '../types.ts'
import { checkpointedEnd } from './directory-checkpoints.ts'
import { runOrFailDirectory } from './fail-directory.ts'
import type { LoadedDirectory } from './load-directory.ts'
import type { PartitionMap } from './partition-map.ts'

const NAMES_LOGGED_MAX = 20

/** Finds replicas that have lost records, by comparing them with the checkpoints of the previous run. */
export function findLosses(
  loaded: readonly LoadedDirectory[],
  logs: PartitionMap,
  partitions: Iterable<AssignedPartition>,
): readonly LogLoss[] {
  const directories = loaded.map(
    ({ checkpoints, partitions: partitionDirectories, state, unassigned }) => {
      const names = new Set([...unassigned, ...partitionDirectories.map(({ log }) => log.name)])
      return { checkpoints, names, state }
    },
  )
  const losses: LogLoss[] = []
  for (const { topic, partition } of partitions) {
    const name = partitionName(topic, partition)
    const log = logs.get(topic, partition)
    // Ignore checkpoints from a log directory that holds a different copy of this partition, because they describe
    // that copy.
    const ends = directories
      .filter(({ names, state }) => state === log?.core.identity.directory || !names.has(name))
      .map(({ checkpoints }) => checkpointedEnd(checkpoints, name))
    const expectedEndOffset = offset(Math.max(0, ...ends))
    if (expectedEndOffset <= (log?.logEndOffset ?? 0)) continue
    losses.push({ topic, partition, expectedEndOffset, logEndOffset: log?.logEndOffset })
  }
  return losses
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
      if (isPastEnd || mayBeBackup)
        await runOrFailDirectory(state, () => log.setFirstDirtyOffset(logStartOffset))
    }
  }
}

export function logLosses(logger: Logger, losses: readonly LogLoss[]): void {
  if (losses.length === 0) return
  const partitions = losses.slice(0, NAMES_LOGGED_MAX).map((loss) => {
    const found =
      loss.logEndOffset === undefined ? 'directory missing' : `ends at ${loss.logEndOffset}`
    return `${loss.topic}-${loss.partition} (${found}, expected ${loss.expectedEndOffset})`
  })
  const message =
    'partitions have lost records since this node last ran. Replicated partitions are restored from their ' +
    'other replicas. If a partition has no other replica, stop the node before clients write to it and ' +
    'restore its directory from a backup'
  logger.log('error', message, { count: losses.length, partitions: partitions.join(', ') })
}
