import {
  assert,
  type Frame,
  type FrameRule,
  type Net,
  type Socket,
  type SocketHandlers,
} from '@samsa/base'
import { createChecksum, createCompression, createFrameChecker } from '@samsa/protocol'

const PREFIX_BYTES = 4
const checkFrame = createFrameChecker({
  checksum: createChecksum(),
  compression: createCompression(),
})

/** A frame in shared memory that is overwritten when it is released, so that any later use shows. */
class CheckedFrame implements Frame {
  readonly bytes: Uint8Array
  readonly batchChecks: Float64Array
  isReleased = false

  constructor(rule: FrameRule, bytes: Uint8Array) {
    this.bytes = new Uint8Array(new SharedArrayBuffer(8192 + bytes.length), 3, bytes.length)
    this.bytes.set(bytes)
    const checks = new Float64Array(64)
    this.batchChecks = checks.subarray(0, checkFrame(rule, this.bytes, checks))
  }

  retain(): void {
    throw new Error('a frame has only one holder')
  }

  release(): void {
    assert(!this.isReleased, 'a frame was released twice')
    this.isReleased = true
    this.bytes.fill(0xdb)
    this.batchChecks.fill(Number.NaN)
  }

  /** Whether the memory is as `release` left it. */
  get isUntouched(): boolean {
    const memory = new Uint8Array(this.bytes.buffer)
    return memory.every((byte) => byte === 0 || byte === 0xdb)
  }
}

/** Makes outgoing sockets deliver responses as those of a network thread do. */
export class FrameAssembly {
  readonly rules: FrameRule[] = []
  readonly frames: CheckedFrame[] = []
  /** Returns false to pass a response on as a byte stream, as a thread does when its memory is full. */
  hasRoom: () => boolean = () => true
  /** Delivers an assembled frame. A test can replace it to change or delay the frame. */
  deliver: (frame: Frame, handlers: SocketHandlers) => void = (frame, handlers) =>
    assert(handlers.onFrame?.(frame) === true, 'the client must take every frame')

  get heldCount(): number {
    return this.frames.filter(({ isReleased }) => !isReleased).length
  }

  wrap(net: Net): Net {
    return {
      listen: (options, onConnection) => net.listen(options, onConnection),
      connect: (to, tls) => this.#wrapSocket(net.connect(to, tls)),
    }
  }

  #wrapSocket(socket: Socket): Socket {
    const start = socket.start.bind(socket)
    let rule: FrameRule | undefined
    let received = Buffer.alloc(0)
    socket.assembleFrames = (given) => {
      rule = given
      if (given !== undefined) this.rules.push(given)
    }
    const onData = (bytes: Uint8Array, handlers: SocketHandlers): void => {
      received = Buffer.concat([received, bytes])
      while (received.length >= PREFIX_BYTES) {
        const end = PREFIX_BYTES + received.readInt32BE(0)
        if (received.length < end) return
        const whole = received.subarray(0, end)
        received = received.subarray(end)
        if (rule === undefined || !this.hasRoom()) handlers.onData(whole)
        else {
          const frame = new CheckedFrame(rule, whole.subarray(PREFIX_BYTES))
          this.frames.push(frame)
          this.deliver(frame, handlers)
        }
      }
    }
    socket.start = (handlers) => start({ ...handlers, onData: (bytes) => onData(bytes, handlers) })
    return socket
  }
}
