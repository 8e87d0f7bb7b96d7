import { type DirectoryLock, type Uuid, ZERO_UUID } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import {
  LogDirectoryAwayError,
  LogDirectoryIdentityError,
  LogDirectoryUnformattedError,
} from '../errors.ts'
import { isDiskFault } from '../files/disk-faults.ts'
import { Slots } from '../job/slots.ts'
import { takeCleanShutdown } from '../meta/clean-shutdown.ts'
import { newDirectoryId, readMetaProperties, writeMetaProperties } from '../meta/meta-properties.ts'
import { DirectoryState } from '../partition/directory-state.ts'
import type { CleanShutdownMarker, LogDirectory, MetaProperties } from '../types.ts'
import { failDirectory, tellLost } from './fail-directory.ts'

/** A log directory: locked, unless it was lost before it could be. */
export class OpenDirectory implements LogDirectory {
  readonly state: DirectoryState
  readonly absolutePath: string
  readonly meta: MetaProperties
  cleanShutdown: CleanShutdownMarker | null
  /** For logs that are recovered. */
  readonly recoveries: Slots
  /** Every partition in it has been loaded, and none failed to close: only then a stop is clean. */
  isWhole: boolean
  readonly #lock: DirectoryLock | undefined

  constructor(
    path: string,
    absolutePath: string,
    meta: MetaProperties,
    cleanShutdown: CleanShutdownMarker | null,
    owner: DirectoryOwner,
    lock: DirectoryLock | undefined,
  ) {
    this.state = new DirectoryState(path, meta.directoryId)
    // Names of partitions that were made before a crash may not be on the platter yet.
    this.state.isDirty = cleanShutdown === null
    this.absolutePath = absolutePath
    this.meta = meta
    this.cleanShutdown = cleanShutdown
    this.recoveries = new Slots(() => owner.recoveriesMax())
    this.isWhole = false
    this.#lock = lock
  }

  get path(): string {
    return this.state.path
  }

  get isOffline(): boolean {
    return this.state.isOffline
  }

  /** The logs are closed cleanly, but may not be the ones that the broker had at its shutdown. */
  distrustCleanShutdown(): void {
    if (this.cleanShutdown !== null) this.cleanShutdown = { brokerEpoch: -1 }
  }

  async unlock(): Promise<void> {
    await this.#lock?.release()
  }
}

/** Who may use the directory, and how. */
export interface DirectoryOwner {
  readonly clusterId: string
  readonly nodeId: number
  /** Logs that are recovered side by side. */
  recoveriesMax(): number
}

/**
 * `openDirectory`, but where the disk is at fault the directory is lost and nothing else: others can be
 * used. One that somebody else uses, or that is not ours, is no fault of the disk.
 */
export async function openOrLose(
  environment: LogEnvironment,
  path: string,
  owner: DirectoryOwner,
): Promise<OpenDirectory> {
  try {
    return await openDirectory(environment, path, owner)
  } catch (error) {
    if (!isDiskFault(error)) throw error
    const directory = unopened(environment, path, ZERO_UUID, owner)
    const { state } = directory
    tellLost(environment, state, failDirectory(state, 'it cannot be opened', error))
    return directory
  }
}

/** A directory that is known by its id, and empty: its disk is not mounted, or lost. Says nothing of it. */
export function doWithout(
  environment: LogEnvironment,
  path: string,
  directoryId: Uuid,
  owner: DirectoryOwner,
): OpenDirectory {
  const directory = unopened(environment, path, directoryId, owner)
  directory.state.fail(new LogDirectoryAwayError(path, directoryId))
  return directory
}

function unopened(
  { disk }: LogEnvironment,
  path: string,
  directoryId: Uuid,
  owner: DirectoryOwner,
): OpenDirectory {
  const { clusterId, nodeId } = owner
  const meta = { clusterId, nodeId, directoryId }
  return new OpenDirectory(path, disk.absolutePath(path), meta, null, owner, undefined)
}

/**
 * Locks a directory, checks that it is ours, and takes the clean-shutdown marker. Rejects with
 * `DiskError` (`DISK_LOCKED`, …), `LogDirectoryUnformattedError`, `LogDirectoryIdentityError` or
 * `MetaPropertiesError`; nothing is locked then.
 */
export async function openDirectory(
  environment: LogEnvironment,
  path: string,
  owner: DirectoryOwner,
): Promise<OpenDirectory> {
  const { disk } = environment
  const status = await disk.status(path)
  if (status === undefined || !status.isDirectory) throw new LogDirectoryUnformattedError(path)
  const lock = await disk.lockDirectory(path)
  try {
    const found = await readMetaProperties(disk, path)
    if (found === undefined) throw new LogDirectoryUnformattedError(path)
    checkOwner(path, found, owner)
    const meta = await withDirectoryId(environment, path, found)
    const marker = await takeCleanShutdown(disk, path)
    return new OpenDirectory(path, disk.absolutePath(path), meta, marker, owner, lock)
  } catch (error) {
    await lock.release()
    throw error
  }
}

/** One that was formatted before directories had ids gets one, as from Apache Kafka. */
async function withDirectoryId(
  { disk, random }: LogEnvironment,
  path: string,
  found: MetaProperties,
): Promise<MetaProperties> {
  if (found.directoryId !== ZERO_UUID) return found
  const meta = { ...found, directoryId: newDirectoryId(random) }
  await writeMetaProperties(disk, path, meta)
  return meta
}

function checkOwner(path: string, meta: MetaProperties, owner: DirectoryOwner): void {
  if (meta.clusterId !== owner.clusterId) {
    throw new LogDirectoryIdentityError(path, 'cluster', meta.clusterId, owner.clusterId)
  }
  if (meta.nodeId !== owner.nodeId) {
    throw new LogDirectoryIdentityError(path, 'node', String(meta.nodeId), String(owner.nodeId))
  }
}
