/** Faults that concern one request. Each returns only what a broker can return in that state. */
import { sleep } from '@samsa/base'
import {
  ErrorCode,
  type OffsetCommitRequest,
  offsetCommitResponse,
  type ProduceRequest,
  type ProduceResponse,
  produceResponse,
  produceResponseTopic,
  produceResponseTopicPartition,
  type ShareAcknowledgeRequest,
} from '@samsa/protocol'
import type { Reply } from '../../testing/hooked-cluster.ts'
import { notRun } from '../finding.ts'
import type { OutputBatch } from '../observe/client-request.ts'
import { RELEASE } from '../observe/commit-checker.ts'
import type { FaultContext, FaultEffect } from './fault-context.ts'

const DELAY_MS = 300
const THROTTLE_MS = 200

export const loseRequest: FaultEffect = () => Promise.resolve('close')

export const loseResponse: FaultEffect = ({ handle }) => handle().then(() => 'close')

export const delayRequest: FaultEffect = async ({ clock, handle, include }) => {
  await include(sleep(clock, DELAY_MS))
  return handle()
}

export const throttle: FaultEffect = async ({ handle }) => {
  const reply = await handle()
  return typeof reply === 'object' ? { ...reply, throttleTimeMs: THROTTLE_MS } : reply
}

/** Replaces the success of an append with an error after which the records stay in the log. */
export function failAfterAppend(errorCode: number): FaultEffect {
  return async ({ handle, topics }) => {
    const reply = await handle()
    if (typeof reply !== 'object') return reply
    const responses = (reply as ProduceResponse).responses.map((topic) => ({
      ...topic,
      partitionResponses: topic.partitionResponses.map((partition) =>
        topics.isOutput(topic) && partition.errorCode === ErrorCode.NONE
          ? { ...partition, errorCode }
          : partition,
      ),
    }))
    return { ...reply, responses }
  }
}

export const failOnePartition: FaultEffect = (context) => {
  const { batches, body } = context.request
  // A broker checks the size of the ISR only for acks=all.
  const errorCode =
    (body as ProduceRequest).acks === -1
      ? ErrorCode.NOT_ENOUGH_REPLICAS
      : ErrorCode.NOT_LEADER_OR_FOLLOWER
  return rejectBatches(context, batches.slice(0, 1), () => ({ errorCode }))
}

export const forgetProducer: FaultEffect = (context) => {
  for (const { producer } of context.request.batches) context.forgottenProducers.add(producer!)
  return rejectForgottenProducers(context)
}

/**
 * Responds as a broker before Kafka 2.5 does once retention has deleted a producer's last records. The log start offset
 * is how clients tell that from data loss. The real broker keeps the state, which a new epoch replaces.
 */
export function rejectForgottenProducers(context: FaultContext): Promise<Reply> {
  const { forgottenProducers, observer, request } = context
  const forgotten = request.batches.filter(({ producer }) => forgottenProducers.has(producer!))
  if (forgotten.some((it) => it.baseSequence === 0 && observer.reusesSequence(it)))
    throw notRun(
      'The client resets its sequence numbers without a new epoch, which producer-state-expires does not support. Skip that fault.',
    )
  const rejected = forgotten.filter(({ baseSequence }) => baseSequence > 0)
  if (rejected.length === 0) return context.handle()
  return rejectBatches(context, rejected, (partition) => ({
    errorCode: ErrorCode.UNKNOWN_PRODUCER_ID,
    logStartOffset: observer.outputEnds.get(partition) ?? 0,
  }))
}

/** Fails the partitions of some batches without appending them. The broker handles the rest of the request. */
export async function rejectBatches(
  { handle, request, topics }: FaultContext,
  rejected: readonly OutputBatch[],
  errorOf: (partition: number) => { readonly errorCode: number; readonly logStartOffset?: number },
): Promise<Reply> {
  const body = request.body as ProduceRequest
  const indexes = new Set(rejected.map(({ partition }) => partition))
  const { name, topicId } = body.topicData.find(topics.isOutput)!
  const topicData = body.topicData
    .map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.filter(
        ({ index }) => !topics.isOutput(topic) || !indexes.has(index),
      ),
    }))
    .filter(({ partitionData }) => partitionData.length > 0)
  Object.assign(body, { topicData })
  request.batches = request.batches.filter(({ partition }) => !indexes.has(partition))
  const reply = topicData.length === 0 ? produceResponse() : await handle()
  // With acks=0, closing the connection is a broker's only way to report an error.
  if (body.acks === 0 || typeof reply !== 'object') return 'close'
  const { responses } = reply as ProduceResponse
  const partitionResponses = [
    ...[...indexes].map((index) =>
      produceResponseTopicPartition({ index, baseOffset: -1, ...errorOf(index) }),
    ),
    ...responses.filter(topics.isOutput).flatMap((topic) => topic.partitionResponses),
  ]
  const own = produceResponseTopic({ name, topicId, partitionResponses })
  return { ...reply, responses: [own, ...responses.filter((topic) => !topics.isOutput(topic))] }
}

export const reportCoordinatorLoading: FaultEffect = (context) =>
  rejectCommit(context, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)

/** OffsetCommit and TxnOffsetCommit have responses of the same shape. */
export function rejectCommit({ request }: FaultContext, errorCode: number): Promise<Reply> {
  const topics = (request.body as OffsetCommitRequest).topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ ...partition, errorCode })),
  }))
  return Promise.resolve(offsetCommitResponse({ topics }))
}

/** A released record is in the same state as one whose lock has expired: available, with its delivery counted. */
export const expireLocks: FaultEffect = async ({ handle, request }) => {
  const expired = new Set<string>()
  for (const { topicId, partitions } of (request.body as ShareAcknowledgeRequest).topics) {
    for (const { partitionIndex, acknowledgementBatches } of partitions) {
      for (const batch of acknowledgementBatches) {
        Object.assign(batch, { acknowledgeTypes: [RELEASE] })
        expired.add(`${topicId} ${partitionIndex}`)
      }
    }
  }
  const reply = await handle()
  if (typeof reply !== 'object') return reply
  const field = request.apiName === 'ShareFetch' ? 'acknowledgeErrorCode' : 'errorCode'
  type Responses = { topicId: string; partitions: { partitionIndex: number }[] }[]
  const responses = (reply as { responses: Responses }).responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) =>
      expired.has(`${topic.topicId} ${partition.partitionIndex}`)
        ? { ...partition, [field]: ErrorCode.INVALID_RECORD_STATE }
        : partition,
    ),
  }))
  return { ...reply, responses }
}
