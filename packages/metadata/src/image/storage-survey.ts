import type { Disk, Uuid } from '@samsa/base'
import { checkMetadataPlace, hasServed, type MetadataSettings } from './metadata-place.ts'
import { partitionsWithData } from './partitions-with-data.ts'
import { lookAtDirectory, type StorageInfo } from './storage-info.ts'

export interface StorageSurvey {
  /** Each directory of the settings. */
  readonly found: readonly StorageInfo[]
  /**
   * Directories that are not formatted, and were when the node last ran, with their `directory.id`: nobody
   * knows whether their disk is lost or only not mounted.
   */
  readonly away: ReadonlyMap<string, Uuid>
  /** Metadata logs that the settings pass over on purpose. */
  readonly passedOver: readonly StorageInfo[]
  /** Where log directories were when the node last ran, by `directory.id`. */
  readonly lastPaths: ReadonlyMap<Uuid, string>
  /** `directory.id` of all that are here, or were when the node last ran. */
  readonly ids: ReadonlySet<Uuid>
  /** The node has run before, and its metadata log is missing or empty. */
  readonly hasLostMetadata: boolean
}

/**
 * What lies in the directories of a node's settings, before anything is written or renamed. Rejects where
 * the node would lose sight of data, with `MetadataPlaceError`, and with `MetaPropertiesError` or `DiskError`.
 */
export async function surveyStorage(
  disk: Disk,
  directories: readonly string[],
  settings: MetadataSettings,
): Promise<StorageSurvey> {
  const found: StorageInfo[] = []
  for (const path of new Set(directories)) found.push(await lookAtDirectory(disk, path))
  const passedOver = await checkMetadataPlace(disk, found, settings)

  const lastPaths = new Map(found.flatMap(({ known }) => [...(known?.paths ?? [])]))
  const present = new Set(found.flatMap(({ meta }) => (meta === null ? [] : [meta.directoryId])))
  const away = new Map<string, Uuid>()
  for (const { path, meta, failure } of found) {
    if (meta !== null || failure !== undefined) continue
    // That is here, and has lost its meta.properties.
    if ((await partitionsWithData(disk, path)).length > 0) continue
    for (const [id, lastPath] of lastPaths) {
      if (lastPath === disk.absolutePath(path) && !present.has(id)) away.set(path, id)
    }
  }
  const ids = new Set([...present, ...lastPaths.keys()])
  const hasLostMetadata = await isMetadataLost(disk, found)
  return { found, away, passedOver, lastPaths, ids, hasLostMetadata }
}

async function isMetadataLost(disk: Disk, found: readonly StorageInfo[]): Promise<boolean> {
  if (found.some(({ metadataLog }) => metadataLog !== undefined)) return false
  for (const directory of found) {
    if (directory.meta !== null && (await hasServed(disk, directory))) return true
  }
  return false
}
