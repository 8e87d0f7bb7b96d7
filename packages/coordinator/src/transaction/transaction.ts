import { transactionLogValue, transactionRecords, type Writer } from '@samsa/protocol'
import type { CoordinatorRecord } from '../runtime/operation.ts'

/** The states that `__transaction_state` can hold, in the order of their stored codes. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  // Apache Kafka never stores the next two states, but they are valid in a ListTransactions filter.
  'Dead',
  'PrepareEpochFence',
] as const

export type TransactionState = (typeof transactionStates)[number]

/** Partition indexes by topic name. */
export type PartitionsByTopic = ReadonlyMap<string, ReadonlySet<number>>

export const NO_PARTITIONS: ReadonlyMap<string, ReadonlySet<number>> = new Map()

export interface ProducerIdAndEpoch {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The state of one transactional id: its producer, and its current or latest transaction. */
export interface Transaction extends ProducerIdAndEpoch {
  readonly state: TransactionState
  /** The producer id that the current one replaced, used to recognize a retry of the request that replaced it. */
  readonly previousProducerId: number
  /** The producer id that takes over when this transaction completes, because the epochs have run out; else −1. */
  readonly nextProducerId: number
  /**
   * The producer epoch before the latest bump, which a retried InitProducerId may still send; else −1. Kafka's record
   * has no field for it, so it is lost when the coordinator moves.
   */
  readonly lastProducerEpoch: number
  readonly timeoutMs: number
  readonly partitions: PartitionsByTopic
  /** Wall-clock time at which the first partition was added; −1 in the state Empty. */
  readonly startMs: number
  readonly updatedMs: number
  /** The transaction's protocol version: 2 if it follows KIP-890, else 0. */
  readonly clientTransactionVersion: number
}

/** Whether the transaction is decided (commit or abort) but its markers are not all written yet. */
export function isPrepared({ state }: Transaction): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}

/** Whether no transaction is open, so that the transactional id may expire. */
export function isIdle(transaction: Transaction): boolean {
  return transaction.state !== 'Ongoing' && !isPrepared(transaction)
}

export function hasPartition(
  partitions: PartitionsByTopic,
  topic: string,
  partition: number,
): boolean {
  return partitions.get(topic)?.has(partition) === true
}

const TRANSACTION_KEY = 0

/** Returns a record's transactional id, or undefined for a record type of a newer release. */
export function decodeTransactionalId(key: Uint8Array): string | undefined {
  return transactionRecords.decodeKey(key)?.message.transactionalId
}

export function decodeTransaction(value: Uint8Array): Transaction {
  const { message } = transactionRecords.decodeValue(TRANSACTION_KEY, value)
  const state = transactionStates[message.transactionStatus]
  if (state === undefined) throw new Error(`unknown transaction state ${message.transactionStatus}`)
  const topics = message.transactionPartitions ?? []
  return {
    state,
    producerId: message.producerId,
    previousProducerId: message.previousProducerId,
    nextProducerId: message.nextProducerId,
    producerEpoch: message.producerEpoch,
    lastProducerEpoch: -1,
    timeoutMs: message.transactionTimeoutMs,
    partitions:
      topics.length === 0
        ? NO_PARTITIONS
        : new Map(topics.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
    startMs: message.transactionStartTimestampMs,
    updatedMs: message.transactionLastUpdateTimestampMs,
    clientTransactionVersion: message.clientTransactionVersion,
  }
}

/** Encodes a record in the format of the cluster's `transaction.version`. Level 0 has no tagged fields. */
export function transactionRecord(
  transactionalId: string,
  transaction: Transaction,
  featureLevel: number,
  writer: Writer,
): CoordinatorRecord {
  const { state, partitions, previousProducerId, nextProducerId } = transaction
  const { clientTransactionVersion } = transaction
  const version = Math.min(featureLevel, 1)
  const value = transactionLogValue({
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(state),
    transactionPartitions:
      state === 'Empty'
        ? null
        : Array.from(partitions, ([topic, indexes]) => ({
            topic,
            partitionIds: [...indexes],
            unknownTaggedFields: null,
          })),
    transactionLastUpdateTimestampMs: transaction.updatedMs,
    transactionStartTimestampMs: transaction.startMs,
    ...(version === 0 ? {} : { previousProducerId, nextProducerId, clientTransactionVersion }),
  })
  return {
    key: encodeKey(transactionalId, writer),
    value: transactionRecords.encodeValue(TRANSACTION_KEY, version, value, writer),
  }
}

export function transactionTombstone(transactionalId: string, writer: Writer): CoordinatorRecord {
  return { key: encodeKey(transactionalId, writer), value: null }
}

function encodeKey(transactionalId: string, writer: Writer): Uint8Array {
  const key = { transactionalId, unknownTaggedFields: null }
  return transactionRecords.encodeKey(TRANSACTION_KEY, key, writer)
}
