import type { Uuid } from '@samsa/base'
import {
  type ProduceRequest,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import type { ProducerSettings } from './options.ts'
import type { PartitionQueue } from './partition-queue.ts'
import type { ProducerBatch } from './producer-batch.ts'

/** One in-flight batch with its partition's queue. */
export interface InFlightBatch {
  readonly queue: PartitionQueue
  readonly batch: ProducerBatch
  readonly leaderId: number
}

/** From version 13 on, the request needs the ID of each topic, by name. */
export function buildProduceRequest(
  sendings: readonly InFlightBatch[],
  { acks, transactionalId }: ProducerSettings,
  timeoutMs: number,
  topicIds?: ReadonlyMap<string, Uuid>,
): ProduceRequest {
  const topics = new Map<string, ReturnType<typeof produceRequestTopic>>()
  for (const { queue, batch } of sendings) {
    let topic = topics.get(queue.topic)
    if (topic === undefined) {
      const topicId = topicIds?.get(queue.topic)
      topic = produceRequestTopic(topicId === undefined ? { name: queue.topic } : { topicId })
      topics.set(queue.topic, topic)
    }
    const records = recordsOf(batch.bytes)
    topic.partitionData.push(produceRequestTopicPartition({ index: queue.partition, records }))
  }
  return produceRequest({ transactionalId, acks, timeoutMs, topicData: [...topics.values()] })
}
