import type { MessagePort, Worker } from 'node:worker_threads'
import { messageOf } from '@samsa/base'
import { DataError } from '../api/index.ts'

type Port = MessagePort | Worker

type Message<Call> =
  | { readonly kind: 'call'; readonly callId: number | undefined; readonly call: Call }
  | { readonly kind: 'result'; readonly callId: number; readonly value: unknown }
  | {
      readonly kind: 'error'
      readonly callId: number
      readonly message: string
      readonly isDataError: boolean
    }

/** Calls in both directions between two threads. Calls arrive in the order in which they were made. */
export class Channel<Outgoing, Incoming> {
  readonly #port: Port
  readonly #handle: (call: Incoming) => unknown
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #nextCallId = 0
  #failure: Error | undefined

  constructor(port: Port, handle: (call: Incoming) => unknown) {
    this.#port = port
    this.#handle = handle
    port.on('message', (message: Message<Incoming>) => this.#receive(message))
  }

  /** Sends a call to the other thread without waiting for a result. */
  notify(call: Outgoing): void {
    this.#post({ kind: 'call', callId: undefined, call })
  }

  async call<Result>(call: Outgoing): Promise<Result> {
    if (this.#failure !== undefined) throw this.#failure
    const callId = this.#nextCallId++
    this.#post({ kind: 'call', callId, call })
    const result = Promise.withResolvers<unknown>()
    this.#pending.set(callId, result)
    return (await result.promise) as Result
  }

  /** Rejects all pending and later calls to the other thread, and ignores messages that still arrive from it. */
  close(failure: Error): void {
    this.#failure = failure
    for (const { reject } of this.#pending.values()) reject(failure)
    this.#pending.clear()
  }

  #post(message: Message<Outgoing>): void {
    if (this.#failure === undefined) this.#port.postMessage(message)
  }

  #receive(message: Message<Incoming>): void {
    if (this.#failure !== undefined) return
    if (message.kind === 'call') {
      if (message.callId === undefined) this.#handle(message.call)
      else void this.#respond(message.callId, message.call)
      return
    }
    const pending = this.#pending.get(message.callId)
    this.#pending.delete(message.callId)
    if (message.kind === 'result') pending?.resolve(message.value)
    else pending?.reject(new (message.isDataError ? DataError : Error)(message.message))
  }

  async #respond(callId: number, call: Incoming): Promise<void> {
    try {
      this.#post({ kind: 'result', callId, value: await this.#handle(call) })
    } catch (error) {
      const isDataError = error instanceof DataError
      this.#post({ kind: 'error', callId, message: messageOf(error), isDataError })
    }
  }
}
