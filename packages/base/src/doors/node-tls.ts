import net from 'node:net'
import type { Duplex } from 'node:stream'
import type { ConnectionOptions, SecureContext, TLSSocket } from 'node:tls'

import { assert } from '../errors.ts'
import { NetError } from './net.ts'
import type { Address, HandshakeHandlers, Socket, TlsHandshake, TlsServing } from './net.ts'
import { AcceptedSocket } from './node-accepted-socket.ts'
import type { HostResolver } from './node-listener.ts'
import { connectOptions, NodeSocket } from './node-socket.ts'
import { buildSecureContext, tlsClientOptions } from './node-tls-context.ts'
import { tlsReason } from './node-tls-errors.ts'
import { ignoreStaleVerifyErrors, onTlsError } from './node-tls-handle.ts'
import { NodeTlsHandshake } from './node-tls-handshake.ts'
import { applyServerRules, checkClient } from './node-tls-peer.ts'
import { NodeTlsSocket, type TlsBuffers } from './node-tls-socket.ts'
import { SharedSlices } from './slice-queue.ts'
import type { TlsSettings } from './tls.ts'

/** Maximum plaintext size of a TLS record. */
const RECORD_BYTES = 16_384

/** TLS using Node's OpenSSL. Creating an instance loads `node:tls`. */
export class NodeTls implements TlsServing {
  readonly #module = process.getBuiltinModule('node:tls')
  readonly #contexts = new WeakMap<TlsSettings, SecureContext>()
  readonly #buffers: TlsBuffers = {
    record: new Uint8Array(RECORD_BYTES),
    slices: new SharedSlices(),
  }

  accept(socket: Socket, settings: TlsSettings, handlers: HandshakeHandlers): TlsHandshake {
    assert(
      socket instanceof AcceptedSocket || socket instanceof NodeSocket,
      'NodeTls can only wrap a socket that NodeNet has accepted',
    )
    const secured = this.#serverOver(socket.stream, settings)
    const open = (): Socket => new NodeTlsSocket(secured, this.#buffers, socket.remote, socket)
    return new NodeTlsHandshake(secured, settings, open, handlers)
  }

  connect(to: Address, settings: TlsSettings, lookUp: HostResolver, holdsProcess: boolean): Socket {
    let socket: TLSSocket
    try {
      // TLS server name indication (SNI) allows host names only, not IP addresses (RFC 6066, section 3).
      const host = settings.serverName ?? to.host
      const name = net.isIP(host) === 0 && { servername: host.replace(/\.$/, '') }
      socket = this.#client(settings, { ...connectOptions(to, lookUp), ...name })
    } catch (error) {
      socket = new net.Socket().destroy(error as Error) as TLSSocket
    }
    if (!holdsProcess) socket.unref()
    return new NodeTlsSocket(socket, this.#buffers, to)
  }

  async check(settings: TlsSettings, client?: TlsSettings): Promise<void> {
    try {
      this.#contextOf(settings)
      if (client !== undefined) await this.#shakeHands(settings, client)
    } catch (error) {
      throw new NetError('NET_TLS', tlsReason(error as Error), { cause: error })
    }
  }

  async #shakeHands(ofServer: TlsSettings, ofClient: TlsSettings): Promise<void> {
    const [near, far] = process.getBuiltinModule('node:stream').duplexPair()
    const client = this.#client({ ...ofClient, checksHostName: false }, { socket: near })
    const server = this.#serverOver(far, ofServer)
    const secured = (socket: TLSSocket, event: string): Promise<void> =>
      new Promise((resolve, reject) => onTlsError(socket.once(event, resolve), reject))
    try {
      await Promise.all([secured(client, 'secureConnect'), secured(server, 'secure')])
      const { error } = checkClient(server, ofServer)
      if (error) throw error
    } finally {
      client.destroy()
      server.destroy()
    }
  }

  #serverOver(stream: Duplex, settings: TlsSettings): TLSSocket {
    const socket = new this.#module.TLSSocket(stream, {
      isServer: true,
      secureContext: this.#contextOf(settings),
      requestCert: settings.clientAuth !== 'none',
      rejectUnauthorized: settings.clientAuth === 'required',
    })
    if (settings.clientAuth !== 'none') ignoreStaleVerifyErrors(socket)
    return socket
  }

  #client(settings: TlsSettings, options: ConnectionOptions): TLSSocket {
    const socket = this.#module.connect({
      ...options,
      ...tlsClientOptions(settings, this.#contextOf(settings)),
    })
    applyServerRules(socket, settings)
    return socket
  }

  #contextOf(settings: TlsSettings): SecureContext {
    const context = this.#contexts.get(settings) ?? buildSecureContext(settings)
    this.#contexts.set(settings, context)
    return context
  }
}
