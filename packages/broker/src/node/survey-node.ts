import type { Disk, Logger, Random, Uuid } from '@samsa/base'
import { LogDirectoryUnformattedError } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import type { StaticConfig } from '@samsa/config'
import { rejectOwnerlessData, surveyStorage } from '@samsa/metadata'
import {
  directoriesOf,
  LOST_LOG_DIRS_KEY,
  declaredLostDirectories,
  metadataSettingsOf,
} from './directory-settings.ts'

export interface NodeSurvey {
  /** The cluster id stored in the log directories. */
  readonly clusterId: string
  /** The `directory.id` of each temporarily unavailable log directory, by path. */
  readonly missingPaths: ReadonlyMap<string, Uuid>
  /** The path of each log directory when the node last ran, by `directory.id`. */
  readonly lastPaths: ReadonlyMap<Uuid, string>
  /** IDs of the log directories that are present now or were present when the node last ran. */
  readonly ids: ReadonlySet<Uuid>
  /** Whether the node has run before but its metadata log is now missing or empty. */
  readonly hasLostMetadata: boolean
}

export interface SurveyTools {
  readonly disk: Disk
  readonly random: Random
  readonly tools: BatchTools
  readonly logger: Logger
}

/**
 * Inspects the node's log directories at startup, before any is opened. Rejects with `OwnerlessDataError`,
 * `LogDirectoryUnformattedError` or any error from `surveyStorage`.
 */
export async function surveyNode(
  { disk, logger, random, tools }: SurveyTools,
  config: StaticConfig,
): Promise<NodeSurvey> {
  const { metadataLogDir: metadataDirectory } = config
  const settings = metadataSettingsOf(config)
  const survey = await surveyStorage(disk, directoriesOf(config), settings)
  const { found, hasLostMetadata, ids, lastPaths, ignoredLogs } = survey
  for (const { path, meta, failure } of found) {
    if (meta !== null || failure !== undefined) continue
    await rejectOwnerlessData(path, { disk, random, tools, metadataDirectory, survey })
  }
  const own = found.find(({ path }) => path === metadataDirectory)
  if (own?.failure !== undefined) throw own.failure
  if (!own?.meta) throw new LogDirectoryUnformattedError(metadataDirectory)
  for (const { path } of ignoredLogs) {
    const message = 'ignoring a metadata log outside metadata.log.dir'
    logger.log('warn', message, { path, used: metadataDirectory })
  }
  if (hasLostMetadata) {
    const message = 'the metadata log is missing; fetching it from the other controllers'
    logger.log('warn', message, { path: metadataDirectory })
  }
  if (settings.givenUp.includes('*')) {
    const message =
      `${LOST_LOG_DIRS_KEY}=* treats every log directory that is missing at startup as permanently lost, even if ` +
      'its disk is only unmounted. Remove the setting after this start; the Kubernetes operator removes ' +
      'its own'
    logger.log('warn', message)
  }
  const givenUp = declaredLostDirectories(config, [...survey.unavailable.values()])
  const missingPaths = new Map([...survey.unavailable].filter(([, id]) => !givenUp.includes(id)))
  return { clusterId: own.meta.clusterId, missingPaths, lastPaths, ids, hasLostMetadata }
}
