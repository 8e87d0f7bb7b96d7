import type { Clock } from './clock.ts'
import type { FileDescriptor, TransferDone } from './disk.ts'
import type { Net, Socket } from './net.ts'

/**
 * Starts network threads: event loops that serve sockets for a node's main thread. This interface only moves sockets
 * and values to a thread and wakes either side. All other communication goes through shared memory.
 */
export interface NetThreads {
  /**
   * Starts a thread, which receives a structured clone of `setup`. The thread can be used immediately. A failure to
   * start is reported through `onExit`.
   */
  start(setup: unknown, handlers: NetThreadHandlers): NetThread
}

/** Callbacks on the main thread. None is called synchronously from a method of the network thread. */
export interface NetThreadHandlers {
  /** The network thread has called `wake`. */
  onWake(): void
  /**
   * Called last, when the thread has ended. Its sockets are closed, and it no longer uses any file or shared memory.
   * `failure` is undefined only if `stop` ended the thread.
   */
  onExit(failure: Error | undefined): void
}

/** The main thread's handle on a network thread. Sent values and sockets share one queue, and arrive in order. */
export interface NetThread {
  /** Total time that the thread has spent working instead of waiting for events. */
  readonly busyMs: number
  /** Calls the network thread's `onWake`, asynchronously. */
  wake(): void
  /** Queues a structured clone of the value for `NetThreadPort.receive`. Does not wake the thread. */
  send(value: unknown): void
  /**
   * Queues an accepted socket that has not been started for `NetThreadPort.receiveSocket`. Does not wake the thread.
   * The socket must not be used afterwards. It counts against the limit on accepted connections until the returned
   * function is called. Returns undefined, and leaves the socket usable, if it cannot be moved.
   */
  sendSocket(socket: Socket): (() => void) | undefined
  /** Ends the thread without waiting for its sockets, which are closed. */
  stop(): void
}

/** A network thread's I/O, and its link to the main thread. */
export interface NetThreadPort {
  /** The value passed to `NetThreads.start`. */
  readonly setup: unknown
  readonly clock: Clock
  readonly net: Pick<Net, 'connect' | 'tls'>
  readonly files: BorrowedFiles
  /** Calls the main thread's `onWake`, asynchronously. */
  wake(): void
  /** Takes the next value that the main thread has sent. It must already have been sent. */
  receive(): unknown
  /** Takes the next socket that the main thread has sent. It must already have been sent. */
  receiveSocket(): Socket
}

/** Reads files that the main thread keeps open (`Disk.hold`). The methods behave like those of `Disk`. */
export interface BorrowedFiles {
  readNow(file: FileDescriptor, into: Uint8Array, position: number): number
  read(file: FileDescriptor, into: Uint8Array, position: number, done: TransferDone): void
}

/** The program that a network thread runs. */
export type NetThreadMain = (port: NetThreadPort) => { onWake(): void }
