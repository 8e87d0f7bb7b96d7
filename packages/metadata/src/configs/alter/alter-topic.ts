import { failure, success, type Result } from '@samsa/base'
import { ErrorCode, topicNameProblem } from '@samsa/protocol'
import type { MetadataImage } from '../../image/image.ts'
import { type ConfigLayers, ownConfigs, resourceType, topicKeys } from '@samsa/config'
import {
  applied,
  differing,
  noLists,
  type Alteration,
  type ListRules,
  type NewValues,
} from './operations.ts'
import { invalidRequest } from './refusal.ts'
import { validateTopicConfigs } from './validate-topic-configs.ts'
import type { Refusal } from '../../controller/refusal.ts'

const topicLists: ListRules = { ...noLists, keyOf: (name) => topicKeys.get(name) }

/** Computes the new configs of a topic. Returns only the values that change. */
export function alterTopic(
  image: MetadataImage,
  layers: ConfigLayers,
  topic: string,
  alteration: Alteration,
): Result<NewValues, Refusal> {
  if (topic === '') return failure(invalidRequest('Default topic resources are not allowed.'))
  const complaint = topicNameProblem(topic)
  if (complaint !== null) {
    return failure({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: complaint })
  }
  const current = ownConfigs(image.configs, resourceType.topic, topic)
  const altered = alteration(current, topicLists)
  if (!altered.ok) return altered
  const refusal = validateTopicConfigs(applied(current, altered.value), layers, current)
  if (refusal !== null) return failure(refusal)
  if (image.topics.byName(topic) === undefined) {
    const message = `The topic '${topic}' does not exist.`
    return failure({ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message })
  }
  return success(differing(current, altered.value))
}
