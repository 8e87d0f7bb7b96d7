import fs from 'node:fs'
import process from 'node:process'

import { assert } from '../errors.ts'
import { errnoOf } from './node-errors.ts'
import type { ErrorCallback, FileSystem } from './node-file-system.ts'
import { setTimeout } from './node-timers.ts'

/** How long a rename is retried on Windows, where virus scanners and the search indexer briefly lock new files. */
const RETRY_MS_MAX = 10_000
const RETRY_PAUSE_MS_MAX = 50
const IN_USE_CODES: readonly string[] = ['EACCES', 'EBUSY', 'EPERM']

/**
 * An open file. Callers keep using the descriptor that `open` returned, even after a rename has reopened the file
 * with a different operating system descriptor.
 */
interface Handle {
  /** The file's current path; undefined once it has been unlinked. */
  path: string | undefined
  readonly reopenFlags: number
  /** The operating system's file descriptor, or the error if the file could not be reopened after a rename. */
  descriptor: number | Error
  inFlightCount: number
}

/**
 * Emulates POSIX renames on Windows, which rejects two kinds that the log depends on:
 *
 * | rename | needed for | done here by |
 * | --- | --- | --- |
 * | of a directory with open files | deleting or moving a partition | closing the files and reopening them under the new name |
 * | onto an open file | compacting a segment again within `file.delete.delay.ms` | unlinking the target first, so it is not atomic |
 *
 * Renames are synchronous, so that no other call sees a file while it is closed.
 */
export class WindowsFileSystem implements FileSystem {
  readonly #handles = new Map<number, Handle>()
  #lastNumber = 0

  readonly open: FileSystem['open'] = (path, flags, mode, done) => {
    fs.open(path, flags, mode, (error, descriptor) => {
      if (error !== null) return done(error, -1)
      const reopenFlags = flags & ~(fs.constants.O_CREAT | fs.constants.O_EXCL)
      this.#handles.set(++this.#lastNumber, { path, reopenFlags, descriptor, inFlightCount: 0 })
      done(null, this.#lastNumber)
    })
  }

  readonly close: FileSystem['close'] = (file, done) => {
    const { descriptor } = this.#handleOf(file)
    if (descriptor instanceof Error) {
      this.#handles.delete(file)
      return process.nextTick(done, null)
    }
    this.#call(file, fs.close, [], (error: Error | null) => {
      this.#handles.delete(file)
      done(error)
    })
  }

  readonly fstat: FileSystem['fstat'] = (file, done) => this.#call(file, fs.fstat, [], done)

  readonly ftruncate: FileSystem['ftruncate'] = (file, sizeBytes, done) =>
    this.#call(file, fs.ftruncate, [sizeBytes], done)

  readonly fdatasync: FileSystem['fdatasync'] = (file, done) =>
    this.#call(file, fs.fdatasync, [], done)

  readonly read: FileSystem['read'] = (file, bytes, start, length, position, done) =>
    this.#call(file, fs.read, [bytes, start, length, position], done)

  readonly write: FileSystem['write'] = (file, bytes, start, length, position, done) =>
    this.#call(file, fs.write, [bytes, start, length, position], done)

  readonly writev: FileSystem['writev'] = (file, pieces, position, done) =>
    this.#call(file, fs.writev, [pieces, position], done)

  readonly readSync: FileSystem['readSync'] = (file, ...range) =>
    fs.readSync(this.#descriptorOf(file), ...range)

  readonly writeSync: FileSystem['writeSync'] = (file, ...range) =>
    fs.writeSync(this.#descriptorOf(file), ...range)

  readonly writevSync: FileSystem['writevSync'] = (file, pieces, position) =>
    fs.writevSync(this.#descriptorOf(file), pieces, position)

  rename(from: string, to: string, done: ErrorCallback): void {
    const attempt = (waitedMs: number): void => {
      try {
        this.#renameNow(from, to)
        process.nextTick(done, null)
      } catch (error) {
        const isInUse = IN_USE_CODES.includes(errnoOf(error as Error))
        if (!isInUse || waitedMs >= RETRY_MS_MAX) return process.nextTick(done, error)
        const pauseMs = Math.min(RETRY_PAUSE_MS_MAX, 1 + Math.floor(waitedMs / 10))
        setTimeout(attempt, pauseMs, waitedMs + pauseMs)
      }
    }
    attempt(0)
  }

  unlink(path: string, done: ErrorCallback): void {
    // Mark the file's open handles as unlinked first, so that a concurrent rename does not try to reopen the file.
    const handles = this.#handlesWhere((at) => at === path)
    for (const handle of handles) handle.path = undefined
    fs.unlink(path, (error) => {
      if (error !== null) for (const handle of handles) handle.path = path
      done(error)
    })
  }

  #renameNow(from: string, to: string): void {
    const inside = this.#handlesWhere((path) => path.startsWith(`${from}/`))
    if (inside.some(({ inFlightCount }) => inFlightCount > 0)) {
      throw Object.assign(new Error('EBUSY: its files are being read or written'), {
        code: 'EBUSY',
      })
    }
    const renamed = [...inside, ...this.#handlesWhere((path) => path === from)]
    this.#unlinkOpenTarget(from, to)
    try {
      for (const { descriptor } of inside) {
        if (typeof descriptor === 'number') fs.closeSync(descriptor)
      }
      fs.renameSync(from, to)
      for (const handle of renamed) handle.path = to + handle.path!.slice(from.length)
    } finally {
      for (const handle of inside) reopen(handle)
    }
  }

  /**
   * Before a rename, removes the destination file if it is open. It is first moved to a temporary name, because
   * some file systems keep the name of an unlinked file until it is closed.
   */
  #unlinkOpenTarget(from: string, to: string): void {
    const handles = this.#handlesWhere((path) => path === to)
    if (handles.length === 0 || from === to || !fs.existsSync(from)) return
    const temporary = `${to}.${++this.#lastNumber}.deleted`
    fs.renameSync(to, temporary)
    for (const handle of handles) handle.path = undefined
    // If this unlink fails, the broker's next start removes the file along with the other `.deleted` files.
    fs.unlink(temporary, () => {})
  }

  #call(
    file: number,
    call: (...parameters: never[]) => void,
    parameters: readonly unknown[],
    done: (...results: never[]) => void,
  ): void {
    const handle = this.#handleOf(file)
    if (handle.descriptor instanceof Error) return process.nextTick(done, handle.descriptor)
    handle.inFlightCount++
    const onDone = (...results: never[]): void => {
      handle.inFlightCount--
      done(...results)
    }
    Reflect.apply(call, fs, [handle.descriptor, ...parameters, onDone])
  }

  #descriptorOf(file: number): number {
    const { descriptor } = this.#handleOf(file)
    if (descriptor instanceof Error) throw descriptor
    return descriptor
  }

  #handleOf(file: number): Handle {
    const handle = this.#handles.get(file)
    assert(handle !== undefined, `file descriptor ${file} is not open`)
    return handle
  }

  #handlesWhere(matches: (path: string) => boolean): Handle[] {
    return [...this.#handles.values()].filter(({ path }) => path !== undefined && matches(path))
  }
}

function reopen(handle: Handle): void {
  try {
    handle.descriptor = fs.openSync(handle.path!, handle.reopenFlags)
  } catch (error) {
    handle.descriptor = error as Error
  }
}
