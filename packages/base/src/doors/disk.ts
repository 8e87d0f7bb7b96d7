import type { MemoryRange } from '../copy-bytes.ts'
import { BrokerError } from '../errors.ts'

/**
 * Modes for new files and directories that hold records or secrets. Other users get no access. The group keeps what the
 * umask allows, because containers with different user IDs share a volume through their group.
 */
export const PRIVATE_FILE_MODE = 0o640
export const PRIVATE_DIRECTORY_MODE = 0o770

/** A file descriptor, returned by `Disk.open` and valid until `Disk.close`. */
export type FileDescriptor = number

/**
 * Open mode: `read` opens an existing file read-only; `write` opens it for reading and writing; `create` also
 * creates it if missing; `exclusive` creates it and fails if it exists.
 */
export type OpenMode = 'read' | 'write' | 'create' | 'exclusive'

/** Priority class of an fsync. A sync of the metadata log (`quorum`) never queues behind a segment flush. */
export type SyncClass = 'quorum' | 'flush'

export interface FileStatus {
  readonly sizeBytes: number
  readonly modifiedMs: number
  readonly isDirectory: boolean
  /** The file's device and inode numbers, which directory locking uses to identify it. */
  readonly device: number
  readonly inode: number
}

export interface OpenFileStatus extends FileStatus {
  /** The number of names that the file has. Some network file systems always report 0 or 1. */
  readonly linkCount: number
}

export interface VolumeStatus {
  readonly totalBytes: number
  readonly usableBytes: number
}

/**
 * Callback of a read or write. On success, `error` is null and `bytes` is the number of bytes transferred. Never
 * called synchronously.
 */
export type TransferDone = (error: DiskError | null, bytes: number) => void
export type DiskDone = (error: DiskError | null) => void

/**
 * A node's access to the file system. The data path uses the callback-based calls (no promise, callback bound once
 * per file) or the synchronous ones; all other calls return promises. Paths are absolute or relative to the working
 * directory, with `/` as separator. Every failure is a `DiskError`.
 *
 * Durability: data is durable after `datasync`; a create, rename or unlink is durable after `syncDirectory` of the
 * parent.
 */
export interface Disk {
  open(path: string, mode: OpenMode): Promise<FileDescriptor>
  close(file: FileDescriptor): Promise<void>
  status(path: string): Promise<FileStatus | undefined>
  sizeOf(file: FileDescriptor): Promise<number>
  /** Looks up an open file, even a deleted one. Absent on disks whose files no other process can change. */
  statusOf?(file: FileDescriptor): Promise<OpenFileStatus>
  truncate(file: FileDescriptor, sizeBytes: number): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** True on Windows, where a rename onto an open file first unlinks that file, so a crash can leave neither. */
  unlinksOpenRenameTarget?(): boolean
  unlink(path: string): Promise<void>
  makeDirectory(path: string): Promise<void>
  removeDirectory(path: string): Promise<void>
  /** Lists the entry names of a directory, sorted, without `.` and `..`. */
  list(path: string): Promise<readonly string[]>
  syncDirectory(path: string): Promise<void>
  /**
   * Makes all data and names under a locked directory durable with one sync of its file system, which also waits for
   * other programs' data. Other file systems that are linked or mounted there are not covered. Resolves with false, and
   * syncs nothing, if the platform cannot do this reliably, or if it does not pay for that few unsynced subdirectories.
   */
  syncFileSystem?(path: string, subdirectoryCount: number): Promise<boolean>
  volume(path: string): Promise<VolumeStatus>
  /**
   * Returns an absolute path that other processes can use, with `/` as separator. `.` and `..` are not resolved,
   * except on Windows.
   */
  absolutePath(path: string): string
  /** Reads a whole file. Fails with `DISK_TOO_LARGE` if it is larger than `sizeBytesMax`. */
  readFile(path: string, sizeBytesMax: number): Promise<Uint8Array>

  /** Reads up to `into.length` bytes at `position`. A short count means end of file. */
  read(file: FileDescriptor, into: Uint8Array, position: number, done: TransferDone): void
  /**
   * Writes the buffers in order at `position`. The write may be short; the caller then writes the rest. `isBulk` is a
   * hint that the write is one of very many, and may wait behind the other bulk writes of its log directory.
   */
  writev(
    file: FileDescriptor,
    pieces: readonly MemoryRange[],
    position: number,
    done: TransferDone,
    isBulk?: boolean,
  ): void
  /** Syncs a file's data. At most one sync runs and one waits per file; later callers share the waiting one. */
  datasync(file: FileDescriptor, syncClass: SyncClass, done: DiskDone): void

  /**
   * Starts kernel write-back of a byte range and waits for it, which keeps the number of dirty pages low. Does not
   * guarantee durability. If the platform lacks the call, `done` is called without any write-back. Absent on disks
   * that no operating system backs.
   */
  writeBack?(file: FileDescriptor, position: number, sizeBytes: number, done: () => void): void

  /**
   * Returns whether both ends of a byte range are in the page cache, or undefined if the platform cannot tell. It does
   * not wait for the device. Absent on disks that no operating system backs.
   */
  isCached?(file: FileDescriptor, position: number, sizeBytes: number): boolean | undefined

  /**
   * Tries to fill `into` from the page cache, and returns whether it did. It does not wait for the device, and reports
   * no errors. Absent on disks that no operating system backs.
   */
  readCached?(file: FileDescriptor, into: Uint8Array, position: number): boolean

  /** Synchronous `read`, for small reads that are known to be in the page cache. Throws `DiskError`. */
  readNow(file: FileDescriptor, into: Uint8Array, position: number): number
  /** Synchronous `writev`, for writes so small that using the thread pool would cost more. Throws `DiskError`. */
  writevNow(file: FileDescriptor, pieces: readonly Uint8Array[], position: number): number

  /** Keeps an open file readable until `release`, even if it is closed, renamed or deleted. */
  hold(file: FileDescriptor): HeldFile

  /**
   * Locks the directory for this node until `release`, using a `.lock` file as Kafka does. Rejects with
   * `DISK_LOCKED` if any running process, including this one, holds the lock.
   */
  lockDirectory(path: string): Promise<DirectoryLock>
}

/**
 * A reference that keeps a file open for a reader. `Disk.close` does not wait for it: the descriptor is really
 * closed, and its number can be reused, once the last reference is released.
 */
export interface HeldFile {
  /** The descriptor to pass to `Socket.sendFile`; valid until `release`. */
  readonly file: FileDescriptor
  /** Reads synchronously from this file, like `Disk.readNow`. */
  readNow(into: Uint8Array, position: number): number
  /** Reads asynchronously from this file, like `Disk.read`. */
  read(into: Uint8Array, position: number, done: TransferDone): void
  /** Releases the reference; call it only once. Reads in flight finish before the file is closed. */
  release(): void
}

export interface DirectoryLock {
  release(): Promise<void>
}

/** Platform-independent code of a disk failure. */
export type DiskFailure =
  | 'DISK_NOT_FOUND'
  | 'DISK_EXISTS'
  | 'DISK_FULL'
  | 'DISK_LOCKED'
  | 'DISK_TOO_MANY_FILES'
  | 'DISK_PERMISSION'
  | 'DISK_TOO_LARGE'
  | 'DISK_IO'

export class DiskError extends BrokerError {
  override readonly name = 'DiskError'
  readonly code: DiskFailure
  readonly path: string
  readonly operation: string

  constructor(
    code: DiskFailure,
    operation: string,
    path: string,
    detail: string,
    options?: ErrorOptions,
  ) {
    super(`cannot ${operation} ${path}: ${detail}`, options)
    this.code = code
    this.operation = operation
    this.path = path
  }
}
