import { BoundedCache } from '@samsa/serde'
import type { HttpResponse } from '@samsa/service/http'
import { resolveAlias } from '../decide/configs.ts'
import { ownsId } from '../decide/id-conflicts.ts'
import { describeVersion } from '../decide/registration.ts'
import { SCHEMA_FORMATS } from '../decide/sources.ts'
import { RegistryError } from '../registry-error.ts'
import type { IdEntry, SchemaVersion } from '../state/id-space.ts'
import type { SchemaContent } from '../state/schema-content.ts'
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

/** An ID from a context that the request does not name can be the wrong one, if the named context has just got it too. */
function isCertain(call: Call, entry: IdEntry | undefined): boolean {
  if (entry === undefined) return false
  return call.inPath('id') === '' || contextOf(useOf(entry).subject) === contextOf(subjectOf(call))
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

/** The `subject` parameter names the context. If it names none, the ID may be in any context that has that subject. */
const findById: Find = (api, call) => {
  const text = call.inPath('id')
  const id = /^\d+$/.test(text) ? Number(text) : -1
  const hint = resolveAlias(api, subjectOf(call))
  const found = api.state.spaces.get(contextOf(hint))?.get(id)
  if (found !== undefined) return [found]
  if (hint === '' || contextOf(hint) !== DEFAULT_CONTEXT) return []
  return [...api.state.spaces.values()]
    .flatMap((space) => space.get(id) ?? [])
    .filter(({ versions }) => versions.some(({ subject }) => localNameOf(subject) === hint))
    .slice(0, 1)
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
      if (!api.isLoaded || !isCertain(call, entries[0]))
        return api.withCurrentState(() => handle(call))
      if (call.flag('fetchMaxId')) return fresh(handle)(call)
      return call.permissions === undefined ? respond(call, entries) : handle(call)
    }
  }
  const jsonOf = createJsonCache()
  const respondWithSchema: Respond = (call, [entry]) => {
    if (!call.text('format') && !call.flag('fetchMaxId'))
      return textResponse(jsonOf(entry!.content))
    const used = useOf(entry!)
    const { highestId } = api.state.spaces.get(contextOf(used.subject))!
    return schemaResponse(api, call, used, call.flag('fetchMaxId') ? { maxId: highestId } : {})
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
