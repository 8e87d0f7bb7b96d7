import { SAMSA_VERSION } from '@samsa/base'
import type { Route } from '@samsa/service/http'
import { decideDeleteContext } from '../decide/deletions.ts'
import { RegistryError } from '../registry-error.ts'
import { DEFAULT_CONTEXT } from '../state/subject-name.ts'
import type { RegistryStore } from '../store/registry-store.ts'
import { type Endpoints, type Handler, toRoutes } from './endpoint.ts'
import type { RegistryApi } from './registry-api.ts'
import { jsonResponse } from './responses.ts'
import { schemaEndpoints } from './schema-routes.ts'
import { settingEndpoints } from './setting-routes.ts'
import { subjectEndpoints } from './subject-routes.ts'

/** The parts of Confluent's API that Samsa does not offer. Serializers ask for associations, and go on after a 404. */
const unsupportedPaths: Readonly<Record<string, string>> = {
  '/associations': 'associations',
  '/associations/*': 'associations',
  '/exporters': 'exporters. Mirror the schemas topic instead',
  '/exporters/*': 'exporters. Mirror the schemas topic instead',
  '/dek-registry/*': 'the key registry',
  '/subjects/{subject}/versions/{version}/tags':
    'changing tags. Register a version with metadata instead',
}

export function registryRoutes(
  api: RegistryApi,
  { admin, election }: RegistryStore,
  groupId: string,
): readonly Route[] {
  const inContext = { ...schemaEndpoints(api), ...subjectEndpoints(api), ...settingEndpoints(api) }
  const others: Endpoints = {
    'GET /': () => jsonResponse({}),
    'GET /contexts': (call) => api.withFreshState(() => jsonResponse(call.page(listContexts(api)))),
    'DELETE /contexts/{context}': async (call) => {
      await call.permissions?.requireAdmin()
      const context = call.pathContext!
      return api.withFreshState(() =>
        api.change(call, (view) => decideDeleteContext(view, context)),
      )
    },
    'GET /v1/metadata/id': async () => {
      const { clusterId } = await admin.describeCluster()
      const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': groupId }
      // Local clusters can share an ID, so commands recognize an instance by its member ID.
      return jsonResponse({
        scope: { path: [], clusters },
        id: clusterId,
        samsaMemberId: election.memberId,
      })
    },
    'GET /v1/metadata/version': () => jsonResponse({ version: SAMSA_VERSION, commitId: '' }),
  }
  const admitted = (endpoints: Endpoints): Endpoints =>
    Object.fromEntries(
      Object.entries(endpoints).map(([name, handle]): [string, Handler] => [
        name,
        (call) => api.admit(call, handle),
      ]),
    )
  return [
    ...toRoutes(admitted({ ...inContext, ...others, ...unsupportedEndpoints() })),
    ...toRoutes(admitted(inContext), '/contexts/{context}'),
  ]
}

function listContexts({ state }: RegistryApi): readonly string[] {
  const exists = (context: string): boolean =>
    context === DEFAULT_CONTEXT ||
    state.declaredContexts.has(context) ||
    state.spaces.get(context)!.size > 0
  return [...state.spaces.keys().filter(exists)].sort()
}

function unsupportedEndpoints(): Endpoints {
  const entries = Object.entries(unsupportedPaths).flatMap(([path, feature]) =>
    ['GET', 'POST', 'PUT', 'DELETE'].map((method) => [
      `${method} ${path}`,
      () => {
        throw new RegistryError('notFound', `This registry does not support ${feature}.`)
      },
    ]),
  )
  return { ...(Object.fromEntries(entries) as Endpoints), 'GET /exporters': () => jsonResponse([]) }
}
