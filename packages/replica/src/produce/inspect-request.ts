import {
  BAD_BATCH_LENGTH,
  type BatchChecks,
  batchSizeAt,
  BatchView,
  ErrorCode,
  isTransactional,
  MAGIC_V2,
  PARTIAL_BATCH,
  type ProduceRequest,
  type ProduceRequestTopic,
  RECORD_BATCH_OVERHEAD,
  RecordsRange,
} from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { TopicResource } from '../partition/hosted-topic.ts'

/** Number of bytes from the start of a batch to the end of its attributes field. */
const ATTRIBUTES_END = 23

/** An error that rejects a whole Produce request before any of it is appended. */
export interface ProduceRequestError {
  readonly errorCode: number
  readonly message: string | null
}

export interface TransactionAuthorizer {
  mayWriteTransaction(transactionalId: string): boolean
}

/**
 * Checks the first batch of every partition in a Produce request. As in Apache Kafka, the whole request fails if a
 * batch is malformed, or if its transactional batches are unauthorized or come from several producers.
 */
export function validateProduceRequest(
  request: ProduceRequest,
  authorizer: TransactionAuthorizer,
  checks?: BatchChecks,
): ProduceRequestError | undefined {
  let view: BatchView | undefined
  let transactional: BatchView | undefined
  let hasSeveralProducers = false
  for (const topic of request.topicData) {
    for (const { records } of topic.partitionData) {
      const { source, start, sizeBytes: sentBytes } = RecordsRange.of(records)
      const entry = checks?.findProduced(source, start, start + sentBytes) ?? -1
      if (entry >= 0 && !isTransactional(checks!.attributesAt(entry))) continue
      const sizeBytes = batchSizeAt(source, start, start + sentBytes)
      if (sizeBytes === PARTIAL_BATCH) continue
      if (sizeBytes < 0) return { errorCode: ErrorCode.CORRUPT_MESSAGE, message: reason(sizeBytes) }
      if (sizeBytes < ATTRIBUTES_END) continue
      view ??= new BatchView(source)
      const { magic, attributes } = view.reset(source, start)
      if (magic !== MAGIC_V2 || !isTransactional(attributes)) continue
      if (transactional === undefined || !hasProducer(transactional)) {
        transactional = new BatchView(source, start)
      } else if (hasProducer(view) && !isSameProducer(view, transactional)) {
        hasSeveralProducers = true
      }
    }
  }
  if (transactional === undefined) return undefined
  const { transactionalId } = request
  if (transactionalId === null || !authorizer.mayWriteTransaction(transactionalId)) {
    return UNAUTHORIZED
  }
  return hasSeveralProducers ? SEVERAL_PRODUCERS : undefined
}

function hasProducer(batch: BatchView): boolean {
  return batch.sizeBytes >= RECORD_BATCH_OVERHEAD && batch.hasProducerId
}

function isSameProducer(one: BatchView, other: BatchView): boolean {
  return one.producerId === other.producerId && one.producerEpoch === other.producerEpoch
}

const UNAUTHORIZED: ProduceRequestError = {
  errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  message: null,
}

const SEVERAL_PRODUCERS: ProduceRequestError = {
  errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  message:
    'The transactional batches of a request must have the same producer id and epoch. Nothing in the request was appended.',
}

function reason(why: number): string {
  return why === BAD_BATCH_LENGTH
    ? 'A record batch is shorter than the minimum batch size. Nothing in the request was appended.'
    : 'A record batch has an unknown format. Nothing in the request was appended.'
}

/**
 * Whether a Produce request lists a locally hosted partition twice. Duplicates in topics that the client may not
 * write to are ignored, because merging them in the response would reveal that the topic exists. Each partition
 * seen is marked with a number unique to this request.
 */
export function hasDuplicates(
  topics: readonly ProduceRequestTopic[],
  replicas: ReplicaManager,
  usesIds: boolean,
  ticket: number,
  mayWrite: (topic: TopicResource) => boolean,
): boolean {
  for (const { name, topicId, partitionData } of topics) {
    const hosted = usesIds ? replicas.topicById(topicId) : replicas.topic(name)
    if (hosted === undefined) continue
    for (const { index } of partitionData) {
      const partition: LocalPartition | undefined = hosted.partitions[index]
      if (partition === undefined) continue
      if (partition.produceTicket === ticket && mayWrite(hosted.resource)) return true
      partition.produceTicket = ticket
    }
  }
  return false
}

/**
 * Merges a Produce request's duplicate entries for a partition. The last entry's batch is kept, at the first
 * entry's position.
 */
export function lastOfEach(topics: readonly ProduceRequestTopic[]): ProduceRequestTopic[] {
  const byTopic = Map.groupBy(topics, ({ name, topicId }) => (name === '' ? topicId : name))
  return Array.from(byTopic.values(), (entries) => {
    const partitions = entries.flatMap(({ partitionData }) => partitionData)
    const byIndex = new Map(partitions.map((partition) => [partition.index, partition]))
    return { ...entries[0]!, partitionData: [...byIndex.values()] }
  })
}
