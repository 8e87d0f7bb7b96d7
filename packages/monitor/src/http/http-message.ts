/** A valid HTTP request. Only GET and HEAD requests reach a handler. */
export interface HttpRequest {
  readonly method: 'GET' | 'HEAD'
  /** The request path, without host and query string. */
  readonly path: string
  /** The `Host` header, which HTTP/1.0 does not require. */
  readonly host?: string | undefined
}

export interface HttpResponse {
  readonly status: HttpStatus
  readonly contentType: string
  /** The HTTP response body: one string, or chunks that are rendered as the client reads them. */
  readonly body: string | Iterator<string>
}

export const reasons = {
  200: 'OK',
  400: 'Bad Request',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  408: 'Request Timeout',
  431: 'Request Header Fields Too Large',
  500: 'Internal Server Error',
  503: 'Service Unavailable',
  505: 'HTTP Version Not Supported',
} as const

export type HttpStatus = keyof typeof reasons

export const PLAIN_TEXT = 'text/plain; charset=utf-8'

export function textResponse(status: HttpStatus, text: string): HttpResponse {
  return { status, contentType: PLAIN_TEXT, body: `${text}\n` }
}

export interface ResponseOptions {
  /** True for HTTP/1.1, which allows keep-alive and chunked encoding. */
  readonly isHttp11: boolean
  readonly staysOpen: boolean
}

/**
 * Formats the status line and headers. If `sizeBytes` is undefined, the body is chunked or ends when the connection
 * closes.
 */
export function formatResponseHead(
  { status, contentType }: Pick<HttpResponse, 'status' | 'contentType'>,
  sizeBytes: number | undefined,
  { isHttp11, staysOpen }: ResponseOptions,
): string {
  const lines = [`HTTP/1.1 ${status} ${reasons[status]}`, `Content-Type: ${contentType}`]
  if (sizeBytes !== undefined) lines.push(`Content-Length: ${sizeBytes}`)
  else if (isHttp11) lines.push('Transfer-Encoding: chunked')
  if (status === 405) lines.push('Allow: GET, HEAD')
  lines.push(`Connection: ${staysOpen ? 'keep-alive' : 'close'}`)
  return `${lines.join('\r\n')}\r\n\r\n`
}
