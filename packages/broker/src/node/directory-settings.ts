import { type StaticConfig, valueOrDefault } from '@samsa/config'
import type { MetadataSettings } from '@samsa/metadata'

/** `log.dirs`, and `metadata.log.dir` where it is another. */
export function directoriesOf({ logDirs, metadataLogDir }: StaticConfig): readonly string[] {
  return [...new Set([...logDirs, metadataLogDir])]
}

export function metadataSettingsOf({ metadataLogDir, parsed }: StaticConfig): MetadataSettings {
  const isChosen = Boolean(valueOrDefault(parsed, 'metadata.log.dir')?.text)
  return { metadataDirectory: metadataLogDir, isChosen }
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
