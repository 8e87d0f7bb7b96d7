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
  queueMicrotask,
  type SyncClass,
  type TransferDone,
  type VolumeStatus,
  type MemoryRange,
  viewOf,
} from '@samsa/base'
import { type OpenFile, OpenFiles } from '@samsa/base/disk-parts'
import type { MemoryFile } from './memory-file.ts'
import { type MemoryVolume, partsOf } from './memory-volume.ts'

interface Descriptor {
  readonly file: MemoryFile
  readonly isWritable: boolean
}

/**
 * An in-memory disk for one node. Writes go straight to the volume, so a sync does nothing. Errors, including a
 * full volume, have the same codes as on a real disk.
 */
export class MemoryDisk implements Disk {
  readonly #volume: MemoryVolume
  readonly #files: OpenFiles
  readonly #descriptors = new Map<FileDescriptor, Descriptor>()
  #lastNumber = 2

  constructor(volume: MemoryVolume) {
    this.#volume = volume
    this.#files = new OpenFiles()
  }

  async open(path: string, mode: OpenMode): Promise<FileDescriptor> {
    const file = this.#fileFor(path, mode)
    const descriptor = ++this.#lastNumber
    file.openCount++
    this.#descriptors.set(descriptor, { file, isWritable: mode !== 'read' })
    this.#files.add(descriptor, path)
    return descriptor
  }

  close(file: FileDescriptor): Promise<void> {
    return this.#files.remove(file, async () => {
      this.#volume.closed(this.#descriptorOf(file).file)
      this.#descriptors.delete(file)
    })
  }

  async status(path: string): Promise<FileStatus | undefined> {
    return this.#volume.statusOf(path)
  }

  async sizeOf(file: FileDescriptor): Promise<number> {
    return this.#descriptorOf(this.#files.get(file).file).file.sizeBytes
  }

  async truncate(file: FileDescriptor, sizeBytes: number): Promise<void> {
    const open = this.#files.get(file)
    this.#writable('truncate', open).truncate(sizeBytes)
  }

  async rename(from: string, to: string): Promise<void> {
    this.#volume.rename(from, to)
  }

  async unlink(path: string): Promise<void> {
    this.#volume.unlink(path)
  }

  async makeDirectory(path: string): Promise<void> {
    this.#volume.makeDirectory(path)
  }

  async removeDirectory(path: string): Promise<void> {
    this.#volume.removeDirectory(path)
  }

  async list(path: string): Promise<readonly string[]> {
    return [...this.#volume.directoryAt('list', path).names.keys()].sort()
  }

  async syncDirectory(path: string): Promise<void> {
    this.#volume.directoryAt('syncDirectory', path)
  }

  async volume(path: string): Promise<VolumeStatus> {
    this.#volume.directoryAt('volume', path)
    const { bytes, bytesMax } = this.#volume.use
    return { totalBytes: bytesMax, usableBytes: bytesMax - bytes }
  }

  absolutePath(path: string): string {
    return `/${partsOf(path).join('/')}`
  }

  async readFile(path: string, sizeBytesMax: number): Promise<Uint8Array> {
    const file = this.#volume.fileAt('read', path)
    if (file.sizeBytes > sizeBytesMax) {
      const detail = `the file has ${file.sizeBytes} bytes, more than the limit of ${sizeBytesMax}`
      throw new DiskError('DISK_TOO_LARGE', 'read', path, detail)
    }
    const bytes = new Uint8Array(file.sizeBytes)
    file.read(0, bytes)
    return bytes
  }

  read(file: FileDescriptor, into: Uint8Array, position: number, done: TransferDone): void {
    this.#transfer(this.#files.begin(file), done, () => this.#read(file, into, position))
  }

  writev(
    file: FileDescriptor,
    pieces: readonly MemoryRange[],
    position: number,
    done: TransferDone,
  ): void {
    const open = this.#files.begin(file)
    this.#transfer(open, done, () => this.#write(open, pieces.map(viewOf), position))
  }

  datasync(file: FileDescriptor, _class: SyncClass, done: DiskDone): void {
    this.#transfer(this.#files.begin(file), done, () => 0)
  }

  readNow(file: FileDescriptor, into: Uint8Array, position: number): number {
    return this.#read(this.#files.get(file).file, into, position)
  }

  writevNow(file: FileDescriptor, pieces: readonly Uint8Array[], position: number): number {
    return this.#write(this.#files.get(file), pieces, position)
  }

  hold(file: FileDescriptor): HeldFile {
    const open = this.#files.hold(file)
    return {
      file,
      readNow: (into, position) => this.#read(file, into, position),
      read: (into, position, done) => {
        open.holdCount++
        queueMicrotask(() => {
          const bytes = this.#read(file, into, position)
          this.#files.unhold(open)
          done(null, bytes)
        })
      },
      release: () => this.#files.unhold(open),
    }
  }

  async lockDirectory(path: string): Promise<DirectoryLock> {
    this.#volume.directoryAt('lock', path)
    const { locks } = this.#volume
    const name = this.absolutePath(path)
    if (locks.has(name)) {
      throw new DiskError('DISK_LOCKED', 'lock', path, 'another node is using this directory')
    }
    locks.add(name)
    const lockFile = `${name}/.lock`
    if (this.#volume.find('lock', lockFile).node === undefined) this.#volume.newFile(lockFile)
    return {
      release: () => {
        locks.delete(name)
        return Promise.resolve()
      },
    }
  }

  #fileFor(path: string, mode: OpenMode): MemoryFile {
    const { node } = this.#volume.find('open', path)
    if (node === undefined && (mode === 'create' || mode === 'exclusive')) {
      return this.#volume.newFile(path)
    }
    const file = this.#volume.fileAt('open', path)
    if (mode !== 'exclusive') return file
    throw new DiskError('DISK_EXISTS', 'open', path, 'it exists already')
  }

  /** Runs a read or write in a microtask, because there is no device to wait for. */
  #transfer(open: OpenFile, done: TransferDone, move: () => number): void {
    queueMicrotask(() => {
      let bytes = 0
      let failure: DiskError | null = null
      try {
        bytes = move()
      } catch (error) {
        if (!(error instanceof DiskError)) throw error
        failure = error
      }
      this.#files.end(open)
      done(failure, bytes)
    })
  }

  /**
   * Reads from an in-memory file. This also works while the file is closing, and after it was closed if a reader
   * still holds it (`HeldFile`).
   */
  #read(file: FileDescriptor, into: Uint8Array, position: number): number {
    return this.#descriptorOf(file).file.read(position, into)
  }

  #write(open: OpenFile, pieces: readonly Uint8Array[], position: number): number {
    const file = this.#writable('write', open)
    let done = 0
    for (const piece of pieces) {
      const count = file.write(position + done, piece)
      done += count
      if (count < piece.length) break
    }
    if (done === 0 && pieces.some(({ length }) => length > 0)) {
      const detail = `the in-memory volume is limited to ${this.#volume.use.bytesMax} bytes`
      throw new DiskError('DISK_FULL', 'write', open.path, detail)
    }
    file.modifiedMs = this.#volume.nowMs()
    return done
  }

  #writable(operation: string, { file, path }: OpenFile): MemoryFile {
    const descriptor = this.#descriptorOf(file)
    if (descriptor.isWritable) return descriptor.file
    throw new DiskError('DISK_IO', operation, path, 'it is open for reading only')
  }

  #descriptorOf(file: FileDescriptor): Descriptor {
    const descriptor = this.#descriptors.get(file)
    assert(descriptor !== undefined, `file descriptor ${file} is not open`)
    return descriptor
  }
}
