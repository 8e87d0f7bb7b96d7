import { ClientError } from '@samsa/client'
import { HttpError, type HttpResponse } from '@samsa/service/http'
import { LoginError } from '@samsa/service/login'
import { errorCodes, RegistryError } from '../registry-error.ts'

export const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'

/** A streamed response closes its connection, which is not worth it for a short list. */
const UNSTREAMED_ITEMS_MAX = 100
const CHUNK_CHARACTERS = 65_536

const loginCodes = { unauthenticated: 401, tooMany: 429, unavailable: 503 } as const

export function textResponse(body: string, status: number = 200): HttpResponse {
  return { status, contentType: MEDIA_TYPE, body }
}

/** Responds without a body if the value is undefined. */
export function jsonResponse(value: unknown): HttpResponse {
  return value === undefined ? { status: 204 } : textResponse(JSON.stringify(value))
}

/** Responds with a JSON array. A long one is written as the client reads it, so that it is never in memory as a whole. */
export function listResponse<Item>(
  items: readonly Item[],
  describe: (item: Item) => unknown,
): HttpResponse {
  if (items.length <= UNSTREAMED_ITEMS_MAX) return jsonResponse(items.map(describe))
  const stream: HttpResponse['stream'] = (sink) => {
    let at = 0
    let isClosed = false
    sink.onClose(() => (isClosed = true))
    const writeNext = (): void => {
      if (isClosed) return
      if (at === items.length) return sink.end()
      let text = ''
      for (; at < items.length && text.length < CHUNK_CHARACTERS; at++)
        text += (at === 0 ? '[' : ',') + JSON.stringify(describe(items[at]!))
      sink.write(at === items.length ? `${text}]` : text, writeNext)
    }
    writeNext()
  }
  return { status: 200, contentType: MEDIA_TYPE, stream }
}

/** Returns Confluent's error code; undefined for an error that is a bug in the registry. */
export function errorCodeOf(error: unknown): number | undefined {
  if (error instanceof RegistryError) return errorCodes[error.kind]
  if (error instanceof LoginError) return loginCodes[error.kind]
  if (error instanceof HttpError)
    return error.kind === 'tooLarge' ? errorCodes.tooLarge : error.status
  return error instanceof ClientError ? errorCodes.store : undefined
}

export function statusOf(error: unknown): number {
  const code = errorCodeOf(error) ?? 500
  return code < 1000 ? code : Math.floor(code / 100)
}

export function errorResponse(error: unknown): HttpResponse {
  const code = errorCodeOf(error)
  const body = {
    error_code: code ?? 500,
    message: code ? messageOf(error as Error) : 'Internal Server Error',
  }
  return textResponse(JSON.stringify(body), statusOf(error))
}

function messageOf(error: Error): string {
  return error instanceof HttpError && error.kind === 'tooLarge'
    ? 'The request is too large. Split the schema with references, or raise samsa.registry.max.schema.bytes.'
    : error.message
}
