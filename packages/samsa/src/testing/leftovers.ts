import { mkdtempSync, rmSync } from 'node:fs'
import { readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInThisContext } from 'node:vm'
import { NodeDisk } from '@samsa/base/node'

const ours = /^samsa-(\d+)-/
/** A newer directory may belong to a node that is still starting. */
const AGE_MS_MIN = 60_000

/** Jest gives tests a copy of `process` that never emits `exit`. */
const realProcess = runInThisContext('process') as NodeJS.Process

/**
 * Tracks the temporary directories of this process's nodes. Directories of nodes that were never stopped are
 * deleted on exit. If the process is killed, as vitest does with its workers, the next process that needs a
 * directory deletes them.
 */
export class Leftovers {
  readonly #folders: Set<string>
  #hasLooked: boolean

  constructor() {
    this.#folders = new Set()
    this.#hasLooked = false
  }

  makeFolder(): string {
    if (!this.#hasLooked) void clearAway(tmpdir()).catch(() => {})
    this.#hasLooked = true
    return mkdtempSync(join(tmpdir(), `samsa-${process.pid}-`))
  }

  /** Registers a directory for deletion on exit. */
  add(folder: string): void {
    if (this.#folders.size === 0) realProcess.once('exit', this.#removeAll)
    this.#folders.add(folder)
  }

  /** Unregisters a directory that has been deleted. */
  delete(folder: string): void {
    this.#folders.delete(folder)
    if (this.#folders.size === 0) realProcess.off('exit', this.#removeAll)
  }

  readonly #removeAll = (): void => {
    for (const folder of this.#folders) {
      try {
        rmSync(folder, { recursive: true, force: true })
      } catch {
        // Windows cannot delete the lock file of a running node. A later process removes the directory.
      }
    }
  }
}

/** Deletes the temporary directories of processes that no longer exist. */
async function clearAway(below: string): Promise<void> {
  for (const name of await readdir(below)) {
    const [, owner] = ours.exec(name) ?? []
    if (owner === undefined || isAlive(Number(owner))) continue
    // Ignore a directory that another process is using or has just deleted.
    await clearFolder(join(below, name)).catch(() => {})
  }
}

async function clearFolder(folder: string): Promise<void> {
  if (Date.now() - (await stat(folder)).mtimeMs < AGE_MS_MIN) return
  // The owner may be running in another container. If so, its node holds the lock and this throws.
  const lock = await new NodeDisk().lockDirectory(folder)
  await lock.release()
  await rm(folder, { recursive: true, force: true })
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
