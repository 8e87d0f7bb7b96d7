import type { HttpResponse } from '@samsa/service/http'
import { resolveAlias } from '../decide/configs.ts'
import { describeVersion } from '../decide/registration.ts'
import { SCHEMA_FORMATS } from '../decide/sources.ts'
import { RegistryError } from '../registry-error.ts'
import type { IdEntry, SchemaVersion } from '../state/id-space.ts'
import { contextOf, DEFAULT_CONTEXT, localNameOf, qualify } from '../state/subject-name.ts'
import type { Call } from './call.ts'
import type { Endpoints, Handler } from './endpoint.ts'
import type { RegistryApi } from './registry-api.ts'
import { jsonResponse, textResponse } from './responses.ts'
import {
  keepVisible,
  listSubjects,
  rawSchemaResponse,
  requireReadable,
  schemaResponse,
} from './schema-views.ts'

type Find = (api: RegistryApi, call: Call) => readonly IdEntry[]

/** The `subject` parameter names the context. If it names none, the ID may be in any context that has that subject. */
const findById: Find = (api, call) => {
  const text = call.inPath('id')
  const id = /^\d+$/.test(text) ? Number(text) : -1
  const hint = resolveAlias(
    api,
    qualify(call.text('subject') ?? '', call.pathContext ?? DEFAULT_CONTEXT),
  )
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

/** The routes below `/schemas`. */
export function schemaEndpoints(api: RegistryApi): Endpoints {
  type Respond = (call: Call, entries: readonly IdEntry[]) => HttpResponse | Promise<HttpResponse>
  const respondWith =
    (find: Find, respond: Respond): Handler =>
    async (call) => {
      const entries = find(api, call)
      if (entries.length === 0) {
        const name = (call.inPath('id') || call.inPath('guid')).slice(0, 100)
        throw new RegistryError('schemaNotFound', `Schema ${name} not found`)
      }
      await requireReadable(
        api,
        call,
        entries.flatMap(({ versions }) => versions),
      )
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
      if (entries.length === 0 || call.flag('fetchMaxId')) return fresh(handle)(call)
      return call.permissions === undefined ? respond(call, entries) : handle(call)
    }
  }
  const respondWithSchema: Respond = (call, [entry]) => {
    if (!call.text('format') && !call.flag('fetchMaxId')) return textResponse(entry!.content.json)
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
  return jsonResponse(
    page.map((version) => ({
      ...describeVersion(version),
      ...(version.isDeleted && { deleted: true }),
    })),
  )
}
