import type { Disk, Logger, Random, Uuid } from '@samsa/base'
import { LogDirectoryUnformattedError, partitionsIn } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import type { StaticConfig } from '@samsa/config'
import {
  METADATA_LOG_DIRECTORY,
  refuseOwnerlessData,
  type StorageInfo,
  surveyStorage,
} from '@samsa/metadata'
import { directoriesOf, givenUpDirectories, metadataSettingsOf } from './directory-settings.ts'

export interface NodeSurvey {
  /** The directories say which cluster they belong to. */
  readonly clusterId: string
  /** Log directories that the node does without for now, with their `directory.id`. */
  readonly away: ReadonlyMap<string, Uuid>
  /** Where log directories were when the node last ran, by `directory.id`. */
  readonly lastPaths: ReadonlyMap<Uuid, string>
  /** `directory.id` of all log directories that are here, or were when the node last ran. */
  readonly ids: ReadonlySet<Uuid>
  /** The node has partitions and no metadata log. */
  readonly hasLostMetadata: boolean
}

export interface SurveyTools {
  readonly disk: Disk
  readonly random: Random
  readonly tools: BatchTools
  readonly logger: Logger
}

/**
 * Looks at the directories before any of them is opened. Rejects as `surveyStorage`, and with
 * `OwnerlessDataError` or `LogDirectoryUnformattedError`.
 */
export async function surveyNode(
  { disk, logger, random, tools }: SurveyTools,
  config: StaticConfig,
): Promise<NodeSurvey> {
  const { metadataLogDir: metadataDirectory } = config
  const survey = await surveyStorage(disk, directoriesOf(config), metadataSettingsOf(config))
  const { found, ids, lastPaths, passedOver } = survey
  for (const { path, meta, failure } of found) {
    if (meta !== null || failure !== undefined) continue
    await refuseOwnerlessData(path, { disk, random, tools, metadataDirectory, survey })
  }
  const own = found.find(({ path }) => path === metadataDirectory)
  if (own?.failure !== undefined) throw own.failure
  if (!own?.meta) throw new LogDirectoryUnformattedError(metadataDirectory)
  for (const { path } of passedOver) {
    const message = 'another metadata log lies here, and metadata.log.dir passes it over'
    logger.log('warn', message, { path, used: metadataDirectory })
  }
  const hasLostMetadata = own.metadataLog === undefined && (await havePartitions(disk, found))
  if (hasLostMetadata) {
    const message = 'the metadata log is missing: this node fetches it from the other controllers'
    logger.log('warn', message, { path: metadataDirectory })
  }
  const givenUp = givenUpDirectories(config, [...survey.away.values()])
  const away = new Map([...survey.away].filter(([, id]) => !givenUp.includes(id)))
  return { clusterId: own.meta.clusterId, away, lastPaths, ids, hasLostMetadata }
}

async function havePartitions(disk: Disk, found: readonly StorageInfo[]): Promise<boolean> {
  for (const { meta, path } of found) {
    const names = meta === null ? [] : ((await partitionsIn(disk, path))?.names ?? [])
    if (names.some((name) => name !== METADATA_LOG_DIRECTORY)) return true
  }
  return false
}
