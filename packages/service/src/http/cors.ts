import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Logger } from '@samsa/base'
import type { HttpResponse } from './route.ts'

export interface CorsPolicy {
  allowsOrigin(origin: string): boolean
  /** Whether a page of an allowed origin may use the browser's cookies and saved login. By default none may. */
  allowsCredentials?(origin: string): boolean
  readonly methods: readonly string[]
  /** The request headers that CORS allows a web page to set. */
  readonly headers: readonly string[]
  /** More headers that CORS allows, which a preflight response lists only if the browser requests them. */
  readonly headersOnRequest: readonly string[]
  /** The response to a request from an origin that CORS does not allow. Such a request is not executed. */
  readonly rejection: HttpResponse
}

/** Warns about each allowed CORS origin that no browser would ever send. An origin may be a regular expression. */
export function warnOfUselessOrigins(
  logger: Logger,
  key: string,
  origins: readonly string[],
): void {
  for (const origin of origins) {
    const problem = findOriginProblem(origin)
    if (problem !== undefined)
      logger.log(
        'warn',
        `${key}: ${JSON.stringify(origin)} matches no origin, because ${problem}. An origin looks like https://app.example.com or http://localhost:3000.`,
      )
  }
}

function findOriginProblem(origin: string): string | undefined {
  if (['', '*', 'none', 'null'].includes(origin)) return undefined
  if (/:\/\/\*\.|:\*$/.test(origin)) return '* is no wildcard inside an origin'
  if (/^["']/.test(origin)) return 'it has quotes'
  if (/[*+?([|{]/.test(origin)) return undefined
  const plain = origin.replaceAll(/\\(?=\W)|^\^|\$$/g, '')
  if (!plain.includes('://')) return 'it has no scheme'
  if (/:\/\/.*\//.test(plain)) return 'it has a path or ends with a slash'
  if (/^(http:.*:80|https:.*:443)$/.test(plain)) return 'browsers leave out the default port'
  return /[A-Z\s]/.test(plain) ? 'it has capital letters or spaces' : undefined
}

/** Sets the CORS headers. Returns a response for a preflight request or a rejected origin. */
export function applyCors(
  policy: CorsPolicy,
  { headers, method }: IncomingMessage,
  response: ServerResponse,
): HttpResponse | undefined {
  response.setHeader('vary', 'origin')
  const { origin } = headers
  if (origin === undefined) return undefined
  if (!policy.allowsOrigin(origin)) return policy.rejection
  response.setHeader('access-control-allow-origin', origin)
  if (policy.allowsCredentials?.(origin))
    response.setHeader('access-control-allow-credentials', 'true')
  if (method !== 'OPTIONS' || !('access-control-request-method' in headers)) return undefined
  const requested = (headers['access-control-request-headers'] ?? '')
    .toLowerCase()
    .split(/\s*,\s*/, 100)
  const more = policy.headersOnRequest.filter((name) => requested.includes(name))
  return {
    status: 204,
    headers: {
      'access-control-allow-methods': policy.methods.join(','),
      'access-control-allow-headers': [...policy.headers, ...more].join(','),
    },
  }
}
