import { type StaticConfig, valueOrDefault } from '@samsa/config'
import type { MetadataSettings } from '@samsa/metadata'
import { namesOtherControllers } from './initial-quorum.ts'

/** `log.dirs`, and `metadata.log.dir` where it is another. */
export function directoriesOf({ logDirs, metadataLogDir }: StaticConfig): readonly string[] {
  return [...new Set([...logDirs, metadataLogDir])]
}

export function metadataSettingsOf(config: StaticConfig): Required<MetadataSettings> {
  return {
    metadataDirectory: config.metadataLogDir,
    isChosen: Boolean(valueOrDefault(config.parsed, 'metadata.log.dir')?.text),
    hasOtherVoters: namesOtherControllers(config),
    givenUp: valueOrDefault(config.parsed, GIVEN_UP)?.list ?? [],
  }
}

export const GIVEN_UP = 'samsa.lost.log.dirs'

/** Ids of the directories that the configuration gives up. `*` means all of `absent`. */
export function givenUpDirectories(
  { parsed }: StaticConfig,
  absent: readonly string[] = [],
): readonly string[] {
  const listed = valueOrDefault(parsed, GIVEN_UP)?.list ?? []
  return listed.includes('*') ? absent : listed
}
