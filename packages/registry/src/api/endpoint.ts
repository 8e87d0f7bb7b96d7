import type { HttpResponse, Route } from '@samsa/service/http'
import { Call } from './call.ts'
import { MEDIA_TYPE } from './responses.ts'

export type Handler = (call: Call) => HttpResponse | Promise<HttpResponse>

/** Handlers by method and path, such as `GET /subjects/{subject}`. */
export type Endpoints = Readonly<Record<string, Handler>>

const TEXT = { type: 'string' }
const BODY: NonNullable<Route['body']> = {
  mediaTypes: [
    MEDIA_TYPE,
    'application/vnd.schemaregistry+json',
    'application/json',
    'application/octet-stream',
  ],
  schema: { type: 'object' },
  isRequired: true,
}

export function toRoutes(endpoints: Endpoints, pathPrefix: string = ''): readonly Route[] {
  return Object.entries(endpoints).map(([name, handle]) => {
    const [method, ownPath] = name.split(' ') as [Route['method'], string]
    const path = pathPrefix + ownPath
    const parameters = [...path.matchAll(/\{(\w+)\}/g)].map(
      ([, name]) => ({ name: name!, in: 'path', description: '', schema: TEXT }) as const,
    )
    return {
      method,
      path,
      operationId: name,
      summary: '',
      parameters,
      responses: {},
      ...((method === 'POST' || method === 'PUT') && { body: BODY }),
      handle: (request) => {
        const response = handle(new Call(request, method))
        if (request.headers['accept'] !== 'application/json') return response
        return Promise.resolve(response).then(asPlainJson)
      },
    }
  })
}

function asPlainJson(response: HttpResponse): HttpResponse {
  return response.contentType === MEDIA_TYPE
    ? { ...response, contentType: 'application/json' }
    : response
}
