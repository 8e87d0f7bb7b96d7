import type { Writable } from 'node:stream'
import { messageOf } from '@samsa/base'
import { TestingError } from '../testing-error.ts'
import type { ControlledCluster } from './controlled-cluster.ts'
import type { Request, RequestId } from './requests.ts'

/** Further requests wait until one of the calls has ended. */
const CALL_COUNT_MAX = 256

type Outcome = { readonly result: unknown } | { readonly error: unknown }

/** Runs requests concurrently, and writes one response for each. */
export class ControlServer {
  readonly #cluster: ControlledCluster
  readonly #output: Writable
  readonly #calls = new Set<{ readonly id: RequestId }>()
  #resume: (() => void) | undefined
  #isClosed = false

  constructor(cluster: ControlledCluster, output: Writable) {
    this.#cluster = cluster
    this.#output = output
    output.on('drain', () => this.#resume?.())
  }

  /** Takes no request while the caller has not read the earlier responses, so that they do not pile up. */
  async serve(requests: AsyncIterable<Request>): Promise<void> {
    for await (const request of requests) {
      while (this.#output.writableNeedDrain || this.#calls.size >= CALL_COUNT_MAX)
        await new Promise<void>((resolve) => (this.#resume = resolve))
      if (this.#isClosed) return
      if ('error' in request) this.#respond(request.id, request)
      else void this.#call(request.id, request.method, request.params)
    }
  }

  /** Fails the calls in flight, and takes no further requests. */
  close(reason: string): void {
    this.#isClosed = true
    const message = `samsa test-cluster ended during the call, because ${reason}.`
    const error = new TestingError('TESTING_STOPPED', message)
    for (const { id } of this.#calls) this.#respond(id, { error })
    this.#calls.clear()
  }

  async #call(id: RequestId, method: string, params: object): Promise<void> {
    const call = { id }
    this.#calls.add(call)
    const outcome = await this.#cluster.call(method, params).then(
      (result): Outcome => ({ result }),
      (error: unknown): Outcome => ({ error }),
    )
    if (this.#calls.delete(call)) this.#respond(id, outcome)
    this.#resume?.()
  }

  #respond(id: RequestId, outcome: Outcome): void {
    this.#output.write(formatResponse(id, outcome))
  }
}

function formatResponse(id: RequestId, outcome: Outcome): string {
  if ('error' in outcome) return `${JSON.stringify({ id, error: describeError(outcome.error) })}\n`
  try {
    return `${JSON.stringify({ id, result: outcome.result ?? null })}\n`
  } catch (error) {
    if (!(error instanceof RangeError)) return formatResponse(id, { error })
    const message =
      'The response is too large for one line. Read one partition at a time, or use a Kafka client.'
    return formatResponse(id, { error: new TypeError(message) })
  }
}

function describeError(error: unknown): { readonly code: string; readonly message: string } {
  const { code, stack } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  const message = messageOf(error)
  if (error instanceof TypeError) return { code: 'TESTING_INVALID_REQUEST', message }
  // An error without a code is a bug, and its report needs the stack.
  return typeof code === 'string'
    ? { code, message }
    : { code: 'ASSERTION', message: stack ?? message }
}
