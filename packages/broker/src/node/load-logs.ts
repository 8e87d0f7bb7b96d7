import { type Disk, type Logger, type NodeId, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  isReservedDirectory,
  type LogConfig,
  LogDirectoryMissingError,
  type LogManager,
} from '@samsa/log'
import type { StaticConfig } from '@samsa/config'
import {
  type MetadataImage,
  type PartitionsByDirectory,
  partitionsByDirectory,
  PlacedPartitions,
  UNASSIGNED_DIRECTORY,
  writeKnownDirectories,
} from '@samsa/metadata'
import { LOST_LOG_DIRS_KEY, declaredLostDirectories } from './directory-settings.ts'
import type { NodeSurvey } from './survey-node.ts'

export interface LoadLogsOptions {
  readonly config: StaticConfig
  readonly disk: Disk
  readonly logger: Logger
  readonly nodeId: NodeId
  /** The cluster metadata as it was before this broker registered. */
  readonly image: MetadataImage
  /** The log manager, with its directories open but no logs loaded yet. */
  readonly logs: LogManager
  readonly survey: NodeSurvey
}

/**
 * Loads the partition logs that the metadata assigns to this node, and logs a message for each missing log
 * directory. Returns a function that says whether a new disk has replaced a given directory.
 */
export async function loadLogs(
  options: LoadLogsOptions,
  configOf: (topic: string) => LogConfig,
): Promise<(directoryId: Uuid) => boolean> {
  const { config, image, logs, nodeId, survey } = options
  const byDirectory = partitionsByDirectory(image, nodeId)
  const here = new Set<Uuid>(logs.directories.map(({ meta }) => meta.directoryId))
  const isAbsent = (id: Uuid): boolean => !here.has(id) && !isReservedDirectory(id)
  const named = [...byDirectory.keys()].filter(isAbsent)
  const registered = image.cluster.brokers.get(nodeId)?.directories.filter(isAbsent) ?? []
  const declaredLost = declaredLostDirectories(config, [...new Set([...named, ...registered])])
  const awaited = (ids: readonly Uuid[]): ReadonlyMap<Uuid, string> =>
    new Map(
      ids
        .filter((id) => !declaredLost.includes(id))
        .map((id) => [id, survey.lastPaths.get(id) ?? `log directory ${id}`]),
    )
  const [missing, dropped] = [awaited(named), awaited(registered)]
  await recordDirectoryPaths(options, missing)
  const places = new PlacedPartitions(image, nodeId, byDirectory.keys(), { missing, dropped })
  await logs.load(configOf, places)
  const unavailable = [...missing.keys(), ...survey.missingPaths.values()]
  logMissing(options, byDirectory, unavailable)
  for (const id of declaredLost) logDeclaredLost(options, byDirectory, id, unavailable)
  const replaced = [...missing.keys()].filter((id) => isReplaced(options, id))
  // A replica with no directory assignment could have been in any of the missing directories.
  const areAllReplaced = replaced.length > 0 && replaced.length === missing.size
  return (id) => replaced.includes(id) || (id === UNASSIGNED_DIRECTORY && areAllReplaced)
}

/**
 * Whether a missing log directory has been replaced by a new disk. That is the case if its path now holds a
 * different directory, or if its path is unknown because all directories are new. A directory that is unmounted or
 * was removed from `log.dirs` does not count as replaced, because it may return.
 */
function isReplaced({ logs, survey }: LoadLogsOptions, directoryId: Uuid): boolean {
  if (logs.directories.some(({ isOffline }) => isOffline)) return false
  const path = survey.lastPaths.get(directoryId)
  return path === undefined || logs.directories.some(({ absolutePath }) => absolutePath === path)
}

/**
 * Logs the effect of one entry in `samsa.lost.log.dirs`, the setting that declares log directories permanently
 * lost. An entry that is no longer needed is dangerous, and a mistyped one does nothing, so both get a warning.
 */
function logDeclaredLost(
  { logger, logs }: LoadLogsOptions,
  byDirectory: PartitionsByDirectory,
  id: string,
  unavailable: readonly Uuid[],
): void {
  const key = `${LOST_LOG_DIRS_KEY}=${id} for one start`
  const here = logs.directories.find(({ meta }) => meta.directoryId === id)
  if (here !== undefined) {
    logger.log(
      'warn',
      `${key} refers to ${here.path}, which is present and in use. Remove it from the configuration`,
    )
    return
  }
  const partitions = absentIn(logs, [...byDirectory].find(([at]) => at === id)?.[1])
  if (partitions > 0) {
    const message = 'recreating partitions as empty because their log directory was declared lost'
    logger.log('warn', message, { directoryId: id, partitions })
  } else if (unavailable.length > 0) {
    const message = `${key} does not match a missing log directory. Use the directory.id, as in ${LOST_LOG_DIRS_KEY}=${unavailable[0]}`
    logger.log('warn', message)
  }
}

function absentIn(
  logs: LogManager,
  partitions: readonly { readonly topic: string; readonly partition: number }[] = [],
): number {
  return partitions.filter(({ topic, partition }) => logs.get(topic, partition) === undefined)
    .length
}

/**
 * Logs one message for each missing log directory, with the number of affected partitions. Partitions that were
 * moved by hand to another directory are not counted.
 */
function logMissing(
  options: LoadLogsOptions,
  byDirectory: PartitionsByDirectory,
  missing: Iterable<Uuid>,
): void {
  const { logger, logs, survey } = options
  const unavailablePaths = new Map([...survey.missingPaths].map(([path, id]) => [id, path]))
  // A log directory that failed before its ID was read may be the one that seems to be missing. That failure has
  // already been logged.
  const hasFailed = logs.directories.some(({ meta }) => meta.directoryId === ZERO_UUID)
  for (const id of missing) {
    const partitions = absentIn(logs, byDirectory.get(id))
    const unavailablePath = unavailablePaths.get(id)
    if (unavailablePath !== undefined) {
      logger.log('error', new LogDirectoryMissingError(unavailablePath, id).message, { partitions })
    } else if (partitions > 0 && !hasFailed) {
      const unreplicated = byDirectory
        .get(id)
        ?.filter(({ topic, partition }) => !hasOtherReplicas(options, topic, partition))
      const onlyCopies = absentIn(logs, unreplicated)
      const text = missingText(id, survey.lastPaths.get(id), onlyCopies)
      logger.log(onlyCopies === 0 ? 'warn' : 'error', text, { partitions })
    }
  }
}

function hasOtherReplicas({ image }: LoadLogsOptions, topic: string, index: number): boolean {
  return image.topics.byName(topic)!.partitions[index]!.replicas.length > 1
}

function missingText(id: Uuid, path: string | undefined, onlyCopies: number): string {
  const where = path === undefined ? `directory.id=${id}` : `${path}, directory.id=${id}`
  const missing =
    `A log directory with partitions of this broker is missing (${where}). If the disk still exists, mount it ` +
    'or add it to log.dirs again, and restart the broker. Partitions with other replicas are copied from their ' +
    'leader as soon as they have one'
  if (onlyCopies === 0) return missing
  return (
    `${missing}. Partitions without another replica (${onlyCopies}) stay offline. If the disk is ` +
    `permanently lost, discard their records by setting ${LOST_LOG_DIRS_KEY}=${id} for one start`
  )
}

/**
 * Saves the path of each log directory by directory ID, for the next start. Skipped if the node has only ever had
 * one log directory.
 */
async function recordDirectoryPaths(
  { disk, logger, logs, survey }: LoadLogsOptions,
  missing: ReadonlyMap<Uuid, string>,
): Promise<void> {
  const { metadataDirectory } = logs
  const all = [...new Set([...logs.directories, metadataDirectory])]
  if (all.length === 1 && missing.size === 0 && survey.lastPaths.size === 0) return
  const paths = new Map<Uuid, string>()
  for (const id of [...missing.keys(), ...survey.missingPaths.values()]) {
    const path = survey.lastPaths.get(id)
    if (path !== undefined) paths.set(id, path)
  }
  const online = all.filter(({ isOffline }) => !isOffline)
  for (const { absolutePath, meta } of online) paths.set(meta.directoryId, absolutePath)
  const known = { metadataLogDir: metadataDirectory.absolutePath, paths }
  for (const { path } of online) {
    // A failure to save the directory paths is only logged. If the disk is broken, a later write of records will
    // fail too and report it.
    await writeKnownDirectories(disk, path, known).catch((error: unknown) =>
      logger.log('debug', 'failed to record log directory paths', { path, error }),
    )
  }
}
