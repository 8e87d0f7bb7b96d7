import type { HttpRequest, HttpResponse, JsonSchema, Route } from '@samsa/service/http'
import { credentialsRejected, isRejectedLogin } from '@samsa/service/login'
import { BridgeError } from '../bridge-error.ts'
import { embeddedFormats, schemaFormats } from '../formats/embedded-format.ts'
import { type PostedRecord, readRecords } from '../formats/read-records.ts'
import type { EncodedRecords, PostedSchemas } from '../formats/schema-records.ts'
import type { SendOutcome } from '../kafka/record-sender.ts'
import { validateTopicName } from '../kafka/topics.ts'
import { errorBodyOf } from './error-responses.ts'
import {
  callerOf,
  described,
  errors,
  jsonResponse,
  KAFKA_JSON,
  listRecordMediaTypes,
  NO_CONTENT,
  partitionParameter,
  PLAIN_JSON,
  recordMediaTypes,
  type RouteContext,
  topicParameter,
} from './route-parts.ts'
import * as schemas from './schemas.table.ts'

/** The estimated memory of a record header besides its text, counted while the record waits for Kafka's ack. */
const HEADER_OVERHEAD_BYTES = 256

export function producerRoutes(context: RouteContext): readonly Route[] {
  const asyncParameter = {
    name: 'async',
    in: 'query',
    description: 'Responds before the records are written. A failure is then only logged.',
    schema: { type: 'boolean' },
  } as const
  const common = (schema: JsonSchema) =>
    ({
      method: 'POST',
      tags: ['Topics', 'Producer'],
      body: {
        mediaTypes: [...listRecordMediaTypes(context), PLAIN_JSON],
        schema: context.schemaRecords ? schemas.withSchemas(schema) : schema,
        isRequired: true,
      },
      responses: {
        200: described('The offset or the error of each record.', schemas.sentOffsets),
        204: { description: 'The records were accepted with async=true.' },
        ...errors({
          404: 'The topic or partition does not exist.',
          422: 'A record or the topic name is invalid.',
        }),
      },
      handle: (request: HttpRequest) => send(context, request),
    }) as const
  return [
    {
      ...common(schemas.producerRecords),
      path: '/topics/{topicname}',
      operationId: 'send',
      summary: 'Sends records to a topic.',
      parameters: [topicParameter, asyncParameter],
    },
    {
      ...common(schemas.partitionRecords),
      path: '/topics/{topicname}/partitions/{partitionid}',
      operationId: 'sendToPartition',
      summary: 'Sends records to a partition.',
      parameters: [topicParameter, partitionParameter, asyncParameter],
    },
  ]
}

function send(context: RouteContext, request: HttpRequest): HttpResponse | Promise<HttpResponse> {
  if (!context.isProducerEnabled) {
    const message =
      'Producer is disabled in config. To enable producer update http.producer.enabled to true'
    throw new BridgeError('unavailable', message)
  }
  const { parameters, mediaType, bodyText: json } = request
  const topic = parameters['topicname'] as string
  validateTopicName(topic, 'topicname')
  const posted = (request.body as { records?: readonly PostedRecord[] }).records
  if (posted === undefined) {
    throw new BridgeError('invalid', 'The body must have a list of records.', 'records')
  }
  const records = readRecords({
    topic,
    partition: parameters['partitionid'] as number | undefined,
    format: embeddedFormats.find((format) => recordMediaTypes[format] === mediaType) ?? 'json',
    records: posted,
    json,
  })
  if (context.schemaRecords === undefined) return sendRecords(context, request, { records })
  const format = schemaFormats.find((each) => recordMediaTypes[each] === mediaType)
  if (format !== undefined) {
    const encoding = context.schemaRecords.encode(records, format, request.body as PostedSchemas)
    return encoding.then((encoded) => sendRecords(context, request, encoded))
  }
  const named = Object.keys(request.body as object).find((member) => member !== 'records')
  if (named === undefined) return sendRecords(context, request, { records })
  throw new BridgeError(
    'invalid',
    `${named} needs a Content-Type such as ${recordMediaTypes.avro}.`,
    named,
  )
}

function sendRecords(
  context: RouteContext,
  request: HttpRequest,
  { records, ids }: Pick<EncodedRecords, 'records'> & Partial<EncodedRecords>,
): HttpResponse | Promise<HttpResponse> {
  const { sender } = callerOf(request).clients
  const headersCount = records.reduce((sum, { headers }) => sum + (headers?.length ?? 0), 0)
  const sizeBytes = request.bodyText.length + headersCount * HEADER_OVERHEAD_BYTES
  if (request.parameters['async'] !== true)
    return sender
      .send(records, sizeBytes)
      .then((outcomes) => offsetsResponse(context, outcomes, ids))
  sender.sendInBackground(records, sizeBytes)
  return NO_CONTENT
}

/** Builds the response to a send. If all records failed, the HTTP status is that of the first error, not 200. */
function offsetsResponse(
  context: RouteContext,
  outcomes: readonly SendOutcome[],
  ids: EncodedRecords['ids'] | undefined,
): HttpResponse {
  if (outcomes.length > 0 && outcomes.every((outcome) => outcome instanceof Error)) {
    if (context.loginSchemes.length > 0 && isRejectedLogin(outcomes[0])) throw credentialsRejected()
    const offsets = outcomes.map(errorBodyOf)
    return jsonResponse({ ...offsets[0], offsets }, offsets[0]!.error_code)
  }
  const entries = outcomes.map((outcome) =>
    outcome instanceof Error
      ? JSON.stringify(errorBodyOf(outcome))
      : `{"partition":${outcome.partition},"offset":${outcome.offset}}`,
  )
  const end = ids === undefined ? '}' : `,${JSON.stringify(ids).slice(1)}`
  return { status: 200, contentType: KAFKA_JSON, body: `{"offsets":[${entries.join(',')}]${end}` }
}
