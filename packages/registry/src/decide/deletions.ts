import { RegistryError } from '../registry-error.ts'
import type { SchemaVersion } from '../state/id-space.ts'
import {
  contextKey,
  deletedIdRecord,
  pinnedIdRecord,
  schemaKey,
  type SchemasRecord,
  settingKey,
} from '../state/records.ts'
import type { RegistryState } from '../state/registry-state.ts'
import { contextOf, DEFAULT_CONTEXT } from '../state/subject-name.ts'
import type { CheckingView, Decision, View } from './decision.ts'
import { ensureRewritable } from './id-conflicts.ts'
import { ensureWritable } from './modes.ts'
import { LATEST, pickVersion, requireVersion, requireVersions } from './versions.ts'

export function decideDeleteVersion(
  view: CheckingView,
  subject: string,
  number: number,
  isPermanent: boolean,
): Decision<number> {
  const { state } = view
  const latest = isPermanent ? undefined : pickVersion(state.versionsOf(subject, false), LATEST)
  const target = (number === LATEST && latest) || requireVersion(state, subject, number, true)
  const name = `Subject '${subject}' Version ${target.version}`
  if (isPermanent && !target.isDeleted) {
    throw new RegistryError(
      'versionNotSoftDeleted',
      `${name} was not deleted first before being permanently deleted`,
    )
  }
  if (!isPermanent && target.isDeleted) {
    throw new RegistryError(
      'versionSoftDeleted',
      `${name} was soft deleted. Set permanent=true to delete permanently`,
    )
  }
  ensureWritable(view, subject)
  return { records: deleteVersions(view, [target], isPermanent), response: target.version }
}

export function decideDeleteSubject(
  view: CheckingView,
  subject: string,
  isPermanent: boolean,
): Decision<readonly number[]> {
  const { state } = view
  const all = requireVersions(state, subject, true)
  const live = state.versionsOf(subject, false)
  if (isPermanent && live.length > 0) {
    throw new RegistryError(
      'subjectNotSoftDeleted',
      `Subject '${subject}' was not deleted first before being permanently deleted`,
    )
  }
  if (!isPermanent && live.length === 0) {
    throw new RegistryError(
      'subjectSoftDeleted',
      `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`,
    )
  }
  ensureWritable(view, subject)
  const targets = isPermanent ? all : live
  const records = [...deleteVersions(view, targets, isPermanent)]
  if (isPermanent && state.configs.has(subject))
    records.push(...state.tombstonesOf(settingKey('CONFIG', subject)))
  if (isPermanent && state.modes.has(subject))
    records.push(...state.tombstonesOf(settingKey('MODE', subject)))
  return { records, response: targets.map(({ version }) => version) }
}

/** The context's IDs stay taken. */
export function decideDeleteContext({ state }: View, context: string): Decision<undefined> {
  if (context === DEFAULT_CONTEXT)
    throw new RegistryError('notPermitted', 'The default context cannot be deleted.')
  if ((state.spaces.get(context)?.size ?? 0) > 0) {
    throw new RegistryError(
      'contextNotEmpty',
      `The context '${context}' is not empty. Delete its subjects permanently first.`,
    )
  }
  const exists = state.declaredContexts.has(context)
  return { records: exists ? state.tombstonesOf(contextKey(context)) : [], response: undefined }
}

/** Deletes versions of one subject. */
function deleteVersions(
  view: CheckingView,
  targets: readonly SchemaVersion[],
  isPermanent: boolean,
): readonly SchemasRecord[] {
  const { state } = view
  const deleted = new Set(targets)
  for (const target of targets) ensureRewritable(view, target)
  for (const target of targets) ensureUnreferenced(state, target, deleted, isPermanent)
  if (!isPermanent) {
    return targets.map(({ subject, version, stored }) => ({
      key: schemaKey(subject, version),
      value: JSON.stringify({ ...stored, deleted: true }),
    }))
  }
  const context = contextOf(targets[0]!.subject)
  const space = state.spaces.get(context)!
  const idRecords = [...new Set(targets.map(({ id }) => space.get(id)!))]
    .filter(({ versions }) => versions.every((version) => deleted.has(version)))
    .flatMap(({ id, content }) => [
      deletedIdRecord(context, id, state.describeDeleted(context, content)),
      ...(space.pinned.has(id) ? [pinnedIdRecord(context, id, null)] : []),
    ])
  const keys = targets.map(({ subject, version }) => schemaKey(subject, version))
  return [...idRecords, ...keys.flatMap((key) => state.tombstonesOf(key))]
}

/**
 * A soft-deleted schema is still read by its ID, so its references must stay too. Otherwise their version numbers
 * could be given to other schemas, which would change what that ID means.
 */
function ensureUnreferenced(
  state: RegistryState,
  target: SchemaVersion,
  deleted: ReadonlySet<SchemaVersion>,
  isPermanent: boolean,
): void {
  const ids = state
    .referrersOf(target)
    .filter((referrer) => !deleted.has(referrer) && (isPermanent || !referrer.isDeleted))
    .map(({ id }) => id)
  if (ids.length === 0) return
  throw new RegistryError(
    'referenceExists',
    `One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=${target.subject},version=${target.version}}. First delete the schemas with the IDs ${ids.slice(0, 20).join(', ')}${isPermanent ? ' permanently' : ''}.`,
  )
}
