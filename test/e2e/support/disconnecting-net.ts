import type { Address, Listener, Net, Socket, TlsSettings } from '@samsa/base'

/** A real network whose connections a test can drop without warning, as a failing router would. */
export class DisconnectingNet implements Net {
  readonly #net: Net
  readonly #sockets: Set<Socket>
  /** Number of connections opened so far. */
  connects: number

  constructor(net: Net) {
    this.#net = net
    this.#sockets = new Set()
    this.connects = 0
  }

  listen(): Promise<Listener> {
    return Promise.reject(new Error('clients do not listen'))
  }

  connect(to: Address, tls?: TlsSettings): Socket {
    const socket = this.#net.connect(to, tls)
    this.#sockets.add(socket)
    this.connects++
    return socket
  }

  disconnectAll(): void {
    for (const socket of this.#sockets) socket.destroy()
    this.#sockets.clear()
  }
}
