import { ErrorCode } from '@samsa/protocol'
import { ClientError } from '../errors.ts'
import type { InFlightBatch } from './produce-request.ts'
import type { ProducerBatch } from './producer-batch.ts'

/** A broker that fails closes one connection, and then refuses the next, which does not count. */
const DISCONNECTS_MAX = 3

/**
 * Finds the batches that exceed one broker's `socket.request.max.bytes`. The broker returns no error for such a
 * request, but closes the connection, and few clients may read that config. So a batch that is larger than any request
 * so far is sent alone, as a probe, and fails if the broker keeps closing the connection.
 */
export class RequestSizeProbe {
  /** The largest size of a request's batches that the broker is known or assumed to read. */
  acceptedBytes: number
  readonly #assumedBytes: number
  readonly #disconnects = new WeakMap<ProducerBatch, number>()
  #probe: ProducerBatch | undefined = undefined

  constructor(assumedBytes: number) {
    this.acceptedBytes = assumedBytes
    this.#assumedBytes = assumedBytes
  }

  /** While this is true, no other request may be sent to the broker. */
  get isInFlight(): boolean {
    return this.#probe !== undefined
  }

  begin(batch: ProducerBatch): void {
    this.#probe = batch
  }

  onResponse(sendings: readonly InFlightBatch[]): void {
    const bytes = sendings.reduce((sum, { batch }) => sum + batch.bytes.length, 0)
    this.acceptedBytes = Math.max(this.acceptedBytes, bytes)
    this.#probe = undefined
  }

  /** Returns the error for the batches of a request that got no response. */
  onLost(sendings: readonly InFlightBatch[], error: ClientError, isSent: boolean): ClientError {
    const probe = this.#probe
    this.#probe = undefined
    // The broker may restart with a lower limit.
    this.acceptedBytes = this.#assumedBytes
    if (probe === undefined) return error
    const isClosed = isSent && error.code === 'CLIENT_DISCONNECTED'
    const count = isClosed ? (this.#disconnects.get(probe) ?? 0) + 1 : 0
    this.#disconnects.set(probe, count)
    if (count < DISCONNECTS_MAX) return error
    const message = `Produce to ${sendings[0]!.queue.name}: the broker closed the connection ${count} times in a row when it was sent a batch of ${probe.bytes.length} bytes. That is probably more than its socket.request.max.bytes. Send smaller records, or raise that limit.`
    return new ClientError('CLIENT_REFUSED', message, ErrorCode.MESSAGE_TOO_LARGE, { cause: error })
  }
}
