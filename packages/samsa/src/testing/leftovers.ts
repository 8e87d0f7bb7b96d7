import { mkdtempSync, rmSync } from 'node:fs'
import { readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runInThisContext } from 'node:vm'
import { NodeDisk } from '@samsa/base/node'

const ours = /^samsa-(\d+)-/
/** A younger folder may be that of a node which is only starting. */
const AGE_MS_MIN = 60_000

/** Tests of Jest see a copy of it, which never hears of the end. */
const realProcess = runInThisContext('process') as NodeJS.Process

/**
 * Temporary folders of the nodes of this process. Those of nodes that somebody forgot to stop go with the process;
 * where that is killed, as vitest ends its own, the next one that needs a folder clears them away.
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

  /** It is in use from now on. */
  add(folder: string): void {
    if (this.#folders.size === 0) realProcess.once('exit', this.#removeAll)
    this.#folders.add(folder)
  }

  /** It is gone. */
  delete(folder: string): void {
    this.#folders.delete(folder)
    if (this.#folders.size === 0) realProcess.off('exit', this.#removeAll)
  }

  readonly #removeAll = (): void => {
    for (const folder of this.#folders) {
      try {
        rmSync(folder, { recursive: true, force: true })
      } catch {
        // Windows keeps the lock file of a running node. A later process removes the folder.
      }
    }
  }
}

/** Removes what nodes of processes that are no more have left there. */
async function clearAway(below: string): Promise<void> {
  for (const name of await readdir(below)) {
    const [, owner] = ours.exec(name) ?? []
    if (owner === undefined || isAlive(Number(owner))) continue
    // What somebody else uses, or has just cleared away, is not for us.
    await clearFolder(join(below, name)).catch(() => {})
  }
}

async function clearFolder(folder: string): Promise<void> {
  if (Date.now() - (await stat(folder)).mtimeMs < AGE_MS_MIN) return
  // The process may live in another container: then its node holds the lock.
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
