import { assert, Completion } from '@samsa/base'
import type { BrokersController } from '@samsa/replica'
import {
  type AlterPartitionRequest,
  type AlterPartitionResponse,
  alterPartitionResponse,
  type AlterPartitionResponseTopicPartition,
  alterPartitionResponseTopicPartition,
} from '@samsa/protocol'

interface PendingRequest {
  readonly request: AlterPartitionRequest
  readonly completion: Completion<AlterPartitionResponse | undefined>
}

/** A fake active controller whose responses the test controls. */
export class FakeController implements BrokersController {
  readonly channel: BrokersController['channel']
  readonly requests: PendingRequest[] = []
  epoch = 9

  constructor() {
    const ask = (
      _api: unknown,
      request: unknown,
    ): Completion<AlterPartitionResponse | undefined> => {
      const completion = new Completion<AlterPartitionResponse | undefined>()
      this.requests.push({ request: request as AlterPartitionRequest, completion })
      return completion
    }
    this.channel = { send: ask } as unknown as BrokersController['channel']
  }

  brokerEpoch(): number {
    return this.epoch
  }

  /** The ISR, with broker epochs, that the pending AlterPartition request proposes for each partition. */
  get wanted(): string[] {
    const last = this.requests.at(-1)
    if (last === undefined || last.completion.isSettled) return []
    return last.request.topics.flatMap(({ partitions }) =>
      partitions.map(({ partitionIndex, partitionEpoch, newIsrWithEpochs }) => {
        const isr = newIsrWithEpochs.map(
          ({ brokerId, brokerEpoch }) => `${brokerId}/${brokerEpoch}`,
        )
        return `${partitionIndex} after ${partitionEpoch}: ${isr.join(' ')}`
      }),
    )
  }

  /**
   * Makes the fake controller accept the pending AlterPartition request. The argument overrides fields in each
   * partition's result.
   */
  respond(other: Partial<AlterPartitionResponseTopicPartition> = {}): void {
    const { request, completion } = this.#last()
    const topics = request.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map((requests) =>
        alterPartitionResponseTopicPartition({
          partitionIndex: requests.partitionIndex,
          leaderId: request.brokerId,
          leaderEpoch: requests.leaderEpoch,
          isr: requests.newIsrWithEpochs.map(({ brokerId }) => brokerId),
          partitionEpoch: requests.partitionEpoch + 1,
          ...other,
        }),
      ),
      unknownTaggedFields: null,
    }))
    completion.resolve(alterPartitionResponse({ topics }))
  }

  /**
   * Fails the whole pending AlterPartition request with an error code. Without an error code, the request times
   * out.
   */
  reject(errorCode: number | undefined): void {
    const { completion } = this.#last()
    completion.resolve(errorCode === undefined ? undefined : alterPartitionResponse({ errorCode }))
  }

  #last(): PendingRequest {
    const last = this.requests.at(-1)
    assert(last?.completion.isSettled === false, 'the controller has no pending request')
    return last
  }
}
