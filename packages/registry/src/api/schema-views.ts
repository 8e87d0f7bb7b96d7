/** What the routes that return stored schemas have in common. */
import type { HttpResponse } from '@samsa/service/http'
import { resolveSource, textOf } from '../decide/sources.ts'
import { RegistryError } from '../registry-error.ts'
import type { SchemaVersion } from '../state/id-space.ts'
import type { JsonFields } from '../state/records.ts'
import type { SchemaContent } from '../state/schema-content.ts'
import {
  ANY_CONTEXT_PREFIX,
  contextOf,
  DEFAULT_CONTEXT,
  localNameOf,
  qualify,
} from '../state/subject-name.ts'
import type { Call } from './call.ts'
import type { RegistryApi } from './registry-api.ts'
import { jsonResponse, textResponse } from './responses.ts'

/** Returns a schema's text in the request's `format`. */
async function renderText(
  api: RegistryApi,
  call: Call,
  context: string,
  content: SchemaContent,
): Promise<string> {
  const format = call.text('format')
  if (!format) return content.fields.schema
  return api.check(call, (view) =>
    textOf(view, { kind: 'render', source: resolveSource(view.state, context, content), format }),
  )
}

export async function schemaResponse(
  api: RegistryApi,
  call: Call,
  { subject, content }: Pick<SchemaVersion, 'content' | 'subject'>,
  members: JsonFields,
): Promise<HttpResponse> {
  const schema = await renderText(api, call, contextOf(subject), content)
  return jsonResponse({ ...members, ...content.describe(), schema })
}

export async function rawSchemaResponse(
  api: RegistryApi,
  call: Call,
  { subject, content }: Pick<SchemaVersion, 'content' | 'subject'>,
): Promise<HttpResponse> {
  return textResponse(await renderText(api, call, contextOf(subject), content))
}

/** Drops the items whose subject the caller may not read. */
export async function keepVisible<Item extends { readonly subject: string }>(
  { permissions }: Call,
  items: readonly Item[],
): Promise<readonly Item[]> {
  const allowed = await permissions?.filter(
    'describe',
    items.map(({ subject }) => subject),
  )
  return allowed === undefined ? items : items.filter(({ subject }) => allowed.has(subject))
}

/** Requires that the caller may read one of the versions, or a schema that needs one of them as a reference. */
export async function requireReadable(
  api: RegistryApi,
  call: Call,
  versions: readonly SchemaVersion[],
): Promise<void> {
  if (call.permissions === undefined || (await keepVisible(call, versions)).length > 0) return
  const users = new Set(versions)
  for (const user of users) for (const referrer of api.state.referrersOf(user)) users.add(referrer)
  if ((await keepVisible(call, [...users])).length > 0) return
  throw new RegistryError(
    'forbidden',
    'User is denied access to the schema. It needs an ACL to describe the topic of a subject that uses it.',
  )
}

/** Lists the subjects that match `subjectPrefix`, which covers all contexts by default, sorted by name. */
export function listSubjects({ state }: RegistryApi, call: Call): readonly string[] {
  const context = call.pathContext
  const given = call.text('subjectPrefix') ?? (context === undefined ? ANY_CONTEXT_PREFIX : '')
  const isAnyContext = given.startsWith(ANY_CONTEXT_PREFIX)
  const prefix = isAnyContext
    ? given.slice(ANY_CONTEXT_PREFIX.length)
    : qualify(given, context ?? DEFAULT_CONTEXT)
  const prefixContext = contextOf(prefix)
  const matches = (subject: string): boolean =>
    isAnyContext
      ? localNameOf(subject).startsWith(prefix)
      : contextOf(subject) === prefixContext && subject.startsWith(prefix)
  return [...state.subjects.keys().filter(matches)].sort()
}
