import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { Address } from '@samsa/base'

/** Whoever is no node. */
export const CLIENTS = 0
const CLIENT_ID_AT = 14

/** How much later bytes from one end reach the other, in ms; infinite where they do not. Ends are node ids. */
export type Trouble = (from: number, to: number) => number

/** Nodes say who they are in the client id of their first request. */
function senderOf(frame: Buffer): number {
  if (frame.length < CLIENT_ID_AT) return CLIENTS
  const end = CLIENT_ID_AT + frame.readInt16BE(CLIENT_ID_AT - 2)
  const clientId = frame.toString('latin1', CLIENT_ID_AT, end)
  return Number(/^(?:broker|raft-client)-(\d+)/.exec(clientId)?.[1] ?? CLIENTS)
}

/** One direction of a connection. Like TCP it loses nothing: what a cut holds up arrives when that heals. */
class Direction {
  readonly #to: Socket
  readonly #delayMs: () => number
  /** Null ends the connection. */
  readonly #held: { readonly atMs: number; readonly bytes: Buffer | null }[]
  #timer: NodeJS.Timeout | undefined

  constructor(to: Socket, delayMs: () => number) {
    this.#to = to
    this.#delayMs = delayMs
    this.#held = []
  }

  take(bytes: Buffer | null): void {
    this.#held.push({ atMs: performance.now(), bytes })
    this.pass()
  }

  pass(): void {
    clearTimeout(this.#timer)
    for (let next = this.#held[0]; next !== undefined; next = this.#held[0]) {
      const waitMs = next.atMs + this.#delayMs() - performance.now()
      if (waitMs === Number.POSITIVE_INFINITY) return
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.pass(), waitMs)
        return
      }
      this.#held.shift()
      if (next.bytes === null) this.#to.destroySoon()
      else this.#to.write(next.bytes)
    }
  }
}

/** Proxies on loopback, at the addresses that nodes advertise: all that nodes hear passes through here. */
export class Links {
  readonly #directions: Set<Direction> = new Set()
  #trouble: Trouble = () => 0

  /** In place of the trouble before. */
  set(trouble: Trouble = () => 0): void {
    this.#trouble = trouble
    for (const direction of this.#directions) direction.pass()
  }

  /** Close it when the node ends, so that others are refused as its own port would. */
  async open(id: number, advertised: Address, listener: Address): Promise<Server> {
    const server = createServer({ noDelay: true }, (socket) => this.#join(socket, id, listener))
    await once(server.listen(advertised.port, advertised.host), 'listening')
    return server
  }

  #join(near: Socket, id: number, listener: Address): void {
    const far = connect({ ...listener, noDelay: true })
    let sender = CLIENTS
    near.once('data', (frame: Buffer) => (sender = senderOf(frame)))
    const carry = (from: Socket, to: Socket, delayMs: () => number): void => {
      const direction = new Direction(to, delayMs)
      this.#directions.add(direction)
      from.on('data', (bytes: Buffer) => direction.take(bytes))
      from.on('error', () => undefined).on('close', () => direction.take(null))
      to.on('close', () => this.#directions.delete(direction))
    }
    carry(near, far, () => (sender === id ? 0 : this.#trouble(sender, id)))
    carry(far, near, () => (sender === id ? 0 : this.#trouble(id, sender)))
  }
}
