import { ClientError } from '@samsa/client'
import { ErrorCode, initProducerIdApi, initProducerIdRequest } from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'
import {
  numberedBatch,
  type NumberedBatch,
  type ProducerIdentity,
  type StoredBatch,
} from './numbered-records.ts'
import type { StreamShape } from './stream-shape.ts'

const BATCH_RECORDS = 250
/**
 * Maximum number of batches in flight, equal to the number of requests that a broker reads ahead on one connection.
 * An idempotent producer has a lower limit: the number of batches that the broker can deduplicate.
 */
const IN_FLIGHT_MAX = 8
const IN_FLIGHT_IDEMPOTENT_MAX = 5

/**
 * A pipelining producer for one partition that remembers what was acknowledged. After a disconnect it resumes on a
 * new connection: an idempotent producer resends unacknowledged batches with the same sequence numbers, and any
 * other producer drops them.
 */
export class ProduceStream {
  readonly shape: StreamShape
  /** All acknowledged batches, in order. */
  readonly acknowledged: StoredBatch[]
  /** Descriptions of unexpected responses and errors. */
  readonly failures: string[]
  readonly #inFlight: NumberedBatch[]
  #identity: ProducerIdentity | undefined
  #client: PlainClient | undefined
  #nextNumber: number
  #isRunning: boolean
  #sent: Promise<void>[]

  constructor(shape: StreamShape) {
    this.shape = shape
    this.acknowledged = []
    this.failures = []
    this.#inFlight = []
    this.#identity = undefined
    this.#client = undefined
    this.#nextNumber = 0
    this.#isRunning = false
    this.#sent = []
  }

  get name(): string {
    return `${this.shape.topic.name}-${this.shape.partition}`
  }

  /** Offset after the last acknowledged record; 0 before the first. */
  get acknowledgedEnd(): number {
    const last = this.acknowledged.at(-1)
    return last === undefined ? 0 : last.baseOffset + last.count
  }

  /** Batches that were sent but have no response, in order. */
  get unacknowledged(): readonly NumberedBatch[] {
    return this.#inFlight
  }

  get unacknowledgedRecords(): number {
    return this.#inFlight.reduce((sum, { count }) => sum + count, 0)
  }

  /** Number of records sent so far, acknowledged or not. */
  get recordsNumbered(): number {
    return this.#nextNumber
  }

  /**
   * Continues on a new connection. An idempotent producer resends its unacknowledged batches and waits for the
   * responses.
   */
  async resume(client: PlainClient): Promise<void> {
    this.#client = client
    this.#sent = []
    if (!this.shape.isIdempotent) {
      this.#inFlight.length = 0
      return
    }
    this.#identity ??= await newIdentity(client)
    for (const batch of this.#inFlight) this.#send(client, batch)
    await Promise.all(this.#sent)
    if (this.#inFlight.length > 0)
      this.failures.push(`${this.name}: resent batches were not acknowledged`)
  }

  start(): void {
    this.#isRunning = true
    this.#pump()
  }

  /** Resolves once all responses have arrived or the connection is lost. */
  async stop(): Promise<void> {
    this.#isRunning = false
    await Promise.all(this.#sent)
  }

  #pump(): void {
    const client = this.#client
    const most = this.shape.isIdempotent ? IN_FLIGHT_IDEMPOTENT_MAX : IN_FLIGHT_MAX
    while (client !== undefined && this.#isRunning && this.#inFlight.length < most) {
      const firstNumber = this.#nextNumber
      const batch = { firstNumber, count: BATCH_RECORDS, timestamp: Date.now() }
      this.#nextNumber += batch.count
      this.#inFlight.push(batch)
      this.#send(client, batch)
    }
  }

  #send(client: PlainClient, batch: NumberedBatch): void {
    const { topic, partition, acks } = this.shape
    const bytes = numberedBatch(this.shape, batch, this.#identity)
    const sent = client.produce(topic, partition, acks, bytes).then(
      ({ errorCode, baseOffset }) => this.#onResponse(batch, errorCode, baseOffset),
      (error: unknown) => this.#onLost(error),
    )
    this.#sent.push(sent)
  }

  #onResponse(batch: NumberedBatch, errorCode: number, baseOffset: number): void {
    if (errorCode !== ErrorCode.NONE) {
      this.#isRunning = false
      this.failures.push(
        `${this.name}: record ${batch.firstNumber} failed with error code ${errorCode}`,
      )
      return
    }
    if (this.#inFlight.shift() !== batch) {
      this.failures.push(`${this.name}: record ${batch.firstNumber} was acknowledged out of order`)
    }
    this.acknowledged.push({ ...batch, baseOffset })
    const { restMs } = this.shape
    if (restMs === undefined) this.#pump()
    else if (this.#inFlight.length === 0) setTimeout(() => this.#pump(), restMs)
  }

  #onLost(error: unknown): void {
    this.#isRunning = false
    const isExpected = error instanceof ClientError && error.code === 'CLIENT_DISCONNECTED'
    if (!isExpected) this.failures.push(`${this.name}: ${String(error)}`)
  }
}

async function newIdentity(client: PlainClient): Promise<ProducerIdentity> {
  const request = initProducerIdRequest({
    transactionalId: null,
    producerId: -1,
    producerEpoch: -1,
  })
  const { errorCode, producerId, producerEpoch } = await client.send(initProducerIdApi, request)
  if (errorCode !== ErrorCode.NONE)
    throw new Error(`InitProducerId returned error code ${errorCode}`)
  return { producerId, producerEpoch }
}
