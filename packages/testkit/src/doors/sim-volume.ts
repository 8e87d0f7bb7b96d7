import { DiskError } from '@samsa/base'

import type { Prng } from './prng.ts'
import type { CrashMode } from './sim-crash.ts'
import {
  type DiskFault,
  DiskFaults,
  type DiskWatcher,
  type InjectedFault,
} from './sim-disk-faults.ts'
import { SimFile } from './sim-file.ts'
import { NameJournal, SimDirectory, twins } from './sim-names.ts'

/** A resolved path: the parent directory, the last name, and the file or directory with that name, if any. */
export interface ResolvedSimPath {
  readonly directory: SimDirectory
  readonly name: string
  readonly node: SimFile | SimDirectory | undefined
}

/** A snapshot of a volume, including its unsynced changes. */
export interface VolumeImage {
  readonly root: SimDirectory
  readonly journal: NameJournal
  readonly nextInode: number
  readonly usedBytes: number
}

/** The file system of a simulated host. It outlives the host's nodes; `CrashMode` decides what survives a crash. */
export class SimVolume {
  /** Capacity of the volume. Set it to `usedBytes` to simulate a full disk. */
  sizeBytesMax: number
  /** Whether names are case-preserving but case-insensitive, the default on macOS and Windows. */
  foldsCase = false
  journal: NameJournal
  readonly faults: DiskFaults
  /** Paths locked by the running node. */
  readonly locks: Set<string> = new Set()
  readonly #random: Prng
  #root: SimDirectory
  #nextInode = 2
  #usedBytes = 0

  constructor(random: Prng, limits: { readonly diskBytesMax: number }) {
    this.sizeBytesMax = limits.diskBytesMax
    this.journal = new NameJournal()
    this.faults = new DiskFaults()
    this.#random = random
    this.#root = new SimDirectory(1)
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Makes a future disk operation fail; see `DiskFault`. */
  inject(fault: DiskFault): InjectedFault {
    return this.faults.inject(fault)
  }

  /** Sets the function that is called right before every disk operation takes effect. */
  watch(watcher: DiskWatcher | undefined): void {
    this.faults.watcher = watcher
  }

  /** Takes a snapshot that can be restored later, also on a host of another simulation. */
  image(): VolumeImage {
    const twinOf = twins()
    return {
      root: twinOf(this.#root),
      journal: this.journal.clone(twinOf),
      nextInode: this.#nextInode,
      usedBytes: this.#usedBytes,
    }
  }

  /** Replaces the volume's content with a copy of a snapshot. No node may be running. */
  restore(image: VolumeImage): void {
    const twinOf = twins()
    this.#root = twinOf(image.root)
    this.journal = image.journal.clone(twinOf)
    this.#nextInode = image.nextInode
    this.#usedBytes = image.usedBytes
  }

  /** Durably creates or overwrites a file, for test setup. */
  placeFile(path: string, bytes: Uint8Array): void {
    const { directory, name, node } = this.find('write', path)
    if (node instanceof SimDirectory) throw new Error(`${path} is a directory`)
    const file = node ?? this.newFile()
    this.#usedBytes += bytes.length - file.sizeBytes
    file.replace(bytes)
    if (node !== undefined) return
    this.journal.change([{ directory, name, node: file }])
    this.journal.syncAll()
  }

  /** Durably removes a file, if it exists. */
  removeFile(path: string): void {
    const { directory, name, node } = this.find('unlink', path)
    if (!(node instanceof SimFile)) return
    this.journal.change([{ directory, name, node: undefined }])
    this.journal.syncAll()
    this.unlinked(node)
  }

  /** Durably removes a directory and its contents, if it exists. No node may be running. */
  removeTree(path: string): void {
    const { directory, name } = this.find('removeDirectory', path)
    this.journal.change([{ directory, name, node: undefined }])
    this.journal.syncAll()
    this.onProcessDied()
  }

  /** Durably creates the directories of `path`, for test setup. */
  makeDirectories(path: string): void {
    let directory = this.#root
    for (const name of partsOf(path)) {
      let next = directory.names.get(this.#storedName(directory, name))
      if (next === undefined) {
        next = this.newDirectory()
        this.journal.change([{ directory, name, node: next }])
      }
      if (next instanceof SimFile) throw new Error(`${path}: ${name} is a file`)
      directory = next
    }
    this.journal.syncAll()
  }

  /** Returns a file's content as a reader would see it, or `undefined` if there is no such file. */
  bytesOf(path: string): Uint8Array | undefined {
    const { node } = this.find('read', path)
    return node instanceof SimFile ? node.bytes() : undefined
  }

  /** Every file's path, sorted. */
  filePaths(): readonly string[] {
    const paths: string[] = []
    collect(this.#root, '', paths)
    return paths.sort()
  }

  /** The directory at `path` and everything under it, by path. */
  treeAt(path: string): ReadonlyMap<string, SimFile | SimDirectory> {
    const tree = new Map<string, SimFile | SimDirectory>([[path, this.directoryAt('list', path)]])
    for (const [at, node] of tree) {
      if (node instanceof SimFile) continue
      for (const [name, child] of node.names) tree.set(`${at}/${name}`, child)
    }
    return tree
  }

  newFile(): SimFile {
    return new SimFile(this.#nextInode++)
  }

  newDirectory(): SimDirectory {
    return new SimDirectory(this.#nextInode++)
  }

  /** Resolves a path. Throws `DISK_NOT_FOUND` if a parent directory is missing. */
  find(operation: string, path: string): ResolvedSimPath {
    const parts = partsOf(path)
    const name = parts.pop()
    let directory = this.#root
    for (const part of parts) {
      const next = directory.names.get(this.#storedName(directory, part))
      if (!(next instanceof SimDirectory)) throw notFound(operation, path)
      directory = next
    }
    if (name === undefined) return { directory, name: '.', node: directory }
    const stored = this.#storedName(directory, name)
    return { directory, name: stored, node: directory.names.get(stored) }
  }

  #storedName({ names }: SimDirectory, name: string): string {
    if (!this.foldsCase || names.has(name)) return name
    return names.keys().find((other) => other.toLowerCase() === name.toLowerCase()) ?? name
  }

  directoryAt(operation: string, path: string): SimDirectory {
    const { node } = this.find(operation, path)
    if (!(node instanceof SimDirectory)) throw notFound(operation, path)
    return node
  }

  /** Writes as much as the volume has room for; 0 when it is full. */
  write(file: SimFile, position: number, bytes: Uint8Array): number {
    const before = file.sizeBytes
    const free = this.sizeBytesMax - this.#usedBytes
    const count = Math.min(bytes.length, Math.max(0, before + free - position))
    if (count > 0) file.write(position, bytes.subarray(0, count))
    this.#usedBytes += file.sizeBytes - before
    return count
  }

  truncate(file: SimFile, sizeBytes: number): void {
    this.#usedBytes += sizeBytes - file.sizeBytes
    file.truncate(sizeBytes)
  }

  /** Marks a file as unlinked. Its disk space is freed only once it is no longer open. */
  unlinked(file: SimFile): void {
    file.isLinked = false
    this.closed(file)
  }

  closed(file: SimFile): void {
    if (!file.isLinked && file.openCount === 0) this.#usedBytes -= file.sizeBytes
  }

  /** Cleans up after a simulated process dies: releases its file descriptors and locks, and frees unlinked files. */
  onProcessDied(): void {
    this.locks.clear()
    const files = this.#linkedFiles()
    for (const file of files) file.openCount = 0
    this.#usedBytes = files.reduce((sum, file) => sum + file.sizeBytes, 0)
  }

  crash(mode: CrashMode): void {
    this.journal.crash(this.#root, mode, this.#random)
    const files = this.#linkedFiles()
    for (const file of files) {
      file.isLinked = true
      file.crash(mode, this.#random)
    }
    this.onProcessDied()
  }

  #linkedFiles(): readonly SimFile[] {
    const files: SimFile[] = []
    const visit = (directory: SimDirectory): void => {
      for (const node of directory.names.values()) {
        if (node instanceof SimFile) files.push(node)
        else visit(node)
      }
    }
    visit(this.#root)
    return files
  }
}

export function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.')
}

export function notFound(operation: string, path: string): DiskError {
  return new DiskError('DISK_NOT_FOUND', operation, path, 'no such file or directory')
}

function collect(directory: SimDirectory, prefix: string, paths: string[]): void {
  for (const [name, node] of directory.names) {
    if (node instanceof SimFile) paths.push(`${prefix}/${name}`)
    else collect(node, `${prefix}/${name}`, paths)
  }
}
