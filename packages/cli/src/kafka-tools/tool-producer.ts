import { randomInt } from 'node:crypto'
import {
  Producer,
  type ProducerOptions,
  type ProducerRecord,
  type RecordPosition,
  type SentRange,
} from '@samsa/client'
import { partitionerOf, type Properties } from './record-clients.ts'

/** Creates the producer of a tool that writes to one topic, with the partitioner that `partitioner.class` names. */
export async function createToolProducer(
  options: ProducerOptions,
  properties: Properties,
  topic: string,
): Promise<Producer> {
  const partitioner = partitionerOf(properties)
  if (partitioner === undefined) return new Producer(options)
  const producer = new RotatingProducer(options, partitioner === 'sticky')
  try {
    await producer.countPartitions(topic)
    return producer
  } catch (error) {
    producer.abort()
    throw error
  }
}

/**
 * Ignores keys, as Kafka's `RoundRobinPartitioner` and `UniformStickyPartitioner` do. The first moves to the next
 * partition after each record, and the second after each group of records.
 */
class RotatingProducer extends Producer {
  readonly #isSticky: boolean
  #partitionsCount = 1
  #next = 0

  constructor(options: ProducerOptions, isSticky: boolean) {
    super(options)
    this.#isSticky = isSticky
  }

  async countPartitions(topic: string): Promise<void> {
    this.#partitionsCount = await this.refreshPartitionCount(topic)
    // Kafka's sticky partitioner starts at random, which spreads the records of scripts that send only one.
    if (this.#isSticky) this.#next = randomInt(this.#partitionsCount)
  }

  override send(record: ProducerRecord): Promise<RecordPosition> {
    return super.send({ ...record, partition: record.partition ?? this.#advance() })
  }

  override sendAll(records: readonly ProducerRecord[]): Promise<readonly RecordPosition[]> {
    return super.sendAll(this.#assignPartitions(records))
  }

  override sendAllSettled(records: readonly ProducerRecord[]): Promise<readonly SentRange[]> {
    return super.sendAllSettled(this.#assignPartitions(records))
  }

  #assignPartitions(records: readonly ProducerRecord[]): readonly ProducerRecord[] {
    const shared = this.#isSticky ? this.#advance() : undefined
    return records.map((it) => ({ ...it, partition: it.partition ?? shared ?? this.#advance() }))
  }

  #advance(): number {
    return this.#next++ % this.#partitionsCount
  }
}
