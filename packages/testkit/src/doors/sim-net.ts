import { assert } from '@samsa/base'
import type { Address, Listener, ListenOptions, Net, NetThreads } from '@samsa/base'
import type { Socket, TlsSettings } from '@samsa/base'

import { Phase } from './event-queue.ts'
import type { SimNetwork } from './sim-network.ts'
import type { SimProcess } from './sim-process.ts'
import { checksumOfText } from './trace.ts'

/** The TCP interface of one simulated process. */
export class SimNet implements Net {
  readonly #process: SimProcess
  readonly #network: SimNetwork
  /** The read buffer of all its sockets. */
  readonly scratch: Uint8Array
  readonly threads: () => NetThreads | undefined

  constructor(process: SimProcess, network: SimNetwork, threads: SimNet['threads']) {
    this.#process = process
    this.#network = network
    this.scratch = new Uint8Array(process.simulation.settings.deliveryBytesMax)
    this.threads = threads
  }

  hostName(): string {
    return this.#process.host.name
  }

  listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener> {
    const { simulation } = this.#process
    this.#process.record('net.listen', options.port)
    return new Promise((resolve, reject) => {
      simulation.schedule(0, Phase.io, this.#process, () => {
        try {
          const { scratch } = this
          const listener = this.#network.listen(this.#process, options, {
            scratch,
            onConnection,
          })
          resolve({
            address: listener.address,
            close: async () => this.#network.stopListening(listener),
          })
        } catch (error) {
          reject(error as Error)
        }
      })
    })
  }

  connect(to: Address, tls?: TlsSettings): Socket {
    assert(tls === undefined, 'the simulated network has no TLS: test it over real sockets')
    this.#process.record('net.connect', checksumOfText(`${to.host}:${to.port}`))
    return this.#network.connect(this.#process, to, this.scratch)
  }
}
