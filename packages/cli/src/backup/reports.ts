/** The parts of the output that several `samsa backup` commands share. */
import type { Gap, PruneResult } from '@samsa/backup'
import { escapeUnprintable, formatCount, formatSize } from '@samsa/base'
import { type JsonShape, list, nullable, number, object, string } from '../frame/shape.ts'

const LINES_MAX = 20

export const idShape: JsonShape<string> = string('', '20270102T201155Z')

type ShownGap = Readonly<Record<'kind' | 'part' | 'message', string> & { topic: string | null }>

export const gapsShape: JsonShape<readonly ShownGap[]> = list(
  'what the backup lacks',
  object('', {
    kind: string('unreadable, expired, truncated or recreated', 'unreadable'),
    part: string('topics, groups, acls, quotas or users', 'topics'),
    topic: nullable(string('null unless it is about one topic', 'orders')),
    message: string('', 'orders-0 has no leader.'),
  }),
)

export const showGap = ({ kind, part, topic, message }: Gap): ShownGap => ({
  kind,
  part,
  topic: topic ?? null,
  message,
})

interface ShownPrune extends Omit<PruneResult, 'lostTopics'> {
  readonly lostTopics: readonly { readonly name: string; readonly topicId: string }[]
}

export const pruneShape: JsonShape<ShownPrune> = object('', {
  keptIds: list('', idShape),
  deletedIds: list('', string('', '20270101T201155Z')),
  lostTopics: list(
    'the topics that only the deleted backups have',
    object('', { name: string('', 'orders'), topicId: string('', 'vEjRWeJCrze9-3LoJh2VDQ') }),
  ),
  deletedObjects: number('objects with records', 12),
  deletedBytes: number('their size', 83_021),
})

/** Formats the first sentences as lines, and counts the others. */
export function formatFindings(
  label: string,
  sentences: readonly string[],
  count: number = sentences.length,
): string {
  const shown = sentences.slice(0, LINES_MAX)
  if (count > shown.length) shown.push(`and ${count - shown.length} more; see -o json.`)
  return shown.map((sentence) => `${label}: ${escapeUnprintable(sentence)}\n`).join('')
}

export const formatGaps = (gaps: readonly Pick<Gap, 'message'>[], count?: number): string =>
  formatFindings(
    'Gap',
    gaps.map(({ message }) => message),
    count,
  )

export const describeGapCount = (count: number): string =>
  count === 0 ? 'complete' : formatCount(count, 'gap')

export const deletesAnything = ({ deletedIds, deletedObjects }: PruneResult): boolean =>
  deletedIds.length + deletedObjects > 0

export function formatPrune(verb: 'Deleted' | 'Would delete', result: PruneResult): string {
  const { deletedIds: ids, deletedBytes, keptIds, lostTopics } = result
  const kept = `${formatCount(keptIds.length, 'backup')} ${keptIds.length === 1 ? 'remains' : 'remain'}`
  if (!deletesAnything(result)) return `Nothing to delete; ${kept}.\n`
  const named = ids.length > 3 ? `between ${ids[0]} and ${ids.at(-1)}` : ids.join(', ')
  const backups = ids.length === 0 ? '' : `${formatCount(ids.length, 'backup')} (${named}) and `
  const lost = lostTopics.map(
    ({ name, topicId }) => `topic ${name} (ID ${topicId}) is in no remaining backup.`,
  )
  return `${verb} ${backups}${formatSize(deletedBytes)} of records; ${kept}.\n${formatFindings('Warning', lost)}`
}
