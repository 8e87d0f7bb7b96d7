import type {
  HttpRequest,
  HttpResponse,
  JsonSchema,
  Operation,
  Parameter,
} from '@samsa/service/http'
import { BridgeError } from '../bridge-error.ts'
import {
  type EmbeddedFormat,
  embeddedFormats,
  type SchemaEmbeddedFormat,
  schemaFormats,
} from '../formats/embedded-format.ts'
import type { SchemaRecords } from '../formats/schema-records.ts'
import type { InstanceRegistry } from '../instances/instance-registry.ts'
import type { Caller } from '../kafka/kafka-clients.ts'
import type { InstanceRouter } from '../peers/instance-router.ts'
import type { StreamRegistry } from '../streams/stream-registry.ts'
import * as schemas from './schemas.table.ts'

export interface RouteContext {
  readonly isProducerEnabled: boolean
  readonly isConsumerEnabled: boolean
  readonly instances: InstanceRegistry
  readonly streams: StreamRegistry
  /** Encodes Avro, JSON Schema and Protobuf records; undefined if no schema registry is configured. */
  readonly schemaRecords?: SchemaRecords | undefined
  /** Forwards consumer requests to other bridge replicas; undefined if `samsa.bridge.peers` is not set. */
  readonly router: InstanceRouter | undefined
  /** The HTTP authentication schemes; empty if login is off. */
  readonly loginSchemes: readonly string[]
}

export function callerOf(request: HttpRequest): Caller {
  return request.caller as Caller
}

export function ensureConsumerEnabled(context: RouteContext): void {
  if (context.isConsumerEnabled) return
  const message =
    'Consumer is disabled in config. To enable consumer update http.consumer.enabled to true'
  throw new BridgeError('unavailable', message)
}

export const PLAIN_JSON = 'application/json'
/** The media type of request and response bodies that contain no records. */
export const KAFKA_JSON = 'application/vnd.kafka.v2+json'

export const recordMediaTypes: Readonly<Record<EmbeddedFormat | SchemaEmbeddedFormat, string>> = {
  json: 'application/vnd.kafka.json.v2+json',
  binary: 'application/vnd.kafka.binary.v2+json',
  text: 'application/vnd.kafka.text.v2+json',
  avro: 'application/vnd.kafka.avro.v2+json',
  jsonschema: 'application/vnd.kafka.jsonschema.v2+json',
  protobuf: 'application/vnd.kafka.protobuf.v2+json',
}

/** Lists the media types for records. Avro, JSON Schema and Protobuf are offered only with a schema registry. */
export function listRecordMediaTypes(context?: RouteContext): string[] {
  const formats: readonly string[] = [
    ...embeddedFormats,
    ...(context?.schemaRecords ? schemaFormats : []),
  ]
  return Object.entries(recordMediaTypes).flatMap(([format, type]) =>
    formats.includes(format) ? [type] : [],
  )
}

export const NO_CONTENT: HttpResponse = { status: 204 }

export function jsonResponse(value: unknown, status: number = 200): HttpResponse {
  return { status, contentType: KAFKA_JSON, body: JSON.stringify(value) }
}

/** Describes a request body without records, such as a subscription. Record media types are accepted for it too. */
export function controlBody(
  schema: JsonSchema,
  isRequired: boolean = true,
): NonNullable<Operation['body']> {
  const mediaTypes = [KAFKA_JSON, PLAIN_JSON, ...listRecordMediaTypes()]
  return { mediaTypes, schema, isRequired }
}

export function pathParameter(
  name: string,
  description: string,
  schema: JsonSchema = schemas.nameText,
): Parameter {
  return { name, in: 'path', description, schema }
}

export const topicParameter: Parameter = pathParameter('topicname', 'The topic.')
export const partitionParameter: Parameter = pathParameter(
  'partitionid',
  'The partition.',
  schemas.naturalInt32,
)

type Responses = Operation['responses']

export function described(description: string, schema: JsonSchema): Responses[number] {
  return { description, content: { mediaTypes: [KAFKA_JSON], schema } }
}

/** Describes a route's own errors, and those that every route that uses Kafka can return. */
export function errors(descriptions: Readonly<Record<number, string>>): Responses {
  const all = {
    400: 'The request is malformed, or does not match its schema.',
    401: 'Login is on, and the credentials are missing, wrong or expired.',
    403: 'The Kafka principal is not authorized.',
    404: 'The resource does not exist.',
    413: 'The request body or a record is too large.',
    429: 'The bridge has reached a limit.',
    503: 'Kafka is unreachable, the bridge is overloaded, or the feature is disabled.',
    ...descriptions,
  }
  return Object.fromEntries(
    Object.entries(all).map(([status, text]) => [status, described(text, schemas.error)]),
  )
}
