import {
  FORM_TYPE,
  HttpError,
  type HttpRequest,
  type HttpResponse,
  type Route,
} from '@samsa/service/http'
import { BalancerError } from '../balancer-error.ts'
import type { ApiUser, ApiUsers } from '../config/users.ts'
import { type BalancerApi, endpoints, errorResultOf, httpResponseOf } from './balancer-api.ts'

const headerOf = ({ headers }: HttpRequest, name: string): string | undefined =>
  headers[name]?.toString() || undefined

export function apiRoutes(api: BalancerApi, prefix: string): readonly Route[] {
  return endpoints.map((endpoint) => ({
    method: endpoint.method,
    path: prefix + endpoint.name,
    operationId: endpoint.name,
    summary: endpoint.name,
    responses: {},
    ...(endpoint.method === 'POST' && {
      body: { mediaTypes: [FORM_TYPE, 'application/json'], schema: {}, isRequired: false },
    }),
    handle: (request) =>
      api.handle({
        endpoint,
        forms:
          request.mediaType === FORM_TYPE ? [request.query, request.bodyText] : [request.query],
        body: request.body,
        taskId: headerOf(request, 'user-task-id'),
        cookies: headerOf(request, 'cookie'),
        user: request.caller as ApiUser | undefined,
        client: request.remoteAddress.replace(/^::ffff:/, ''),
        isAborted: () => request.isAborted(),
      }),
  }))
}

export function authenticate(users: ApiUsers, request: HttpRequest): ApiUser {
  const user = users.identify(headerOf(request, 'authorization') ?? '')
  if (user !== undefined) return user
  throw new BalancerError(
    'unauthenticated',
    'The user name or password is missing or wrong. Use Basic authentication.',
  )
}

/** Responds to a request that did not reach an endpoint. */
export function formatError(api: BalancerApi, prefix: string, error: unknown): HttpResponse {
  if (error instanceof HttpError) {
    const hint =
      error.kind === 'notFound'
        ? `. The endpoints are under ${prefix}, such as ${prefix}state.`
        : ''
    return {
      ...httpResponseOf(errorResultOf(new BalancerError('badRequest', error.message + hint), true)),
      status: error.status,
    }
  }
  const known = api.explain(error)
  return httpResponseOf(
    errorResultOf(known, true),
    known.status === 401
      ? { 'WWW-Authenticate': 'Basic realm="Samsa balancer", charset="UTF-8"' }
      : {},
  )
}
