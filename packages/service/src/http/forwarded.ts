import { HttpError } from './http-error.ts'
import type { HttpRequest } from './route.ts'

type RequestHead = Pick<HttpRequest, 'headers' | 'isSecure' | 'path'>

const HOST = /^([\w.~-]{1,255}|\[[\da-f:.]{2,45}\])(?::(\d{1,5}))?$/i
const PATH = /^[\w\-.~%!$&'()*+,;=:@/]*$/

/**
 * Returns the URL that the client requested from the first proxy, without the query and always with a port. It
 * comes from `Forwarded` (RFC 7239), else from the `X-Forwarded-` headers, else from `Host`. The client controls
 * these headers, so use the URL only in the response to the same request. Throws `HttpError`.
 */
export function externalUrlOf(request: RequestHead): string {
  const forwarded = firstOf(request, 'forwarded') ?? ''
  const pair = (name: RegExp): string | undefined => name.exec(forwarded)?.[1]
  const proto =
    pair(/(?:^|;) ?proto="?([^;"]+)/i) ??
    firstOf(request, 'x-forwarded-proto') ??
    (request.isSecure ? 'https' : 'http')
  const scheme = proto.toLowerCase()
  if (scheme !== 'http' && scheme !== 'https') {
    throw new HttpError('forwardedProto', `${proto} is not a valid schema/proto.`)
  }
  const authority =
    pair(/(?:^|;) ?host="?([^;"]+)/i) ??
    firstOf(request, 'x-forwarded-host') ??
    firstOf(request, 'host') ??
    ''
  const [, host, hostPort] = HOST.exec(authority) ?? []
  const port =
    hostPort ?? firstOf(request, 'x-forwarded-port') ?? (scheme === 'http' ? '80' : '443')
  if (host === undefined || !/^\d{1,5}$/.test(port)) {
    const names = 'Forwarded, X-Forwarded-Host, X-Forwarded-Port or Host'
    throw new HttpError('badRequest', `The header ${names} has an invalid host or port.`)
  }
  const prefix = forwardedPathOf(request, 'x-forwarded-prefix')?.replace(/\/$/, '') ?? ''
  const path = forwardedPathOf(request, 'x-forwarded-path') ?? prefix + request.path
  return `${scheme}://${host}:${port}${path}`
}

/** Reads `X-Forwarded-Path` or `X-Forwarded-Prefix` as a path with a leading slash. Throws `HttpError`. */
export function forwardedPathOf(
  request: RequestHead,
  name: 'x-forwarded-path' | 'x-forwarded-prefix',
): string | undefined {
  const path = firstOf(request, name)
  if (path === undefined) return undefined
  if (PATH.test(path)) return path.replace(/^\/*/, '/')
  throw new HttpError('badRequest', `The header ${name} is not a valid URL path.`)
}

/** Returns a forwarding header's first entry, which describes the client's request because each proxy appends. */
function firstOf({ headers }: RequestHead, name: string): string | undefined {
  return headers[name]?.toString().split(',', 1)[0]?.trim() || undefined
}
