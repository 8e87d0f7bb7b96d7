import { type Disk, type Logger, type NodeId, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  isReservedDirectory,
  type LogConfig,
  LogDirectoryAwayError,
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
import { GIVEN_UP, givenUpDirectories } from './directory-settings.ts'
import type { NodeSurvey } from './survey-node.ts'

export interface LoadLogsOptions {
  readonly config: StaticConfig
  readonly disk: Disk
  readonly logger: Logger
  readonly nodeId: NodeId
  /** As the metadata log has it, before this node registers. */
  readonly image: MetadataImage
  /** Open, not loaded. */
  readonly logs: LogManager
  readonly survey: NodeSurvey
}

/**
 * Loads the logs that the metadata assigns to this node, and logs the directories that are missing. Returns a
 * function that says whether a new disk has replaced a directory.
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
  const givenUp = givenUpDirectories(config, [...new Set([...named, ...registered])])
  const awaited = (ids: readonly Uuid[]): ReadonlyMap<Uuid, string> =>
    new Map(
      ids
        .filter((id) => !givenUp.includes(id))
        .map((id) => [id, survey.lastPaths.get(id) ?? `log directory ${id}`]),
    )
  const [missing, dropped] = [awaited(named), awaited(registered)]
  await noteDirectories(options, missing)
  const places = new PlacedPartitions(image, nodeId, byDirectory.keys(), { missing, dropped })
  await logs.load(configOf, places)
  const away = [...missing.keys(), ...survey.away.values()]
  tellMissing(options, byDirectory, away)
  for (const id of givenUp) tellGivenUp(options, byDirectory, id, away)
  const replaced = [...missing.keys()].filter((id) => isReplaced(options, id))
  // A replica that the metadata has in no directory yet may have been in any of the missing ones.
  const areAllReplaced = replaced.length > 0 && replaced.length === missing.size
  return (id) => replaced.includes(id) || (id === UNASSIGNED_DIRECTORY && areAllReplaced)
}

/**
 * A missing directory was replaced if its path has another directory now, or if no directory remembers the
 * path because all of them are new. One that is not mounted or was removed from `log.dirs` may return.
 */
function isReplaced({ logs, survey }: LoadLogsOptions, directoryId: Uuid): boolean {
  if (logs.directories.some(({ isOffline }) => isOffline)) return false
  const path = survey.lastPaths.get(directoryId)
  return path === undefined || logs.directories.some(({ absolutePath }) => absolutePath === path)
}

/** Who gives up a directory means it once: the key does harm where it is forgotten, and none where it is mistyped. */
function tellGivenUp(
  { logger, logs }: LoadLogsOptions,
  byDirectory: PartitionsByDirectory,
  id: string,
  away: readonly Uuid[],
): void {
  const key = `${GIVEN_UP}=${id}`
  const here = logs.directories.find(({ meta }) => meta.directoryId === id)
  if (here !== undefined) {
    logger.log(
      'warn',
      `${key} names ${here.path}, which is here and used. Remove it from the settings`,
    )
    return
  }
  const partitions = absentIn(logs, [...byDirectory].find(([at]) => at === id)?.[1])
  if (partitions > 0) {
    const message = 'partitions of a log directory that was given up begin anew'
    logger.log('warn', message, { directoryId: id, partitions })
  } else if (away.length > 0) {
    const message = `${key} names no log directory that is missed: it takes the directory.id, as in ${GIVEN_UP}=${away[0]}`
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

/** Once for each log directory: a partition may have been moved by hand, and be here all the same. */
function tellMissing(
  options: LoadLogsOptions,
  byDirectory: PartitionsByDirectory,
  missing: Iterable<Uuid>,
): void {
  const { logger, logs, survey } = options
  const awayPaths = new Map([...survey.away].map(([path, id]) => [id, path]))
  // Told as such, and perhaps one of those that are missed: its id could not be read.
  const hasFailed = logs.directories.some(({ meta }) => meta.directoryId === ZERO_UUID)
  for (const id of missing) {
    const partitions = absentIn(logs, byDirectory.get(id))
    const awayPath = awayPaths.get(id)
    if (awayPath !== undefined) {
      logger.log('error', new LogDirectoryAwayError(awayPath, id).message, { partitions })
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
    `${missing}. Partitions without another replica (${onlyCopies}) stay offline. If the disk is permanently ` +
    `lost, their records are given up with ${GIVEN_UP}=${id}`
  )
}

/** For the next start, where there is more than one directory to tell apart. */
async function noteDirectories(
  { disk, logger, logs, survey }: LoadLogsOptions,
  missing: ReadonlyMap<Uuid, string>,
): Promise<void> {
  const { metadataDirectory } = logs
  const all = [...new Set([...logs.directories, metadataDirectory])]
  if (all.length === 1 && missing.size === 0 && survey.lastPaths.size === 0) return
  const paths = new Map<Uuid, string>()
  for (const id of [...missing.keys(), ...survey.away.values()]) {
    const path = survey.lastPaths.get(id)
    if (path !== undefined) paths.set(id, path)
  }
  const online = all.filter(({ isOffline }) => !isOffline)
  for (const { absolutePath, meta } of online) paths.set(meta.directoryId, absolutePath)
  const known = { metadataLogDir: metadataDirectory.absolutePath, paths }
  for (const { path } of online) {
    // Help for people, no more: what keeps it from being written is met again where it counts.
    await writeKnownDirectories(disk, path, known).catch((error: unknown) =>
      logger.log('debug', 'the log directories are not noted', { path, error }),
    )
  }
}
