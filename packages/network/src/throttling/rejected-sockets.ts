import type { Clock, Socket, Timer } from '@samsa/base'

/** Each takes a file descriptor; further ones are closed at once. */
const SOCKETS_MAX = 256

/** Connections over their address's rate. They stay unread for a while, so that clients dial less often (KIP-612). */
export class RejectedSockets {
  readonly #clock: Clock
  readonly #timers: Map<Socket, Timer>

  constructor(clock: Clock) {
    this.#clock = clock
    this.#timers = new Map()
  }

  closeAfter(socket: Socket, delayMs: number): void {
    if (this.#timers.size >= SOCKETS_MAX) return socket.destroy()
    const timer = this.#clock.setTimer(delayMs, () => this.#close(socket))
    this.#timers.set(socket, timer)
  }

  closeAll(): void {
    for (const socket of this.#timers.keys()) this.#close(socket)
  }

  #close(socket: Socket): void {
    this.#timers.get(socket)?.cancel()
    this.#timers.delete(socket)
    socket.destroy()
  }
}
