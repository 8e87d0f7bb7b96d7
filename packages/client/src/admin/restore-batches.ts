import { partitionNameOf, type TopicPartition, type Uuid } from '@samsa/base'
import {
  ErrorCode,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
  type RestoredBatch,
  restoredBatchTag,
} from '@samsa/protocol'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/options.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import { RejectedError } from './rejected-error.ts'
import { atLeaders } from './routing.ts'

const TOPIC_ID_VERSION = 13

export interface BatchToRestore extends RestoredBatch {
  /** One batch with base offset 0 and CreateTime; null for a gap. */
  readonly bytes: Uint8Array | null
}

export interface RestoreTarget extends TopicPartition {
  readonly topicId: Uuid
}

/** Writes batches at given offsets, with Samsa's restore field of Produce. Other brokers ignore that field. */
export class BatchRestorer {
  readonly #cluster: Cluster
  #hasFailed = false

  constructor(options: ClusterOptions) {
    this.#cluster = new Cluster({ ...options, allowsTopicCreation: false })
  }

  /**
   * Sends all batches at once, and waits for every response. It does not retry: after a `ClientError`, any of them
   * may be written. OFFSET_OUT_OF_RANGE means that the log did not end at a batch's base offset.
   */
  async write(target: RestoreTarget, batches: readonly BatchToRestore[]): Promise<void> {
    const reloads = this.#hasFailed
    this.#hasFailed = false
    try {
      const route = (await atLeaders(this.#cluster)([target], reloads))[0]!
      if ('errorCode' in route) throw new RejectedError(describe(target), route.errorCode)
      const connection = await route.connect()
      const sent = batches.map((batch) => this.#send(connection, target, batch))
      for (const result of await Promise.allSettled(sent))
        if (result.status === 'rejected') throw result.reason
    } catch (error) {
      this.#hasFailed = true
      throw error
    }
  }

  close(): void {
    this.#cluster.close()
  }

  async #send(
    connection: ClientConnection,
    target: RestoreTarget,
    batch: BatchToRestore,
  ): Promise<void> {
    const data = produceRequestTopicPartition({
      index: target.partition,
      records: batch.bytes === null ? null : recordsOf(batch.bytes),
      unknownTaggedFields: restoredBatchTag.encode(batch),
    })
    const request = produceRequest({
      acks: -1,
      timeoutMs: this.#cluster.settings.requestMsMax,
      topicData: [produceRequestTopic({ topicId: target.topicId, partitionData: [data] })],
    })
    const version = connection.versionOf(produceApi, TOPIC_ID_VERSION)
    const { responses } = await connection.send(produceApi, version, request)
    const result = responses[0]?.partitionResponses[0]
    const what = `${describe(target)} at offset ${batch.baseOffset}`
    if (result !== undefined && result.errorCode !== ErrorCode.NONE)
      throw new RejectedError(what, result.errorCode, result.errorMessage)
    if (result?.baseOffset !== batch.baseOffset)
      throw new ClientError('CLIENT_BAD_RESPONSE', `${what}: the broker did not keep the offset.`)
  }
}

const describe = (target: TopicPartition): string => `Produce to ${partitionNameOf(target)}`
