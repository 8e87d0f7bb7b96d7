import type { LogRead } from '@samsa/log'
import {
  EMPTY_RECORDS,
  ErrorCode,
  fetchResponseTopicPartition,
  type FetchResponse,
  type FetchResponseTopic,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import type { Requester } from '../requester.ts'
import type { FetchPartition } from './fetch-partition.ts'

/** First Fetch version whose errors include the current leader (KIP-951). */
const LEADER_HINT_VERSION = 16
/** First Fetch version whose clients know KAFKA_STORAGE_ERROR (KIP-112). */
const STORAGE_ERROR_VERSION = 6

type AbortedTransactions = NonNullable<FetchResponseTopicPartition['abortedTransactions']>

/**
 * Builds a Fetch response. Partitions keep their order, and consecutive partitions of a topic share one topic
 * entry.
 */
export class FetchResponseBuilder {
  readonly response: FetchResponse
  readonly #requester: Requester
  readonly #isReadCommitted: boolean
  #topic: FetchResponseTopic | undefined
  /** The log reads whose buffers hold the response's records. They are released once the response is sent. */
  #reads: LogRead[] | undefined

  constructor(requester: Requester, isReadCommitted: boolean) {
    this.response = fetchResponseOf(ErrorCode.NONE, 0)
    this.#requester = requester
    this.#isReadCommitted = isReadCommitted
  }

  /**
   * Adds a partition to the Fetch response. The response becomes responsible for releasing the buffers that hold
   * its records.
   */
  add(partition: FetchPartition): void {
    this.#append(partition, this.#partitionOf(partition))
    const { read } = partition
    if (read === undefined) return
    partition.read = undefined
    const { traffic } = partition.replica!.hosted
    if (partition.replicaId < 0) traffic.bytesOut += read.sizeBytes
    else traffic.replicationBytesOut += read.sizeBytes
    if (this.#reads === undefined) this.#reads = [read]
    else this.#reads.push(read)
  }

  /** Returns the response. The memory of its records is released once it has been sent. */
  finish(sessionId: number): FetchResponse {
    const reads = this.#reads
    if (reads !== undefined) this.#requester.onSent(() => releaseAll(reads))
    this.response.sessionId = sessionId
    return this.response
  }

  /**
   * Adds a partition to the response. A new topic's partition array is created with its first item, because pushing
   * to an empty array allocates room for many.
   */
  #append(
    { topic, topicId }: FetchPartition,
    partitionResponse: FetchResponseTopicPartition,
  ): void {
    const last = this.#topic
    if (last !== undefined && last.topicId === topicId && last.topic === topic) {
      last.partitions.push(partitionResponse)
      return
    }
    const next = { topic, topicId, partitions: [partitionResponse], unknownTaggedFields: null }
    if (last === undefined) this.response.responses = [next]
    else this.response.responses.push(next)
    this.#topic = next
  }

  #partitionOf(partition: FetchPartition): FetchResponseTopicPartition {
    const { errorCode, divergingEpoch, read } = partition
    const isError = errorCode !== ErrorCode.NONE
    const response: FetchResponseTopicPartition = {
      partitionIndex: partition.index,
      errorCode,
      highWatermark: partition.highWatermark,
      lastStableOffset: partition.lastStableOffset,
      logStartOffset: partition.logStartOffset,
      divergingEpoch: DEFAULTS.divergingEpoch,
      currentLeader: DEFAULTS.currentLeader,
      snapshotId: DEFAULTS.snapshotId,
      // As in Apache Kafka, the aborted transactions are an empty list for an unknown or unauthorized partition.
      // Otherwise they are null, except in a successful read_committed fetch.
      abortedTransactions:
        partition.isErroneous || (this.#isReadCommitted && !isError) ? abortedIn(read) : null,
      preferredReadReplica: partition.preferredReadReplica,
      records: read ?? EMPTY_RECORDS,
      unknownTaggedFields: null,
    }
    if (isError) this.#addErrorDetails(partition, response)
    if (divergingEpoch !== undefined) {
      const { leaderEpoch: epoch, endOffset } = divergingEpoch
      response.divergingEpoch = { epoch, endOffset, unknownTaggedFields: null }
    }
    return response
  }

  #addErrorDetails(partition: FetchPartition, response: FetchResponseTopicPartition): void {
    const { version } = this.#requester
    const { errorCode } = response
    if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR && version < STORAGE_ERROR_VERSION) {
      response.errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER
    }
    const hasOtherLeader =
      errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH
    if (version < LEADER_HINT_VERSION || !hasOtherLeader) return
    const key = { name: partition.topic, id: partition.topicId }
    const { nodeEndpoints } = this.response
    response.currentLeader = this.#requester.currentLeaderOf(key, partition.index, nodeEndpoints)
  }
}

/** Creates a Fetch response without partitions. */
export function fetchResponseOf(errorCode: number, sessionId: number): FetchResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    sessionId,
    responses: [],
    nodeEndpoints: [],
    unknownTaggedFields: null,
  }
}

function abortedIn(read: LogRead | undefined): AbortedTransactions {
  const aborted = read?.abortedTransactions
  if (aborted === undefined || aborted.length === 0) return NO_TRANSACTIONS
  return aborted.map(({ producerId, firstOffset }) => ({
    producerId,
    firstOffset,
    unknownTaggedFields: null,
  }))
}

function releaseAll(reads: readonly LogRead[]): void {
  for (const read of reads) read.release()
}

/** Default fields for a partition's response. All responses share this object, so it must never be modified. */
const DEFAULTS: Readonly<FetchResponseTopicPartition> = fetchResponseTopicPartition()
const NO_TRANSACTIONS: AbortedTransactions = []
