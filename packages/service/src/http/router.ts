import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import findMyWay from 'find-my-way'
import type { Dispatcher } from './dispatcher.ts'
import { HttpError } from './http-error.ts'
import type { HttpMethod, Route } from './route.ts'

const METHODS: readonly HttpMethod[] = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']
/**
 * The router's length limit for a URL path parameter. It is high so that an overlong value reaches schema validation,
 * whose error names the parameter.
 */
const PARAMETER_LENGTH_MAX = 16_384

/**
 * Matches requests to routes, and passes them to the dispatcher. HEAD matches the GET routes only with `servesHead`,
 * because it must not run a handler that changes state, such as a consumer's poll.
 */
export function createRouter(
  routes: readonly Route[],
  dispatcher: Dispatcher,
  servesHead: boolean,
): RequestListener {
  const rejectUrl = (_url: string, _request: IncomingMessage, response: ServerResponse): void => {
    const error = new HttpError('badRequest', 'The URL is not valid. Percent-encode it as UTF-8.')
    dispatcher.reject(response, error)
  }
  const rejectUnrouted = (request: IncomingMessage, response: ServerResponse): void => {
    const url = request.url!
    const matches = METHODS.map((method) => router.find(method, url))
    // The router detects a malformed URL only for an HTTP method that has routes, so all methods are looked up. It
    // reports such a URL as a match whose `store` is null.
    if (matches.some((match) => match?.store === null)) return rejectUrl(url, request, response)
    // RFC 10008 requires a server to reject an HTTP QUERY request that has no Content-Type.
    if (request.method === 'QUERY' && request.headers['content-type'] === undefined)
      return dispatcher.reject(response, new HttpError('badRequest', 'The request is not valid.'))
    const allowed = METHODS.filter((_, index) => matches[index] !== null).join(', ')
    if (allowed === '') return dispatcher.reject(response, new HttpError('notFound', 'Not Found'))
    response.setHeader('allow', allowed)
    const error = new HttpError('methodNotAllowed', `Method Not Allowed. Use ${allowed}.`)
    dispatcher.reject(response, error)
  }
  const router = findMyWay({
    ignoreTrailingSlash: true,
    maxParamLength: PARAMETER_LENGTH_MAX,
    onBadUrl: rejectUrl,
    onMaxParamLength: rejectUrl,
    defaultRoute: rejectUnrouted,
  })
  for (const route of routes) {
    router.on(
      servesHead && route.method === 'GET' ? ['GET', 'HEAD'] : route.method,
      route.path.replaceAll(/\{(\w+)\}/g, ':$1'),
      (_request, response, inPath, _route, inQuery) =>
        dispatcher.dispatch(response, route, inPath, inQuery),
      route,
    )
  }
  return (request, response) => {
    try {
      router.lookup(request, response)
    } catch {
      // A response that cannot be written, such as one with an invalid header, must not end the process.
      if (!response.writableEnded) response.destroy()
    }
  }
}
