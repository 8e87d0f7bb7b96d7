import type { FileDescriptor, TransferDone } from './doors/disk.ts'

/**
 * A byte range of a response that is still in a file. It is read in chunks as the peer consumes it, so a large
 * response needs little memory and each chunk is still in the CPU cache when it is sent.
 */
export interface FileSpan {
  readonly byteLength: number
  /**
   * Reads from position `at` of the span until `into` is full or the span ends. A short count means that the file
   * was truncated. `done` may be called synchronously.
   */
  read(into: Uint8Array, at: number, done: TransferDone): void
  /**
   * Tries to send this file range from position `at` with zero copy, and returns the number of bytes that `send`
   * accepted. The caller falls back to `read` on 0 (none accepted) or −1 (the disk is currently too slow).
   */
  offer(at: number, send: FileSend): number
}

/** Sends bytes of an open file, and returns how many the kernel accepted (possibly 0). */
export type FileSend = (file: FileDescriptor, position: number, sizeBytes: number) => number

/** One part of an encoded response: bytes in memory, or a range of a file. */
export type Piece = Uint8Array | FileSpan
