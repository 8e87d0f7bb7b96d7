import { type Clock, sleep } from '@samsa/base'
import type { ClientConnection } from '@samsa/client'
import * as protocol from '@samsa/protocol'
import { ErrorCode, errorName } from '@samsa/protocol'
import { simulatedTools } from './simulated-node.ts'

const TRANSACTION_KEY = 1
const POLL_MS = 50
const tools = simulatedTools()

/**
 * A low-level transactional producer for tests. Its methods send requests in a chosen API version and return error
 * names.
 */
export class WireProducer {
  producerId = -1
  producerEpoch = -1
  readonly transactionalId: string
  readonly #connection: ClientConnection
  readonly #clock: Clock

  constructor(connection: ClientConnection, clock: Clock, transactionalId: string) {
    this.transactionalId = transactionalId
    this.#connection = connection
    this.#clock = clock
  }

  get #identity() {
    const { transactionalId, producerId, producerEpoch } = this
    return { transactionalId, producerId, producerEpoch }
  }

  /** Returns the node ID of a coordinator. The first call makes the broker create the coordinator's internal topic. */
  async findCoordinator(
    key: string = this.transactionalId,
    keyType: number = TRANSACTION_KEY,
  ): Promise<number> {
    const request = protocol.findCoordinatorRequest({ key, keyType })
    for (; ; await sleep(this.#clock, POLL_MS)) {
      const found = await this.#connection.send(protocol.findCoordinatorApi, 3, request)
      if (found.errorCode === ErrorCode.NONE) return found.nodeId
    }
  }

  /** Sends InitProducerId, retrying until the coordinator has loaded its state and has aborted any open transaction. */
  async init(transactionTimeoutMs = 60_000): Promise<this> {
    const { transactionalId } = this
    const request = protocol.initProducerIdRequest({ transactionalId, transactionTimeoutMs })
    await this.findCoordinator()
    for (; ; await sleep(this.#clock, POLL_MS)) {
      const response = await this.#connection.send(protocol.initProducerIdApi, 4, request)
      if (response.errorCode !== ErrorCode.NONE) continue
      this.producerId = response.producerId
      this.producerEpoch = response.producerEpoch
      return this
    }
  }

  /** Sends InitProducerId with the current producer ID and epoch, to bump the epoch. */
  async bumpEpoch(version: number): Promise<string> {
    const request = protocol.initProducerIdRequest({
      ...this.#identity,
      transactionTimeoutMs: 1000,
    })
    const { errorCode } = await this.#connection.send(protocol.initProducerIdApi, version, request)
    return errorName(errorCode)
  }

  async addPartitions(version: number, name: string, ...partitions: number[]): Promise<string[]> {
    const request = protocol.addPartitionsToTxnRequest({
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.producerId,
      v3AndBelowProducerEpoch: this.producerEpoch,
      v3AndBelowTopics: [protocol.addPartitionsToTxnRequestTopic({ name, partitions })],
    })
    const response = await this.#connection.send(protocol.addPartitionsToTxnApi, version, request)
    const { resultsByPartition } = response.resultsByTopicV3AndBelow[0]!
    return resultsByPartition.map(({ partitionErrorCode }) => errorName(partitionErrorCode))
  }

  async produce(
    version: number,
    name: string,
    index: number,
    baseSequence: number,
    connection: ClientConnection = this.#connection,
  ): Promise<string> {
    const { transactionalId, ...producer } = this.#identity
    const fields = { ...producer, baseSequence, isTransactional: true }
    const record = { key: null, value: Buffer.from('x'), timestamp: this.#clock.wallMs() }
    const records = protocol.recordsOf(protocol.buildBatch(tools, fields, [record]))
    const partitionData = [protocol.produceRequestTopicPartition({ index, records })]
    const topicData = [protocol.produceRequestTopic({ name, partitionData })]
    const request = protocol.produceRequest({
      transactionalId,
      acks: -1,
      timeoutMs: 1000,
      topicData,
    })
    const { responses } = await connection.send(protocol.produceApi, version, request)
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  }

  async addOffsets(version: number, groupId: string): Promise<string> {
    const request = protocol.addOffsetsToTxnRequest({ ...this.#identity, groupId })
    const { errorCode } = await this.#connection.send(protocol.addOffsetsToTxnApi, version, request)
    return errorName(errorCode)
  }

  /** Sends TxnOffsetCommit for these partitions, and returns the error names sorted by partition. */
  async commitOffset(
    version: number,
    groupId: string,
    name: string,
    offset: number,
    indexes: readonly number[] = [0],
  ): Promise<string[]> {
    const partitions = indexes.map((partitionIndex) =>
      protocol.txnOffsetCommitRequestTopicPartition({
        partitionIndex,
        committedOffset: BigInt(offset),
      }),
    )
    const topics = [protocol.txnOffsetCommitRequestTopic({ name, partitions })]
    const request = protocol.txnOffsetCommitRequest({ ...this.#identity, groupId, topics })
    const response = await this.#connection.send(protocol.txnOffsetCommitApi, version, request)
    return response.topics[0]!.partitions.toSorted(
      (one, other) => one.partitionIndex - other.partitionIndex,
    ).map(({ errorCode }) => errorName(errorCode))
  }

  /** Sends EndTxn. From version 5 on, the response has a new producer epoch, which this producer then uses. */
  async end(version: number, committed: boolean): Promise<string> {
    const request = protocol.endTxnRequest({ ...this.#identity, committed })
    const response = await this.#connection.send(protocol.endTxnApi, version, request)
    if (response.producerEpoch >= 0) this.producerEpoch = response.producerEpoch
    return errorName(response.errorCode)
  }

  async describe(): Promise<protocol.DescribeTransactionsResponseTransactionState> {
    const request = protocol.describeTransactionsRequest({
      transactionalIds: [this.transactionalId],
    })
    const response = await this.#connection.send(protocol.describeTransactionsApi, 0, request)
    return response.transactionStates[0]!
  }

  async untilState(state: string): Promise<void> {
    while ((await this.describe()).transactionState !== state) await sleep(this.#clock, POLL_MS)
  }
}
