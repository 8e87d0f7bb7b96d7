import { DiskError, type FileStatus } from '@samsa/base'
import { MemoryFile, type MemoryUse } from './memory-file.ts'

export class MemoryDirectory {
  readonly inode: number
  readonly names: Map<string, MemoryFile | MemoryDirectory> = new Map()
  modifiedMs = 0

  constructor(inode: number) {
    this.inode = inode
  }
}

/** A resolved path: the parent directory, the last name, and the file or directory with that name, if any. */
interface ResolvedMemoryPath {
  readonly directory: MemoryDirectory
  readonly name: string
  readonly node: MemoryFile | MemoryDirectory | undefined
}

/**
 * An in-memory file system of at most `bytesMax` bytes, initially an empty root directory. Successive nodes can use
 * it, each through its own `MemoryDisk`.
 */
export class MemoryVolume {
  readonly use: MemoryUse
  /** The directories that a running node has locked. */
  readonly locks: Set<string> = new Set()
  readonly #wallMs: () => number
  readonly #root: MemoryDirectory
  #lastInode = 1

  constructor(options: { readonly bytesMax: number; readonly wallMs: () => number }) {
    this.use = { bytes: 0, bytesMax: options.bytesMax }
    this.#wallMs = options.wallMs
    this.#root = new MemoryDirectory(1)
  }

  nowMs(): number {
    return Math.floor(this.#wallMs())
  }

  find(operation: string, path: string): ResolvedMemoryPath {
    const parts = partsOf(path)
    const name = parts.pop() ?? ''
    let directory = this.#root
    for (const part of parts) {
      const next = directory.names.get(part)
      if (!(next instanceof MemoryDirectory)) throw notFound(operation, path)
      directory = next
    }
    return { directory, name, node: name === '' ? this.#root : directory.names.get(name) }
  }

  directoryAt(operation: string, path: string): MemoryDirectory {
    const { node } = this.find(operation, path)
    if (node instanceof MemoryDirectory) return node
    throw notFound(operation, path)
  }

  fileAt(operation: string, path: string): MemoryFile {
    const { node } = this.find(operation, path)
    if (node instanceof MemoryFile) return node
    throw node === undefined ? notFound(operation, path) : isDirectory(operation, path)
  }

  newFile(path: string): MemoryFile {
    const file = new MemoryFile(++this.#lastInode, this.use)
    this.#put(this.find('open', path), file)
    return file
  }

  makeDirectory(path: string): void {
    const resolved = this.find('makeDirectory', path)
    if (resolved.node !== undefined) {
      throw new DiskError('DISK_EXISTS', 'makeDirectory', path, 'it exists already')
    }
    this.#put(resolved, new MemoryDirectory(++this.#lastInode))
  }

  removeDirectory(path: string): void {
    const resolved = this.find('removeDirectory', path)
    if (!(resolved.node instanceof MemoryDirectory)) throw notFound('removeDirectory', path)
    if (resolved.node.names.size > 0) throw isNotEmpty('removeDirectory', path)
    this.#take(resolved)
  }

  unlink(path: string): void {
    const resolved = this.find('unlink', path)
    if (resolved.node === undefined) throw notFound('unlink', path)
    if (resolved.node instanceof MemoryDirectory) throw isDirectory('unlink', path)
    this.#take(resolved)
    this.#unlinked(resolved.node)
  }

  rename(from: string, to: string): void {
    const source = this.find('rename', from)
    const target = this.find('rename', to)
    const { node } = source
    if (node === undefined) throw notFound('rename', from)
    if (node === target.node) return
    if (target.node instanceof MemoryDirectory) {
      if (node instanceof MemoryFile) throw isDirectory('rename', to)
      if (target.node.names.size > 0) throw isNotEmpty('rename', to)
    } else if (node instanceof MemoryDirectory && target.node !== undefined) {
      throw notFound('rename', to)
    }
    this.#take(source)
    this.#put(target, node)
    if (target.node instanceof MemoryFile) this.#unlinked(target.node)
  }

  statusOf(path: string): FileStatus | undefined {
    try {
      const { node } = this.find('status', path)
      if (node === undefined) return undefined
      const { modifiedMs, inode } = node
      const isFile = node instanceof MemoryFile
      const sizeBytes = isFile ? node.sizeBytes : 4096
      return { sizeBytes, modifiedMs, isDirectory: !isFile, device: 1, inode }
    } catch (error) {
      if (error instanceof DiskError && error.code === 'DISK_NOT_FOUND') return undefined
      throw error
    }
  }

  /** Releases one descriptor. An unlinked file is freed when its last descriptor closes. */
  closed(file: MemoryFile): void {
    file.openCount--
    if (file.isUnlinked && file.openCount === 0) file.drop()
  }

  #put({ directory, name }: ResolvedMemoryPath, node: MemoryFile | MemoryDirectory): void {
    const nowMs = this.nowMs()
    directory.names.set(name, node)
    directory.modifiedMs = nowMs
    if (node.modifiedMs === 0) node.modifiedMs = nowMs
  }

  #take({ directory, name }: ResolvedMemoryPath): void {
    directory.names.delete(name)
    directory.modifiedMs = this.nowMs()
  }

  #unlinked(file: MemoryFile): void {
    file.isUnlinked = true
    if (file.openCount === 0) file.drop()
  }
}

export function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.')
}

function notFound(operation: string, path: string): DiskError {
  return new DiskError('DISK_NOT_FOUND', operation, path, 'no such file or directory')
}

function isDirectory(operation: string, path: string): DiskError {
  return new DiskError('DISK_IO', operation, path, 'it is a directory')
}

function isNotEmpty(operation: string, path: string): DiskError {
  return new DiskError('DISK_EXISTS', operation, path, 'the directory is not empty')
}
