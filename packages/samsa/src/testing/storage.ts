import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { Clock, Disk } from '@samsa/base'
import { NodeDisk } from '@samsa/base/node'
import { nodeFolderIn, nodesIn } from '@samsa/broker/server'
import { MemoryDisk, MemoryVolume } from '@samsa/testkit/memory-disk'
import type { Leftovers } from './leftovers.ts'
import type { Settings } from './settings.ts'
import { UnsyncedDisk } from './unsynced-disk.ts'

/** Where a node's files are, from one of its lives to the next. */
export interface Storage {
  /** The log directory, which is there while the node runs. */
  readonly directory: string
  /** For the next life of the node. */
  open(): Disk
  /** The node has stopped or was killed. */
  close(): void
}

const MEMORY_BYTES_MAX = 256 * 1024 * 1024

/** One for each node. Throws a `TypeError` for options that do not go together. */
export function storagesFor(
  { clock, ids, options }: Settings,
  leftovers: Leftovers,
): readonly Storage[] {
  const { storage = 'disk', directory, memoryBytesMax = MEMORY_BYTES_MAX } = options
  if (storage !== 'disk' && storage !== 'memory') {
    throw new TypeError(`startKafka: storage is 'disk' or 'memory', not ${String(storage)}.`)
  }
  if (storage === 'disk') {
    if (directory === undefined) return ids.map(() => new TemporaryFolder(leftovers))
    return foldersIn(directory, ids).map((folder) => new KeptFolder(folder))
  }
  if (directory === undefined) return ids.map(() => new MemoryStorage(clock, memoryBytesMax))
  throw new TypeError("startKafka: with storage 'memory' there are no files for a directory.")
}

/** Nothing is begun anew where another number of nodes has its data. */
function foldersIn(directory: string, ids: readonly number[]): readonly string[] {
  const count = nodesIn(directory)
  if (count > 0 && count !== ids.length) {
    const nodes = count === 1 ? 'one node' : `${count} nodes`
    throw new TypeError(
      `startKafka: ${directory} has the data of ${nodes}. Say brokers: ${count}, or choose another directory.`,
    )
  }
  return ids.length === 1 ? [directory] : ids.map((id) => nodeFolderIn(directory, id))
}

/** A folder of somebody's own. */
export class KeptFolder implements Storage {
  readonly directory: string

  constructor(directory: string) {
    this.directory = resolve(directory)
  }

  open(): Disk {
    mkdirSync(this.directory, { recursive: true })
    return new NodeDisk()
  }

  close(): void {}
}

/** No files at all. */
export class MemoryStorage implements Storage {
  readonly directory = '/kafka'
  readonly #volume: MemoryVolume

  constructor(clock: Clock, bytesMax: number) {
    this.#volume = new MemoryVolume({ bytesMax, wallMs: () => clock.wallMs() })
    this.#volume.makeDirectory(this.directory)
  }

  open(): Disk {
    return new MemoryDisk(this.#volume)
  }

  close(): void {}
}

/** What a stopped node is kept in memory for; a larger one stays on the disk until the process ends. */
const KEPT_BYTES_MAX = 64 * 1024 * 1024

/**
 * A folder that is there only while the node runs: meanwhile its files are kept in memory, in case the node is
 * started again. So nothing is left behind by whoever stops it.
 */
export class TemporaryFolder implements Storage {
  readonly #leftovers: Leftovers
  #directory: string
  #files: readonly (readonly [path: string, bytes: Uint8Array])[] | undefined

  constructor(leftovers: Leftovers) {
    this.#leftovers = leftovers
    this.#directory = ''
    this.#files = []
  }

  get directory(): string {
    return this.#directory
  }

  open(): Disk {
    const files = this.#files
    if (files !== undefined) {
      // Formatting made a log directory what it is: it keeps its name.
      if (this.#directory === '') this.#directory = this.#leftovers.makeFolder()
      mkdirSync(this.#directory, { recursive: true })
      for (const [path, bytes] of files) {
        mkdirSync(dirname(join(this.#directory, path)), { recursive: true })
        writeFileSync(join(this.#directory, path), bytes)
      }
      this.#files = undefined
    }
    this.#leftovers.add(this.#directory)
    return new UnsyncedDisk()
  }

  close(): void {
    this.#files = filesBelow(this.#directory)
    if (this.#files === undefined) return
    // On Windows a virus scanner may still have a file open.
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 })
    this.#leftovers.delete(this.#directory)
  }
}

/** Undefined where they are too many bytes to be kept. */
function filesBelow(folder: string): readonly (readonly [string, Uint8Array])[] | undefined {
  const files: (readonly [string, Uint8Array])[] = []
  let bytes = 0
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue
    const path = join(entry.parentPath, entry.name)
    const content = readFileSync(path)
    bytes += content.length
    if (bytes > KEPT_BYTES_MAX) return undefined
    files.push([path.slice(folder.length + 1), content])
  }
  return files
}
