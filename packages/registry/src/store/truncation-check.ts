/**
 * Detects by leader epochs (KIP-320) that replayed records are no longer in the topic. Offsets cannot show that if the
 * topic was truncated and refilled while this instance was cut off, because its consumer then just reads on.
 */
import { backoffMs, sleep, type Uuid } from '@samsa/base'
import { type ConsumedRecord, isRetriable, PartitionReader, valueOf } from '@samsa/client'
import type { ServiceContext } from '@samsa/service'
import type { StoreSettings } from './store-settings.ts'

interface Position {
  readonly offset: number
  /** The leader epoch of the record before `offset`. */
  readonly lastEpoch: number
}

/** The leader has not said whether its log diverges, and is asked again. */
class NoResult extends Error {}

export class TruncationCheck {
  readonly #context: ServiceContext
  readonly #settings: StoreSettings
  readonly #reader: PartitionReader
  /** The positions at which the consumer went on in another leader epoch. */
  readonly #unchecked = new Set<Position>()
  #last: Position = { offset: 0, lastEpoch: -1 }
  #leaderEpoch = -1

  constructor(context: ServiceContext, settings: StoreSettings) {
    this.#context = context
    this.#settings = settings
    const operationMsMax = settings.timeoutMs
    this.#reader = new PartitionReader({ ...context.kafka.consumer, operationMsMax })
  }

  get isDue(): boolean {
    return this.#unchecked.size > 0
  }

  /** `mayFollowTruncation` is false if the record was fetched together with the one before it. */
  add({ offset, leaderEpoch }: ConsumedRecord, mayFollowTruncation: boolean): void {
    const { lastEpoch } = this.#last
    if (mayFollowTruncation && lastEpoch >= 0 && lastEpoch !== leaderEpoch)
      this.#unchecked.add(this.#last)
    this.#last = { offset: offset + 1, lastEpoch: leaderEpoch }
  }

  /** Resolves with whether the leader lacks a record that was added before this call. */
  async isTruncated(topicId: Uuid): Promise<boolean> {
    const { clock, random } = this.#context.doors
    const deadlineMs = clock.monotonicMs() + this.#settings.timeoutMs
    for (const position of [...this.#unchecked, this.#last]) {
      for (let failures = 1; position.lastEpoch >= 0; failures++) {
        try {
          if (await this.#diverges(topicId, position, failures > 1)) return true
          break
        } catch (error) {
          const mayPass = error instanceof NoResult || isRetriable(error)
          if (!mayPass || clock.monotonicMs() >= deadlineMs) throw error
          await sleep(clock, backoffMs(failures, 10, 500, random))
        }
      }
      this.#unchecked.delete(position)
    }
    return false
  }

  close(): void {
    this.#reader.close()
  }

  async #diverges(topicId: Uuid, position: Position, isRetry: boolean): Promise<boolean> {
    const { topic } = this.#settings
    // A former leader lacks the records of later epochs, although they are not lost.
    if (isRetry || this.#leaderEpoch < position.lastEpoch) {
      const described = valueOf((await this.#reader.describeTopics([topic])).get(topic)!)
      this.#leaderEpoch = described.partitions[0]!.leaderEpoch
    }
    const target = { topic, partition: 0, topicId, ...position }
    // The fetch has the newest epoch that the reader knows, so it must go to that epoch's leader, even after a stale response.
    const leaderId = this.#reader.leaderOf(target)
    if (leaderId < 0 || this.#leaderEpoch < position.lastEpoch)
      throw new NoResult(`it has no leader with epoch ${position.lastEpoch} or later.`)
    const [result] = await this.#reader.fetch(leaderId, [target], 0)
    if (result === undefined) throw new NoResult('the broker throttles its fetches.')
    if (result.error !== undefined) throw new NoResult(result.error.message)
    return result.divergingOffset !== undefined
  }
}
