import {
  type Admission,
  type RequestOutcome,
  respondWith,
  CLOSE_CONNECTION,
  NO_OFFSET,
} from '@samsa/base'
import {
  ErrorCode,
  produceApi,
  produceResponse,
  produceResponseTopicPartition,
  type ProduceRequest,
  type ProduceRequestTopic,
  type ProduceResponse,
  restoredBatchTag,
} from '@samsa/protocol'
import type { NodeContext, NodeHandler } from './services.ts'
import { admitOnceOpen } from '../handler-support/admit-once-open.ts'
import { listsExcessPartitions } from '../handler-support/excess-partitions.ts'
import { NodeRequester } from '../handler-support/node-requester.ts'
import {
  ACKS_ALL,
  ACKS_LEADER,
  ACKS_NONE,
  hasDuplicates,
  type HostedTopic,
  lastOfEach,
  ProduceOperation,
  validateProduceRequest,
  type ProduceRequestError,
  type TopicResource,
} from '@samsa/replica'

/** First Produce version that identifies topics by ID (KIP-516). */
const TOPIC_ID_VERSION = 13
/** Client id of Apache Kafka's own tools that write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'

/**
 * Produce, v3-13. v0 is advertised as the minimum because older librdkafka uses it to detect compression support
 * (KAFKA-18659).
 *
 * - Each partition has its own result. The whole request fails only for bytes that cannot be a record batch
 *   (CORRUPT_MESSAGE), or for transactional batches that are unauthorized or come from several producers.
 * - A transaction's first batch on a partition waits for the transaction coordinator, which confirms that the
 *   partition is in the transaction or, from v12, adds it (KIP-890).
 * - acks=0: no response; an error closes the connection. acks=1: responds after the local write. acks=all: responds
 *   after the commit, or with REQUEST_TIMED_OUT after `timeoutMs`; with fewer than `min.insync.replicas` in the
 *   ISR, nothing is written and the error is NOT_ENOUGH_REPLICAS.
 * - If a partition is listed twice, only its last batch is appended.
 * - Errors include a message and the invalid records from v8, and the current leader from v10.
 * - A partition with Samsa's restore field (`restoredBatchTag`) also needs ALTER on the topic. A request with one
 *   topic and only such entries may repeat a partition, because each batch names its offset.
 * - A restoring topic accepts only such entries, and returns NOT_ENOUGH_REPLICAS for others. An open topic returns
 *   POLICY_VIOLATION for them.
 * - The request waits for logs that this node, as their leader, is still opening.
 */
export const produceHandler: NodeHandler<ProduceRequest, ProduceResponse> = {
  api: produceApi,
  versions: [3, 13],
  advertised: [0, 13],
  keepsOwnOrder: true,
  mayExpectNoResponse: true,
  releasesFrameOnEffect: true,

  admit(request, context) {
    if (listsExcessPartitions(context, request.topicData, countPartitions))
      return respondWith(CLOSE_CONNECTION)
    return context.services.replicas.hasOpeningLeaders()
      ? serveOnceOpen(request, context)
      : serve(request, context)
  },
}

const countPartitions = ({ partitionData }: ProduceRequestTopic): number => partitionData.length

function serveOnceOpen(
  request: ProduceRequest,
  context: NodeContext,
): Admission<RequestOutcome<ProduceResponse>> {
  const { replicas } = context.services
  const usesIds = context.version >= TOPIC_ID_VERSION
  const topics = request.topicData.map(({ name, topicId, partitionData }) => ({
    hosted: usesIds ? replicas.topicById(topicId) : replicas.topic(name),
    indexes: partitionData.map(({ index }) => index),
  }))
  // As in Apache Kafka, the request's timeout applies only to acks=all.
  const timeoutMs = request.acks === ACKS_ALL ? request.timeoutMs : Infinity
  const isUnacknowledged = request.acks === ACKS_NONE
  return admitOnceOpen(
    context,
    { operation: 'write', topics, timeoutMs, isUnacknowledged },
    (waitedMs) => serve({ ...request, timeoutMs: request.timeoutMs - waitedMs }, context),
  )
}

function serve(
  request: ProduceRequest,
  context: NodeContext,
): Admission<RequestOutcome<ProduceResponse>> {
  const requester = new NodeRequester(context)
  const requestError = validateProduceRequest(request, requester, context.batchChecks)
  if (requestError !== undefined) {
    if (request.acks === ACKS_NONE) return respondWith(CLOSE_CONNECTION)
    return respondWith(errorResponse(request, requestError))
  }
  const topicData = topicsOf(request, context)
  const { acks, transactionalId } = request
  const { replicas, verifier } = context.services
  const operation = new ProduceOperation(
    requester,
    replicas.appends,
    topicData === request.topicData ? request : { ...request, topicData },
    transactionalId === null ? undefined : { transactionalId, verifier },
    context.batchChecks,
  )
  for (const topic of topicData) addTopic(operation, context, topic, isKnownAcks(acks))
  return operation.start()
}

function topicsOf(request: ProduceRequest, context: NodeContext): ProduceRequestTopic[] {
  const { topicData } = request
  if (topicData.length === 0) return topicData
  const { partitionData } = topicData[0]!
  if (topicData.length === 1 && (partitionData.length === 1 || partitionData.every(isRestored)))
    return topicData
  const { replicas } = context.services
  const usesIds = context.version >= TOPIC_ID_VERSION
  const mayWrite = (topic: TopicResource): boolean => context.may('write', topic, 'never')
  return hasDuplicates(topicData, replicas, usesIds, replicas.appends.nextTicket(), mayWrite)
    ? lastOfEach(topicData)
    : topicData
}

const isRestored = ({
  unknownTaggedFields: fields,
}: ProduceRequestTopic['partitionData'][number]): boolean =>
  fields !== null && restoredBatchTag.decode(fields) !== undefined

function addTopic(
  operation: ProduceOperation,
  context: NodeContext,
  topic: ProduceRequestTopic,
  hasKnownAcks: boolean,
): void {
  const { replicas } = context.services
  const { name, topicId, partitionData } = topic
  const usesIds = context.version >= TOPIC_ID_VERSION
  const hosted = usesIds ? replicas.topicById(topicId) : replicas.topic(name)
  const topicErrorCode =
    hosted === undefined
      ? checkUnhostedTopic(context, topic, usesIds)
      : checkHostedTopic(context, hosted, hasKnownAcks)
  for (const data of partitionData) {
    const partition = hosted?.partitions[data.index]
    let errorCode = topicErrorCode
    if (partition === undefined && !hidesPartitions(topicErrorCode)) {
      const known = usesIds ? (replicas.topicName(topicId) ?? '') : name
      errorCode = replicas.absence(known, data.index)
    } else if (errorCode === ErrorCode.NONE) errorCode = partition!.errorCode
    const fields = data.unknownTaggedFields
    const restored = fields === null ? undefined : restoredBatchTag.decode(fields)
    if (restored !== undefined && errorCode === ErrorCode.NONE)
      errorCode = checkRestoredTopic(context, hosted!)
    if (errorCode === ErrorCode.NONE) operation.add(data, partition!, restored)
    else operation.reject(data, usesIds ? topicId : name, errorCode)
  }
}

/** Whether the error applies to the whole topic, so the response must not reveal which partitions exist. */
function hidesPartitions(topicErrorCode: number): boolean {
  return (
    topicErrorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ||
    topicErrorCode === ErrorCode.UNKNOWN_TOPIC_ID
  )
}

/**
 * Returns the Produce error code for a topic that has no replica on this broker; NONE if the error must be
 * determined per partition.
 */
function checkUnhostedTopic(
  context: NodeContext,
  { name, topicId }: ProduceRequestTopic,
  usesIds: boolean,
): number {
  const { replicas } = context.services
  const known = usesIds ? replicas.topicName(topicId) : name
  if (known === undefined) return ErrorCode.UNKNOWN_TOPIC_ID
  const resource = { type: 'topic', name: known } as const
  return context.may('write', resource) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED
}

function checkHostedTopic(
  context: NodeContext,
  hosted: HostedTopic,
  hasKnownAcks: boolean,
): number {
  if (!context.may('write', hosted.resource)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
  if (!hasKnownAcks) return ErrorCode.INVALID_REQUIRED_ACKS
  const isForbidden = hosted.isInternal && context.clientId !== ADMIN_CLIENT_ID
  return isForbidden ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.NONE
}

function checkRestoredTopic(context: NodeContext, hosted: HostedTopic): number {
  if (!context.may('alter', hosted.resource)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
  return hosted.isInternal ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.NONE
}

const isKnownAcks = (acks: number): boolean =>
  acks === ACKS_ALL || acks === ACKS_LEADER || acks === ACKS_NONE

function errorResponse(
  request: ProduceRequest,
  { errorCode, message }: ProduceRequestError,
): ProduceResponse {
  const responses = lastOfEach(request.topicData).map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) =>
      produceResponseTopicPartition({
        index,
        errorCode,
        baseOffset: NO_OFFSET,
        errorMessage: message,
      }),
    ),
    unknownTaggedFields: null,
  }))
  return produceResponse({ responses })
}
