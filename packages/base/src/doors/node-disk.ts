import fs from 'node:fs'
import { isAbsolute, resolve as resolvePath } from 'node:path'
import process from 'node:process'
import { isMainThread } from 'node:worker_threads'

import { type MemoryRange, viewOf } from '../copy-bytes.ts'
import { queueMicrotask } from '../microtask.ts'
import { DiskError, PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE } from './disk.ts'
import type {
  DirectoryLock,
  Disk,
  DiskDone,
  FileDescriptor,
  FileStatus,
  HeldFile,
  OpenFileStatus,
  OpenMode,
  SyncClass,
  TransferDone,
  VolumeStatus,
} from './disk.ts'
import { lockDirectory } from './node-directory-lock.ts'
import { diskError, errnoOf } from './node-errors.ts'
import {
  type FileCall,
  SMALL_FILE_BYTES,
  toFileStatus,
  toOpenFileStatus,
} from './node-file-calls.ts'
import { LazySystemCalls, type SystemCalls } from './node-file-sending.ts'
import type { FileSystem } from './node-file-system.ts'
import { FileSystemSync } from './node-file-system-sync.ts'
import { FileThread } from './node-file-thread.ts'
import { volumeStatusOf } from './node-volume.ts'
import { WindowsFileSystem } from './node-windows-file-system.ts'
import { type OpenFile, OpenFiles, withSlash } from './open-files.ts'
import { PoolShare } from './pool-share.ts'
import { SyncScheduler } from './sync-scheduler.ts'
import { setImmediate } from './node-timers.ts'
import type { FileWrite } from './node-writer-thread.ts'
import { type WriterOptions, Writers } from './node-writers.ts'

/** For fewer partitions, their own fsyncs take less time than other programs' data may add to a `syncfs`. */
const SYNCFS_SUBDIRECTORIES_MIN = 200

const openFlags: Readonly<Record<OpenMode, number>> = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
  exclusive: fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL,
}

/**
 * Errors from file systems that cannot sync a directory, such as SMB shares and directories shared with a virtual
 * machine.
 */
const SYNC_UNSUPPORTED_CODES: readonly string[] = ['EINVAL', 'ENOTSUP']

interface LockedDirectory {
  /** The directory's path, with a slash at the end. */
  readonly root: string
  /** The directory's share of the thread pool. Flushes and write-back have limits of their own. */
  readonly share: PoolShare
  readonly thread: FileThread | undefined
  readonly fileSystem: FileSystemSync | undefined
}

/**
 * The real `Disk`, using integer file descriptors. The kernel reuses a closed descriptor's number immediately, so
 * `close` blocks new operations and waits for those in flight.
 */
export class NodeDisk implements Disk {
  readonly #isWindows: boolean
  readonly #fs: FileSystem
  readonly #files = new OpenFiles()
  readonly #syncs: SyncScheduler<OpenFile>
  readonly #calls: LazySystemCalls
  readonly #writers: Writers
  #directories: readonly LockedDirectory[] = []
  readonly #unlimited = new PoolShare(Infinity)
  readonly #directoryCallsMax: number

  /**
   * If no loader for native system calls is given, `writeBack` does nothing and the kernel decides when to write
   * dirty pages.
   */
  constructor(
    loadSystemCalls?: () => SystemCalls | undefined,
    writer?: WriterOptions,
    flushesMax?: number,
    directoryCallsMax: number = Infinity,
  ) {
    this.#directoryCallsMax = directoryCallsMax
    this.#isWindows = process.platform === 'win32'
    this.#fs = this.#isWindows ? new WindowsFileSystem() : fs
    this.#calls = new LazySystemCalls(loadSystemCalls)
    this.#syncs = new SyncScheduler((file, done) => issueSync(this.#fs, file, done), flushesMax)
    // On Windows, descriptors are those of `WindowsFileSystem`, which another thread cannot use.
    this.#writers = new Writers(this.#isWindows ? undefined : writer, (directory, write) =>
      this.#writeInShare(directory, write),
    )
  }

  async open(path: string, mode: OpenMode): Promise<FileDescriptor> {
    const flags = openFlags[mode]
    const file = await this.#call<number>(
      'open',
      path,
      (done) => this.#fs.open(path, flags, PRIVATE_FILE_MODE, done),
      ['open', path, flags],
    )
    this.#files.add(file, path)
    return file
  }

  async close(file: FileDescriptor): Promise<void> {
    await this.#files.remove(file, ({ path }) =>
      this.#call<void>('close', path, (done) => this.#fs.close(file, done), ['close', file]),
    )
  }

  async status(path: string): Promise<FileStatus | undefined> {
    try {
      return await this.#call<FileStatus | undefined>(
        'look up',
        path,
        (done) => fs.stat(path, (error, stats) => done(error, stats && toFileStatus(stats))),
        ['status', path],
      )
    } catch (error) {
      if (error instanceof DiskError && error.code === 'DISK_NOT_FOUND') return undefined
      throw error
    }
  }

  async sizeOf(file: FileDescriptor): Promise<number> {
    return (await this.statusOf(file)).sizeBytes
  }

  async statusOf(file: FileDescriptor): Promise<OpenFileStatus> {
    const open = this.#files.begin(file)
    try {
      return await this.#call<OpenFileStatus>(
        'look up',
        open.path,
        (done) =>
          this.#fs.fstat(file, (error, stats) => done(error, stats && toOpenFileStatus(stats))),
        ['statusOf', file],
      )
    } finally {
      this.#files.end(open)
    }
  }

  async truncate(file: FileDescriptor, sizeBytes: number): Promise<void> {
    const open = this.#files.begin(file)
    try {
      await this.#call<void>('truncate', open.path, (done) =>
        this.#fs.ftruncate(file, sizeBytes, done),
      )
    } finally {
      this.#files.end(open)
    }
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call<void>(`rename to ${to}`, from, (done) => this.#fs.rename(from, to, done), [
      'rename',
      from,
      to,
    ])
  }

  unlinksOpenRenameTarget(): boolean {
    return this.#isWindows
  }

  unlink(path: string): Promise<void> {
    return this.#call<void>('remove', path, (done) => this.#fs.unlink(path, done))
  }

  makeDirectory(path: string): Promise<void> {
    return this.#call<void>(
      'create directory',
      path,
      (done) => fs.mkdir(path, PRIVATE_DIRECTORY_MODE, done),
      ['makeDirectory', path],
    )
  }

  removeDirectory(path: string): Promise<void> {
    return this.#call<void>('remove directory', path, (done) => fs.rmdir(path, done))
  }

  async list(path: string): Promise<readonly string[]> {
    const names = await this.#call<string[]>('list', path, (done) => fs.readdir(path, done), [
      'list',
      path,
    ])
    return names.sort()
  }

  async syncDirectory(path: string): Promise<void> {
    // Windows cannot sync a directory, so only check that it exists. Apache Kafka skips the sync there too.
    if (this.#isWindows) {
      return void (await this.#call<fs.Stats>('sync directory', path, (done) =>
        fs.stat(path, done),
      ))
    }
    const file = await this.#call<number>('open', path, (done) => fs.open(path, 'r', done), [
      'open',
      path,
      openFlags.read,
    ])
    try {
      await this.#call<void>('sync directory', path, (done) =>
        fs.fsync(file, (error) =>
          done(error !== null && SYNC_UNSUPPORTED_CODES.includes(errnoOf(error)) ? null : error),
        ),
      )
    } finally {
      await this.#call<void>('close', path, (done) => fs.close(file, done), ['close', file])
    }
  }

  async syncFileSystem(path: string, subdirectoryCount: number): Promise<boolean> {
    const directory = this.#directories.find(({ root }) => root === withSlash(path))
    if (directory?.fileSystem === undefined || subdirectoryCount < SYNCFS_SUBDIRECTORIES_MIN)
      return false
    return directory.fileSystem.sync(this.#calls.get())
  }

  async volume(path: string): Promise<VolumeStatus> {
    const stats = await this.#call<fs.StatsFs>('get the volume size of', path, (done) =>
      fs.statfs(path, done),
    )
    return volumeStatusOf(path, stats)
  }

  absolutePath(path: string): string {
    if (this.#isWindows) return resolvePath(path).replaceAll('\\', '/')
    const absolute = isAbsolute(path) ? path : `${process.cwd()}/${path}`
    return absolute.replaceAll(/\/{2,}/g, '/').replace(/(?<=.)\/$/, '')
  }

  async readFile(path: string, sizeBytesMax: number): Promise<Uint8Array> {
    const thread = this.#threadFor(path)
    const small =
      thread && (await callOnThread<string | undefined>(thread, 'read', path, ['readFile', path]))
    if (small !== undefined && small.length <= sizeBytesMax) return Buffer.from(small, 'latin1')
    const file = await this.open(path, 'read')
    try {
      const sizeBytes = await this.sizeOf(file)
      if (sizeBytes > sizeBytesMax) {
        const detail = `the file has ${sizeBytes} bytes, more than the limit of ${sizeBytesMax}`
        throw new DiskError('DISK_TOO_LARGE', 'read', path, detail)
      }
      const bytes = new Uint8Array(sizeBytes)
      const count = await new Promise<number>((resolve, reject) => {
        this.read(file, bytes, 0, (error, moved) => (error ? reject(error) : resolve(moved)))
      })
      return count === sizeBytes ? bytes : bytes.slice(0, count)
    } finally {
      await this.close(file)
    }
  }

  read(file: FileDescriptor, into: Uint8Array, position: number, done: TransferDone): void {
    const open = this.#files.begin(file)
    readInShare(this.#shareOf(open.path), this.#fs, open, into, position, (error, bytes) => {
      this.#files.end(open)
      done(error, bytes)
    })
  }

  writev(
    file: FileDescriptor,
    pieces: readonly MemoryRange[],
    position: number,
    done: TransferDone,
    isBulk = false,
  ): void {
    const open = this.#files.begin(file)
    const onWritten = (error: NodeJS.ErrnoException | null, bytes: number): void => {
      this.#files.end(open)
      if (error === null) done(null, bytes)
      else done(diskError(error, 'write', open.path), 0)
    }
    const only = !isBulk && pieces.length === 1 ? pieces[0]! : undefined
    const thread = only && only.length <= SMALL_FILE_BYTES ? this.#threadFor(open.path) : undefined
    if (thread !== undefined) {
      const bytes = Buffer.from(only!.buffer, only!.byteOffset, only!.length).toString('latin1')
      return thread.submit(['write', file, bytes, position], onWritten)
    }
    const write = { file, pieces, position, done: onWritten }
    const directory = open.domain.path
    if (!isBulk || !this.#files.isRoot(directory) || !this.#writers.offer(directory, write))
      this.#writeInShare(open.path, write)
  }

  #directoryOf(path: string): LockedDirectory | undefined {
    for (const directory of this.#directories) {
      const { root } = directory
      if (path.startsWith(root) || (path.length === root.length - 1 && root.startsWith(path)))
        return directory
    }
    return undefined
  }

  #shareOf(path: string): PoolShare {
    return this.#directoryOf(path)?.share ?? this.#unlimited
  }

  /** Returns the file thread of the path's log directory, if that thread takes the next call. */
  #threadFor(path: string): FileThread | undefined {
    const directory = this.#directoryOf(path)
    return directory?.thread?.accepts(directory.share.callCount) ? directory.thread : undefined
  }

  /**
   * Runs a `node:fs` call on the thread pool, or its equivalent `batched` on the file thread. Rejects with `DiskError`.
   * `fs/promises` is not used because it returns handles instead of descriptors.
   */
  #call<Value>(
    operation: string,
    path: string,
    start: (done: (error: NodeJS.ErrnoException | null, value?: Value) => void) => void,
    batched?: FileCall,
  ): Promise<Value> {
    const thread = batched && this.#threadFor(path)
    if (thread !== undefined) return callOnThread(thread, operation, path, batched!)
    const share = this.#shareOf(path)
    return new Promise((resolve, reject) => {
      const done = (error: Error | null, value?: Value): void => {
        share.leave()
        if (error === null) resolve(value as Value)
        else reject(diskError(error, operation, path))
      }
      share.enter(() => {
        try {
          start(done)
        } catch (error) {
          // Node.js rejects some paths before it starts the call.
          queueMicrotask(() => share.leave())
          reject(error as Error)
        }
      })
    })
  }

  #writeInShare(path: string, write: FileWrite): void {
    const share = this.#shareOf(path)
    const done: FileWrite['done'] = (error, bytes) => {
      share.leave()
      write.done(error, bytes)
    }
    share.enter(() => this.#writeOnPool({ ...write, done }))
  }

  #writeOnPool({ file, pieces: ranges, position, done }: FileWrite): void {
    const pieces = ranges.map(viewOf)
    const first = pieces[0]
    if (first === undefined) setImmediate(done, null, 0)
    else if (pieces.length === 1) this.#fs.write(file, first, 0, first.length, position, done)
    else this.#fs.writev(file, pieces, position, done)
  }

  datasync(file: FileDescriptor, syncClass: SyncClass, done: DiskDone): void {
    const open = this.#files.begin(file)
    this.#syncs.sync(open.syncs, syncClass, (error) => {
      this.#files.end(open)
      done(error)
    })
  }

  writeBack(file: FileDescriptor, position: number, sizeBytes: number, done: () => void): void {
    const calls = this.#calls.get()
    if (calls === undefined) return void setImmediate(done)
    const open = this.#files.begin(file)
    calls.writeBack(file, position, sizeBytes, () => {
      this.#files.end(open)
      done()
    })
  }

  isCached(file: FileDescriptor, position: number, sizeBytes: number): boolean | undefined {
    return this.#calls.isCached(file, position, sizeBytes)
  }

  readCached(file: FileDescriptor, into: Uint8Array, position: number): boolean {
    return (
      this.#calls.get()?.readCached?.(this.#files.get(file).file, into, position) === into.length
    )
  }

  readNow(file: FileDescriptor, into: Uint8Array, position: number): number {
    return readNowFrom(this.#fs, this.#files.get(file), into, position)
  }

  writevNow(file: FileDescriptor, pieces: readonly Uint8Array[], position: number): number {
    const open = this.#files.get(file)
    const first = pieces[0]
    if (first === undefined) return 0
    try {
      if (pieces.length === 1) return this.#fs.writeSync(file, first, 0, first.length, position)
      return this.#fs.writevSync(file, pieces, position)
    } catch (error) {
      throw diskError(error as Error, 'write', open.path)
    }
  }

  hold(file: FileDescriptor): HeldFile {
    return new HeldNodeFile(this.#fs, this.#files, file, this.#shareOf(this.#files.get(file).path))
  }

  async lockDirectory(path: string): Promise<DirectoryLock> {
    const lock = await lockDirectory(path)
    this.#files.addRoot(path)
    const directory = {
      root: withSlash(path),
      share: new PoolShare(this.#directoryCallsMax),
      thread: this.#newFileThread(),
      fileSystem: await FileSystemSync.open(path),
    }
    this.#directories = [...this.#directories, directory]
    return {
      release: async () => {
        this.#files.removeRoot(path)
        this.#directories = this.#directories.filter((other) => other !== directory)
        directory.thread?.end()
        this.#writers.stop(withSlash(path))
        await directory.fileSystem?.close()
        await lock.release()
      },
    }
  }

  #newFileThread(): FileThread | undefined {
    const { workerUrl, onFileThreadFailure = () => {} } = this.#writers.options ?? {}
    // When a worker exits, Node.js closes the descriptors that the worker opened and did not close itself. Those that
    // a file thread had closed would by then belong to other files.
    return workerUrl && isMainThread ? new FileThread(workerUrl, onFileThreadFailure) : undefined
  }
}

class HeldNodeFile implements HeldFile {
  readonly #fs: FileSystem
  readonly #files: OpenFiles
  readonly #open: OpenFile
  readonly #share: PoolShare

  constructor(system: FileSystem, files: OpenFiles, file: FileDescriptor, share: PoolShare) {
    this.#share = share
    this.#fs = system
    this.#files = files
    this.#open = files.hold(file)
  }

  get file(): FileDescriptor {
    return this.#open.file
  }

  readNow(into: Uint8Array, position: number): number {
    return readNowFrom(this.#fs, this.#open, into, position)
  }

  read(into: Uint8Array, position: number, done: TransferDone): void {
    const open = this.#open
    // Take an extra reference, so that the file is not closed while the thread pool reads it.
    open.holdCount++
    readInShare(this.#share, this.#fs, open, into, position, (error, bytes) => {
      this.#files.unhold(open)
      done(error, bytes)
    })
  }

  release(): void {
    this.#files.unhold(this.#open)
  }
}

export function readNowFrom(
  system: FileSystem,
  open: Pick<OpenFile, 'file' | 'path'>,
  into: Uint8Array,
  position: number,
): number {
  try {
    let total = 0
    while (total < into.length) {
      const bytes = system.readSync(open.file, into, total, into.length - total, position + total)
      if (bytes === 0) break
      total += bytes
    }
    return total
  } catch (error) {
    throw diskError(error as Error, 'read', open.path)
  }
}

function readInShare(
  share: PoolShare,
  system: FileSystem,
  open: OpenFile,
  into: Uint8Array,
  position: number,
  done: TransferDone,
): void {
  share.enter(() =>
    readFrom(system, open, into, 0, position, (error, bytes) => {
      share.leave()
      done(error, bytes)
    }),
  )
}

/** Reads until `into` is full or the file ends, because one system call may return fewer bytes than are available. */
export function readFrom(
  system: FileSystem,
  open: Pick<OpenFile, 'file' | 'path'>,
  into: Uint8Array,
  total: number,
  position: number,
  done: TransferDone,
): void {
  system.read(open.file, into, total, into.length - total, position + total, (error, bytes) => {
    if (error !== null) return done(diskError(error, 'read', open.path), 0)
    const sum = total + bytes
    if (bytes === 0 || sum === into.length) return done(null, sum)
    readFrom(system, open, into, sum, position, done)
  })
}

function issueSync(system: FileSystem, open: OpenFile, done: DiskDone): void {
  system.fdatasync(open.file, (error) => {
    done(error === null ? null : diskError(error, 'sync', open.path))
  })
}

function callOnThread<Value>(
  thread: FileThread,
  operation: string,
  path: string,
  call: FileCall,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    thread.submit(call, (error, value) =>
      error === null ? resolve(value) : reject(diskError(error, operation, path)),
    )
  })
}
