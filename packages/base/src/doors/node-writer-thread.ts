import { getSystemErrorMap } from 'node:util'
import { Worker } from 'node:worker_threads'

import { copyBytes, type MemoryRange, totalLength, viewOf } from '../copy-bytes.ts'
import { queueMicrotask } from '../microtask.ts'
import type { FileDescriptor } from './disk.ts'
import { clearInterval, setImmediate, setInterval } from './node-timers.ts'
import {
  allocateWriterMemory,
  COMPLETED,
  EXIT,
  REFERENCE_BYTES,
  SLOTS,
  SUBMITTED,
} from './node-writer-worker.ts'

const BUFFER_BYTES = 8 * 1024 * 1024
/** A larger write is not worth copying to the writer thread: the thread pool's cost per call hardly matters for it. */
const WRITE_BYTES_MAX = 1024 * 1024
/** Pieces that are smaller on average are copied even from shared memory, which is cheaper than referring to them. */
const REFERENCED_BYTES_MIN = 256
/** A writer thread keeps every block of shared memory that it has written from alive, so their number is limited. */
const BLOCKS_MAX = 16
const CACHE_LINE_BYTES = 64
/** A writer thread exits after a whole interval without writes, which frees its memory. */
const IDLE_CHECK_MS = 30_000
const YOUNG_GENERATION_MB_MAX = 2

export interface FileWrite {
  readonly file: FileDescriptor
  readonly pieces: readonly MemoryRange[]
  readonly position: number
  readonly done: (error: NodeJS.ErrnoException | null, bytes: number) => void
}

/**
 * Reports that a writer thread has exited. After a failure, the unfinished writes may be partly or wholly in their
 * files, and must be repeated.
 */
export type WriterExit = (failure: Error | undefined, unfinished: readonly FileWrite[]) => void

/**
 * Runs file writes in order on a thread of their own. The thread pool wakes a thread for each write, whereas this
 * thread is woken once for all writes of a callback (docs/adr/0003-synchronous-writes.md).
 *
 * The writes' data is copied into a circular buffer in shared memory, unless it is in shared memory already, as
 * most Produce requests are. A write completes only after its system call has returned,
 * and its part of the buffer is reused only after that.
 */
export class WriterThread {
  /** Total size of the submitted writes whose callbacks have not run yet. */
  pendingBytes = 0
  readonly #memory = allocateWriterMemory(BUFFER_BYTES)
  readonly #int32s = new Int32Array(this.#memory.bytes.buffer)
  readonly #blocks: ArrayBufferLike[] = []
  readonly #worker: Worker
  /** The submitted writes whose callbacks have not run yet, oldest first. */
  readonly #pending: FileWrite[] = []
  /** The size of each slot's write. */
  readonly #writeSizes = new Int32Array(SLOTS)
  /** The number of writes whose callbacks have run, as an int32. */
  #finished = 0
  /** The index in the shared buffer after the newest pending write's data. */
  #end = 0
  #state: 'starting' | 'running' | 'stopped' = 'starting'
  #isWakeDue = false
  #isWaiting = false
  #isIdle = false

  /** The worker module must call `runDiskThread`. Throws if Node.js cannot create a thread. */
  constructor(workerUrl: URL, onExit: WriterExit) {
    const worker = new Worker(workerUrl, {
      name: 'writer',
      workerData: this.#memory,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB_MAX },
    })
    this.#worker = worker
    const timer = setInterval(() => this.#stopIfIdle(), IDLE_CHECK_MS).unref()
    let failure: Error | undefined
    worker.once('message', () => {
      if (this.#state === 'starting') this.#state = 'running'
    })
    worker.on('error', (error: Error) => void (failure = error))
    worker.once('exit', () => {
      clearInterval(timer)
      if (this.#state !== 'stopped') failure ??= new Error('the thread exited')
      this.#state = 'stopped'
      this.#finishCompleted()
      // A wait that never ends would keep the shared memory alive.
      Atomics.notify(this.#memory.counters, COMPLETED)
      onExit(failure, this.#pending.splice(0))
    })
    worker.unref()
  }

  get isRunning(): boolean {
    return this.#state === 'running'
  }

  /** Submits a write. Returns false if the thread is not running or has no room; the caller must then write it. */
  offer(write: FileWrite): boolean {
    // One slot stays free for the command to exit.
    if (!this.isRunning || this.#pending.length >= SLOTS - 1) return false
    const { pieces } = write
    const writeBytes = totalLength(pieces)
    if (writeBytes === 0 || writeBytes > WRITE_BYTES_MAX) return false
    const isReferred = writeBytes >= REFERENCED_BYTES_MIN * pieces.length && this.#share(pieces)
    const sizeBytes = isReferred ? REFERENCE_BYTES * pieces.length : writeBytes
    const start = this.#reserve(sizeBytes)
    if (start < 0) return false
    if (isReferred) this.#refer(pieces, start)
    else this.#copy(pieces, start)
    const { files, hasReferences, positions, sizes, starts } = this.#memory
    const slot = this.#submitted() & (SLOTS - 1)
    files[slot] = write.file
    positions[slot] = write.position
    starts[slot] = start
    sizes[slot] = sizeBytes
    hasReferences[slot] = isReferred ? 1 : 0
    this.#writeSizes[slot] = writeBytes
    this.pendingBytes += writeBytes
    this.#pending.push(write)
    this.#scheduleWake()
    return true
  }

  /** Makes the thread exit after the writes that were submitted. */
  stop(): void {
    if (this.#state === 'stopped') return
    this.#state = 'stopped'
    this.#memory.files[this.#submitted() & (SLOTS - 1)] = EXIT
    this.#scheduleWake()
  }

  #submitted(): number {
    return (this.#finished + this.#pending.length) | 0
  }

  /** Gives the thread the pieces' memory, so that it can read them in place. Returns false if they must be copied. */
  #share(pieces: readonly MemoryRange[]): boolean {
    for (const { buffer } of pieces) {
      if (this.#indexOfBlock(buffer) >= 0) continue
      if (!(buffer instanceof SharedArrayBuffer) || this.#blocks.length === BLOCKS_MAX) return false
      this.#blocks.push(buffer)
      this.#worker.postMessage(buffer)
    }
    return true
  }

  #refer(pieces: readonly MemoryRange[], start: number): void {
    const int32s = this.#int32s
    let at = start / 4
    for (const { buffer, byteOffset, length } of pieces) {
      int32s[at++] = this.#indexOfBlock(buffer)
      int32s[at++] = byteOffset
      int32s[at++] = length
    }
  }

  /** `indexOf` is a call that costs more than this loop over a few blocks. */
  #indexOfBlock(buffer: ArrayBufferLike): number {
    let index = this.#blocks.length - 1
    while (index >= 0 && this.#blocks[index] !== buffer) index--
    return index
  }

  #copy(pieces: readonly MemoryRange[], start: number): void {
    let at = start
    for (const piece of pieces) {
      copyBytes(viewOf(piece), this.#memory.bytes, at)
      at += piece.length
    }
  }

  /** Reserves space in the shared buffer and returns its start, or −1 if there is not enough. */
  #reserve(wantedBytes: number): number {
    const sizeBytes = Math.ceil(wantedBytes / CACHE_LINE_BYTES) * CACHE_LINE_BYTES
    const start = this.#findRoom(sizeBytes)
    if (start >= 0) this.#end = start + sizeBytes
    return start
  }

  #findRoom(sizeBytes: number): number {
    // Starting over keeps the part of the buffer that is in use small enough for the CPU's caches.
    if (this.#pending.length === 0) return 0
    const oldest = this.#memory.starts[this.#finished & (SLOTS - 1)]!
    const end = this.#end
    if (end <= oldest) return end + sizeBytes <= oldest ? end : -1
    if (end + sizeBytes <= BUFFER_BYTES) return end
    return sizeBytes <= oldest ? 0 : -1
  }

  #scheduleWake(): void {
    if (this.#isWakeDue) return
    this.#isWakeDue = true
    queueMicrotask(this.#wake)
  }

  readonly #wake = (): void => {
    const { counters } = this.#memory
    this.#isWakeDue = false
    this.#isIdle = false
    Atomics.store(counters, SUBMITTED, this.#submitted() + (this.#state === 'stopped' ? 1 : 0))
    Atomics.notify(counters, SUBMITTED)
    if (this.#isWaiting || this.#pending.length === 0) return
    this.#isWaiting = true
    // `Atomics.waitAsync` alone does not keep the process alive.
    this.#worker.ref()
    this.#wait()
  }

  #wait(): void {
    const result = Atomics.waitAsync(this.#memory.counters, COMPLETED, this.#finished)
    if (result.async) void result.value.then(this.#onCompleted)
    else setImmediate(this.#onCompleted)
  }

  readonly #onCompleted = (): void => {
    this.#finishCompleted()
    this.#isWaiting = this.#pending.length > 0
    if (this.#isWaiting) this.#wait()
    else this.#worker.unref()
  }

  #finishCompleted(): void {
    const { counters, results } = this.#memory
    const completed = Atomics.load(counters, COMPLETED)
    while (this.#finished !== completed) {
      const slot = this.#finished & (SLOTS - 1)
      const result = results[slot]!
      this.pendingBytes -= this.#writeSizes[slot]!
      const { done } = this.#pending.shift()!
      this.#finished = (this.#finished + 1) | 0
      try {
        if (result >= 0) done(null, result)
        else done(toSystemError(result), 0)
      } catch (error) {
        // As on the thread pool, an exception in a write's callback is uncaught, and the other writes complete.
        queueMicrotask(() => {
          throw error
        })
      }
    }
  }

  #stopIfIdle(): void {
    if (this.#isIdle && this.#pending.length === 0) this.stop()
    this.#isIdle = true
  }
}

/** Builds the error that `fs.write` reports for an errno. */
function toSystemError(errno: number): NodeJS.ErrnoException {
  const [code, message] = getSystemErrorMap().get(errno) ?? ['UNKNOWN', `system error ${errno}`]
  return Object.assign(new Error(`${code}: ${message}, write`), { code, errno })
}
