import { type Disk, DiskError, ZERO_UUID } from '@samsa/base'
import { isNotFound, type MetaProperties, readMetaProperties } from '@samsa/log'
import { snapshotIdOf } from '@samsa/raft'
import { type KnownDirectories, readKnownDirectories } from './known-directories.ts'

/** Name of the metadata log's partition directory within a log directory. */
export const METADATA_LOG_DIRECTORY = '__cluster_metadata-0'
const SEGMENT_FILE = /^\d{20}\.log$/

export interface StorageInfo {
  readonly path: string
  readonly exists: boolean
  /** The content of `meta.properties`; null if the directory is not formatted. */
  readonly meta: MetaProperties | null
  /**
   * The metadata log in this directory; undefined if there is none, or only the initial files written by
   * formatting.
   */
  readonly metadataLog: MetadataLogInfo | undefined
  readonly known: KnownDirectories | undefined
  /** The I/O error that stopped the inspection of this log directory. */
  readonly failure: DiskError | undefined
}

/** A metadata log that a node has written to. */
export interface MetadataLogInfo {
  readonly sizeBytes: number
  /** Modification times of the log's oldest and newest file. */
  readonly firstMs: number
  readonly lastMs: number
}

export interface StorageReport {
  readonly directories: readonly StorageInfo[]
  /** Problems that prevent a node from starting with these directories. */
  readonly problems: readonly string[]
}

/** Builds the report of `samsa storage info`. Rejects with `MetaPropertiesError`. */
export async function inspectStorage(
  disk: Disk,
  directories: readonly string[],
): Promise<StorageReport> {
  const found: StorageInfo[] = []
  for (const path of directories) found.push(await inspectLogDirectory(disk, path))
  return { directories: found, problems: problemsOf(found) }
}

/** Inspects one log directory. Rejects with `MetaPropertiesError`. */
export async function inspectLogDirectory(disk: Disk, path: string): Promise<StorageInfo> {
  const nothing = { path, meta: null, metadataLog: undefined, known: undefined, failure: undefined }
  try {
    const exists = (await disk.status(path))?.isDirectory === true
    if (!exists) return { ...nothing, exists }
    return {
      path,
      exists,
      meta: (await readMetaProperties(disk, path)) ?? null,
      metadataLog: await inspectMetadataLog(disk, `${path}/${METADATA_LOG_DIRECTORY}`),
      known: await readKnownDirectories(disk, path),
      failure: undefined,
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    return { ...nothing, exists: true, failure: error }
  }
}

async function inspectMetadataLog(disk: Disk, path: string): Promise<MetadataLogInfo | undefined> {
  let [sizeBytes, firstMs, lastMs, isWritten] = [0, Infinity, 0, false]
  for (const name of await listIfThere(disk, path)) {
    const isSegment = SEGMENT_FILE.test(name)
    const snapshot = snapshotIdOf(name)
    if (!isSegment && snapshot === undefined) continue
    const status = await disk.status(`${path}/${name}`)
    if (status === undefined) continue
    sizeBytes += status.sizeBytes
    firstMs = Math.min(firstMs, status.modifiedMs)
    lastMs = Math.max(lastMs, status.modifiedMs)
    isWritten ||= isSegment ? status.sizeBytes > 0 : snapshot!.offset > 0
  }
  return isWritten ? { sizeBytes, firstMs, lastMs } : undefined
}

async function listIfThere(disk: Disk, path: string): Promise<readonly string[]> {
  try {
    return await disk.list(path)
  } catch (error) {
    if (isNotFound(error)) return []
    throw error
  }
}

function problemsOf(directories: readonly StorageInfo[]): string[] {
  const problems: string[] = []
  let first: { path: string; meta: MetaProperties } | undefined
  const ids = new Map<string, string>()
  for (const { path, exists, meta, failure } of directories) {
    if (failure !== undefined) problems.push(`${path} cannot be read: ${failure.message}.`)
    else if (!exists) problems.push(`${path} does not exist.`)
    else if (meta === null) problems.push(`${path} is not formatted.`)
    if (meta === null) continue
    first ??= { path, meta }
    if (meta.clusterId !== first.meta.clusterId) {
      problems.push(
        `${path} belongs to cluster ${meta.clusterId}, but ${first.path} belongs to a different cluster.`,
      )
    }
    if (meta.nodeId !== first.meta.nodeId) {
      problems.push(
        `${path} belongs to node ${meta.nodeId}, but ${first.path} belongs to a different node.`,
      )
    }
    if (meta.directoryId === ZERO_UUID) continue
    const duplicate = ids.get(meta.directoryId)
    if (duplicate !== undefined) problems.push(`${path} has the same directory.id as ${duplicate}.`)
    ids.set(meta.directoryId, path)
  }
  return problems
}
