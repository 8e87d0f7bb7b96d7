import { Completion, respondWith, ZERO_UUID } from '@samsa/base'
import { mapCompletion, type MaybeCompletion, respondInOrder } from '@samsa/coordinator'
import {
  CONSUMER_OFFSETS,
  ErrorCode,
  txnOffsetCommitApi,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
  txnOffsetCommitResponse,
} from '@samsa/protocol'
import { groupResource, topicResource, transactionalIdResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/**
 * First TxnOffsetCommit version that may return COORDINATOR_LOAD_IN_PROGRESS. Older producers can crash on that error
 * (KAFKA-7296).
 */
const LOAD_IN_PROGRESS_SINCE = 2
const ABORTABLE_SINCE = 4
const ADD_PARTITION_SINCE = 5

interface PartitionResult {
  readonly name: string
  readonly partitionIndex: number
  readonly errorCode: number
}

/**
 * TxnOffsetCommit, v0-5. The offsets take effect when the transaction commits. The transaction coordinator first
 * confirms that the group's partition of `__consumer_offsets` is in the transaction, or adds it from v5 (KIP-890).
 * From v3, the request may name a group member, whose generation must be current (KIP-447).
 */
export const txnOffsetCommitHandler: NodeHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> =
  {
    api: txnOffsetCommitApi,
    versions: [0, 5],

    admit(request, context) {
      const { accepted, rejected } = screenTopics(request, context)
      if (accepted.length === 0) return respondWith(buildResponse(rejected, context))
      const committed = context.services.groups.commitTransactionalOffsets(
        { ...request, topics: accepted },
        (partition) => verifyPartition(request, partition, context),
      )
      return respondInOrder(
        mapCompletion(committed, ({ topics }) => {
          const results = topics.flatMap(({ name, partitions }) =>
            partitions.map((partition) => ({ ...partition, name })),
          )
          return buildResponse([...rejected, ...results], context)
        }),
      )
    },
  }

/** Separates unknown and unauthorized partitions from those that go to the group coordinator. */
function screenTopics(request: TxnOffsetCommitRequest, context: NodeContext) {
  const image = context.services.metadata.image().topics
  const requestError = authorize(request, context)
  const accepted: TxnOffsetCommitRequest['topics'] = []
  const rejected: PartitionResult[] = []
  for (const topic of request.topics) {
    const { name } = topic
    const isDenied = requestError === ErrorCode.NONE && !context.may('read', topicResource(name))
    const topicError = isDenied ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : requestError
    const known = topicError === ErrorCode.NONE ? image.byName(name) : undefined
    const errorCode =
      topicError === ErrorCode.NONE ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : topicError
    const partitions: typeof topic.partitions = []
    for (const partition of topic.partitions) {
      const { partitionIndex } = partition
      if (known?.partitions[partitionIndex] !== undefined) partitions.push(partition)
      else rejected.push({ name, partitionIndex, errorCode })
    }
    if (partitions.length > 0) accepted.push({ ...topic, partitions })
  }
  return { accepted, rejected }
}

function authorize(request: TxnOffsetCommitRequest, context: NodeContext): number {
  if (!context.may('write', transactionalIdResource(request.transactionalId))) {
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  }
  return context.may('read', groupResource(request.groupId))
    ? ErrorCode.NONE
    : ErrorCode.GROUP_AUTHORIZATION_FAILED
}

function verifyPartition(
  { transactionalId, producerId, producerEpoch }: TxnOffsetCommitRequest,
  index: number,
  { services, version }: NodeContext,
): MaybeCompletion<number> {
  const { replicas, verifier } = services
  const partition = replicas.partition(CONSUMER_OFFSETS, index)
  if (partition === undefined) return replicas.absence(CONSUMER_OFFSETS, index)
  if (!partition.isLeader) return ErrorCode.NOT_LEADER_OR_FOLLOWER
  const verified = new Completion<number>()
  const write = {
    transactionalId,
    producerId,
    producerEpoch,
    addsPartition: version >= ADD_PARTITION_SINCE,
    knowsAbortable: version >= ABORTABLE_SINCE,
    onVerified: (errorCode: number) => verified.resolve(errorCode),
  }
  partition.transactions.verify(write, verifier)
  return verified
}

function buildResponse(
  results: readonly PartitionResult[],
  { version }: NodeContext,
): TxnOffsetCommitResponse {
  const byTopic = Map.groupBy(results, ({ name }) => name)
  const topics = Array.from(byTopic, ([name, ofTopic]) => ({
    name,
    topicId: ZERO_UUID,
    partitions: ofTopic.map(({ partitionIndex, errorCode }) => {
      const isTooNew =
        errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && version < LOAD_IN_PROGRESS_SINCE
      return {
        partitionIndex,
        errorCode: isTooNew ? ErrorCode.COORDINATOR_NOT_AVAILABLE : errorCode,
        unknownTaggedFields: null,
      }
    }),
    unknownTaggedFields: null,
  }))
  return txnOffsetCommitResponse({ topics })
}
