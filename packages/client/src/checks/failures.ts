import { escapeUnprintable, nearestName } from '@samsa/base'
import type { Outcome } from '../admin/outcome.ts'

export function failedWith(errorName: string, outcome: Outcome<unknown>): boolean {
  return !outcome.ok && 'errorName' in outcome.failure && outcome.failure.errorName === errorName
}

/** The error message for an unknown group, with the closest existing name as a hint. */
export function formatMissingGroup(groupId: string, known: Iterable<string>): string {
  const near = nearestName(groupId, known)
  const hint =
    near === undefined
      ? 'run "samsa group list" to see all groups'
      : `did you mean ${escapeUnprintable(near)}?`
  return `group ${groupId} does not exist (GROUP_ID_NOT_FOUND): ${hint}`
}
