import net from 'node:net'

import { totalLength } from '../copy-bytes.ts'
import { assert } from '../errors.ts'
import type { FileDescriptor } from './disk.ts'
import type { FileSending } from './node-file-sending.ts'
import { type Address, addressText, NetError, type Socket, type SocketHandlers } from './net.ts'
import { netError } from './node-errors.ts'
import type { HostResolver } from './node-listener.ts'
import { queueMicrotask } from '../microtask.ts'

export const LARGE_WRITE_BYTES = 32_768

type WriteDone = (error: NetError | null) => void

/**
 * The socket read buffer. On POSIX, reading and delivering the bytes are one step, so all sockets of an event loop
 * share one buffer. Windows fills buffers asynchronously, so each socket needs its own.
 */
export class ReadBuffer {
  readonly #sizeBytes: number
  readonly #shared: Uint8Array | undefined

  constructor(sizeBytes: number) {
    this.#sizeBytes = sizeBytes
    this.#shared = process.platform === 'win32' ? undefined : new Uint8Array(sizeBytes)
  }

  forSocket(): Uint8Array {
    return this.#shared ?? new Uint8Array(this.#sizeBytes)
  }
}

/** The internal write methods of `net.Socket`, which `Writable` normally calls. */
interface StreamSink {
  _write(bytes: Uint8Array, encoding: string, done: (error?: Error | null) => void): void
  _writev(
    pieces: { chunk: Uint8Array; encoding: string }[] & { allBuffers?: boolean },
    done: (error?: Error | null) => void,
  ): void
}

/** The addresses of a connection. `local` is absent for an outgoing one, which is not established yet. */
interface Ends {
  readonly local?: Address
  readonly remote: Address
}

/** A write queued until the connection is established. */
interface EarlyWrite {
  readonly pieces: readonly Uint8Array[]
  readonly sizeBytes: number
  readonly done: WriteDone
}

/** A finished write whose callback has not been called yet. */
interface FinishedWrite {
  readonly sizeBytes: number
  readonly done: WriteDone
  readonly error: NetError | null
}

/**
 * A plaintext TCP connection. Writes bypass Node's `Writable`, whose queue holds back a second write until the
 * first completes and costs more than the write itself. Writes that the kernel accepts immediately are reported
 * together in the next microtask.
 *
 * | state | allowed | ends with |
 * | --- | --- | --- |
 * | connecting | queue writes | connect, error, destroy |
 * | open | read, write | end and FIN, error, destroy |
 * | destroyed | nothing; writes fail with NET_CLOSED | the kernel releasing all write buffers |
 * | closed | – | – |
 */
export class NodeSocket implements Socket {
  readonly #socket: net.Socket
  readonly #hasReadHook: boolean
  readonly #sink: StreamSink
  readonly #files: FileSending
  #hasSentFiles = false
  #isUnsentLimited = false
  readonly #description: string
  readonly #handle: object | undefined
  #local: Address
  #remote: Address
  #handlers: SocketHandlers | undefined
  #unsentBytes = 0
  #early: EarlyWrite[] | undefined
  #isDestroyed = false
  #failure: NetError | null = null
  #isEnding = false
  /** Finished writes whose callbacks have not run yet. While this is not empty, a microtask to run them is queued. */
  #finished: FinishedWrite[] = []
  readonly #reportFinished = (): void => this.#report()

  /**
   * If `hasReadHook` is set, the socket delivers data through its `onread` callback instead of the stream's `data`
   * event.
   */
  constructor(
    socket: net.Socket,
    hasReadHook: boolean,
    files: FileSending,
    { local, remote }: Ends,
  ) {
    this.#socket = socket
    this.#files = files
    this.#hasReadHook = hasReadHook
    this.#handle = handleOf(socket)
    this.#sink = socket as unknown as StreamSink
    this.#local = local ?? addressOf(socket.localAddress, socket.localPort)
    this.#remote = remote
    this.#description = `connection ${local === undefined ? 'to' : 'from'} ${addressText(remote)}`
    this.#early = local === undefined ? [] : undefined
    this.#listen()
  }

  get local(): Address {
    return this.#local
  }

  get remote(): Address {
    return this.#remote
  }

  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** The underlying Node socket, for wrapping in TLS. */
  get stream(): net.Socket {
    return this.#socket
  }

  /** Calls `callback` once the socket's file descriptor is closed. */
  whenClosed(callback: () => void): void {
    this.#socket.on('close', callback)
  }

  /** Stops this socket from keeping the process alive. */
  unref(): void {
    this.#socket.unref()
  }

  start(handlers: SocketHandlers): void {
    assert(this.#handlers === undefined, 'the socket is already started')
    this.#handlers = handlers
    if (!this.#hasReadHook)
      this.#socket.on('data', (bytes: Buffer) => this.onRead(plainBytes(bytes)))
    if (!this.#socket.connecting) this.#socket.resume()
  }

  write(pieces: readonly Uint8Array[], done: WriteDone): void {
    const sizeBytes = totalLength(pieces)
    this.#unsentBytes += sizeBytes
    if (this.#isDestroyed || this.#isEnding) this.#finish(sizeBytes, done, this.#closedError())
    else if (this.#early === undefined) this.#writeToHandle(pieces, sizeBytes, done)
    else this.#early.push({ pieces, sizeBytes, done })
  }

  sendFile(file: FileDescriptor, position: number, sizeBytes: number): number {
    // Send nothing while writes are queued or the socket is still connecting, because the file's bytes would
    // overtake those writes.
    if (this.#isDestroyed || this.#isEnding || this.#unsentBytes > 0 || this.#early !== undefined) {
      return 0
    }
    if (!this.#hasSentFiles) {
      this.#hasSentFiles = true
      this.#files.begin(this.#socket)
      this.limitUnsent()
    }
    return this.#files.send(this.#socket, file, position, sizeBytes)
  }

  get limits(): FileSending['limits'] {
    return this.#files.limits
  }

  limitUnsent(): void {
    if (this.#isUnsentLimited) return
    this.#isUnsentLimited = true
    this.#files.limitUnsent(this.#socket)
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    if (this.#isEnding) return
    this.#isEnding = true
    if (this.#early === undefined) this.#socket.end()
  }

  destroy(): void {
    if (this.#isDestroyed) return
    this.#isDestroyed = true
    this.#socket.destroy()
  }

  /**
   * Passes received bytes to the data handler. They are in the shared read buffer, so the next read overwrites
   * them.
   */
  onRead(bytes: Uint8Array): void {
    if (this.#isDestroyed) return
    this.#handlers?.onData(bytes)
  }

  /** See `SocketHandlers.nextBuffer`. Windows could still fill that memory after `destroy`. */
  nextBuffer(): Uint8Array | undefined {
    return process.platform === 'win32' ? undefined : this.#handlers?.nextBuffer?.()
  }

  #listen(): void {
    const socket = this.#socket
    socket.on('connect', () => this.#onConnect())
    socket.on('end', () => {
      if (!this.#isDestroyed) this.#handlers?.onEnd()
    })
    socket.on('error', (error) => {
      if (!this.#isDestroyed) this.#failure ??= netError(error, this.#description)
    })
    socket.on('close', () => this.#onClose())
  }

  #onConnect(): void {
    const early = this.#early ?? []
    this.#early = undefined
    this.#local = addressOf(this.#socket.localAddress, this.#socket.localPort)
    if (!this.#isDestroyed) this.#handlers?.onConnect?.()
    for (const { pieces, sizeBytes, done } of early) this.#writeToHandle(pieces, sizeBytes, done)
    if (this.#isEnding) this.#socket.end()
  }

  #onClose(): void {
    this.#isDestroyed = true
    const early = this.#early ?? []
    this.#early = undefined
    for (const { sizeBytes, done } of early) this.#finish(sizeBytes, done, this.#closedError())
    this.#report()
    this.#handlers?.onClose(this.#failure)
    // Drop these references, because Node's socket survives minor garbage collections and would keep them alive.
    this.#handlers = undefined
    this.#failure = null
    if (this.#handle !== undefined) forgetOwner(this.#handle)
  }

  #writeToHandle(pieces: readonly Uint8Array[], sizeBytes: number, done: WriteDone): void {
    if (this.#isDestroyed || sizeBytes === 0) {
      this.#finish(sizeBytes, done, this.#isDestroyed ? this.#closedError() : null)
      return
    }
    if (sizeBytes >= LARGE_WRITE_BYTES) this.limitUnsent()
    const onWritten = (error?: Error | null): void =>
      this.#onWritten(sizeBytes, done, error ?? null)
    const first = pieces[0]
    if (pieces.length === 1 && first !== undefined) {
      this.#sink._write(first, 'buffer', onWritten)
    } else {
      this.#sink._writev(chunksOf(pieces), onWritten)
    }
  }

  #onWritten(sizeBytes: number, done: WriteDone, error: Error | null): void {
    if (error === null || this.#isDestroyed) {
      // Node may report a write dropped by `destroy` as successful, so always fail it with NET_CLOSED.
      this.#finish(sizeBytes, done, this.#isDestroyed ? this.#closedError() : null)
      return
    }
    const failure = netError(error, this.#description)
    this.#failure ??= failure
    this.#finish(sizeBytes, done, failure)
    this.#socket.destroy()
  }

  #finish(sizeBytes: number, done: WriteDone, error: NetError | null): void {
    if (this.#finished.length === 0) queueMicrotask(this.#reportFinished)
    this.#finished.push({ sizeBytes, done, error })
  }

  #report(): void {
    const finished = this.#finished
    if (finished.length === 0) return
    this.#finished = []
    for (const { sizeBytes, done, error } of finished) {
      this.#unsentBytes -= sizeBytes
      done(error)
    }
  }

  #closedError(): NetError {
    return new NetError('NET_CLOSED', `${this.#description} is closed`)
  }
}

function handleOf(socket: net.Socket): object | undefined {
  return (socket as unknown as { _handle?: object | null })._handle ?? undefined
}

/**
 * Removes Node's reference from a closed handle to its socket. The handle survives until the next full garbage
 * collection and would retain the whole connection; at a thousand short connections a second, that causes 20 ms
 * pauses.
 */
function forgetOwner(handle: object): void {
  for (const symbol of Object.getOwnPropertySymbols(handle)) {
    if (symbol.description === 'owner_symbol') Reflect.set(handle, symbol, null)
  }
}

/** Wraps a socket from Node's `connection` event, which reads through its stream. */
export function wrapStream(socket: net.Socket, files: FileSending): NodeSocket {
  const local = addressOf(socket.localAddress, socket.localPort)
  const remote = addressOf(socket.remoteAddress, socket.remotePort)
  return new NodeSocket(socket, false, files, { local, remote })
}

export function connectSocket(
  to: Address,
  buffer: ReadBuffer | undefined,
  files: FileSending,
  lookUp: HostResolver,
): NodeSocket {
  const base = connectOptions(to, lookUp)
  if (buffer === undefined) return new NodeSocket(startConnect(base), false, files, { remote: to })
  const bytes = buffer.forSocket()
  // Node asks for the first buffer while it creates the socket.
  let wrapped: NodeSocket | undefined = undefined
  const socket = startConnect({
    ...base,
    onread: {
      buffer: () => wrapped?.nextBuffer() ?? bytes,
      callback(count, into) {
        wrapped!.onRead(into.subarray(0, count))
        return true
      },
    },
  })
  wrapped = new NodeSocket(socket, true, files, { remote: to })
  return wrapped
}

/** Socket options for all outgoing connections. */
export function connectOptions(to: Address, lookUp: HostResolver): net.TcpNetConnectOpts {
  return {
    ...to,
    noDelay: true,
    keepAlive: true,
    allowHalfOpen: true,
    // Try every address of the host name, because the server may listen on only one.
    autoSelectFamily: true,
    lookup: lookupOf(lookUp),
  }
}

/** Adapts a `HostResolver` to the callback form of Node's `lookup` option. */
function lookupOf(lookUp: HostResolver): net.LookupFunction {
  return (host, { all }, callback) => {
    lookUp(host).then(
      (addresses) => {
        const found = addresses.map((address) => ({ address, family: net.isIP(address) }))
        const [first] = found
        if (all === true) callback(null, found)
        else callback(null, first?.address ?? '', first?.family)
      },
      (error: unknown) => callback(error as NodeJS.ErrnoException, []),
    )
  }
}

/** Addresses can come from other nodes or clients, so report an invalid one asynchronously, like an unreachable one. */
function startConnect(options: net.NetConnectOpts): net.Socket {
  try {
    return net.connect(options)
  } catch (error) {
    return new net.Socket().destroy(error as Error)
  }
}

/** Converts a `Buffer` to a plain `Uint8Array`. Handlers rely on `slice` copying, which `Buffer.slice` does not do. */
function plainBytes(bytes: Buffer): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

function chunksOf(
  pieces: readonly Uint8Array[],
): { chunk: Uint8Array; encoding: string }[] & { allBuffers?: boolean } {
  const chunks: { chunk: Uint8Array; encoding: string }[] & { allBuffers?: boolean } = []
  for (const piece of pieces) chunks.push({ chunk: piece, encoding: 'buffer' })
  chunks.allBuffers = true
  return chunks
}

/**
 * Builds an `Address`. A dual-stack listener reports IPv4 peers as `::ffff:1.2.3.4`, but logs and quotas use
 * `1.2.3.4`.
 */
export function addressOf(host: string | undefined, port: number | undefined): Address {
  return { host: (host ?? '').replace(/^::ffff:(?=\d+\.)/, ''), port: port ?? 0 }
}
