import type { Frame, Listener, ListenOptions, NetError, Socket } from '@samsa/base'

import type { DoorWorld } from './conformance.ts'

/** Wraps a socket so that its events can be awaited. */
export class SocketProbe {
  readonly socket: Socket
  readonly connected: Promise<void>
  readonly ended: Promise<void>
  readonly closed: Promise<NetError | null>
  receivedBytes = 0
  /** Names of the socket's event handlers that were called, in order. Consecutive `data` calls appear once. */
  readonly calls: string[] = []
  /**
   * True while the test is calling a socket method. Used to detect a socket that calls its event handlers
   * synchronously.
   */
  isInsideMethod = false
  wasCalledInside = false
  /** Decides whether to take an assembled frame. By default, every frame is taken and never released. */
  takesFrame: (frame: Frame) => boolean
  /** The assembled frames that were taken. They also count as received bytes, with their size prefixes. */
  readonly frames: Frame[] = []
  /** Resolves when the socket first reports a partly received frame. */
  readonly partlyReceived: Promise<void>
  readonly #chunks: Uint8Array[] = []
  readonly #waiting: { readonly bytes: number; readonly resolve: () => void }[] = []

  constructor(socket: Socket) {
    this.socket = socket
    this.takesFrame = () => true
    const connected = Promise.withResolvers<void>()
    const ended = Promise.withResolvers<void>()
    const closed = Promise.withResolvers<NetError | null>()
    const partlyReceived = Promise.withResolvers<void>()
    this.partlyReceived = partlyReceived.promise
    this.connected = connected.promise
    this.ended = ended.promise
    this.closed = closed.promise
    socket.start({
      onConnect: () => this.#called('connect', connected.resolve),
      onData: (bytes) => this.#called('data', () => this.#onData(bytes)),
      onFrame: (frame) => this.#onFrame(frame),
      onPartialFrame: () => this.#called('partialFrame', partlyReceived.resolve),
      onEnd: () => this.#called('end', ended.resolve),
      onClose: (error) => this.#called('close', () => closed.resolve(error)),
    })
  }

  get received(): Buffer {
    return Buffer.concat(this.#chunks)
  }

  /** Resolves once `bytes` bytes have been received in total. */
  has(bytes: number): Promise<void> {
    if (this.receivedBytes >= bytes) return Promise.resolve()
    return new Promise((resolve) => {
      this.#waiting.push({ bytes, resolve })
    })
  }

  /** Writes to the socket, and resolves with the write's outcome. */
  write(...pieces: readonly Uint8Array[]): Promise<NetError | null> {
    return new Promise((resolve) => {
      this.socket.write(pieces, resolve)
    })
  }

  /** Runs a socket operation and records whether the socket called an event handler synchronously. */
  inside(method: () => void): void {
    this.isInsideMethod = true
    method()
    this.isInsideMethod = false
  }

  #called(name: string, act: () => void): void {
    if (this.isInsideMethod) this.wasCalledInside = true
    if (name !== 'data' || this.calls.at(-1) !== 'data') this.calls.push(name)
    act()
  }

  #onFrame(frame: Frame): boolean {
    const bytes = framed(frame.bytes)
    if (!this.takesFrame(frame)) return false
    this.frames.push(frame)
    this.#called('frame', () => this.#onData(bytes))
    return true
  }

  #onData(bytes: Uint8Array): void {
    this.#chunks.push(new Uint8Array(bytes))
    this.receivedBytes += bytes.length
    for (const waiting of this.#waiting) {
      if (this.receivedBytes >= waiting.bytes) waiting.resolve()
    }
  }
}

/** A test connection: the client socket, the socket that the node under test accepted, and the node's listener. */
export interface ProbedConnection {
  readonly listener: Listener
  readonly near: SocketProbe
  readonly far: SocketProbe
  /** Destroys both sockets and closes the listener. */
  readonly close: () => Promise<void>
}

/** Returns the options for listening on the node under test. Port 0 picks a free port. */
export function listenOptions(world: DoorWorld, port: number): ListenOptions {
  return { host: world.host === 'localhost' ? '127.0.0.1' : '', port, backlog: 10 }
}

/**
 * Opens a listener on the node under test and starts connecting to it, without waiting. Returns the listener, the
 * client socket and a promise for the accepted socket.
 */
export async function beginOne(world: DoorWorld): Promise<{
  readonly listener: Listener
  readonly near: SocketProbe
  readonly accepted: Promise<SocketProbe>
}> {
  const accepted = Promise.withResolvers<SocketProbe>()
  const listener = await world.doors.net.listen(listenOptions(world, 0), (socket) => {
    accepted.resolve(new SocketProbe(socket))
  })
  const address = { host: world.host, port: listener.address.port }
  const near = new SocketProbe(world.peer.net.connect(address))
  return { listener, near, accepted: accepted.promise }
}

export async function acceptOne(world: DoorWorld): Promise<ProbedConnection> {
  const { listener, near, accepted } = await beginOne(world)
  await near.connected
  const far = await accepted
  return {
    listener,
    near,
    far,
    close: async () => {
      near.socket.destroy()
      far.socket.destroy()
      await Promise.all([near.closed, far.closed, listener.close()])
    },
  }
}

/** Returns bytes whose values depend on their position, so that lost or reordered data is detectable. */
export function pattern(sizeBytes: number, salt = 0): Buffer {
  const bytes = Buffer.allocUnsafe(sizeBytes)
  for (let index = 0; index < sizeBytes; index++) bytes[index] = index * 7 + (index >> 8) + salt
  return bytes
}

/** Returns a copy of the bytes with a size prefix. */
export function framed(body: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(4 + body.length)
  bytes.writeInt32BE(body.length)
  bytes.set(body, 4)
  return bytes
}

/** Returns a frame that starts like a request of this API. `sizeBytes` excludes its size prefix. */
export function requestFrame(apiKey: number, sizeBytes: number, salt = 0): Buffer {
  const body = pattern(sizeBytes, salt)
  body.writeInt16BE(apiKey)
  return framed(body)
}

/** Sends one byte back and forth several times, which gives other data in flight time to arrive. */
export async function pingPong({ near, far }: ProbedConnection, rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const farBytes = far.receivedBytes
    const nearBytes = near.receivedBytes
    near.socket.write([Buffer.from('>')], () => {})
    await far.has(farBytes + 1)
    far.socket.write([Buffer.from('<')], () => {})
    await near.has(nearBytes + 1)
  }
}
