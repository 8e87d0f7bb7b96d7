import { RegistryError } from '../registry-error.ts'
import { settingKey, settingRecord } from '../state/records.ts'
import { contextOf, GLOBAL_CONTEXT, prefixOf, validateScope } from '../state/subject-name.ts'
import type { Decision, View } from './decision.ts'

const MODES: readonly unknown[] = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT']

/** Lists the scopes from which a subject or a context inherits its config and mode, starting with its own. */
export function scopesOf(scope: string): readonly string[] {
  return [...new Set([scope, prefixOf(contextOf(scope)), prefixOf(GLOBAL_CONTEXT)])]
}

export function ownModeOf({ state }: View, scope: string): string | undefined {
  const mode = state.modes.get(scope)?.['mode']
  return typeof mode === 'string' ? mode : undefined
}

export function modeOf(view: View, scope: string): string {
  const modes = scopesOf(scope).map((each) => ownModeOf(view, each))
  if ([...modes, ownModeOf(view, '')].includes('READONLY_OVERRIDE')) return 'READONLY_OVERRIDE'
  return modes.find((mode) => mode !== undefined) ?? 'READWRITE'
}

export function ensureWritable(view: View, scope: string): void {
  const mode = modeOf(view, scope)
  if (mode === 'READWRITE' || mode === 'IMPORT') return
  throw new RegistryError(
    'notPermitted',
    `${scope === '' ? 'The registry' : `Subject ${scope}`} is in read-only mode (${mode}). Change the mode with PUT /mode.`,
  )
}

function ensureMutable({ policy }: View): void {
  if (policy.isModeMutable) return
  throw new RegistryError('notPermitted', 'Mode changes are not allowed. Set mode.mutability=true.')
}

export function decideSetMode(
  view: View,
  scope: string,
  given: unknown,
  isForced: boolean,
): Decision {
  validateScope(scope)
  const mode = typeof given === 'string' ? given.toUpperCase() : given
  if (!MODES.includes(mode))
    throw new RegistryError('invalidMode', `Invalid mode. Valid values are ${MODES.join(', ')}.`)
  ensureMutable(view)
  const startsImport = mode === 'IMPORT' && modeOf(view, scope) !== 'IMPORT'
  const isAffected = ([subject]: readonly [string, unknown]): boolean =>
    (subject === scope || prefixOf(contextOf(subject)) === scope) &&
    view.state.versionsOf(subject, false).length > 0
  if (startsImport && !isForced && view.state.subjects.entries().some(isAffected)) {
    throw new RegistryError(
      'notPermitted',
      'Cannot import since found existing subjects. Add ?force=true to import beside them.',
    )
  }
  const record = settingRecord('MODE', scope, { ...view.state.modes.get(scope), mode })
  return { records: [record], response: { mode } }
}

export function decideDeleteMode(view: View, scope: string): Decision {
  const mode = ownModeOf(view, scope)
  if (mode === undefined && scope !== '')
    throw new RegistryError('subjectNotFound', `Subject '${scope}' not found, or has no mode.`)
  ensureMutable(view)
  const records = mode === undefined ? [] : view.state.tombstonesOf(settingKey('MODE', scope))
  return { records, response: { mode: mode ?? 'READWRITE' } }
}
