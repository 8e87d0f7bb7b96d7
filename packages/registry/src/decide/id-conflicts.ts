/** Another registry may have given one ID to two schemas. The first keeps it, so the second must reach no producer. */
import { RegistryError } from '../registry-error.ts'
import type { IdEntry, SchemaVersion } from '../state/id-space.ts'
import type { SchemaContent } from '../state/schema-content.ts'
import { contextOf } from '../state/subject-name.ts'
import type { CheckingView } from './decision.ts'
import { resolveSource } from './sources.ts'

function entryOf({ state }: CheckingView, { subject, id }: SchemaVersion): IdEntry {
  return state.spaces.get(contextOf(subject))!.get(id)!
}

/** Whether a lookup of the version's ID returns the version's schema, although perhaps written differently. */
export function ownsId(view: CheckingView, version: SchemaVersion): boolean {
  const contents = [entryOf(view, version).content, version.content] as const
  if (contents[0] === contents[1] || contents[0].equals(contents[1])) return true
  const describeRest = ({ fields }: SchemaContent): string =>
    JSON.stringify({ ...fields, schema: '' })
  if (describeRest(contents[0]) !== describeRest(contents[1])) return false
  // Records name a Protobuf message by its position in the file.
  const normalizes = version.content.fields.schemaType !== 'PROTOBUF'
  try {
    const sources = contents.map((it) => resolveSource(view.state, contextOf(version.subject), it))
    const [one, other] = view.run(sources.map((source) => ({ kind: 'digest', source, normalizes })))
    return one!.text !== undefined && one!.text === other!.text
  } catch (error) {
    if (error instanceof RegistryError) return false
    throw error
  }
}

export function describeIdConflict({ subject, version, id }: SchemaVersion): string {
  return `Version ${version} of subject ${subject} has the ID ${id}, which another registry had already given to another schema.`
}

export function ensureOwnsId(view: CheckingView, version: SchemaVersion): void {
  if (ownsId(view, version)) return
  throw new RegistryError(
    'notPermitted',
    `${describeIdConflict(version)} Register its schema again, which gives it a new ID.`,
  )
}

/** If the first schema's record were rewritten or removed, other registries would give its ID to the second. */
export function ensureRewritable(view: CheckingView, target: SchemaVersion): void {
  const rival = entryOf(view, target).versions.find((version) => !ownsId(view, version))
  if (rival === undefined || !ownsId(view, target)) return
  throw new RegistryError(
    'notPermitted',
    `${describeIdConflict(rival)} Delete that version permanently first.`,
  )
}
