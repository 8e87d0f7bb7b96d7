import { type HttpResponse, type HttpRequest, textResponse } from './http-message.ts'

/** A parsed request line and headers. */
export interface RequestHead {
  readonly request: HttpRequest
  readonly isHttp11: boolean
  readonly staysOpen: boolean
}

/** The error response for an invalid request. The connection is closed after it is sent. */
export interface RejectedHead {
  readonly rejection: HttpResponse
}

const TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+"
const REQUEST_LINE = new RegExp(`^(${TOKEN}) (\\S+) HTTP/(\\d)\\.(\\d)$`)
const HEADER = new RegExp(`^(${TOKEN}):[ \\t]*(.*?)[ \\t]*$`)
const ORIGIN = /^https?:\/\/[^/?#]*/i

/** Whether the input so far can be the start of an HTTP request. Other input is rejected without waiting for more. */
export function mayBeRequest(text: string): boolean {
  return /^[\r\n]*([A-Za-z]|$)/.test(text)
}

/** Parses a request line and the headers that matter for GET and HEAD. */
export function parseRequestHead(text: string): RequestHead | RejectedHead {
  const [line = '', ...fields] = text.split(/\r?\n/)
  const [, method = '', target = '', major, minor] = REQUEST_LINE.exec(line) ?? []
  if (major === undefined)
    return rejectHead(400, 'Invalid request line. This port serves HTTP/1.1 without TLS.')
  if (major !== '1') return rejectHead(505, 'This port supports only HTTP/1.1.')
  const headers = headersOf(fields)
  if (headers === undefined) return rejectHead(400, 'Invalid header: expected "name: value".')
  const isHttp11 = minor !== '0'
  if (isHttp11 && headers.get('host')?.length !== 1)
    return rejectHead(400, 'Exactly one Host header is required.')
  if (method !== 'GET' && method !== 'HEAD')
    return rejectHead(405, 'Only GET and HEAD are supported.')
  const [length = '0'] = headers.get('content-length') ?? []
  if (length !== '0' || headers.has('transfer-encoding')) {
    return rejectHead(400, `A ${method} request must not have a body.`)
  }
  const path = target.replace(ORIGIN, '').replace(/[?#].*$/, '')
  const connectionOptions = (headers.get('connection') ?? []).join(',').toLowerCase()
  const staysOpen = isHttp11 && !/(^|,)\s*close\s*(,|$)/.test(connectionOptions)
  return {
    request: { method, path: path === '' ? '/' : path, host: headers.get('host')?.[0] },
    isHttp11,
    staysOpen,
  }
}

/** Parses header lines into a map keyed by lower-case name. Returns undefined if a line is malformed. */
function headersOf(lines: readonly string[]): Map<string, string[]> | undefined {
  const headers = new Map<string, string[]>()
  for (const line of lines) {
    const [, name, value = ''] = HEADER.exec(line) ?? []
    if (name === undefined) return undefined
    const key = name.toLowerCase()
    const values = headers.get(key)
    if (values === undefined) headers.set(key, [value])
    else values.push(value)
  }
  return headers
}

function rejectHead(status: HttpResponse['status'], why: string): RejectedHead {
  return { rejection: textResponse(status, why) }
}
