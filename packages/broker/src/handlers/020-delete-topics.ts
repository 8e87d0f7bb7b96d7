import { respondWith, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  deleteTopicsApi,
  type DeleteTopicsRequest,
  deleteTopicsResponse,
  type DeleteTopicsResponse,
  type DeleteTopicsResponseTopic,
  deleteTopicsResponseTopic,
  ErrorCode,
} from '@samsa/protocol'
import { type TopicAccessError, deleteTopics, type TopicReference } from '@samsa/metadata'
import type { SharedContext, SharedHandler } from './services.ts'
import { CLUSTER, topicResource } from '../security/authorizer.ts'

/** First DeleteTopics version with the `topics` field, which identifies topics by name or by ID (KIP-516). */
const REFERENCES_SINCE = 6

/**
 * DeleteTopics, v1-6. Handled by the controller. The response is sent once the topics are gone from this node's
 * metadata image; their files are deleted later. With `delete.topic.enable=false` every topic is rejected.
 */
export const deleteTopicsHandler: SharedHandler<DeleteTopicsRequest, DeleteTopicsResponse> = {
  api: deleteTopicsApi,
  versions: [1, 6],
  isForController: () => true,

  admit(request, context) {
    const { config, controller } = context.services
    const requested = references(request, context)
    if (!config.flag('delete.topic.enable')) {
      const isOld = context.version < 3
      const code = isOld ? ErrorCode.INVALID_REQUEST : ErrorCode.TOPIC_DELETION_DISABLED
      return respondWith(errorResponse(requested, code))
    }
    if (request.timeoutMs <= 0)
      return respondWith(errorResponse(requested, ErrorCode.REQUEST_TIMED_OUT))
    const screened = screenTopics(requested)
    const operation = deleteTopics({
      quota: context.charge,
      ...screened,
      authorize: (topic, by) => checkDeleteAccess(context, topic, by),
    })
    return controller.submit(operation, (errorCode) => errorResponse(requested, errorCode))
  },
}

function references(request: DeleteTopicsRequest, { version }: SharedContext): TopicReference[] {
  if (version < REFERENCES_SINCE) {
    return request.topicNames.map((name) => ({ name, topicId: null }))
  }
  return request.topics.map(({ name, topicId }) => ({
    name,
    topicId: topicId === ZERO_UUID ? null : topicId,
  }))
}

function checkDeleteAccess(
  context: SharedContext,
  topic: string,
  by: 'id' | 'name',
): TopicAccessError | undefined {
  if (context.may('delete', CLUSTER, 'ifAllowed')) return undefined
  const hidesName = !context.may('describe', topicResource(topic))
  if ((by === 'id' || !hidesName) && context.may('delete', topicResource(topic))) return undefined
  return {
    errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    message: 'Topic authorization failed.',
    hidesName,
  }
}

interface ScreenedTopics {
  readonly topics: readonly TopicReference[]
  readonly repeatedIds: ReadonlySet<Uuid>
  readonly rejected: readonly DeleteTopicsResponseTopic[]
}

/** Rejects the malformed and duplicate topics of a DeleteTopics request. The others go to the controller. */
function screenTopics(requested: readonly TopicReference[]): ScreenedTopics {
  const rejected: DeleteTopicsResponseTopic[] = []
  const names = new Map<string, number>()
  const ids = new Map<Uuid, number>()
  for (const { name, topicId } of requested) {
    if (name === null && topicId === null) {
      rejected.push(invalid(null, ZERO_UUID, 'Neither topic name nor id were specified.'))
    } else if (name !== null && topicId !== null) {
      rejected.push(invalid(name, topicId, 'You may not specify both topic name and topic id.'))
    } else if (name !== null) names.set(name, (names.get(name) ?? 0) + 1)
    else if (topicId !== null) ids.set(topicId, (ids.get(topicId) ?? 0) + 1)
  }
  const topics: TopicReference[] = []
  for (const [name, count] of names) {
    if (count === 1) topics.push({ name, topicId: null })
    else rejected.push(invalid(name, ZERO_UUID, 'Duplicate topic name.'))
  }
  const repeatedIds = new Set<Uuid>()
  for (const [topicId, count] of ids) {
    if (count === 1) topics.push({ name: null, topicId })
    else {
      repeatedIds.add(topicId)
      rejected.push(invalid(null, topicId, 'Duplicate topic id.'))
    }
  }
  return { topics, repeatedIds, rejected }
}

function invalid(
  name: string | null,
  topicId: Uuid,
  errorMessage: string,
): DeleteTopicsResponseTopic {
  const errorCode = ErrorCode.INVALID_REQUEST
  return deleteTopicsResponseTopic({ name, topicId, errorCode, errorMessage })
}

function errorResponse(
  requested: readonly TopicReference[],
  errorCode: number,
): DeleteTopicsResponse {
  return deleteTopicsResponse({
    responses: requested.map(({ name, topicId }) =>
      deleteTopicsResponseTopic({ name, topicId: topicId ?? ZERO_UUID, errorCode }),
    ),
  })
}
