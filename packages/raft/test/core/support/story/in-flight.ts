import type { SendFailure } from '../../../../src/core/index.ts'

/** A message in flight on the simulated network. */
export interface Message {
  readonly from: string
  readonly to: string
  readonly api: string
  readonly arrive: () => void
  /** Reports a failure to the request's sender. */
  readonly fail: (failure: SendFailure) => void
}

/** The messages in flight, in send order. */
export class InFlight {
  #messages: readonly Message[]
  /** The network paths, as `n1>n2`, whose messages are held until a scenario command delivers them. */
  readonly held: Set<string>

  constructor() {
    this.#messages = []
    this.held = new Set()
  }

  add(message: Message): void {
    this.#messages = [...this.#messages, message]
  }

  /** Silently drops all messages sent by a replica. */
  drop(from: string): void {
    this.#messages = this.#messages.filter((message) => message.from !== from)
  }

  /** Removes and returns the first message whose network path the scenario is not holding back. */
  next(): Message | undefined {
    return this.#take(({ from, to }) => !this.held.has(`${from}>${to}`))
  }

  /** Removes and returns the first message in flight on a network path such as `n1>n2`, optionally only for one API. */
  on(path: string, api: string | undefined): Message {
    const found = this.#take(
      (message) =>
        `${message.from}>${message.to}` === path && (api === undefined || message.api === api),
    )
    if (found === undefined) throw new Error(`no message is in flight: ${path} ${api ?? ''}`)
    return found
  }

  #take(isWanted: (message: Message) => boolean): Message | undefined {
    const found = this.#messages.find(isWanted)
    this.#messages = this.#messages.filter((message) => message !== found)
    return found
  }
}
