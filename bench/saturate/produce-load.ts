import {
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  Reader,
  recordsOf,
} from '@samsa/protocol'
import { eventually } from '@samsa/test/eventually'
import { encodeFrame } from './frame.ts'
import { type KafkaSocket, openKafkaSocket } from './kafka-socket.ts'
import { LoadStats } from './load-stats.ts'
import type { LoadTarget } from './target.ts'

/** The newest Produce version that identifies topics by name. */
export const PRODUCE_VERSION = 12
const RESPONSE_BYTES_MAX = 1024 * 1024
const FILL_IN_FLIGHT = 4
const FILL_MS_MAX = 600_000

/** Requests that differ from each other. */
export interface ProduceFrames {
  readonly version: number
  next(): Buffer
}

/** Encodes one Produce request from pairs of partition and batch. */
export function produceFrame(
  topic: string,
  batches: Iterable<readonly [number, Uint8Array]>,
  acks: 1 | -1,
): Buffer {
  const partitionData = [...batches].map(([index, batch]) =>
    produceRequestTopicPartition({ index, records: recordsOf(batch) }),
  )
  const topicData = [produceRequestTopic({ name: topic, partitionData })]
  return encodeFrame(
    produceApi,
    PRODUCE_VERSION,
    produceRequest({ acks, timeoutMs: 30_000, topicData }),
  )
}

/** Encodes a Produce request with `acks=1` that has the same batch for each of the first `partitions` partitions. */
export function frameForPartitions(topic: string, partitions: number, batch: Uint8Array): Buffer {
  const batches = Array.from({ length: partitions }, () => batch)
  return produceFrame(topic, batches.entries(), 1)
}

/** Sends a Produce request `count` times, and resolves when all have succeeded. */
export async function sendRepeatedly(
  address: LoadTarget,
  frame: Buffer,
  count: number,
): Promise<void> {
  let failure: Error | undefined
  const load = new ProduceLoad(address, frame, 0, new LoadStats(), (error) => (failure ??= error))
  const isOver = (): true | undefined =>
    load.accepted === count || failure !== undefined || undefined
  load.startCounted(count, FILL_IN_FLIGHT)
  try {
    await eventually('the topic is filled', isOver, FILL_MS_MAX)
    if (failure !== undefined) throw failure
  } finally {
    load.destroy()
  }
}

/**
 * A load generator that keeps a fixed number of Produce requests in flight on one connection until it is
 * stopped. It fails if any partition in a response has an error.
 */
export class ProduceLoad {
  /** Number of successful responses, including the warm-up. */
  accepted: number
  readonly #frames: ProduceFrames
  readonly #payloadBytes: number
  readonly #tally: LoadStats
  readonly #socket: KafkaSocket
  readonly #sentAtMs: number[]
  readonly #onFailure: (error: Error) => void
  readonly #response: Buffer
  #filled: number
  #isStopping: boolean
  #sendsLeft: number
  #onDrained: (() => void) | undefined

  constructor(
    address: LoadTarget,
    frames: Buffer | ProduceFrames,
    payloadBytes: number,
    tally: LoadStats,
    onFailure: (error: Error) => void,
  ) {
    this.accepted = 0
    this.#frames = Buffer.isBuffer(frames)
      ? { version: PRODUCE_VERSION, next: () => frames }
      : frames
    this.#payloadBytes = payloadBytes
    this.#tally = tally
    this.#sentAtMs = []
    this.#onFailure = onFailure
    this.#response = Buffer.alloc(RESPONSE_BYTES_MAX)
    this.#filled = 0
    this.#isStopping = false
    this.#sendsLeft = Number.POSITIVE_INFINITY
    this.#onDrained = undefined
    this.#socket = openKafkaSocket(
      address,
      (bytes) => this.#onData(bytes),
      (reason) => this.#onEnd(reason),
    )
  }

  start(inFlight: number): void {
    for (let index = 0; index < inFlight; index++) this.#send()
  }

  /** Like `start`, but sends exactly `count` requests. */
  startCounted(count: number, inFlight: number): void {
    this.#sendsLeft = count
    this.start(Math.min(count, inFlight))
  }

  /** Sends a single request. Use it instead of `start()` when the caller controls the request rate. */
  sendOne(frame?: Buffer): void {
    this.#sendsLeft = 1
    this.#send(frame)
  }

  /** Stops sending. Resolves once all in-flight requests have completed and the connection is closed. */
  async stop(): Promise<void> {
    this.#isStopping = true
    if (this.#sentAtMs.length > 0) {
      await new Promise<void>((resolve) => (this.#onDrained = resolve))
    }
    this.#socket.destroy()
  }

  destroy(): void {
    this.#isStopping = true
    this.#sentAtMs.length = 0
    this.#socket.destroy()
  }

  #send(frame?: Buffer): void {
    if (this.#sendsLeft-- <= 0) return
    this.#sentAtMs.push(performance.now())
    this.#socket.write(frame ?? this.#frames.next())
  }

  #onData(bytes: Buffer): void {
    const response = this.#response
    bytes.copy(response, this.#filled)
    this.#filled += bytes.length
    let at = 0
    while (this.#filled - at >= 4 && this.#filled - at >= 4 + response.readInt32BE(at)) {
      const end = at + 4 + response.readInt32BE(at)
      this.#onResponse(response.subarray(at + 8, end))
      at = end
    }
    response.copyWithin(0, at, this.#filled)
    this.#filled -= at
  }

  #onResponse(body: Buffer): void {
    const reader = new Reader(body)
    reader.unknownTags()
    const { responses } = produceApi.response.decode(reader, this.#frames.version)
    for (const { name, partitionResponses, topicId } of responses) {
      for (const { index, errorCode } of partitionResponses) {
        if (errorCode !== 0) {
          return this.#onFailure(
            new Error(`Produce to ${name || topicId}-${index} failed with error code ${errorCode}`),
          )
        }
      }
    }
    this.accepted++
    this.#tally.add(this.#payloadBytes, performance.now() - this.#sentAtMs.shift()!)
    if (!this.#isStopping) this.#send()
    else if (this.#sentAtMs.length === 0) this.#onDrained?.()
  }

  #onEnd(reason: string): void {
    if (!this.#isStopping || this.#sentAtMs.length > 0) {
      this.#onFailure(new Error(`produce connection: ${reason}`))
    }
  }
}
