import { assert, type Completion, type Lease, type Piece } from '@samsa/base'
import type { RequestMetrics } from '../metrics/request-metrics.ts'
import { RequestTimes } from '../metrics/request-times.ts'
import type { Connection } from '../connection/connection.ts'
import type { ResponseSlot } from '../connection/response-order.ts'
import type { RequestContext } from './context.ts'
import type { ServedApi } from './handler-table.ts'

/**
 * A request between admission and the last byte of its answer. A frame that the request refers to is
 * held until both its effect and its response have settled, whichever is later; any other goes back once
 * it is read, so that a thousand requests that wait hold no memory of their connections'.
 */
export class ActiveRequest<Services> {
  readonly served: ServedApi<Services>
  readonly context: RequestContext<Services>
  /** Undefined where nobody wants to know. */
  readonly times: RequestTimes | undefined
  readonly connection: Connection
  readonly #slot: ResponseSlot
  /** Undefined once it was given back. */
  #frame: Lease | undefined
  #effectIsPending: boolean
  #isAnswered: boolean

  constructor(
    connection: Connection,
    slot: ResponseSlot,
    served: ServedApi<Services>,
    context: RequestContext<Services>,
    frame: Lease,
    metrics: RequestMetrics | undefined,
  ) {
    this.served = served
    this.context = context
    this.times =
      metrics &&
      new RequestTimes(
        metrics,
        served.handler.api,
        context.version,
        connection.arrivedMs,
        connection.wasHeld,
      )
    this.connection = connection
    this.#slot = slot
    this.#frame = frame
    this.#effectIsPending = false
    this.#isAnswered = false
  }

  /** Header and body, until they are given back. */
  get frameBytes(): Uint8Array {
    const frame = this.#frame
    assert(frame !== undefined, 'a frame is looked at before it is given back')
    return frame.bytes
  }

  /** Nobody looks at its bytes any more. */
  releaseFrame(): void {
    const frame = this.#frame
    this.#frame = undefined
    frame?.release()
  }

  effectBegins(): void {
    this.#effectIsPending = true
    this.connection.effectBegins(this.context.apiKey, this.served.order)
  }

  /** Its answer is not known yet, though it may have taken effect. */
  answerLater(): void {
    if (!this.#effectIsPending && !this.#isAnswered) this.times?.waits()
  }

  effectSettled(): void {
    this.#effectIsPending = false
    if (this.#isAnswered) this.releaseFrame()
    else this.times?.waits()
    this.connection.effectSettled()
  }

  /** The connection is not read before these have settled, however they do. */
  holdReading(readAfter: readonly Completion<void>[]): void {
    const { connection } = this
    const release = (): void => connection.releaseReading()
    for (const settled of readAfter) {
      connection.holdReading()
      settled.whenSettled(release, release)
    }
  }

  respond(pieces: readonly Piece[], sizeBytes: number): void {
    if (!this.#answered()) return
    const { context } = this
    this.times?.answered()
    this.connection.respond(this.#slot, context.apiKey, this.served.order, pieces, sizeBytes, () =>
      this.#sent(),
    )
  }

  #sent(): void {
    this.context.sent()
    const { connection } = this
    // Where it has ended first nothing was sent.
    if (connection.isOpen) this.times?.sent(this.#slot.sentFromMs, connection.lastActiveMs)
  }

  skip(): void {
    if (!this.#answered()) return
    this.context.sent()
    this.times?.skipped()
    this.connection.skip(this.#slot, this.context.apiKey, this.served.order)
  }

  close(reason: string): void {
    if (this.#answered()) this.context.sent()
    this.connection.closeInOrder(reason, this.#slot)
  }

  /** False when it was answered before (an effect that failed after the answer). */
  #answered(): boolean {
    if (this.#isAnswered) return false
    this.#isAnswered = true
    const { charge } = this.context
    if (charge !== undefined) this.times?.throttled(charge.throttleMs)
    if (!this.#effectIsPending) this.releaseFrame()
    return true
  }
}
