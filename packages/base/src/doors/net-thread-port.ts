import type { Clock } from './clock.ts'
import type { FileDescriptor, TransferDone } from './disk.ts'
import type { Net, Socket } from './net.ts'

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
