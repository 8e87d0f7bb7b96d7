import { BoundedCache } from '@samsa/serde'
import type { HttpResponse } from '@samsa/service/http'
import { resolveAlias } from '../decide/configs.ts'
import { ownsId } from '../decide/id-conflicts.ts'
import { describeVersion } from '../decide/registration.ts'
import { SCHEMA_FORMATS } from '../decide/sources.ts'
import { RegistryError } from '../registry-error.ts'
import type { IdEntry, SchemaVersion } from '../state/id-space.ts'
import { SchemaContent } from '../state/schema-content.ts'
import { contextOf, DEFAULT_CONTEXT, localNameOf, qualify } from '../state/subject-name.ts'
import type { Call } from './call.ts'
import type { Endpoints, Handler } from './endpoint.ts'
import type { RegistryApi } from './registry-api.ts'
import { jsonResponse, listResponse, textResponse } from './responses.ts'
import {
  keepVisible,
  listSubjects,
  rawSchemaResponse,
  requireReadable,
  schemaResponse,
} from './schema-views.ts'

const CACHED_CHARACTERS_MAX = 2_000_000

type Find = (api: RegistryApi, call: Call) => readonly IdEntry[]
type Respond = (call: Call, entries: readonly IdEntry[]) => HttpResponse | Promise<HttpResponse>

function subjectOf(call: Call): string {
  return qualify(call.text('subject') ?? '', call.pathContext ?? DEFAULT_CONTEXT)
}

const isInNamedContext = (call: Call, entry: IdEntry): boolean =>
  contextOf(useOf(entry).subject) === contextOf(subjectOf(call))

const hasSubject = ({ versions }: IdEntry, name: string): boolean =>
  versions.some(({ subject }) => localNameOf(subject) === name)

/** Whether no registration that this instance has yet to read can make another context's ID the better match. */
function isCertain({ state }: RegistryApi, call: Call, entry: IdEntry | undefined): boolean {
  if (entry === undefined) return false
  if (call.inPath('id') === '') return true
  if (!isInNamedContext(call, entry)) return false
  const hint = subjectOf(call)
  if (state.spaces.size === 1 || contextOf(hint) !== DEFAULT_CONTEXT || hasSubject(entry, hint))
    return true
  return !state.spaces
    .keys()
    .some((context) => context !== DEFAULT_CONTEXT && state.subjects.has(qualify(hint, context)))
}

/** A client looks references up in the context of its request, so those of a schema from another one name theirs. */
function qualifyReferences({ content, subject: owner }: ReturnType<typeof useOf>): SchemaContent {
  const references = content.fields.references.map((reference) => {
    const subject = qualify(reference.subject, contextOf(owner))
    return { ...reference, subject: `:${contextOf(subject)}:${localNameOf(subject)}` }
  })
  return new SchemaContent({ ...content.fields, references }, content.guid)
}

/** Returns a function that gives the response to a lookup by ID. */
function createJsonCache(): (content: SchemaContent) => string {
  const cache = new BoundedCache<SchemaContent, string>(CACHED_CHARACTERS_MAX)
  return (content) => {
    const cached = cache.get(content)
    if (cached !== undefined) return cached
    const json = JSON.stringify(content.describe())
    return cache.set(content, json, json.length)
  }
}

/** The `subject` parameter names the context. If it names none, a context in which that subject has the ID is preferred. */
const findById: Find = (api, call) => {
  const text = call.inPath('id')
  const id = /^\d+$/.test(text) ? Number(text) : -1
  const hint = resolveAlias(api, subjectOf(call))
  const { spaces } = api.state
  const named = spaces.get(contextOf(hint))?.get(id)
  const isAnyContext = hint !== '' && contextOf(hint) === DEFAULT_CONTEXT && spaces.size > 1
  // The default context is the first.
  const entries = isAnyContext ? [...spaces.values()].flatMap((space) => space.get(id) ?? []) : []
  const found = entries.find((entry) => hasSubject(entry, hint)) ?? named
  return found === undefined ? [] : [found]
}

const findByGuid: Find = ({ state }, call) => {
  const guid = call.inPath('guid').toLowerCase()
  return [...state.spaces.values()].flatMap((space) => space.findByHash(guid))
}

/** A version that has lost its ID to another schema gives no access to that schema. */
async function requireOwnerReadable(
  api: RegistryApi,
  call: Call,
  entries: readonly IdEntry[],
): Promise<void> {
  // A pinned schema may have no version left.
  if (call.permissions === undefined || (await call.permissions.allowsEverywhere('describe')))
    return
  const owners = await api.check(call, (view) =>
    entries.flatMap(({ versions }) => versions).filter((version) => ownsId(view, version)),
  )
  await requireReadable(api, call, owners)
}

/** The routes below `/schemas`. */
export function schemaEndpoints(api: RegistryApi): Endpoints {
  const respondWith =
    (find: Find, respond: Respond): Handler =>
    async (call) => {
      const entries = find(api, call)
      if (entries.length === 0) {
        const name = (call.inPath('id') || call.inPath('guid')).slice(0, 100)
        throw new RegistryError('schemaNotFound', `Schema ${name} not found`)
      }
      await requireOwnerReadable(api, call, entries)
      return respond(call, entries)
    }
  const fresh =
    (handle: Handler): Handler =>
    (call) =>
      api.withFreshState(() => handle(call))
  /** An ID's schema never changes, so a known one needs no request to Kafka. */
  const immutable = (find: Find, respond: Respond): Handler => {
    const handle = respondWith(find, respond)
    return (call) => {
      const entries = find(api, call)
      // In the middle of another registry's history, an ID can still have a schema that was deleted later.
      if (!api.isLoaded || !isCertain(api, call, entries[0]))
        return api.withCurrentState(() => handle(call))
      if (call.flag('fetchMaxId')) return fresh(handle)(call)
      return call.permissions === undefined ? respond(call, entries) : handle(call)
    }
  }
  const jsonOf = createJsonCache()
  const respondWithSchema: Respond = (call, [entry]) => {
    const isNamed = isInNamedContext(call, entry!)
    if (isNamed && !call.text('format') && !call.flag('fetchMaxId'))
      return textResponse(jsonOf(entry!.content))
    const used = useOf(entry!)
    const { highestId } = api.state.spaces.get(contextOf(used.subject))!
    const shown = isNamed ? used : { ...used, content: qualifyReferences(used) }
    return schemaResponse(api, call, shown, call.flag('fetchMaxId') ? { maxId: highestId } : {})
  }
  return {
    'GET /schemas': fresh((call) => listSchemas(api, call)),
    'GET /schemas/types': () => jsonResponse(SCHEMA_FORMATS),
    'GET /schemas/ids/{id}': immutable(findById, respondWithSchema),
    'GET /schemas/ids/{id}/schema': immutable(findById, (call, [entry]) =>
      rawSchemaResponse(api, call, useOf(entry!)),
    ),
    'GET /schemas/ids/{id}/subjects': fresh(
      respondWith(findById, async (call, [entry]) => {
        const subjects = (await listUses(call, entry!)).map(({ subject }) => subject)
        return jsonResponse(call.page([...new Set(subjects)]))
      }),
    ),
    'GET /schemas/ids/{id}/versions': fresh(
      respondWith(findById, async (call, [entry]) => {
        const uses = call.page(await listUses(call, entry!))
        return jsonResponse(uses.map(({ subject, version }) => ({ subject, version })))
      }),
    ),
    'GET /schemas/guids/{guid}': immutable(findByGuid, respondWithSchema),
    'GET /schemas/guids/{guid}/ids': fresh(
      respondWith(findByGuid, (_, entries) =>
        jsonResponse(entries.map((it) => ({ context: contextOf(useOf(it).subject), id: it.id }))),
      ),
    ),
  }
}

/** Returns an ID's schema with a subject of its context. */
function useOf({ content, versions }: IdEntry): Pick<SchemaVersion, 'content' | 'subject'> {
  return { content, subject: versions[0]!.subject }
}

async function listUses(call: Call, { versions }: IdEntry): Promise<readonly SchemaVersion[]> {
  const uses = versions.filter(({ isDeleted }) => !isDeleted || call.flag('deleted'))
  return (await keepVisible(call, uses)).toSorted((one, other) =>
    one.subject === other.subject
      ? one.version - other.version
      : one.subject < other.subject
        ? -1
        : 1,
  )
}

async function listSchemas(api: RegistryApi, call: Call): Promise<HttpResponse> {
  const [includesDeleted, isLatestOnly] = [call.flag('deleted'), call.flag('latestOnly')]
  const versions = listSubjects(api, call).flatMap((subject) =>
    api.state.versionsOf(subject, includesDeleted).slice(isLatestOnly ? -1 : 0),
  )
  const page = call.page(await keepVisible(call, versions))
  return listResponse(page, (version) => ({
    ...describeVersion(version),
    ...(version.isDeleted && { deleted: true }),
  }))
}
