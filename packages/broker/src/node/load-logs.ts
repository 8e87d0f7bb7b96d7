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

/** Loads the logs of a node where the metadata has them, and tells people of those that are not here. */
export async function loadLogs(
  options: LoadLogsOptions,
  configOf: (topic: string) => LogConfig,
): Promise<void> {
  const { config, image, logs, nodeId, survey } = options
  const byDirectory = partitionsByDirectory(image, nodeId)
  const here = new Set<Uuid>(logs.directories.map(({ meta }) => meta.directoryId))
  const absent = [...byDirectory.keys()].filter((id) => !here.has(id) && !isReservedDirectory(id))
  const givenUp = givenUpDirectories(config, absent)
  const missing = new Map<Uuid, string>()
  for (const id of byDirectory.keys()) {
    const isHere = here.has(id) || isReservedDirectory(id) || givenUp.includes(id)
    if (!isHere) missing.set(id, survey.lastPaths.get(id) ?? `log directory ${id}`)
  }
  await noteDirectories(options, missing)
  const places = new PlacedPartitions(image, nodeId, byDirectory.keys(), missing)
  await logs.load(configOf, places)
  const away = [...missing.keys(), ...survey.away.values()]
  tellMissing(options, byDirectory, away)
  for (const id of givenUp) tellGivenUp(options, byDirectory, id, away)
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
      const unshared = byDirectory
        .get(id)
        ?.filter(({ topic, partition }) => !isOnOtherNode(options, topic, partition))
      const isReplicated = absentIn(logs, unshared) === 0
      const text = missingText(id, survey.lastPaths.get(id), isReplicated)
      logger.log(isReplicated ? 'warn' : 'error', text, { partitions })
    }
  }
}

/** Whether another node is in the ISR of the partition. */
function isOnOtherNode({ image, nodeId }: LoadLogsOptions, topic: string, index: number): boolean {
  const { isr } = image.topics.byName(topic)!.partitions[index]!
  return isr.some((id) => id !== nodeId)
}

function missingText(id: Uuid, path: string | undefined, isReplicated: boolean): string {
  const where = path === undefined ? `directory.id=${id}` : `${path}, directory.id=${id}`
  const what = `Partitions of this node lie in a log directory that is not here (${where}).`
  if (isReplicated) return `${what} Other nodes have all of them, and they are replicated anew`
  return (
    `${what} What other nodes have in sync is ` +
    'replicated anew, the rest stays offline: mount the disk, or name it in log.dirs again, and start the node ' +
    `anew. What is lost for good is given up with ${GIVEN_UP}=${id}`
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
