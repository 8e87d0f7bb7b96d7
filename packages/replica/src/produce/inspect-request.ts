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

/** Smallest batch whose attributes can be looked at. */
const ATTRIBUTES_END = 23

/** What refuses a whole request, before anything of it is done. */
export interface RequestRefusal {
  readonly errorCode: number
  readonly message: string | null
}

/**
 * Looks at the first batch of every partition. One that cannot be a batch at all fails the whole
 * request, since Apache Kafka looks for transactional batches first and stumbles there. A batch that
 * is transactional needs the right to the request's transactional id, which nobody has: transactions
 * are not served yet.
 */
export function refusalOf(request: ProduceRequest): RequestRefusal | undefined {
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

const NO_TRANSACTIONS: RequestRefusal = {
  errorCode: TRANSACTIONS_UNSERVED,
  message: null,
}

function reason(why: number): string {
  return why === BAD_BATCH_LENGTH
    ? 'A record batch is shorter than any can be: nothing of the request was appended.'
    : 'A record batch has an unknown format: nothing of the request was appended.'
}

/**
 * True when a partition that is served here is named twice. Stamps the partitions with `ticket`, a
 * number that no request had before. Denied topics do not count: a merged answer would reveal that they exist.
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

/** Each partition once, in the place where it is first named, with the batch that is named last. */
export function lastOfEach(topics: readonly ProduceRequestTopic[]): ProduceRequestTopic[] {
  const byTopic = Map.groupBy(topics, ({ name, topicId }) => (name === '' ? topicId : name))
  return Array.from(byTopic.values(), (entries) => {
    const partitions = entries.flatMap(({ partitionData }) => partitionData)
    const byIndex = new Map(partitions.map((partition) => [partition.index, partition]))
    return { ...entries[0]!, partitionData: [...byIndex.values()] }
  })
}
