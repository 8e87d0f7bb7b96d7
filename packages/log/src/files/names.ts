import type { Uuid } from '@samsa/base'

export const LOG_SUFFIX = '.log'
export const INDEX_SUFFIX = '.index'
export const TIME_INDEX_SUFFIX = '.timeindex'
export const TRANSACTION_INDEX_SUFFIX = '.txnindex'
export const SNAPSHOT_SUFFIX = '.snapshot'
/** Renamed to be removed a little later. */
export const DELETED_SUFFIX = '.deleted'
/** Output of compaction before it is complete, and after it until the inputs are gone. */
export const CLEANED_SUFFIX = '.cleaned'
export const SWAP_SUFFIX = '.swap'

export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint'
export const PARTITION_METADATA_FILE = 'partition.metadata'
export const META_PROPERTIES_FILE = 'meta.properties'
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
export const RECOVERY_POINT_FILE = 'recovery-point-offset-checkpoint'
export const LOG_START_OFFSET_FILE = 'log-start-offset-checkpoint'
export const HIGH_WATERMARK_FILE = 'replication-offset-checkpoint'
export const FIRST_DIRTY_OFFSET_FILE = 'cleaner-offset-checkpoint'

/** Directory suffixes: deleted topic, replica that metadata does not know, copy in the making. */
export type FolderSuffix =
  | typeof DELETE_DIRECTORY_SUFFIX
  | typeof STRAY_DIRECTORY_SUFFIX
  | typeof FUTURE_DIRECTORY_SUFFIX
export const DELETE_DIRECTORY_SUFFIX = '-delete'
export const STRAY_DIRECTORY_SUFFIX = '-stray'
export const FUTURE_DIRECTORY_SUFFIX = '-future'

/** `.log` and what belongs to the same segment, `.log` first. */
export const SEGMENT_SUFFIXES: readonly string[] = [
  LOG_SUFFIX,
  INDEX_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
]

const DIRECTORY_NAME_MAX = 255

/** An offset as file names have it: 20 digits. */
export function offsetFileName(offset: number, suffix: string): string {
  return String(offset).padStart(20, '0') + suffix
}

/** The offset of a name made by `offsetFileName` with this very suffix; −1 for any other name. */
export function offsetOfFileName(name: string, suffix: string): number {
  if (!name.endsWith(suffix)) return -1
  const digits = name.slice(0, name.length - suffix.length)
  if (!/^\d{20}$/.test(digits)) return -1
  const offset = Number(digits)
  return Number.isSafeInteger(offset) ? offset : -1
}

/** Topic and partition of a directory name; undefined when it is no partition's. */
export function partitionOfDirectoryName(
  name: string,
): { readonly topic: string; readonly partition: number } | undefined {
  const match = /^([\w.-]+)-(\d{1,10})$/.exec(name)
  if (match === null) return undefined
  const partition = Number(match[2])
  if (partition > 0x7fffffff || String(partition) !== match[2]) return undefined
  return { topic: match[1]!, partition }
}

/** A folder of a log directory that holds a partition. */
export interface LogFolder {
  readonly name: string
  readonly topic: string
  readonly partition: number
  /** A copy that is to take the partition's place: `topic-0.<32 hex digits>-future`. */
  readonly isFuture: boolean
}

/** Whether a folder was given this name by `folderNameAside`, here or by Apache Kafka. */
export function isAside(name: string, suffix: FolderSuffix): boolean {
  return name.endsWith(suffix) && /-\d{1,10}\.[0-9a-f]{32}$/.test(name.slice(0, -suffix.length))
}

/** Undefined for what is no partition, or was given up. */
export function logFolderOf(name: string): LogFolder | undefined {
  const future = /^(.+)\.[0-9a-f]{32}-future$/.exec(name)
  const found = partitionOfDirectoryName(future?.[1] ?? name)
  return found === undefined ? undefined : { ...found, name, isFuture: future !== null }
}

/**
 * What a partition's directory is called that is not, or no longer, the one in use:
 * `topic-0.<32 hex digits>-delete` (or another suffix), the topic cut so that the name has at most 255
 * characters.
 */
export function folderNameAside(
  topic: string,
  partition: number,
  id: Uuid,
  suffix: FolderSuffix,
): string {
  const hex = Buffer.from(id, 'base64url').toString('hex')
  const rest = `-${partition}.${hex}${suffix}`
  return topic.slice(0, DIRECTORY_NAME_MAX - rest.length) + rest
}

/** Also of a path that a user typed on Windows. No file of a log has a backslash in its name. */
export function fileNameOf(path: string): string {
  return path.slice(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1)
}
