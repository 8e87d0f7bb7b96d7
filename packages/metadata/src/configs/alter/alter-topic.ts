import { failure, success, type Result } from '@samsa/base'
import { ErrorCode, topicNameProblem } from '@samsa/protocol'
import type { MetadataImage } from '../../image/image.ts'
import { type ConfigLayers, ownConfigs, resourceType, topicKeys } from '@samsa/config'
import {
  applyChanges,
  changedValues,
  noLists,
  type ConfigAlteration,
  type ListRules,
  type NewConfigValues,
} from './operations.ts'
import { invalidRequest } from './errors.ts'
import { validateTopicConfigs } from './validate-topic-configs.ts'
import type { ApiError } from '../../controller/api-error.ts'

const topicLists: ListRules = { ...noLists, keyOf: (name) => topicKeys.get(name) }

/** Computes the new configs of a topic. Returns only the values that change. */
export function alterTopic(
  image: MetadataImage,
  layers: ConfigLayers,
  topic: string,
  alteration: ConfigAlteration,
): Result<NewConfigValues, ApiError> {
  if (topic === '') return failure(invalidRequest('Default topic resources are not allowed.'))
  const problem = topicNameProblem(topic)
  if (problem !== null) {
    return failure({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: problem })
  }
  const current = ownConfigs(image.configs, resourceType.topic, topic)
  const altered = alteration(current, topicLists)
  if (!altered.ok) return altered
  const apiError = validateTopicConfigs(applyChanges(current, altered.value), layers, current)
  if (apiError !== null) return failure(apiError)
  if (image.topics.byName(topic) === undefined) {
    const message = `The topic '${topic}' does not exist.`
    return failure({ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message })
  }
  return success(changedValues(current, altered.value))
}
