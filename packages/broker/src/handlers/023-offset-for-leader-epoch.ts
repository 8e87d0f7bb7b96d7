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
      const mayLook = isBroker || context.may('describe', topicResource(topic))
      return {
        topic,
        partitions: partitions.map((asked) =>
          mayLook
            ? endOf(context, topic, asked)
            : refused(asked.partition, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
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
  asked: OffsetForLeaderEpochRequestTopicPartition,
): OffsetForLeaderEpochResponseTopicPartition {
  const { replicas } = context.services
  const partition = findLeaderOrError(replicas, topic, asked.partition, asked.currentLeaderEpoch)
  if (typeof partition === 'number') return refused(asked.partition, partition)
  const end = partition.log.endOffsetForEpoch(asked.leaderEpoch as LeaderEpoch)
  return {
    errorCode: ErrorCode.NONE,
    partition: asked.partition,
    leaderEpoch: end.leaderEpoch,
    endOffset: end.endOffset,
    unknownTaggedFields: null,
  }
}

function refused(partition: number, errorCode: number): OffsetForLeaderEpochResponseTopicPartition {
  return { errorCode, partition, leaderEpoch: -1, endOffset: -1, unknownTaggedFields: null }
}
