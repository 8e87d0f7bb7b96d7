import type net from 'node:net'

import type { FileDescriptor } from './disk.ts'
import type { ListenOptions } from './net.ts'

export type SendLimits = Pick<
  ListenOptions,
  'sendBufferBytes' | 'kernelUnsentBytesMax' | 'tlsWriteBytesMax'
>

/** Native system calls that Node does not expose. Sockets are passed as file descriptors. */
export interface SystemCalls {
  /**
   * `sendfile(2)`: sends bytes of `file` from `position` to a non-blocking socket. Returns the number sent, or a
   * negative number if the socket is full or broken or the file cannot be read.
   */
  sendFile(socket: number, file: FileDescriptor, position: number, sizeBytes: number): number
  /** Sets `SO_SNDBUF`. If the kernel rejects the size, the previous size stays. */
  setSendBuffer(socket: number, sizeBytes: number): void
  /** Sets `TCP_NOTSENT_LOWAT`. */
  limitUnsent(socket: number, sizeBytes: number): void
  /**
   * Reads with `RWF_NOWAIT`. Returns the number of bytes, −1 if the first is not in the page cache, or undefined if the
   * read failed or the file system does not support it.
   */
  readCached?(file: FileDescriptor, into: Uint8Array, position: number): number | undefined
  /** Runs `sync_file_range(2)` in a thread and calls `done` once the bytes are written. */
  writeBack(file: FileDescriptor, position: number, sizeBytes: number, done: () => void): void
  /** Runs `syncfs(2)` in a thread, and resolves with whether it succeeded. */
  syncFileSystem?(file: FileDescriptor): Promise<boolean>
}

const PAGE_BYTES = 4096

/** Loads the native system calls on first use. */
export class LazySystemCalls {
  readonly #load: () => SystemCalls | undefined
  #calls: SystemCalls | undefined
  #isLoaded = false
  readonly #probe = new Uint8Array(1)

  constructor(load: () => SystemCalls | undefined = () => undefined) {
    this.#load = load
  }

  get(): SystemCalls | undefined {
    if (this.#isLoaded) return this.#calls
    this.#isLoaded = true
    this.#calls = this.#load()
    return this.#calls
  }

  /** See `Disk.isCached`. */
  isCached(file: FileDescriptor, position: number, sizeBytes: number): boolean | undefined {
    const isStartCached = this.#isPageCached(file, position)
    if (isStartCached !== true || (position % PAGE_BYTES) + sizeBytes <= PAGE_BYTES)
      return isStartCached
    return this.#isPageCached(file, position + sizeBytes - 1)
  }

  #isPageCached(file: FileDescriptor, position: number): boolean | undefined {
    const count = this.get()?.readCached?.(file, this.#probe, position)
    return count === undefined ? undefined : count >= 0
  }
}

/** Zero-copy file sending for the sockets of one listener, or for outgoing connections. */
export class FileSending {
  readonly #calls: LazySystemCalls
  readonly limits: Required<SendLimits>

  /** A limit of −1 keeps the operating system's default. */
  constructor(
    calls: LazySystemCalls,
    {
      sendBufferBytes = -1,
      kernelUnsentBytesMax = -1,
      tlsWriteBytesMax = Infinity,
    }: SendLimits = {},
  ) {
    this.#calls = calls
    this.limits = { sendBufferBytes, kernelUnsentBytesMax, tlsWriteBytesMax }
  }

  /**
   * Sets a socket's send buffer size before its first zero-copy send. With the default size the kernel queues
   * megabytes of data, which is no longer in the CPU caches by the time it is transmitted.
   */
  begin(socket: net.Socket): void {
    const descriptor = descriptorOf(socket)
    if (descriptor < 0 || this.limits.sendBufferBytes <= 0) return
    this.#calls.get()?.setSendBuffer(descriptor, this.limits.sendBufferBytes)
  }

  /**
   * Keeps the kernel from taking megabytes for a peer that does not read, which count against a container's memory.
   * Unlike a small send buffer, this does not limit the bytes in flight to a distant peer.
   */
  limitUnsent(socket: net.Socket): void {
    const descriptor = descriptorOf(socket)
    if (descriptor < 0 || this.limits.kernelUnsentBytesMax <= 0) return
    this.#calls.get()?.limitUnsent(descriptor, this.limits.kernelUnsentBytesMax)
  }

  /**
   * Sends part of a file with sendfile, and returns the number of bytes that the kernel accepted. This bypasses
   * Node's write queue, which must be empty. Returns 0 on an error, as for a full socket; the caller's fallback to
   * a regular write then reports the error.
   */
  send(socket: net.Socket, file: FileDescriptor, position: number, sizeBytes: number): number {
    const calls = this.#calls.get()
    if (calls === undefined) return 0
    const descriptor = descriptorOf(socket)
    if (descriptor < 0) return 0
    return Math.max(0, calls.sendFile(descriptor, file, position, sizeBytes))
  }
}

/** Returns the socket's file descriptor, or −1 if Node does not expose it, as on Windows. */
function descriptorOf(socket: net.Socket): number {
  const { _handle: handle } = socket as unknown as { _handle?: { fd?: number } | null }
  return handle?.fd ?? -1
}
