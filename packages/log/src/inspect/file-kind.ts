import { fileNameOf, partitionOfDirectoryName } from '../files/names.ts'
import { parseTruncatedFileName } from '../files/truncated-file.ts'
import { contentOfTopic, type LogContent } from './record-content.ts'

/** What can be looked into. `checkpoint` are the small text files, `metadata` is the quorum's log. */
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
  ['meta.properties', 'checkpoint'],
  ['quorum-state', 'checkpoint'],
  ['.kafka_cleanshutdown', 'checkpoint'],
]

/** What is on its way out or in has a suffix more. */
const TRANSIENT = /(\.(deleted|cleaned|swap|part|tmp))+$/

/** What a file of a log directory is, by its name; undefined for others. */
export function kindOfFile(path: string): FileKind | undefined {
  const name = fileNameOf(path).replace(TRANSIENT, '')
  const kind = kindsByEnd.find(([end]) => name.endsWith(end))?.[1]
  return kind === 'log' && contentOfFile(path) === 'metadata' ? 'metadata' : kind
}

/** Whose records a segment has, by the name of its folder. */
export function contentOfFile(path: string): LogContent {
  const truncated = parseTruncatedFileName(fileNameOf(path))
  const folder = truncated?.partition ?? path.split(/[/\\]/).at(-2) ?? ''
  return contentOfTopic(partitionOfDirectoryName(folder)?.topic ?? '')
}

/** The offset that a file's name begins with; 0 where there is none. */
export function baseOffsetOfFile(path: string): number {
  const truncated = parseTruncatedFileName(fileNameOf(path))
  if (truncated !== undefined) return truncated.firstOffset
  return Number(/^\d{20}/.exec(fileNameOf(path))?.[0] ?? 0)
}
