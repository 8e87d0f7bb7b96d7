import type { Disk, Uuid } from '@samsa/base'
import { checkMetadataLocation, wasUsed, type MetadataSettings } from './metadata-location.ts'
import { partitionsWithData } from './partitions-with-data.ts'
import { inspectLogDirectory, type StorageInfo } from './storage-info.ts'

export interface StorageSurvey {
  /** The result of inspecting each configured log directory. */
  readonly found: readonly StorageInfo[]
  /**
   * Log directories that were formatted at the node's last run but are not now, as a map from path to
   * `directory.id`. Their disks may be lost or just unmounted.
   */
  readonly unavailable: ReadonlyMap<string, Uuid>
  /**
   * Other log directories that also hold a metadata log. They are ignored because `metadata.log.dir` explicitly
   * selects a different one.
   */
  readonly ignoredLogs: readonly StorageInfo[]
  /** Log directory paths at the node's last run, by `directory.id`. */
  readonly lastPaths: ReadonlyMap<Uuid, string>
  /** The `directory.id` of every directory that is present now or was at the node's last run. */
  readonly ids: ReadonlySet<Uuid>
  /** True if the node has run before and its metadata log is now missing or empty. */
  readonly hasLostMetadata: boolean
}

/**
 * Inspects a node's configured directories before anything is written or renamed. Rejects with `MetadataPlaceError`
 * if the config would leave existing data unused. May also reject with `MetaPropertiesError` or `DiskError`.
 */
export async function surveyStorage(
  disk: Disk,
  directories: readonly string[],
  settings: MetadataSettings,
): Promise<StorageSurvey> {
  const found: StorageInfo[] = []
  for (const path of new Set(directories)) found.push(await inspectLogDirectory(disk, path))
  const ignoredLogs = await checkMetadataLocation(disk, found, settings)

  const lastPaths = new Map(found.flatMap(({ known }) => [...(known?.paths ?? [])]))
  const present = new Set(found.flatMap(({ meta }) => (meta === null ? [] : [meta.directoryId])))
  const unavailable = new Map<string, Uuid>()
  for (const { path, meta, failure } of found) {
    if (meta !== null || failure !== undefined) continue
    // Do not report a directory as unmounted if it contains partition data. It has only lost its meta.properties.
    if ((await partitionsWithData(disk, path)).length > 0) continue
    for (const [id, lastPath] of lastPaths) {
      if (lastPath === disk.absolutePath(path) && !present.has(id)) unavailable.set(path, id)
    }
  }
  const ids = new Set([...present, ...lastPaths.keys()])
  const hasLostMetadata = await isMetadataLost(disk, found)
  return { found, unavailable, ignoredLogs, lastPaths, ids, hasLostMetadata }
}

async function isMetadataLost(disk: Disk, found: readonly StorageInfo[]): Promise<boolean> {
  if (found.some(({ metadataLog }) => metadataLog !== undefined)) return false
  for (const directory of found) {
    if (directory.meta !== null && (await wasUsed(disk, directory))) return true
  }
  return false
}
