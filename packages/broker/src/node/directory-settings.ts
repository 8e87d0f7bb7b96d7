import { type StaticConfig, valueOrDefault } from '@samsa/config'
import type { MetadataSettings } from '@samsa/metadata'
import { namesOtherControllers } from './initial-quorum.ts'

/** All data directories: `log.dirs`, plus `metadata.log.dir` if it is separate. */
export function directoriesOf({ logDirs, metadataLogDir }: StaticConfig): readonly string[] {
  return [...new Set([...logDirs, metadataLogDir])]
}

export function metadataSettingsOf(config: StaticConfig): Required<MetadataSettings> {
  return {
    metadataDirectory: config.metadataLogDir,
    isChosen: Boolean(valueOrDefault(config.parsed, 'metadata.log.dir')?.text),
    hasOtherVoters: namesOtherControllers(config),
    givenUp: valueOrDefault(config.parsed, LOST_LOG_DIRS_KEY)?.list ?? [],
  }
}

export const LOST_LOG_DIRS_KEY = 'samsa.lost.log.dirs'

/**
 * Returns the IDs of the log directories that `samsa.lost.log.dirs` declares permanently lost. The value `*` stands
 * for all missing directories.
 */
export function declaredLostDirectories(
  { parsed }: StaticConfig,
  absent: readonly string[] = [],
): readonly string[] {
  const listed = valueOrDefault(parsed, LOST_LOG_DIRS_KEY)?.list ?? []
  return listed.includes('*') ? absent : listed
}
