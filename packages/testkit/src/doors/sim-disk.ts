import {
  assert,
  type DirectoryLock,
  type Disk,
  type DiskDone,
  DiskError,
  type FileDescriptor,
  type FileStatus,
  type HeldFile,
  type OpenMode,
  type SyncClass,
  type TransferDone,
  type VolumeStatus,
  type MemoryRange,
  viewOf,
} from '@samsa/base'
import { type OpenFile, OpenFiles, SyncScheduler } from '@samsa/base/disk-parts'

import { Phase } from './event-queue.ts'
import type { Prng } from './prng.ts'
import type { DiskCallKind, DiskOperation } from './sim-disk-faults.ts'
import { makeDirectory, removeDirectory, rename, statusOf, unlink } from './sim-disk-names.ts'
import { SimFile } from './sim-file.ts'
import type { SimProcess } from './sim-process.ts'
import { SimDirectory } from './sim-names.ts'
import type { Range } from './simulation-options.ts'
import { notFound, partsOf, type SimVolume } from './sim-volume.ts'
import { checksumOf, checksumOfText } from './trace.ts'

interface Descriptor {
  readonly file: SimFile
  readonly isWritable: boolean
}

/**
 * The `Disk` implementation for a simulated volume. Every operation takes virtual time, and operations may be
 * reordered as on a thread pool. A write copies its bytes on completion, which exposes callers that modify the
 * buffer too early. Synchronous calls advance the virtual clock directly.
 */
export class SimDisk implements Disk {
  readonly #process: SimProcess
  readonly #volume: SimVolume
  readonly #random: Prng
  readonly #files: OpenFiles
  readonly #descriptors = new Map<FileDescriptor, Descriptor>()
  /** For each descriptor, the file that was last held with it. */
  readonly #held = new Map<FileDescriptor, OpenFile>()
  readonly #syncs: SyncScheduler<OpenFile>
  readonly #canSyncFileSystem: boolean
  /** Where the search for a free file descriptor starts. All lower ones are in use. */
  #lowestFree = 3

  constructor(process: SimProcess, volume: SimVolume) {
    this.#process = process
    this.#volume = volume
    this.#random = process.simulation.random(`disk/${process.host.name}/${process.incarnation}`)
    this.#canSyncFileSystem = process.simulation
      .random(`syncfs/${process.host.name}/${process.incarnation}`)
      .chance(process.simulation.settings.fileSystemSyncChance)
    this.#files = new OpenFiles()
    this.#syncs = new SyncScheduler((file, done) => this.#issueSync(file, done))
  }

  open(path: string, mode: OpenMode): Promise<FileDescriptor> {
    return this.#metadata('open', path, () => {
      const file = this.#fileFor(path, mode)
      this.#ensureFreeDescriptor(path)
      const descriptor = this.#freeNumber()
      file.openCount++
      this.#descriptors.set(descriptor, { file, isWritable: mode !== 'read' })
      this.#files.add(descriptor, path)
      return descriptor
    })
  }

  async close(file: FileDescriptor): Promise<void> {
    await this.#files.remove(file, ({ path }) =>
      this.#metadata('close', path, () => {
        const descriptor = this.#descriptors.get(file)
        assert(descriptor !== undefined, `file descriptor ${file} has no file`)
        this.#descriptors.delete(file)
        this.#lowestFree = Math.min(this.#lowestFree, file)
        descriptor.file.openCount--
        this.#volume.closed(descriptor.file)
      }),
    )
  }

  status(path: string): Promise<FileStatus | undefined> {
    return this.#metadata('status', path, () => statusOf(this.#volume, path))
  }

  sizeOf(file: FileDescriptor): Promise<number> {
    return this.#onFile('status', file, (descriptor) => descriptor.file.sizeBytes)
  }

  truncate(file: FileDescriptor, sizeBytes: number): Promise<void> {
    return this.#onFile('truncate', file, (descriptor, { path }) => {
      if (!descriptor.isWritable) throw notWritable('truncate', path)
      this.#volume.truncate(descriptor.file, sizeBytes)
      descriptor.file.modifiedMs = this.#wallMs()
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#metadata('rename', from, () => rename(this.#volume, from, to))
  }

  unlink(path: string): Promise<void> {
    return this.#metadata('unlink', path, () => unlink(this.#volume, path))
  }

  makeDirectory(path: string): Promise<void> {
    return this.#metadata('makeDirectory', path, () => makeDirectory(this.#volume, path))
  }

  removeDirectory(path: string): Promise<void> {
    return this.#metadata('removeDirectory', path, () => removeDirectory(this.#volume, path))
  }

  list(path: string): Promise<readonly string[]> {
    return this.#metadata('list', path, () =>
      [...this.#volume.directoryAt('list', path).names.keys()].sort(),
    )
  }

  syncDirectory(path: string): Promise<void> {
    return this.#metadata('syncDirectory', path, () => {
      this.#volume.journal.sync(this.#volume.directoryAt('syncDirectory', path))
    })
  }

  /**
   * Syncs the files and directories under `path` one by one, in random order, so that a crash can come between any
   * two. The faults of `datasync` and `syncDirectory` apply to each. As in Linux, a failure does not stop the others.
   */
  async syncFileSystem(path: string): Promise<boolean> {
    if (!this.#canSyncFileSystem || !this.#files.isRoot(path)) return false
    const { diskSyncUs } = this.#process.simulation.settings
    const { faults, journal } = this.#volume
    const dirty = [...this.#volume.treeAt(path)].filter(
      ([, node]) => node instanceof SimDirectory || node.unsyncedCount > 0,
    )
    const syncs = dirty.map(([at, node]) => {
      const mark = node instanceof SimFile ? node.mark : 0
      return new Promise<DiskError | undefined>((resolve) => {
        this.#later(diskSyncUs, 'flush', at, () => {
          this.#process.record('disk.syncFileSystem', checksumOfText(at))
          const error = faults.strike(node instanceof SimFile ? 'datasync' : 'syncDirectory', at)
          if (node instanceof SimDirectory) {
            if (error === undefined) journal.sync(node)
          } else if (error === undefined) node.syncTo(mark)
          else node.dropTo(mark)
          resolve(error)
        })
      })
    })
    const failure = (await Promise.all(syncs)).find((error) => error !== undefined)
    if (failure !== undefined) throw failure
    return true
  }

  volume(path: string): Promise<VolumeStatus> {
    return this.#metadata('volume', path, () => {
      this.#volume.directoryAt('volume', path)
      const { sizeBytesMax, usedBytes } = this.#volume
      return { totalBytes: sizeBytesMax, usableBytes: sizeBytesMax - usedBytes }
    })
  }

  absolutePath(path: string): string {
    return `/${path.split('/').filter(Boolean).join('/')}`
  }

  readFile(path: string, sizeBytesMax: number): Promise<Uint8Array> {
    return this.#metadata('read', path, () => {
      this.#throwInjectedFault('open', path)
      const { node } = this.#volume.find('read', path)
      if (node === undefined) throw notFound('read', path)
      if (node instanceof SimDirectory)
        throw new DiskError('DISK_IO', 'read', path, 'it is a directory')
      this.#ensureFreeDescriptor(path)
      if (node.sizeBytes > sizeBytesMax) {
        const detail = `the file has ${node.sizeBytes} bytes, more than the limit of ${sizeBytesMax}`
        throw new DiskError('DISK_TOO_LARGE', 'read', path, detail)
      }
      return node.bytes()
    })
  }

  read(file: FileDescriptor, into: Uint8Array, position: number, done: TransferDone): void {
    const open = this.#files.begin(file)
    this.#readLater(open, into, position, (error, bytes) => {
      this.#files.end(open)
      done(error, bytes)
    })
  }

  writev(
    file: FileDescriptor,
    pieces: readonly MemoryRange[],
    position: number,
    done: TransferDone,
  ): void {
    const open = this.#files.begin(file)
    this.#later(this.#process.simulation.settings.diskWriteUs, 'asynchronous', open.path, () => {
      const outcome = attempt(() => this.#writeNow(open, pieces.map(viewOf), position))
      this.#files.end(open)
      if (outcome instanceof DiskError) done(outcome, 0)
      else done(null, outcome)
    })
  }

  datasync(file: FileDescriptor, syncClass: SyncClass, done: DiskDone): void {
    const open = this.#files.begin(file)
    this.#process.record(`disk.datasync`, file)
    this.#syncs.sync(open.syncs, syncClass, (error) => {
      this.#files.end(open)
      done(error)
    })
  }

  readNow(file: FileDescriptor, into: Uint8Array, position: number): number {
    this.#spend(this.#files.get(file))
    return this.#readNow(this.#files.get(file), into, position)
  }

  writevNow(file: FileDescriptor, pieces: readonly Uint8Array[], position: number): number {
    this.#spend(this.#files.get(file))
    return this.#writeNow(this.#files.get(file), pieces, position)
  }

  hold(file: FileDescriptor): HeldFile {
    const open = this.#files.hold(file)
    this.#held.set(file, open)
    return {
      file,
      readNow: (into, position) => {
        this.#spend(open)
        return this.#readNow(open, into, position)
      },
      read: (into, position, done) => {
        open.holdCount++
        this.#readLater(open, into, position, (error, bytes) => {
          this.#files.unhold(open)
          done(error, bytes)
        })
      },
      release: () => this.#files.unhold(open),
    }
  }

  /** The paths of the files that `hold` keeps open. */
  heldPaths(): readonly string[] {
    return [...this.#held.values()].filter(({ holdCount }) => holdCount > 0).map(({ path }) => path)
  }

  /** Reads a file for a network thread, in no virtual time. The main thread must still hold the file. */
  readBorrowed(file: FileDescriptor, into: Uint8Array, position: number): number {
    const open = this.#held.get(file)
    assert(
      open !== undefined && open.holdCount > 0,
      `a network thread read file descriptor ${file}, which the main thread does not hold`,
    )
    return this.#readNow(open, into, position)
  }

  async lockDirectory(path: string): Promise<DirectoryLock> {
    const key = partsOf(path).join('/')
    await this.#metadata('lock', path, () => {
      const directory = this.#volume.directoryAt('lock', path)
      if (this.#volume.locks.has(key)) {
        throw new DiskError('DISK_LOCKED', 'lock', path, 'another node is using this directory')
      }
      this.#volume.locks.add(key)
      if (directory.names.has('.lock')) return
      this.#volume.journal.change([{ directory, name: '.lock', node: this.#volume.newFile() }])
    })
    this.#files.addRoot(path)
    return {
      release: async () => {
        this.#files.removeRoot(path)
        await this.#metadata('lock', path, () => void this.#volume.locks.delete(key))
      },
    }
  }

  #ensureFreeDescriptor(path: string): void {
    const { openFilesMax } = this.#process.simulation.settings
    if (this.#descriptors.size >= openFilesMax)
      throw new DiskError('DISK_TOO_MANY_FILES', 'open', path, `${openFilesMax} files are open`)
  }

  #fileFor(path: string, mode: OpenMode): SimFile {
    const { directory, name, node } = this.#volume.find('open', path)
    if (node instanceof SimDirectory) {
      throw new DiskError('DISK_IO', 'open', path, 'it is a directory')
    }
    if (node !== undefined) {
      if (mode !== 'exclusive') return node
      throw new DiskError('DISK_EXISTS', 'open', path, 'it exists already')
    }
    if (mode === 'read' || mode === 'write') throw notFound('open', path)
    const file = this.#volume.newFile()
    file.modifiedMs = this.#wallMs()
    this.#volume.journal.change([{ directory, name, node: file }])
    return file
  }

  #readLater(open: OpenFile, into: Uint8Array, position: number, done: TransferDone): void {
    this.#later(this.#process.simulation.settings.diskReadUs, 'asynchronous', open.path, () => {
      const outcome = attempt(() => this.#readNow(open, into, position))
      if (outcome instanceof DiskError) done(outcome, 0)
      else done(null, outcome)
    })
  }

  #readNow(open: OpenFile, into: Uint8Array, position: number): number {
    this.#throwInjectedFault('read', open.path)
    const count = this.#descriptorOf(open).file.read(position, into)
    this.#process.record('disk.read', checksumOf(into.subarray(0, count), position))
    return count
  }

  #writeNow(open: OpenFile, pieces: readonly Uint8Array[], position: number): number {
    this.#throwInjectedFault('write', open.path)
    const { file, isWritable } = this.#descriptorOf(open)
    if (!isWritable) throw notWritable('write', open.path)
    const bytes = Buffer.concat(pieces)
    const { shortWriteChance } = this.#process.simulation.settings
    const isShort = bytes.length > 1 && this.#random.chance(shortWriteChance)
    const wanted = isShort ? bytes.subarray(0, this.#random.between(1, bytes.length - 1)) : bytes
    const count = this.#volume.write(file, position, wanted)
    this.#process.record('disk.write', checksumOf(bytes.subarray(0, count), position))
    if (count === 0 && bytes.length > 0) {
      throw new DiskError('DISK_FULL', 'write', open.path, 'no space left on the volume')
    }
    file.modifiedMs = this.#wallMs()
    return count
  }

  /** Simulates a datasync, which makes durable only what was written before it started. */
  #issueSync(open: OpenFile, done: DiskDone): void {
    const { file } = this.#descriptorOf(open)
    const { mark } = file
    this.#later(this.#process.simulation.settings.diskSyncUs, 'flush', open.path, () => {
      const error = this.#volume.faults.strike('datasync', open.path)
      if (error === undefined) file.syncTo(mark)
      else file.dropTo(mark)
      this.#process.record('disk.synced', mark)
      done(error ?? null)
    })
  }

  async #onFile<Value>(
    operation: DiskOperation,
    file: FileDescriptor,
    action: (descriptor: Descriptor, open: OpenFile) => Value,
  ): Promise<Value> {
    const open = this.#files.begin(file)
    try {
      return await this.#metadata(operation, open.path, () =>
        action(this.#descriptorOf(open), open),
      )
    } finally {
      this.#files.end(open)
    }
  }

  #metadata<Value>(operation: DiskOperation, path: string, action: () => Value): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.#later(this.#process.simulation.settings.diskMetadataUs, 'asynchronous', path, () => {
        this.#process.record(`disk.${operation}`, checksumOfText(path))
        try {
          this.#throwInjectedFault(operation, path)
          resolve(action())
        } catch (error) {
          reject(error as Error)
        }
      })
    })
  }

  #later({ low, high }: Range, kind: DiskCallKind, path: string, run: () => void): void {
    const slowUs = this.#volume.faults.delayUs(kind, path, this.#process.simulation.nowUs)
    const delayUs = this.#random.between(low, high) + slowUs
    this.#process.simulation.schedule(delayUs, Phase.io, this.#process, run)
  }

  #spend({ path }: OpenFile): void {
    const { low } = this.#process.simulation.settings.diskWriteUs
    this.#process.simulation.spendUs(low)
    const { nowUs } = this.#process.simulation
    const slowUs = this.#volume.faults.delayUs('synchronous', path, nowUs)
    if (slowUs > 0)
      this.#process.frozenUntilUs = Math.max(this.#process.frozenUntilUs, nowUs + slowUs)
  }

  #throwInjectedFault(operation: DiskOperation, path: string): void {
    const error = this.#volume.faults.strike(operation, path)
    if (error !== undefined) throw error
  }

  #descriptorOf(open: OpenFile): Descriptor {
    const descriptor = this.#descriptors.get(open.file)
    assert(descriptor !== undefined, `file descriptor ${open.file} has no file`)
    return descriptor
  }

  /**
   * Returns the lowest free file descriptor, as POSIX does. Code that uses a closed descriptor then hits another
   * file, as it would on a real system.
   */
  #freeNumber(): FileDescriptor {
    while (this.#descriptors.has(this.#lowestFree)) this.#lowestFree++
    return this.#lowestFree
  }

  #wallMs(): number {
    const { simulation, host } = this.#process
    return Math.floor(simulation.settings.startWallMs + simulation.nowMs + host.wallOffsetMs)
  }
}

/** Runs a read or write, and returns its byte count or its `DiskError`. */
export function attempt(action: () => number): number | DiskError {
  try {
    return action()
  } catch (error) {
    if (error instanceof DiskError) return error
    throw error
  }
}

function notWritable(operation: string, path: string): DiskError {
  return new DiskError('DISK_IO', operation, path, 'it is open for reading only')
}
