import { NO_OFFSET, type ProducerId } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { checkMarker, ErrorCode, type ProducerEpochs } from '@samsa/protocol'
import type { BatchTransaction } from './operation.ts'

interface UnwrittenProducer extends ProducerEpochs {
  /** The log end offset after the producer's last unwritten batch. */
  readonly endOffset: number
}

/**
 * Predicts the producer state of a coordinator's log once its queued batches are written. The coordinator checks
 * transactional batches and markers against it to reject them early. A later rejection by the log would roll back
 * every operation queued behind them, so one fenced producer could disturb other clients.
 */
export class ShardProducers {
  readonly #log: Pick<PartitionLog, 'activeProducer'>
  /** The producers that have queued batches, ordered by the end offset of each one's last batch. */
  readonly #unwritten = new Map<number, UnwrittenProducer>()

  constructor(log: Pick<PartitionLog, 'activeProducer'>) {
    this.#log = log
  }

  /** Returns the error code with which the log would reject the batch, or NONE. */
  check({ producerId, producerEpoch, end }: BatchTransaction): number {
    const current = this.#stateOf(producerId)
    if (end !== undefined) {
      const { coordinatorEpoch, transactionVersion = 0 } = end
      return checkMarker(current, { producerEpoch, coordinatorEpoch, transactionVersion })
    }
    return producerEpoch < current.producerEpoch ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.NONE
  }

  add({ producerId, producerEpoch, end }: BatchTransaction, endOffset: number): void {
    const { coordinatorEpoch } = end ?? this.#stateOf(producerId)
    const hasOpenTransaction = end === undefined
    this.#unwritten.delete(producerId)
    this.#unwritten.set(producerId, {
      producerEpoch,
      coordinatorEpoch,
      hasOpenTransaction,
      endOffset,
    })
  }

  /**
   * Stops tracking the batches that have been written, up to this log end offset. The log's own producer state now
   * includes them.
   */
  written(logEndOffset: number): void {
    if (this.#unwritten.size === 0) return
    for (const [producerId, { endOffset }] of this.#unwritten) {
      if (endOffset > logEndOffset) return
      this.#unwritten.delete(producerId)
    }
  }

  /** Forgets all queued batches, which were rolled back. */
  drop(): void {
    this.#unwritten.clear()
  }

  #stateOf(producerId: number): ProducerEpochs {
    const unwritten = this.#unwritten.get(producerId)
    if (unwritten !== undefined) return unwritten
    const known = this.#log.activeProducer(producerId as ProducerId)
    if (known === undefined) return UNKNOWN_PRODUCER
    const { producerEpoch, coordinatorEpoch } = known
    const hasOpenTransaction = known.currentTransactionFirstOffset !== NO_OFFSET
    return { producerEpoch, coordinatorEpoch, hasOpenTransaction }
  }
}

const UNKNOWN_PRODUCER = { producerEpoch: -1, coordinatorEpoch: -1, hasOpenTransaction: false }
