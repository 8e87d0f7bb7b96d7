import { Completion, type ProducerId, NO_PRODUCER_ID, producerId, type NodeId } from '@samsa/base'
import { allocateProducerIdsApi, allocateProducerIdsRequest, ErrorCode } from '@samsa/protocol'
import { type ControllerChannel, noProducerIds, type ProducerIdsBlock } from '@samsa/metadata'
import { mapCompletion } from '../runtime/completions.ts'

export interface NextProducerId {
  /** The error code: NONE, or COORDINATOR_LOAD_IN_PROGRESS if the controller did not respond. */
  readonly errorCode: number
  readonly producerId: ProducerId
}

/** Hands out producer ids from blocks allocated by the controller (ProducerIdsRecord). */
export interface ProducerIds {
  /**
   * Returns the next unused producer ID, or COORDINATOR_LOAD_IN_PROGRESS if the controller is unreachable. Rejects only
   * on a bug.
   */
  next(): Completion<NextProducerId>
}

export interface ProducerIdAllocatorOptions {
  /** Requests the next block of producer ids from the controller. May complete immediately. */
  allocateBlock(): ProducerIdsBlock | Completion<ProducerIdsBlock>
}

/** Allocates producer id blocks for a registered broker from the active controller (KIP-730). */
export function blocksThroughChannel(
  channel: ControllerChannel,
  brokerId: NodeId,
  brokerEpoch: () => number,
): ProducerIdAllocatorOptions {
  return {
    allocateBlock() {
      const request = allocateProducerIdsRequest({ brokerId, brokerEpoch: brokerEpoch() })
      return mapCompletion(channel.send(allocateProducerIdsApi, request), (response) => {
        if (response === undefined) return noProducerIds(ErrorCode.REQUEST_TIMED_OUT)
        const { errorCode, producerIdStart, producerIdLen } = response
        return { errorCode, first: producerIdStart, size: producerIdLen }
      })
    },
  }
}

/** The next block is requested once this fraction of the current block is used, as in Kafka. */
const PREFETCH_AT = 0.9

/**
 * Hands out this node's producer ids. Ids still unused at shutdown are lost, which is harmless: a block has 1,000
 * of 2^63 ids.
 */
export class ProducerIdAllocator implements ProducerIds {
  readonly #options: ProducerIdAllocatorOptions
  readonly #waiting: Completion<NextProducerId>[] = []
  #next = 0
  #end = 0
  /** Once this producer ID is handed out, the next block of IDs is requested from the controller. */
  #prefetchAt = 0
  #prefetched: ProducerIdsBlock | undefined = undefined
  #isRequesting = false

  constructor(options: ProducerIdAllocatorOptions) {
    this.#options = options
  }

  next(): Completion<NextProducerId> {
    const id = this.#take()
    if (id !== undefined) {
      if (this.#next >= this.#prefetchAt) this.#requestBlock()
      return Completion.of({ errorCode: ErrorCode.NONE, producerId: id })
    }
    const completion = new Completion<NextProducerId>()
    this.#waiting.push(completion)
    this.#requestBlock()
    return completion
  }

  #take(): ProducerId | undefined {
    if (this.#next === this.#end) {
      const block = this.#prefetched
      if (block === undefined) return undefined
      this.#prefetched = undefined
      this.#next = block.first
      this.#end = block.first + block.size
      this.#prefetchAt = block.first + Math.floor(block.size * PREFETCH_AT)
    }
    return producerId(this.#next++)
  }

  #requestBlock(): void {
    if (this.#isRequesting || this.#prefetched !== undefined) return
    this.#isRequesting = true
    const block = this.#options.allocateBlock()
    if (!(block instanceof Completion)) return this.#received(block)
    block.whenSettled(
      (settled) => this.#received(settled),
      () => this.#received(noProducerIds(ErrorCode.UNKNOWN_SERVER_ERROR)),
    )
  }

  #received(block: ProducerIdsBlock): void {
    this.#isRequesting = false
    if (block.errorCode !== ErrorCode.NONE || block.size <= 0) return this.#failWaiting()
    this.#prefetched = block
    while (this.#waiting.length > 0) {
      const id = this.#take()
      if (id === undefined) return this.#requestBlock()
      this.#waiting.shift()!.resolve({ errorCode: ErrorCode.NONE, producerId: id })
    }
  }

  /** Fails the waiting requests with COORDINATOR_LOAD_IN_PROGRESS, which clients retry. */
  #failWaiting(): void {
    const errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
    for (const completion of this.#waiting.splice(0)) {
      completion.resolve({ errorCode, producerId: NO_PRODUCER_ID })
    }
  }
}
