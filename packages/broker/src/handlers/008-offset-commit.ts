import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  offsetCommitApi,
  offsetCommitResponse,
  type OffsetCommitRequest,
  type OffsetCommitRequestTopic,
  type OffsetCommitResponse,
  type OffsetCommitResponseTopic,
} from '@samsa/protocol'
import { groupClientOf } from '../answers/group-client.ts'
import { mapAdmission, commitErrorResponse } from '@samsa/coordinator'
import type { NodeContext, NodeHandler } from './services.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'

/** First version that identifies topics by id (KIP-516). */
const TOPIC_ID_VERSION = 10

/**
 * OffsetCommit, v2-10. Unknown partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION or UNKNOWN_TOPIC_ID.
 * The others go to the group coordinator, which responds once their offsets are committed. v2-4 carry their own
 * retention time. An unknown group is GROUP_ID_NOT_FOUND from v9 and ILLEGAL_GENERATION before.
 */
export const offsetCommitHandler: NodeHandler<OffsetCommitRequest, OffsetCommitResponse> = {
  api: offsetCommitApi,
  versions: [2, 10],

  admit(request, context) {
    if (!context.may('read', groupResource(request.groupId))) {
      return respondWith(commitErrorResponse(request, ErrorCode.GROUP_AUTHORIZATION_FAILED))
    }
    const { topics, refused } = sortedOut(request.topics, context)
    if (topics.length === 0) return respondWith(offsetCommitResponse({ topics: refused }))
    const { groups } = context.services
    const committed = groups.commitOffsets({ ...request, topics }, groupClientOf(context))
    if (refused.length === 0) return committed
    return mapAdmission(committed, (response) => merged(refused, response))
  },
}

interface Sorted {
  /** Valid topics, with both name and id filled in. */
  readonly topics: OffsetCommitRequestTopic[]
  readonly refused: OffsetCommitResponseTopic[]
}

/** Separates unknown and unauthorized partitions from those that go to the group coordinator. */
function sortedOut(requested: readonly OffsetCommitRequestTopic[], context: NodeContext): Sorted {
  const image = context.services.metadata.image().topics
  const usesIds = context.version >= TOPIC_ID_VERSION
  const topics: OffsetCommitRequestTopic[] = []
  const refused: OffsetCommitResponseTopic[] = []
  for (const topic of requested) {
    const known = usesIds ? image.byId(topic.topicId) : image.byName(topic.name)
    const name = known?.name ?? topic.name
    const topicId = known?.id ?? topic.topicId
    const refusal = usesIds && known === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : refusalOf(name)
    const isThere = (index: number): boolean =>
      refusal === ErrorCode.NONE && known?.partitions[index] !== undefined
    const there = topic.partitions.filter(({ partitionIndex }) => isThere(partitionIndex))
    const others = topic.partitions.filter(({ partitionIndex }) => !isThere(partitionIndex))
    if (there.length > 0) topics.push({ ...topic, name, topicId, partitions: there })
    if (others.length === 0) continue
    const errorCode = refusal === ErrorCode.NONE ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : refusal
    const answers = commitErrorResponse(
      { topics: [{ ...topic, name, topicId, partitions: others }] },
      errorCode,
    )
    refused.push(...answers.topics)
  }
  return { topics, refused }

  function refusalOf(name: string): number {
    return context.may('read', topicResource(name))
      ? ErrorCode.NONE
      : ErrorCode.TOPIC_AUTHORIZATION_FAILED
  }
}

/** Merges the results by topic: rejected partitions first, then the coordinator's results. */
function merged(
  refused: readonly OffsetCommitResponseTopic[],
  response: OffsetCommitResponse,
): OffsetCommitResponse {
  // An unknown topic has either an id or a name.
  const byTopic = Map.groupBy(
    [...refused, ...response.topics],
    ({ name, topicId }) => `${topicId} ${name}`,
  )
  const topics = Array.from(byTopic.values(), (entries) => ({
    ...entries[0]!,
    partitions: entries.flatMap(({ partitions }) => partitions),
  }))
  return { ...response, topics }
}
