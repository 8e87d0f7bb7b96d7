import { respondWith, type LeaderEpoch } from '@samsa/base'
import {
  ErrorCode,
  offsetForLeaderEpochApi,
  offsetForLeaderEpochResponse,
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochRequestTopicPartition,
  type OffsetForLeaderEpochResponse,
  type OffsetForLeaderEpochResponseTopicPartition,
} from '@samsa/protocol'
import type { NodeContext, NodeHandler } from './services.ts'
import { findLeaderOrError } from '@samsa/replica'
import { CLUSTER, topicResource } from '../security/authorizer.ts'

/**
 * OffsetForLeaderEpoch, v2-4 (KIP-101, KIP-320). Returns the end offset of the largest epoch at or below the
 * requested one; epoch and offset are −1 if the log has no such epoch.
 */
export const offsetForLeaderEpochHandler: NodeHandler<
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse
> = {
  api: offsetForLeaderEpochApi,
  versions: [2, 4],

  admit(request, context) {
    const isBroker = context.may('clusterAction', CLUSTER, 'ifAllowed')
    const topics = request.topics.map(({ topic, partitions }) => {
      const mayDescribe = isBroker || context.may('describe', topicResource(topic))
      return {
        topic,
        partitions: partitions.map((requested) =>
          mayDescribe
            ? endOf(context, topic, requested)
            : errorResult(requested.partition, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
        ),
        unknownTaggedFields: null,
      }
    })
    return respondWith(offsetForLeaderEpochResponse({ topics }))
  },
}

function endOf(
  context: NodeContext,
  topic: string,
  requested: OffsetForLeaderEpochRequestTopicPartition,
): OffsetForLeaderEpochResponseTopicPartition {
  const { replicas } = context.services
  const partition = findLeaderOrError(
    replicas,
    topic,
    requested.partition,
    requested.currentLeaderEpoch,
  )
  if (typeof partition === 'number') return errorResult(requested.partition, partition)
  const end = partition.log.endOffsetForEpoch(requested.leaderEpoch as LeaderEpoch)
  return {
    errorCode: ErrorCode.NONE,
    partition: requested.partition,
    leaderEpoch: end.leaderEpoch,
    endOffset: end.endOffset,
    unknownTaggedFields: null,
  }
}

function errorResult(
  partition: number,
  errorCode: number,
): OffsetForLeaderEpochResponseTopicPartition {
  return { errorCode, partition, leaderEpoch: -1, endOffset: -1, unknownTaggedFields: null }
}
