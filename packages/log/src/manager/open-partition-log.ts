import {
  type Disk,
  METADATA_TOPIC_ID,
  offset,
  type Offset,
  partitionName,
  type Uuid,
  ZERO_UUID,
} from '@samsa/base'
import type { LogConfig } from '../config.ts'
import { createLogEnvironment, type LogEnvironment } from '../environment.ts'
import { LogFileFormatError, LogPlaceTakenError, LogTopicIdMismatchError } from '../errors.ts'
import { postponementOf } from '../files/disk-faults.ts'
import { partitionFiles } from '../files/partition-folder.ts'
import { readPartitionMetadata, writePartitionMetadata } from '../meta/partition-metadata.ts'
import type { LogDependencies } from '../options.ts'
import { DirectoryState } from '../partition/directory-state.ts'
import { Log, type LogOwner } from '../partition/log.ts'
import { loadLog, type LoadHints } from '../recovery/load-log.ts'
import type { OwnedPartitionLog } from '../types.ts'
import { removeDirectoryTree } from './remove-directory.ts'

export interface PartitionPlace {
  readonly topic: string
  readonly partition: number
  /** Checked against `partition.metadata`, which is written where it is missing. */
  readonly topicId: Uuid
  readonly config: LogConfig
  /** Name of its own directory; `topic-partition` by default. */
  readonly folder?: string
  /** What `partition.metadata` says, where that was read before; zero where it says nothing. */
  readonly foundId?: Uuid
  /** The caller knows that the folder does not exist. */
  readonly isAbsent?: boolean
}

/**
 * Opens a partition's directory, making it where it is missing. Rejects as `loadLog`, and with
 * `LogPlaceTakenError` or `LogTopicIdMismatchError` where its name is somebody else's.
 */
export async function openInDirectory(
  environment: LogEnvironment,
  directory: DirectoryState,
  place: PartitionPlace,
  hints: LoadHints,
  owner: LogOwner,
): Promise<Log> {
  const { topic, partition, config } = place
  const name = partitionName(topic, partition)
  const path = `${directory.path}/${place.folder ?? name}`
  // A quorum asks its log once, and ends the node where it is refused.
  if (place.topicId === METADATA_TOPIC_ID) environment.shortage.insistAlways(`${path}/`)
  const isNew =
    hints.files === undefined && (await ensureDirectory(environment.disk, path, directory, place))
  try {
    // A new directory is not searched: each look is a trip through the disk's pool, for thousands of partitions.
    const topicId = await claimTopicId(
      environment,
      path,
      isNew ? { ...place, foundId: ZERO_UUID } : place,
    )
    const loaded = await loadLog(environment, path, config, isNew ? { ...hints, files: [] } : hints)
    const identity = { topic, partition, name, topicId, path, directory }
    return new Log(environment, identity, config, loaded, owner)
  } catch (error) {
    // The next try may be in another log directory, or never come: this folder would then be in the way of a
    // move, or pass for a copy at the next start.
    if (isNew && postponementOf(name, error) !== undefined) {
      await removeDirectoryTree(environment.disk, path).catch(() => undefined)
    }
    throw error
  }
}

/** True if the folder had to be created. */
async function ensureDirectory(
  disk: Disk,
  path: string,
  directory: DirectoryState,
  { isAbsent }: PartitionPlace,
): Promise<boolean> {
  if (isAbsent !== true && (await disk.status(path)) !== undefined) {
    if ((await partitionFiles(disk, path)) === undefined) throw new LogPlaceTakenError(path)
    return false
  }
  await disk.makeDirectory(path)
  directory.isDirty = true
  return true
}

/** The id in the directory; the wanted one where the directory has none. */
async function claimTopicId(
  environment: LogEnvironment,
  path: string,
  { topicId: wanted, foundId }: PartitionPlace,
): Promise<Uuid> {
  const found = foundId ?? (await readTopicId(environment, path))
  if (found === ZERO_UUID) {
    if (wanted !== ZERO_UUID) await writePartitionMetadata(environment.disk, path, wanted)
    return wanted
  }
  if (wanted !== ZERO_UUID && wanted !== found) {
    throw new LogTopicIdMismatchError(path, found, wanted)
  }
  return found
}

/** Zero where there is no file; one that a crash left empty counts as none. */
export async function readTopicId(environment: LogEnvironment, path: string): Promise<Uuid> {
  try {
    return (await readPartitionMetadata(environment.disk, path)) ?? ZERO_UUID
  } catch (error) {
    if (!(error instanceof LogFileFormatError)) throw error
    environment.logger.log('warn', 'partition.metadata is lost', { error })
    return ZERO_UUID
  }
}

export interface OpenPartitionLogOptions extends LogDependencies {
  /** The directory that the partition's own directory is in; it must exist. */
  readonly directory: string
  readonly directoryId?: Uuid
  readonly topic: string
  readonly partition: number
  readonly topicId: Uuid
  readonly config: LogConfig
  /** Whether it is one that is never compacted, and ends at its first hole; by default it is not. */
  readonly isContiguous?: boolean
  /** Whether the last owner closed it; without, all from the recovery point on is checked. */
  readonly isCleanStop?: boolean
  readonly recoveryPoint?: Offset
  readonly logStartOffset?: Offset
}

/**
 * One partition by itself, without a manager: no lock, no checkpoints, no retention. Rejects with
 * `DiskError`, `LogTopicIdMismatchError` or `LogOldFormatError`.
 */
export async function openPartitionLog(
  options: OpenPartitionLogOptions,
): Promise<OwnedPartitionLog> {
  const environment = createLogEnvironment(options)
  const directory = new DirectoryState(options.directory, options.directoryId ?? ZERO_UUID)
  const hints = {
    isContiguous: options.isContiguous ?? false,
    isCleanStop: options.isCleanStop ?? false,
    recoveryPoint: options.recoveryPoint ?? offset(0),
    logStartOffset: options.logStartOffset ?? offset(0),
  }
  const owner: LogOwner = {
    checkpointStartOffset: () => Promise.resolve(),
    checkpointRecoveryPoint: () => Promise.resolve(),
    checkpointFirstDirtyOffset: () => Promise.resolve(),
    onLogClosed: () => {
      if (environment.ownsWheel) environment.wheel.close()
    },
  }
  return openInDirectory(environment, directory, options, hints, owner)
}
