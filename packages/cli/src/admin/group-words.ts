import { escapeUnprintable, nearestName } from '@samsa/base'
import { type Word, word, words } from '../frame/option.ts'

const spec = { option: { name: 'group', short: 'g' }, completes: 'group' } as const

export const groupWords: Word<readonly string[]> = words('GROUP', 'group IDs', spec)

export const groupWord: Word<string> = word('GROUP', 'the group ID', spec)

/** The error message for an unknown group, with the closest existing name as a hint. */
export function formatMissingGroup(groupId: string, known: Iterable<string>): string {
  const near = nearestName(groupId, known)
  const hint =
    near === undefined
      ? 'run "samsa group list" to see all groups'
      : `did you mean ${escapeUnprintable(near)}?`
  return `group ${groupId} does not exist (GROUP_ID_NOT_FOUND): ${hint}`
}
