import type { TopicPartition } from '@samsa/base'
import type { OffsetToCommit } from '@samsa/client'
import {
  acceptsAny,
  externalUrlOf,
  type HttpRequest,
  type HttpResponse,
  type Operation,
  type Route,
} from '@samsa/service/http'
import { BridgeError } from '../bridge-error.ts'
import {
  type ConsumerInstance,
  exclusiveSubscriptions,
  instanceNotFound,
} from '../instances/consumer-instance.ts'
import type { RequestedOptions } from '../instances/instance-options.ts'
import {
  instanceExists,
  type InstanceId,
  validateInstanceName,
} from '../instances/instance-registry.ts'
import { validateTopicName } from '../kafka/topics.ts'
import { compileNamePattern } from '../pattern.ts'
import { ABSENT_HEADER } from '../peers/instance-router.ts'
import { errorResponse } from './error-responses.ts'
import {
  callerOf,
  controlBody,
  described,
  ensureConsumerEnabled,
  errors,
  jsonResponse,
  KAFKA_JSON,
  NO_CONTENT,
  pathParameter,
  PLAIN_JSON,
  listRecordMediaTypes,
  recordMediaTypes,
  type RouteContext,
} from './route-parts.ts'
import * as schemas from './schemas.table.ts'

const POLL_MS_DEFAULT = 100
const POLL_MS_MAX = 60_000

const groupParameter = pathParameter('groupid', 'The consumer group.')
const instanceParameters = [groupParameter, pathParameter('name', 'The consumer instance.')]
const INSTANCE_PATH = '/consumers/{groupid}/instances/{name}'

const instanceErrors = errors({
  404: 'The instance does not exist, or the partition does not exist or is not assigned to it.',
  409: "The request conflicts with the instance's subscription or its group's state.",
  422: 'A value is missing or invalid.',
  429: 'Too many requests are waiting for the instance.',
})
const doneResponses = { 204: { description: 'Done.' }, ...instanceErrors }

/** An HTTP route under a consumer instance's URL. It responds with 204 unless `run` returns a response. */
interface InstanceRoute extends Omit<Operation, 'responses'> {
  readonly responses?: Operation['responses']
  run(instance: ConsumerInstance, request: HttpRequest): Promise<HttpResponse | void>
}

const instanceRoutes: readonly InstanceRoute[] = [
  {
    method: 'POST',
    path: '/subscription',
    operationId: 'subscribe',
    summary: 'Subscribes to a list of topics or to a pattern. The next poll joins the group.',
    body: controlBody(schemas.topics),
    run: subscribe,
  },
  {
    method: 'GET',
    path: '/subscription',
    operationId: 'listSubscriptions',
    summary: 'Lists the assigned partitions.',
    responses: { 200: described('The assignment.', schemas.subscription), ...instanceErrors },
    run: async (instance) => {
      const byTopic = [...Map.groupBy(await instance.assignment(), ({ topic }) => topic)]
      return jsonResponse({
        topics: byTopic.map(([topic]) => topic),
        partitions: byTopic.map(([topic, all]) => ({ [topic]: all.map((it) => it.partition) })),
      })
    },
  },
  {
    method: 'DELETE',
    path: '/subscription',
    operationId: 'unsubscribe',
    summary: 'Ends the subscription or the assignment.',
    run: (instance) => instance.unsubscribe(),
  },
  {
    method: 'POST',
    path: '/assignments',
    operationId: 'assign',
    summary: 'Assigns partitions without joining the group.',
    body: controlBody(schemas.partitions),
    run: (instance, request) => {
      const partitions = listIn<TopicPartition>(request, 'partitions')
      partitions.forEach(({ topic }, at) => validateTopicName(topic, `partitions[${at}].topic`))
      return instance.assign(partitions)
    },
  },
  {
    method: 'GET',
    path: '/records',
    operationId: 'poll',
    summary: 'Returns the next records.',
    parameters: [
      {
        name: 'timeout',
        in: 'query',
        description: `How long to wait for records, in ms: ${POLL_MS_DEFAULT} by default, and at most ${POLL_MS_MAX}.`,
        schema: schemas.naturalInt64,
      },
      {
        name: 'max_bytes',
        in: 'query',
        description:
          'The size limit of the response. Records beyond it are kept for the next poll.',
        schema: schemas.naturalInt64,
      },
    ],
    responses: {
      200: {
        description: "The records, in the instance's format.",
        content: {
          mediaTypes: [...listRecordMediaTypes(), KAFKA_JSON],
          schema: schemas.consumerRecords,
        },
      },
      ...instanceErrors,
      406: described('Accept names another format, or a record is not JSON.', schemas.error),
      422: described('The next record is larger than max_bytes.', schemas.error),
      409: described('The instance has no subscription or assignment.', schemas.error),
      500: described('The next batch is corrupt. A seek skips it.', schemas.error),
    },
    run: poll,
  },
  {
    method: 'POST',
    path: '/offsets',
    operationId: 'commit',
    summary: 'Commits the given offsets or, without a body, those after the delivered records.',
    body: controlBody(schemas.offsets, false),
    run: (instance, { body }) =>
      instance.commit((body as { offsets?: OffsetToCommit[] } | undefined)?.offsets),
  },
  {
    method: 'POST',
    path: '/positions',
    operationId: 'seek',
    summary: 'Seeks to offsets.',
    tags: ['Seek'],
    body: controlBody(schemas.offsets),
    run: (instance, request) => instance.seek(listIn(request, 'offsets')),
  },
  ...(['beginning', 'end'] as const).map((side): InstanceRoute => ({
    method: 'POST',
    path: `/positions/${side}`,
    operationId: side === 'end' ? 'seekToEnd' : 'seekToBeginning',
    summary: `Seeks to the ${side} of partitions.`,
    tags: ['Seek'],
    body: controlBody(schemas.partitions),
    run: (instance, request) => instance.seekTo(side, listIn(request, 'partitions')),
  })),
]

export function consumerRoutes(context: RouteContext): readonly Route[] {
  const { instances } = context
  return [
    {
      method: 'POST',
      path: '/consumers/{groupid}',
      operationId: 'createConsumer',
      summary: 'Creates a consumer instance.',
      tags: ['Consumers'],
      parameters: [groupParameter],
      body: controlBody(schemas.consumer, false),
      responses: {
        200: described('The name and URL of the instance.', schemas.createdConsumer),
        ...errors({
          409: 'The group already has an instance with this name.',
          422: 'A setting is invalid.',
          429: 'The bridge has reached its limit of instances.',
        }),
      },
      handle: (request) => create(context, request),
    },
    {
      method: 'GET',
      path: INSTANCE_PATH,
      operationId: 'getConsumer',
      summary:
        'Checks that a consumer instance exists. Replicas of the bridge find its owner this way.',
      tags: ['Consumers'],
      parameters: instanceParameters,
      responses: {
        200: described('The name of the instance.', schemas.createdConsumer),
        ...instanceErrors,
      },
      handle: async (request) => {
        const id = instanceIdOf(request)
        await context.router?.settleClaim(id, request)
        return atOwner(context, request, { method: 'GET' }, async () =>
          jsonResponse({ instance_id: id.name }),
        )
      },
    },
    {
      method: 'DELETE',
      path: INSTANCE_PATH,
      operationId: 'deleteConsumer',
      summary: 'Deletes a consumer instance, which leaves its group.',
      tags: ['Consumers'],
      parameters: instanceParameters,
      responses: doneResponses,
      handle: (request) =>
        atOwner(context, request, { method: 'DELETE' }, () =>
          instances.delete(instanceIdOf(request)),
        ),
    },
    ...instanceRoutes.map((route): Route => ({
      responses: doneResponses,
      ...route,
      path: INSTANCE_PATH + route.path,
      tags: [...(route.tags ?? []), 'Consumers'],
      parameters: [...instanceParameters, ...(route.parameters ?? [])],
      handle: (request) =>
        atOwner(context, request, route, (instance) => route.run(instance, request)),
    })),
  ]
}

/** Runs a request on its consumer instance, or forwards it to the bridge replica that owns the instance. */
async function atOwner(
  { instances, router }: RouteContext,
  request: HttpRequest,
  route: Pick<Operation, 'method'> & { readonly operationId?: string },
  run: (instance: ConsumerInstance) => Promise<HttpResponse | void>,
): Promise<HttpResponse> {
  const id = instanceIdOf(request)
  if (router === undefined || instances.has(id)) {
    const instance = instances.get(id)
    instance.actFor(callerOf(request))
    return (await run(instance)) ?? NO_CONTENT
  }
  if (router.isFromReplica(request))
    return { ...errorResponse(instanceNotFound()), headers: { [ABSENT_HEADER]: '1' } }
  return router.forward(
    id,
    request,
    route.method,
    route.operationId === 'poll' ? pollMsOf(request) : undefined,
  )
}

function pollMsOf({ parameters }: HttpRequest): number {
  return Math.min((parameters['timeout'] as number | undefined) ?? POLL_MS_DEFAULT, POLL_MS_MAX)
}

function instanceIdOf(request: HttpRequest): InstanceId {
  const { parameters } = request
  return {
    owner: callerOf(request).owner,
    groupId: parameters['groupid'] as string,
    name: parameters['name'] as string,
  }
}

/**
 * Reads a required array from a request's JSON body. It is checked here and not by the body's schema, so that a request
 * for an unknown consumer instance gets 404 even if the array is missing.
 */
function listIn<Item>({ body }: HttpRequest, field: string): readonly Item[] {
  const list = (body as Record<string, Item[] | undefined>)[field]
  if (list !== undefined) return list
  throw new BridgeError('invalid', `The body must have a list of ${field}.`, field)
}

async function create(context: RouteContext, request: HttpRequest): Promise<HttpResponse> {
  ensureConsumerEnabled(context)
  const { instances, router } = context
  const groupUrl = externalUrlOf(request).replace(/\/$/, '')
  const requested = (request.body ?? {}) as RequestedOptions
  const createHere = (): string => instances.create(id.groupId, requested, callerOf(request))
  const id = { ...instanceIdOf(request), name: requested.name ?? '' }
  let name: string
  // A generated consumer name contains a random UUID, so the other bridge replicas need not be checked for it.
  if (router === undefined || requested.name === undefined) name = createHere()
  else {
    validateInstanceName(id.name)
    if (instances.has(id)) throw instanceExists()
    name = await router.claim(id, request, createHere)
  }
  const url = `${groupUrl}/instances/${encodeURIComponent(name)}`
  return jsonResponse({ instance_id: name, base_uri: url })
}

function subscribe(instance: ConsumerInstance, request: HttpRequest): Promise<void> {
  const body = request.body as { topics?: readonly string[]; topic_pattern?: string }
  const { topics, topic_pattern: pattern } = body
  if (topics !== undefined && pattern !== undefined) throw exclusiveSubscriptions()
  if (pattern !== undefined) return instance.subscribe(compileNamePattern(pattern, 'topic_pattern'))
  if (topics === undefined) {
    throw new BridgeError(
      'invalid',
      'A list (of Topics type) or a topic_pattern must be specified.',
    )
  }
  topics.forEach((topic, index) => validateTopicName(topic, `topics[${index}]`))
  return instance.subscribe(topics)
}

async function poll(instance: ConsumerInstance, request: HttpRequest): Promise<HttpResponse> {
  const contentType = recordMediaTypes[instance.format]
  if (!acceptsAny(request.headers['accept']?.toString(), [contentType, KAFKA_JSON, PLAIN_JSON])) {
    instance.ensureSubscribed()
    const message =
      'Consumer format does not match the embedded format requested by the Accept header.'
    throw new BridgeError('notAcceptable', message)
  }
  const { max_bytes: bytesMax = Infinity } = request.parameters
  const { content, confirm } = await instance.poll({
    timeoutMs: pollMsOf(request),
    bytesMax: bytesMax as number,
    isCancelled: () => request.isAborted(),
  })
  const response =
    typeof content === 'string'
      ? { status: 200, contentType, body: content }
      : errorResponse(content)
  return { ...response, headers: { 'cache-control': 'no-store' }, onSent: confirm }
}
