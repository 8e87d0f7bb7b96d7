import { copyBytes, type FileRange, type NetError, queueMicrotask } from '@samsa/base'
import type { Link } from './link.ts'
import { Command, computeWriteWindow, WRITE_STEP_BYTES } from './messages.ts'
import { PAYLOAD_BYTES_MAX } from './ring.ts'

interface ByteWrite {
  readonly kind: 'bytes'
  readonly pieces: readonly Uint8Array[]
  readonly sizeBytes: number
  readonly done: (error: NetError | null) => void
  /** The index of the next piece to copy, the position in it, and the bytes left in all pieces. */
  index: number
  at: number
  leftBytes: number
}

interface FileWrite {
  readonly kind: 'file'
  readonly range: FileRange
  readonly sizeBytes: number
  readonly done: (unreadableAt: number) => void
}

export interface WritesHost {
  readonly link: Link
  /** The number of sockets that await an acknowledgement of their output. */
  backedUpCount: number
  /** Calls `send` once the link may have room again. */
  whenRoom(writes: SocketWrites): void
}

/**
 * Passes one socket's output from the main thread to its network thread. Bytes count as written once they are copied
 * into the link, which extends the kernel's send buffer by a write window. So the caller's buffers are never
 * shared, and a small response needs no acknowledgement. A file range is done only when the network thread says so.
 */
export class SocketWrites {
  /** Size of the writes whose callbacks have not run yet. */
  unsentBytes = 0
  readonly #socketId: number
  readonly #host: WritesHost
  /** Writes that have not been fully passed to the network thread. */
  #queue: (ByteWrite | FileWrite)[] = []
  /** File ranges that the network thread may be reading, oldest first. */
  #lent: FileWrite[] = []
  /** Writes that have been copied. While this is not empty, a microtask to run their callbacks is queued. */
  #copied: ByteWrite[] = []
  #unacknowledgedBytes = 0
  #state: 'waiting' | 'sending' | 'stopped' = 'waiting'
  #isEndDue = false

  readonly #reportCopied = (): void => {
    const copied = this.#copied
    this.#copied = []
    for (const { sizeBytes, done } of copied) {
      this.unsentBytes -= sizeBytes
      done(null)
    }
  }

  /** Nothing is sent before `begin`. */
  constructor(socketId: number, host: WritesHost) {
    this.#socketId = socketId
    this.#host = host
  }

  /** Whether every write has been passed on, and none needs a file any more. */
  get isAllPassedOn(): boolean {
    return this.#queue.length === 0 && this.#lent.length === 0
  }

  /** Starts sending, once the connection is established. */
  begin(): void {
    if (this.#state === 'waiting') this.#state = 'sending'
    this.send()
  }

  add(pieces: readonly Uint8Array[], done: ByteWrite['done']): void {
    let sizeBytes = 0
    for (const piece of pieces) sizeBytes += piece.length
    this.#enqueue({ kind: 'bytes', pieces, sizeBytes, done, index: 0, at: 0, leftBytes: sizeBytes })
  }

  addFile(range: FileRange, done: FileWrite['done']): void {
    this.#enqueue({ kind: 'file', range, sizeBytes: range.sizeBytes, done })
  }

  /** Sends FIN after the queued writes. */
  end(): void {
    this.#isEndDue = true
    this.send()
  }

  /** Stops passing writes on. They complete in `fail`. */
  stop(): void {
    this.#state = 'stopped'
  }

  onWritten(sizeBytes: number): void {
    this.#countUnacknowledged(-sizeBytes)
    this.send()
  }

  onFileDone(unreadableAt: number): void {
    const { sizeBytes, done } = this.#lent.shift()!
    this.unsentBytes -= sizeBytes
    done(unreadableAt)
  }

  /** Completes all writes. Call it only once the network thread has stopped using their files. */
  fail(error: () => NetError): void {
    this.#state = 'stopped'
    this.#countUnacknowledged(-this.#unacknowledgedBytes)
    this.#reportCopied()
    const unfinished = [...this.#lent, ...this.#queue]
    this.#lent = []
    this.#queue = []
    for (const write of unfinished) {
      this.unsentBytes -= write.sizeBytes
      if (write.kind === 'file') write.done(-1)
      else write.done(error())
    }
  }

  /** Passes on as much as the window and the link allow. */
  send(): void {
    if (this.#state !== 'sending') return
    const { link } = this.#host
    for (let write = this.#queue[0]; write !== undefined; write = this.#queue[0]) {
      if (write.kind === 'file') {
        const { file, position, sizeBytes } = write.range
        link.send(Command.WRITE_FILE, this.#socketId, file, position, sizeBytes)
        this.#lent.push(write)
      } else {
        if (!this.#copy(write)) return
        if (this.#copied.length === 0) queueMicrotask(this.#reportCopied)
        this.#copied.push(write)
      }
      this.#queue.shift()
    }
    if (!this.#isEndDue) return
    this.#isEndDue = false
    link.send(Command.END, this.#socketId)
  }

  #countUnacknowledged(bytes: number): void {
    if (this.#unacknowledgedBytes >= WRITE_STEP_BYTES) this.#host.backedUpCount--
    this.#unacknowledgedBytes += bytes
    if (this.#unacknowledgedBytes >= WRITE_STEP_BYTES) this.#host.backedUpCount++
  }

  #enqueue(write: ByteWrite | FileWrite): void {
    this.unsentBytes += write.sizeBytes
    this.#queue.push(write)
    if (this.#queue.length === 1) this.send()
  }

  /** Copies a write into the link. Returns false if the rest must wait. */
  #copy(write: ByteWrite): boolean {
    const { link } = this.#host
    while (write.leftBytes > 0) {
      const windowBytes = computeWriteWindow(this.#host.backedUpCount)
      if (this.#unacknowledgedBytes >= windowBytes) return false
      const into = link.reserve(Math.min(write.leftBytes, PAYLOAD_BYTES_MAX, windowBytes))
      if (into === undefined) {
        this.#host.whenRoom(this)
        return false
      }
      fill(into, write)
      link.commit(Command.WRITE, this.#socketId)
      write.leftBytes -= into.length
      this.#countUnacknowledged(into.length)
    }
    return true
  }
}

function fill(into: Uint8Array, write: ByteWrite): void {
  for (let filled = 0; filled < into.length;) {
    const piece = write.pieces[write.index]!
    const count = Math.min(piece.length - write.at, into.length - filled)
    const part = count === piece.length ? piece : piece.subarray(write.at, write.at + count)
    copyBytes(part, into, filled)
    filled += count
    write.at += count
    if (write.at < piece.length) continue
    write.index++
    write.at = 0
  }
}
