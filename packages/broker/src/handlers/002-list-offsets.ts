import { type Admission, type RequestOutcome, respondWith, sleep, type Steps } from '@samsa/base'
import {
  detailsRequestTag,
  ErrorCode,
  includesRestoringTag,
  listOffsetsApi,
  listOffsetsResponse,
  type ListOffsetsRequest,
  type ListOffsetsRequestTopicPartition,
  type ListOffsetsResponse,
  type ListOffsetsResponseTopicPartition,
  replicaLogEndTag,
  restoringLogTag,
  shareStartOffsetsTag,
} from '@samsa/protocol'
import type { NodeContext, NodeHandler } from './services.ts'
import { admitOnceOpen } from '../handler-support/admit-once-open.ts'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import {
  codeOfLogFailure,
  type FoundOffset,
  ResponseCollector,
  isSupportedTimestamp,
  findLeaderOrError,
  lookUpOffset,
  noOffset,
  type OffsetLookupParams,
  PartitionsInRequest,
  READ_COMMITTED,
  READ_UNCOMMITTED,
  replicaLogEnd,
  findReplicaOrError,
} from '@samsa/replica'
import { CLUSTER, topicResource } from '../security/authorizer.ts'

const CONSUMER = -1
/**
 * The replica ID that Kafka reserves for debugging. Followers also respond to requests that use it, not only the
 * partition leader.
 */
const DEBUGGER = -2
const NOT_AVAILABLE_VERSION = 5
/** Topics or partitions in one step. Checking the time after each would cost a tenth of the request. */
const STEP_ENTRIES = 16
const RESTORING_PAUSE_MS = 1000
/** First ListOffsets version whose response includes the offset's leader epoch (KIP-320). */
const LEADER_EPOCH_VERSION = 4

/**
 * ListOffsets, v1-11.
 *
 * - A timestamp returns the first record at or after that time; if there is none, offset and timestamp are −1 with
 *   no error.
 * - Special timestamps: −1 is the end offset for the isolation level, −2 the log start, −3 the record with the
 *   largest timestamp, −4 the local log start, −5 the last offset in remote storage, and −6 the first one not there yet.
 * - A lookup that needs remote storage ends with REQUEST_TIMED_OUT at the request's timeout.
 * - Per-partition errors: UNSUPPORTED_VERSION for a special timestamp that the version lacks, INVALID_REQUEST for a
 *   duplicate partition. OFFSET_NOT_AVAILABLE becomes LEADER_NOT_AVAILABLE before v5.
 * - Replicas see uncommitted records. Followers also respond to replica id −2 and, for `samsa partition elect`,
 *   report the last leader epoch in their log.
 * - A restoring topic returns OFFSET_NOT_AVAILABLE to consumers, unless the request has `includesRestoringTag`.
 * - A consumer waits for logs that this node, as their leader, is still opening.
 * - A broker can send the start offsets of share groups instead of topics: see `LogStartChecks`.
 */
export const listOffsetsHandler: NodeHandler<ListOffsetsRequest, ListOffsetsResponse> = {
  api: listOffsetsApi,
  versions: [1, 11],

  admit(request, context) {
    const starts = shareStartOffsetsTag.decode(request.unknownTaggedFields)
    if (starts !== undefined && context.may('clusterAction', CLUSTER))
      return respondWith(context.services.logStarts.serve(starts))
    return context.services.replicas.hasOpeningLeaders()
      ? serveOnceOpen(request, context)
      : serve(request, context)
  },
}

function serveOnceOpen(
  request: ListOffsetsRequest,
  context: NodeContext,
): Admission<RequestOutcome<ListOffsetsResponse>> {
  if (request.replicaId !== CONSUMER) return serve(request, context)
  const topics = request.topics.map(({ name, partitions }) => ({
    hosted: context.services.replicas.topic(name),
    indexes: partitions.map(({ partitionIndex }) => partitionIndex),
  }))
  return admitOnceOpen(context, { operation: 'describe', topics, timeoutMs: Infinity }, () =>
    serve(request, context),
  )
}

const serve = admitInSlices(function* (
  request: ListOffsetsRequest,
  context: NodeContext,
): Steps<Admission<RequestOutcome<ListOffsetsResponse>>> {
  const response = listOffsetsResponse()
  const gathering = new ResponseCollector(response)
  const requested = new PartitionsInRequest<ListOffsetsRequestTopicPartition>()
  let count = 0
  for (const { name, partitions } of request.topics) {
    if (++count % STEP_ENTRIES === 0) yield
    for (const one of partitions) requested.add(name, one.partitionIndex, one)
  }
  const options = {
    isClient: request.replicaId === CONSUMER,
    isReadCommitted: request.isolationLevel === READ_COMMITTED,
    timeoutMs: request.timeoutMs,
    includesRestoring: includesRestoringTag.decode(request.unknownTaggedFields) === true,
  }
  const findOne = request.replicaId === DEBUGGER ? findReplicaOrError : findLeaderOrError
  const wantsLogEnds = detailsRequestTag.decode(request.unknownTaggedFields) === true
  const isKnownIsolation =
    request.isolationLevel === READ_UNCOMMITTED || request.isolationLevel === READ_COMMITTED
  for (const [name, entries] of requested.topics) {
    const topicErrorCode = checkTopic(context, name, isKnownIsolation)
    const partitions = new Array<ListOffsetsResponseTopicPartition>(entries.length)
    for (let at = 0; at < entries.length; at++) {
      if (++count % STEP_ENTRIES === 0) yield
      const { index, isRepeated, requested: one } = entries[at]!
      const code =
        topicErrorCode === ErrorCode.NONE && isRepeated ? ErrorCode.INVALID_REQUEST : topicErrorCode
      const found =
        code === ErrorCode.NONE ? find(context, findOne, name, one, options) : noOffset(code)
      const result = partitionResponse(index)
      partitions[at] = result
      if (found instanceof Promise) gathering.wait(fillLater(result, found, context))
      else fill(result, found, context)
      if (wantsLogEnds && code === ErrorCode.NONE) addLogEnd(result, name, context)
      if (options.includesRestoring && code === ErrorCode.NONE)
        addRestoringLog(result, name, context)
    }
    response.topics.push({ name, partitions, unknownTaggedFields: null })
  }
  return { effect: undefined, response: gathering.finish() }
})

function checkTopic(context: NodeContext, name: string, isKnownIsolation: boolean): number {
  if (!context.may('describe', topicResource(name))) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
  return isKnownIsolation ? ErrorCode.NONE : ErrorCode.UNKNOWN_SERVER_ERROR
}

function find(
  context: NodeContext,
  findOne: typeof findLeaderOrError,
  topic: string,
  requested: ListOffsetsRequestTopicPartition,
  options: OffsetLookupParams & { readonly includesRestoring: boolean },
): FoundOffset | Promise<FoundOffset> {
  const { timestamp, partitionIndex, currentLeaderEpoch } = requested
  if (!isSupportedTimestamp(timestamp, context.version)) {
    return noOffset(ErrorCode.UNSUPPORTED_VERSION)
  }
  const { replicas } = context.services
  const partition = findOne(replicas, topic, partitionIndex, currentLeaderEpoch)
  if (typeof partition === 'number') return noOffset(partition)
  if (partition.isRestoring && options.isClient && !options.includesRestoring)
    return rejectRestoring(context)
  const found = lookUpOffset(partition, timestamp, options)
  if (!(found instanceof Promise)) return found
  return found.catch((error: unknown) => {
    const { logger } = context.services
    logger.log('warn', 'offset lookup failed', { partition: partition.name, error })
    return noOffset(codeOfLogFailure(error))
  })
}

/** kafkajs gets LEADER_NOT_AVAILABLE, for which it rejoins its group without a pause. A restore can take hours. */
function rejectRestoring({ services, version }: NodeContext): FoundOffset | Promise<FoundOffset> {
  const result = noOffset(ErrorCode.OFFSET_NOT_AVAILABLE)
  if (version >= NOT_AVAILABLE_VERSION) return result
  return sleep(services.clock, RESTORING_PAUSE_MS).then(() => result)
}

function addLogEnd(
  response: ListOffsetsResponseTopicPartition,
  topic: string,
  { services }: NodeContext,
): void {
  const partition = services.replicas.topic(topic)?.partitions[response.partitionIndex]
  if (partition?.isOpen !== true) return
  const logEnd = replicaLogEnd(partition, services.recovery.incomplete)
  response.unknownTaggedFields = replicaLogEndTag.encode(logEnd)
}

function addRestoringLog(
  response: ListOffsetsResponseTopicPartition,
  topic: string,
  { services }: NodeContext,
): void {
  const partition = services.replicas.topic(topic)?.partitions[response.partitionIndex]
  if (partition?.isOpen !== true || !partition.isRestoring) return
  const { appendQueueBytes, logEndOffset } = partition.log
  const field = restoringLogTag.encode({ isEmpty: logEndOffset === 0 && appendQueueBytes === 0 })
  response.unknownTaggedFields = [...(response.unknownTaggedFields ?? []), ...field]
}

function partitionResponse(partitionIndex: number): ListOffsetsResponseTopicPartition {
  return {
    partitionIndex,
    errorCode: ErrorCode.NONE,
    timestamp: -1n,
    offset: -1,
    leaderEpoch: -1,
    unknownTaggedFields: null,
  }
}

/** A closure in the caller's loop would be prepared for every partition, also for those that do not need it. */
function fillLater(
  response: ListOffsetsResponseTopicPartition,
  found: Promise<FoundOffset>,
  context: NodeContext,
): Promise<void> {
  return found.then((it) => fill(response, it, context))
}

function fill(
  response: ListOffsetsResponseTopicPartition,
  { errorCode, timestamp, offset, leaderEpoch }: FoundOffset,
  { version }: NodeContext,
): void {
  const isOld = errorCode === ErrorCode.OFFSET_NOT_AVAILABLE && version < NOT_AVAILABLE_VERSION
  response.errorCode = isOld ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode
  if (timestamp !== -1) response.timestamp = BigInt(timestamp)
  response.offset = offset
  if (version >= LEADER_EPOCH_VERSION) response.leaderEpoch = leaderEpoch
}
