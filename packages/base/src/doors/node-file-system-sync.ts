import fs from 'node:fs'
import { release } from 'node:os'
import process from 'node:process'
import { promisify } from 'node:util'

import { DiskError } from './disk.ts'
import { diskError } from './node-errors.ts'
import type { SystemCalls } from './node-file-sending.ts'

/** The `statfs` types of ext4 and XFS. On others, such as FUSE, `syncfs` may promise less than `fsync` does. */
const TRUSTED_TYPES: readonly number[] = [0xef53, 0x58465342]

/** Linux reports failed writes to `syncfs` since 5.8, and a failed commit of the journal since 5.17. */
export function isSyncfsReliable(kernelRelease: string, fileSystemType: number): boolean {
  const [major = 0, minor = 0] = kernelRelease.split('.').map((part) => Number.parseInt(part, 10))
  return (major > 5 || (major === 5 && minor >= 17)) && TRUSTED_TYPES.includes(fileSystemType)
}

/**
 * Syncs the file system of a log directory. The directory stays open while it is locked, because `syncfs` reports
 * only the write errors since its descriptor was opened, once another program has seen them.
 */
export class FileSystemSync {
  readonly #path: string
  readonly #file: number
  /** The kernel reuses the descriptor's number at once, so a second close would close another file. */
  #isClosed = false

  private constructor(path: string, file: number) {
    this.#path = path
    this.#file = file
  }

  /** Returns undefined if the platform has no `syncfs`, or the directory cannot be opened. */
  static async open(path: string): Promise<FileSystemSync | undefined> {
    if (process.platform !== 'linux') return undefined
    const file = await promisify(fs.open)(path, 'r').catch(() => undefined)
    return file === undefined ? undefined : new FileSystemSync(path, file)
  }

  /** Resolves with false, and syncs nothing, if `syncfs` cannot be relied on here. Rejects with `DiskError`. */
  async sync(calls: SystemCalls | undefined): Promise<boolean> {
    if (calls?.syncFileSystem === undefined) return false
    const stats = await promisify(fs.statfs)(this.#path).catch(() => undefined)
    if (stats === undefined || !isSyncfsReliable(release(), stats.type)) return false
    const operation = 'sync the file system of'
    if (!(await calls.syncFileSystem(this.#file)))
      throw new DiskError('DISK_IO', operation, this.#path, 'a write failed; see the kernel log')
    // Without a journal, ext4 writes its inodes after it has flushed the device's cache. An fsync flushes it again.
    await promisify(fs.fsync)(this.#file).catch((error: unknown) => {
      throw diskError(error as Error, operation, this.#path)
    })
    return true
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    await promisify(fs.close)(this.#file).catch(() => undefined)
  }
}
