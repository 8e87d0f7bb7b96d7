import { fileNameOf, partitionOfDirectoryName } from '../files/names.ts'
import { parseTruncatedFileName } from '../files/truncated-file.ts'
import { contentOfTopic, type LogContent } from './record-content.ts'

/**
 * The kinds of file that can be dumped. `checkpoint` covers the small text files, and `metadata` is the KRaft
 * metadata log.
 */
export const fileKinds = [
  'log',
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
  'checkpoint',
  'metadata',
] as const
export type FileKind = (typeof fileKinds)[number]

const kindsByEnd: readonly (readonly [end: string, kind: FileKind])[] = [
  ['.log', 'log'],
  ['.truncated', 'log'],
  ['.index', 'index'],
  ['.timeindex', 'timeindex'],
  ['.txnindex', 'txnindex'],
  ['.snapshot', 'snapshot'],
  ['.checkpoint', 'metadata'],
  ['-checkpoint', 'checkpoint'],
  ['partition.metadata', 'checkpoint'],
  ['segment-manifest', 'checkpoint'],
  ['meta.properties', 'checkpoint'],
  ['quorum-state', 'checkpoint'],
  ['.kafka_cleanshutdown', 'checkpoint'],
]

/** Suffixes that are added to a file's name while the file is being created or deleted. */
const TRANSIENT = /(\.(deleted|cleaned|swap|part|tmp))+$/

/** Determines the kind of a file in a log directory from its name. Returns undefined for unknown names. */
export function kindOfFile(path: string): FileKind | undefined {
  const name = fileNameOf(path).replace(TRANSIENT, '')
  const kind = kindsByEnd.find(([end]) => name.endsWith(end))?.[1]
  return kind === 'log' && contentOfFile(path) === 'metadata' ? 'metadata' : kind
}

/** Determines which kind of records a segment holds from the name of its partition directory. */
export function contentOfFile(path: string): LogContent {
  const truncated = parseTruncatedFileName(fileNameOf(path))
  const directoryName = truncated?.partition ?? path.split(/[/\\]/).at(-2) ?? ''
  return contentOfTopic(partitionOfDirectoryName(directoryName)?.topic ?? '')
}

/** Returns the base offset in a file's name, or 0 if the name has none. */
export function baseOffsetOfFile(path: string): number {
  const truncated = parseTruncatedFileName(fileNameOf(path))
  if (truncated !== undefined) return truncated.firstOffset
  return Number(/^\d{20}/.exec(fileNameOf(path))?.[0] ?? 0)
}
