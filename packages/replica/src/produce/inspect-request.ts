import { TRANSACTIONS_UNSERVED } from './transactions-unserved.ts'
import {
  BAD_BATCH_LENGTH,
  batchSizeAt,
  BatchView,
  ErrorCode,
  isTransactional,
  MAGIC_V2,
  PARTIAL_BATCH,
  type ProduceRequest,
  type ProduceRequestTopic,
} from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { TopicResource } from '../partition/hosted-topic.ts'

/** Minimum size of a batch whose attributes can be read. */
const ATTRIBUTES_END = 23

/** An error that rejects a whole Produce request before any of it is appended. */
export interface ProduceRequestError {
  readonly errorCode: number
  readonly message: string | null
}

/**
 * Checks the first batch of every partition in a Produce request. A malformed batch fails the whole request, as it
 * does in Apache Kafka. So does a transactional batch: transactions are not supported yet, so authorization for the
 * transactional ID is always denied.
 */
export function validateProduceRequest(request: ProduceRequest): ProduceRequestError | undefined {
  let view: BatchView | undefined
  for (const topic of request.topicData) {
    for (const { records } of topic.partitionData) {
      const bytes = records?.pieces[0]
      if (bytes === undefined) continue
      const sizeBytes = batchSizeAt(bytes, 0, bytes.length)
      if (sizeBytes === PARTIAL_BATCH) continue
      if (sizeBytes < 0) return { errorCode: ErrorCode.CORRUPT_MESSAGE, message: reason(sizeBytes) }
      if (sizeBytes < ATTRIBUTES_END) continue
      view ??= new BatchView(bytes)
      const { magic, attributes } = view.reset(bytes, 0)
      if (magic === MAGIC_V2 && isTransactional(attributes)) return NO_TRANSACTIONS
    }
  }
  return undefined
}

const NO_TRANSACTIONS: ProduceRequestError = {
  errorCode: TRANSACTIONS_UNSERVED,
  message: null,
}

function reason(why: number): string {
  return why === BAD_BATCH_LENGTH
    ? 'A record batch is shorter than the minimum batch size. Nothing in the request was appended.'
    : 'A record batch has an unknown format. Nothing in the request was appended.'
}

/**
 * Whether a Produce request lists a locally hosted partition twice. To detect that, each partition is marked with a
 * number unique to this request. Duplicates in unauthorized topics are ignored, because merging them in the
 * response would reveal that the topic exists.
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

/** Deduplicates partitions, keeping the position of the first occurrence and the batch of the last. */
export function lastOfEach(topics: readonly ProduceRequestTopic[]): ProduceRequestTopic[] {
  const byTopic = Map.groupBy(topics, ({ name, topicId }) => (name === '' ? topicId : name))
  return Array.from(byTopic.values(), (entries) => {
    const partitions = entries.flatMap(({ partitionData }) => partitionData)
    const byIndex = new Map(partitions.map((partition) => [partition.index, partition]))
    return { ...entries[0]!, partitionData: [...byIndex.values()] }
  })
}
