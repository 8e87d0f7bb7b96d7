import { mkdtempSync, rmSync } from 'node:fs'
import { readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInThisContext } from 'node:vm'
import { NodeDisk } from '@samsa/base/node'

const directoryPattern = /^samsa-(\d+)-/
/**
 * Only temporary directories at least this old are deleted. A newer one may belong to a node that is still
 * starting.
 */
const AGE_MS_MIN = 60_000

/** Get the real `process` object, because Jest gives tests a copy that never emits `exit`. */
const realProcess = runInThisContext('process') as NodeJS.Process

/**
 * Tracks the temporary directories of this process's nodes. Directories of nodes that were never stopped are
 * deleted on exit. If the process is killed, as vitest does with its workers, the next process that needs a
 * directory deletes them.
 */
export class TemporaryDirectories {
  readonly #directories = new Set<string>()
  #hasSwept = false

  create(): string {
    if (!this.#hasSwept) void sweepOrphans(tmpdir()).catch(() => {})
    this.#hasSwept = true
    return mkdtempSync(join(tmpdir(), `samsa-${process.pid}-`))
  }

  /** Registers a directory for deletion on exit. */
  add(path: string): void {
    if (this.#directories.size === 0) realProcess.once('exit', this.#removeAll)
    this.#directories.add(path)
  }

  /** Cancels the deletion on exit for a directory that is already gone. */
  delete(path: string): void {
    this.#directories.delete(path)
    if (this.#directories.size === 0) realProcess.off('exit', this.#removeAll)
  }

  readonly #removeAll = (): void => {
    for (const path of this.#directories) {
      try {
        // Retry, because a node that still runs may create a file meanwhile.
        rmSync(path, { recursive: true, force: true, maxRetries: 2 })
      } catch {
        // Windows cannot delete the lock file of a running node. Leave the directory for a later test process to
        // remove.
      }
    }
  }
}

/** Deletes the temporary directories of processes that no longer exist. */
async function sweepOrphans(below: string): Promise<void> {
  for (const name of await readdir(below)) {
    const [, owner] = directoryPattern.exec(name) ?? []
    if (owner === undefined || isAlive(Number(owner))) continue
    // Ignore a temporary directory that another process is using or has just deleted.
    await removeIfUnused(join(below, name)).catch(() => {})
  }
}

async function removeIfUnused(path: string): Promise<void> {
  if (Date.now() - (await stat(path)).mtimeMs < AGE_MS_MIN) return
  // The process that created the directory may only appear dead, because it runs in another container. It then
  // still holds the directory's lock, so locking throws and nothing is deleted.
  const lock = await new NodeDisk().lockDirectory(path)
  await lock.release()
  await rm(path, { recursive: true, force: true })
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
