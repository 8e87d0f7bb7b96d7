import {
  buildOpenApi,
  forwardedPathOf,
  type HttpRequest,
  type HttpResponse,
  type JsonSchema,
  type Operation,
  type Route,
} from '@samsa/service/http'
import { consumerRoutes } from './consumer-routes.ts'
import { producerRoutes } from './producer-routes.ts'
import { PLAIN_JSON, type RouteContext } from './route-parts.ts'
import * as schemas from './schemas.table.ts'
import { topicRoutes } from './topic-routes.ts'

const probe = (name: string): Operation => ({
  method: 'GET',
  path: `/${name}`,
  operationId: name,
  isPublic: true,
  summary: `On the management port: whether the bridge is ${name}. This does not depend on Kafka.`,
  responses: {
    200: { description: `The bridge is ${name}.` },
    500: { description: 'The bridge is stopping.' },
  },
})

/** The pages of the management port, which the OpenAPI document also describes. */
const managementOperations: readonly Operation[] = [
  probe('healthy'),
  probe('ready'),
  {
    method: 'GET',
    path: '/metrics',
    operationId: 'metrics',
    isPublic: true,
    summary: 'On the management port: Prometheus metrics.',
    responses: {
      200: {
        description: 'The metrics.',
        content: { mediaTypes: ['text/plain'], schema: { type: 'string' } },
      },
      404: { description: 'bridge.metrics is not set.' },
    },
  },
]

/** Returns all routes of the bridge's HTTP API. */
export function bridgeRoutes(context: RouteContext, version: string): readonly Route[] {
  const info = {
    title: 'Samsa HTTP Bridge',
    version,
    description: 'Produce and consume Kafka records over HTTP.',
  }
  const describeApi = (request: HttpRequest): unknown => {
    const basePath =
      forwardedPathOf(request, 'x-forwarded-path') ?? forwardedPathOf(request, 'x-forwarded-prefix')
    return {
      ...buildOpenApi(info, [...routes, ...managementOperations], context.loginSchemes),
      basePath,
    }
  }
  const apiSummary = 'Returns this OpenAPI document.'
  const routes: readonly Route[] = [
    ...producerRoutes(context),
    ...consumerRoutes(context),
    ...topicRoutes(context),
    plainRoute('/openapi', 'openapi', apiSummary, { type: 'object' }, describeApi),
    plainRoute('/openapi/v3', 'openapiv3', apiSummary, { type: 'object' }, describeApi),
    plainRoute('/', 'info', 'Returns the version.', schemas.bridgeInfo, () => ({
      bridge_version: version,
    })),
  ]
  return routes
}

function plainRoute(
  path: string,
  operationId: string,
  summary: string,
  schema: JsonSchema,
  read: (request: HttpRequest) => unknown,
): Route {
  return {
    method: 'GET',
    path,
    operationId,
    summary,
    isPublic: true,
    responses: { 200: { description: 'Success.', content: { mediaTypes: [PLAIN_JSON], schema } } },
    handle: (request): HttpResponse => ({
      status: 200,
      contentType: PLAIN_JSON,
      body: JSON.stringify(read(request)),
    }),
  }
}
