import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { Address } from '@samsa/base'

/** The pseudo node ID for traffic that comes from clients. */
export const CLIENTS = 0
const CLIENT_ID_AT = 14

/** Returns the delay in ms between two node IDs, or infinity if the link is blocked. */
export type LinkDelay = (from: number, to: number) => number

/** Identifies the sending node by the client ID in its first request. */
function senderOf(frame: Buffer): number {
  if (frame.length < CLIENT_ID_AT) return CLIENTS
  const end = CLIENT_ID_AT + frame.readInt16BE(CLIENT_ID_AT - 2)
  const clientId = frame.toString('latin1', CLIENT_ID_AT, end)
  return Number(/^(?:broker|raft-client)-(\d+)/.exec(clientId)?.[1] ?? CLIENTS)
}

/**
 * One direction of a connection. Like TCP it loses nothing: bytes held during a network partition arrive when it
 * heals.
 */
class Direction {
  readonly #to: Socket
  readonly #delayMs: () => number
  /** Data waiting for delivery. An entry whose `bytes` is null closes the connection. */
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

/** Loopback proxies at the nodes' advertised addresses. All traffic to the nodes passes through them. */
export class Links {
  readonly #directions: Set<Direction> = new Set()
  #delay: LinkDelay = () => 0

  /**
   * Sets the network delays between nodes, replacing the current ones. Without an argument, removes all delays and
   * blocked links.
   */
  set(delay: LinkDelay = () => 0): void {
    this.#delay = delay
    for (const direction of this.#directions) direction.pass()
  }

  /**
   * Opens a proxy. Close it when the node exits, so that connections are refused as they would be on the node's own
   * port.
   */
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
    carry(near, far, () => (sender === id ? 0 : this.#delay(sender, id)))
    carry(far, near, () => (sender === id ? 0 : this.#delay(id, sender)))
  }
}
