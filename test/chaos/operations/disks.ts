import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import type { Prng } from '@samsa/testkit'
import type { NodeFiles } from '../../sim/cluster/operated-node.ts'

const VOLUME_BYTES = 512 * 1024 * 1024
const SECTOR_BYTES = 512
/**
 * To simulate a full disk, the test shrinks a volume and fills the rest with a file. The shrink leaves this much
 * space free, to allow for concurrent writes.
 */
const SLACK_BYTES = 16 * 1024 * 1024
const FILLER = 'filler'

/** The ways in which a simulated power loss treats the unsynced bytes of a file. */
export const powerCutImages = ['dropped', 'torn', 'zeroed'] as const
export type PowerCutImage = (typeof powerCutImages)[number]

const mount = (...args: readonly string[]): void => void execFileSync('mount', args)

/** A test node's volumes, which are tmpfs mounts private to the test run. */
export class Disks implements NodeFiles {
  readonly directories: readonly string[]
  /** Path of the file in which `sync-journal.ts` records how much of each of the node's files has been synced. */
  readonly journal: string
  readonly #volumes: readonly string[]

  constructor(nodeDirectory: string) {
    this.#volumes = ['first', 'second'].map((name) => join(nodeDirectory, name))
    this.directories = this.#volumes.map((volume) => join(volume, 'data'))
    this.journal = join(nodeDirectory, 'syncs')
    for (const volume of this.#volumes) {
      fs.mkdirSync(volume, { recursive: true })
      mount('-t', 'tmpfs', '-o', `size=${VOLUME_BYTES}`, 'none', volume)
    }
  }

  filePaths(): readonly string[] {
    return this.directories.flatMap((directory) => fs.globSync(`${directory}/{*,*/*}`)).sort()
  }

  bytesOf(path: string): Uint8Array | undefined {
    return fs.existsSync(path) ? fs.readFileSync(path) : undefined
  }

  wipe(): void {
    for (const directory of this.directories) fs.rmSync(directory, { recursive: true, force: true })
  }

  /** Deletes stray partition directories, which nodes leave for an administrator to remove. */
  removeStrays(): void {
    for (const stray of fs.globSync(this.directories.map((directory) => `${directory}/*-stray`))) {
      fs.rmSync(stray, { recursive: true })
    }
  }

  /** Keeps a volume full until the returned function is called. */
  fill(index: number): () => void {
    const volume = this.#volumes[index]!
    const filler = join(volume, FILLER)
    const { bfree, blocks, bsize } = fs.statfsSync(volume)
    mount('-o', `remount,size=${(blocks - bfree) * bsize + SLACK_BYTES}`, volume)
    const fillFreeSpace = (): void => {
      const freeBytes = fs.statfsSync(volume).bfree * bsize
      try {
        fs.appendFileSync(filler, Buffer.alloc(freeBytes))
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
      }
    }
    fillFreeSpace()
    // Keep filling the volume, because replicas that are reassigned to other brokers free up space.
    const timer = setInterval(fillFreeSpace, 100)
    return () => {
      clearInterval(timer)
      fs.rmSync(filler)
      mount('-o', `remount,size=${VOLUME_BYTES}`, volume)
    }
  }

  /**
   * Simulates a power loss on a stopped node: discards the unsynced bytes of its files and returns their number.
   * File names and overwrites of synced bytes are not rolled back.
   */
  cutPower(image: PowerCutImage, random: Prng): number {
    const synced = this.#syncedBytes()
    const lines: string[] = []
    let lostBytes = 0
    for (const path of this.filePaths()) {
      const status = fs.statSync(path)
      if (!status.isFile()) continue
      const key = `${status.dev}:${status.ino}`
      const safe = Math.min(status.size, synced.get(key) ?? 0)
      const torn = random.between(safe, status.size)
      const kept = image === 'torn' ? Math.max(safe, torn - (torn % SECTOR_BYTES)) : safe
      fs.truncateSync(path, kept)
      if (image === 'zeroed') fs.truncateSync(path, status.size)
      lostBytes += status.size - kept
      lines.push(`${key} synced ${fs.statSync(path).size}\n`)
    }
    fs.writeFileSync(this.journal, lines.join(''))
    return lostBytes
  }

  /** Copies the contents of the volumes to directories that survive unmounting. */
  keep(): void {
    for (const [index, directory] of this.directories.entries()) {
      const copy = `${this.#volumes[index]}-kept`
      if (fs.existsSync(directory)) fs.cpSync(directory, copy, { recursive: true })
    }
  }

  unmount(): void {
    execFileSync('umount', ['--lazy', ...this.#volumes])
  }

  #syncedBytes(): ReadonlyMap<string, number> {
    const synced = new Map<string, number>()
    for (const line of fs.readFileSync(this.journal, 'utf8').split('\n')) {
      const [key = '', what, bytes] = line.split(' ')
      const bytesMax = what === 'cut' ? (synced.get(key) ?? 0) : Number.POSITIVE_INFINITY
      synced.set(key, Math.min(bytesMax, Number(bytes)))
    }
    return synced
  }
}
