import { Arena, assert, createMemoryPool, InlineIoBudget } from '@samsa/base'
import type { Address, NetThreadPort, Socket, Timer, TlsHandshake } from '@samsa/base'
import type { HandshakeFailure, TlsPeerRules, TlsServing, TlsSettings } from '@samsa/base'
import { ChunkBuffers } from '../connection/piece-sender.ts'
import type { FrameWorkspace } from './frame-assembler.ts'
import { Link } from './link.ts'
import {
  Command,
  encodeJson,
  ERROR_CHARACTERS_MAX,
  Event,
  FRAME_KINDS,
  NO_TLS,
} from './messages.ts'
import type { SentTlsSettings, ThreadSetup } from './messages.ts'
import { type Message, NO_PAYLOAD, PAYLOAD_BYTES_MAX } from './ring.ts'
import { ServedSocket, type SocketHost } from './served-socket.ts'
import type { OutputResources } from './thread-output.ts'

/** A file read slower than this has missed the page cache. */
const SLOW_READ_MS = 5
const READ_TURN_MS_MAX = 10
/** Delay before a partly received frame is reported. Most frames are complete by then and need no report. */
const PARTIAL_FRAME_REPORT_MS = 20
/** Waking the main thread costs it as much as several requests, so it is woken once for all sockets that have input. */
const GATHER_MS_MAX = 0.25
/** Limit on the buffers that a thread keeps for reuse. A socket's output needs only a few at a time. */
const RETAINED_BYTES_MAX = 4 * 1024 * 1024

export interface ThreadProgramOptions {
  readonly checkFrame: FrameWorkspace['checkFrame']
  /** Rebuilds `TlsSettings.peerRules` from the trusted certificates, for a peer in the given role. */
  readonly createPeerRules: (
    trusted: readonly string[] | undefined,
    peerRole: 'client' | 'server',
  ) => TlsPeerRules
}

/**
 * The program of a network thread. It does the system calls and TLS for its sockets, assembles frames and checks
 * their batches. It makes no decision about a request, and holds no state that outlives a connection.
 */
export class ThreadProgram implements SocketHost {
  readonly link: Link
  readonly arena: Arena
  readonly memory: SharedArrayBuffer
  readonly output: OutputResources
  readonly checkFrame: FrameWorkspace['checkFrame']
  readonly #port: NetThreadPort
  readonly #options: ThreadProgramOptions
  readonly #sockets = new Map<number, ServedSocket>()
  readonly #handshakes = new Map<number, TlsHandshake>()
  readonly #tlsSettings: TlsSettings[] = []
  readonly #partlyRead = new Set<ServedSocket>()
  #partialFrameTimer: Timer | undefined = undefined

  constructor(port: NetThreadPort, options: ThreadProgramOptions) {
    const { clock, files } = port
    const { commands, events, arena } = port.setup as ThreadSetup
    const wakePeer = (): void => port.wake()
    this.link = new Link({
      clock,
      outbound: events,
      inbound: commands,
      wakePeer,
      handler: this,
      gatherMsMax: GATHER_MS_MAX,
    })
    this.arena = new Arena(arena.byteLength)
    this.memory = arena
    this.output = {
      clock,
      files,
      memory: createMemoryPool({ retainedBytesMax: RETAINED_BYTES_MAX }),
      chunks: new ChunkBuffers(),
      inlineReads: new InlineIoBudget(clock, SLOW_READ_MS, READ_TURN_MS_MAX),
    }
    this.checkFrame = options.checkFrame
    this.#port = port
    this.#options = options
    this.link.send(Event.READY, 0)
  }

  onWake(): void {
    this.link.onWake()
  }

  onMessage(message: Message): void {
    const { kind, socketId, first } = message
    if (kind === Command.RELEASE) return this.arena.release(first)
    if (kind === Command.ACCEPT) return this.#accept(socketId, first)
    if (kind === Command.CONNECT) return this.#connect(socketId, first)
    if (kind === Command.TLS_SETTINGS) return this.#storeTlsSettings(first, message.second === 1)
    const socket = this.#sockets.get(socketId)
    if (socket !== undefined) applyCommand(socket, message)
    else if (kind === Command.PROCEED) this.#proceed(socketId)
    else if (kind === Command.DESTROY) this.#abortHandshake(socketId)
  }

  /** Tells the main thread, which has the logger, that this thread cannot load the native library for sendfile. */
  reportNoSendfile({ message }: Error): void {
    this.link.sendBytes(Event.NO_SENDFILE, 0, encodeJson(message.slice(0, ERROR_CHARACTERS_MAX)))
  }

  schedulePartialFrameReport(socket: ServedSocket): void {
    this.#partlyRead.add(socket)
    if (this.#partialFrameTimer !== undefined) return
    this.#partialFrameTimer = this.#port.clock.setTimer(PARTIAL_FRAME_REPORT_MS, () => {
      this.#partialFrameTimer = undefined
      for (const partlyRead of this.#partlyRead) partlyRead.reportPartialFrame()
      this.#partlyRead.clear()
    })
  }

  forget(socketId: number): void {
    this.#sockets.delete(socketId)
  }

  #serve(socketId: number, socket: Socket): void {
    this.#sockets.set(socketId, new ServedSocket(socketId, socket, this))
  }

  #connect(socketId: number, tlsSlot: number): void {
    const to = this.#port.receive() as Address
    const tls = tlsSlot === NO_TLS ? undefined : this.#tlsSettings[tlsSlot]!
    this.#serve(socketId, this.#port.net.connect(to, tls))
  }

  #accept(socketId: number, tlsSlot: number): void {
    const socket = this.#port.receiveSocket()
    if (tlsSlot === NO_TLS) return this.#serve(socketId, socket)
    const handshake = this.#tls().accept(socket, this.#tlsSettings[tlsSlot]!, {
      onHello: () => this.link.send(Event.HELLO, socketId),
      onSecured: (secured, certificate) => this.#onSecured(socketId, secured, certificate),
      onFailed: (failure) => this.#onHandshakeFailed(socketId, failure),
    })
    this.#handshakes.set(socketId, handshake)
  }

  #onSecured(socketId: number, socket: Socket, certificate = NO_PAYLOAD): void {
    if (certificate.length > PAYLOAD_BYTES_MAX) {
      socket.destroy()
      const reason = `the peer's certificate is larger than ${PAYLOAD_BYTES_MAX} bytes`
      return this.#onHandshakeFailed(socketId, { kind: 'failed', reason })
    }
    this.#handshakes.delete(socketId)
    this.link.sendBytes(Event.SECURED, socketId, certificate)
    this.#serve(socketId, socket)
  }

  #onHandshakeFailed(socketId: number, failure: HandshakeFailure): void {
    this.#handshakes.delete(socketId)
    this.link.sendBytes(Event.HANDSHAKE_FAILED, socketId, encodeJson(failure))
  }

  #proceed(socketId: number): void {
    const handshake = this.#handshakes.get(socketId)
    if (handshake === undefined) return
    const { clock } = this.#port
    const startMs = clock.monotonicMs()
    handshake.proceed()
    this.link.send(Event.PROCEEDED, 0, 0, clock.monotonicMs() - startMs)
  }

  #abortHandshake(socketId: number): void {
    const handshake = this.#handshakes.get(socketId)
    if (handshake === undefined) return
    this.#handshakes.delete(socketId)
    handshake.abort()
    this.link.send(Event.CLOSED, socketId)
  }

  #storeTlsSettings(slot: number, isServer: boolean): void {
    const { hasPeerRules, ...settings } = this.#port.receive() as SentTlsSettings
    const peerRules =
      hasPeerRules &&
      this.#options.createPeerRules(settings.trusted, isServer ? 'client' : 'server')
    this.#tlsSettings[slot] = { ...settings, ...(peerRules && { peerRules }) }
  }

  #tls(): TlsServing {
    const { net } = this.#port
    assert(net.tls !== undefined, 'a network thread that serves TLS requires a network with TLS')
    return net.tls()
  }
}

function applyCommand(socket: ServedSocket, message: Message): void {
  const { kind, first, second, third } = message
  if (kind === Command.WRITE) socket.write(message.payload)
  else if (kind === Command.CONSUMED) socket.consumed(first)
  else if (kind === Command.WRITE_FILE) {
    socket.writeFile({ file: first, position: second, sizeBytes: third })
  } else if (kind === Command.ASSEMBLE) {
    const frameKind = FRAME_KINDS[first]
    socket.assemble(frameKind && { kind: frameKind, sizeBytesMax: second, apiVersion: third })
  } else if (kind === Command.END) socket.end()
  else if (kind === Command.DESTROY) socket.destroy(first === 1)
}
