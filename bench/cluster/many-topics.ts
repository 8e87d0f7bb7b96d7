import { allOf, valueOf } from '@samsa/client'
import { newProducer, OPERATION_MS_MAX, withAdmin } from './clients.ts'

const TOPICS = 100
const PARTITIONS = 100
/** Apache Kafka rejects a request that generates more than 10,000 metadata records. */
const TOPICS_PER_REQUEST = 10

/** Milestones of topic creation, in milliseconds since the first request. */
export interface TopicCreationTimes {
  /** Time until the controller has responded to all CreateTopics requests. */
  readonly createdMs: number
  /** Time until the leader of every partition responds to ListOffsets. */
  readonly leadersReadyMs: number
  /** Time until every partition has acknowledged a record with acks=all. */
  readonly writtenMs: number
}

/** Creates 100 topics with 100 partitions and three replicas each. Does not delete them. */
export function createManyTopics(bootstrap: string): Promise<TopicCreationTimes> {
  const names = Array.from({ length: TOPICS }, (_, index) => `many-${index}`)
  const partitions = names.flatMap((topic) =>
    Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition })),
  )
  return withAdmin(bootstrap, async (admin) => {
    await admin.connect()
    const beganMs = performance.now()
    for (let at = 0; at < TOPICS; at += TOPICS_PER_REQUEST) {
      const some = names.slice(at, at + TOPICS_PER_REQUEST)
      allOf(
        await admin.createTopics(
          some.map((name) => ({ name, partitions: PARTITIONS, replicationFactor: 3 })),
        ),
      )
    }
    const createdMs = performance.now() - beganMs
    await admin.describeTopic(names.at(-1)!)
    const ends = await admin.listOffsets(partitions.map((one) => ({ ...one, at: 'latest' })))
    for (const end of ends) valueOf(end)
    const leadersReadyMs = performance.now() - beganMs
    const producer = newProducer(bootstrap, {
      deliveryMsMax: OPERATION_MS_MAX,
      operationMsMax: OPERATION_MS_MAX,
    })
    try {
      await producer.sendAll(partitions.map((one) => ({ ...one, value: 'first' })))
      return { createdMs, leadersReadyMs, writtenMs: performance.now() - beganMs }
    } finally {
      await producer.close()
    }
  })
}
