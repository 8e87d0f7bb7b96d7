import { watch, type FSWatcher } from 'node:fs'
import { basename } from 'node:path'

/** A storage event in a partition directory, detected from file names. */
export type StorageStep = 'roll' | 'cleaning' | 'swap' | 'retention'

/** Counts of the segment rolls, compactions and deletions seen so far. */
export interface StorageCounts {
  readonly rolls: number
  /** Number of segments that compaction has rewritten. */
  readonly cleanedSegments: number
  /** Segments deleted by retention. */
  readonly deletedSegments: number
}

export interface WatchedDirectory {
  readonly path: string
  readonly isCompacted: boolean
}

/**
 * Timeout for awaiting a segment roll, compaction or deletion. It is long because retention syncs every directory
 * that it deletes from, which can be slow.
 */
const STEP_MS_MAX = 60_000
const DIGITS = 20

/** Watches partition directories for segment rolls, compaction and retention, across broker restarts. */
export class StorageWatch {
  readonly #watchers: readonly FSWatcher[]
  /** Base offset of the newest segment in each partition directory. */
  readonly #newest: Map<string, number>
  readonly #deleted: Set<string>
  #rolls: number
  #swapRenames: number
  #awaited: { readonly step: StorageStep; readonly resolve: () => void } | undefined

  constructor(directories: readonly WatchedDirectory[]) {
    this.#newest = new Map()
    this.#deleted = new Set()
    this.#rolls = 0
    this.#swapRenames = 0
    this.#awaited = undefined
    this.#watchers = directories.map((directory) =>
      watch(directory.path, (event, file) => {
        if (event === 'rename' && file !== null) this.#onName(directory, file)
      }),
    )
  }

  /**
   * The storage events seen so far. Each compacted segment causes two file events: its `.swap` name appears, then
   * disappears.
   */
  get counts(): StorageCounts {
    return {
      rolls: this.#rolls,
      cleanedSegments: Math.floor(this.#swapRenames / 2),
      deletedSegments: this.#deleted.size,
    }
  }

  /**
   * Resolves in the event loop turn in which the given storage event next occurs in any partition. Supports one
   * waiter at a time.
   */
  next(step: StorageStep): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`no ${step} within ${STEP_MS_MAX} ms`)),
        STEP_MS_MAX,
      )
      this.#awaited = {
        step,
        resolve: () => {
          clearTimeout(timer)
          resolve()
        },
      }
    })
  }

  close(): void {
    for (const watcher of this.#watchers) watcher.close()
  }

  #onName({ path, isCompacted }: WatchedDirectory, file: string): void {
    const baseOffset = Number(file.slice(0, DIGITS))
    const suffix = file.slice(DIGITS)
    if (suffix === '.log' && baseOffset > (this.#newest.get(path) ?? 0)) {
      this.#newest.set(path, baseOffset)
      this.#rolls++
      this.#notify('roll')
    } else if (suffix === '.log.cleaned') {
      this.#notify('cleaning')
    } else if (suffix === '.log.swap') {
      this.#swapRenames++
      this.#notify('swap')
    } else if (suffix === '.log.deleted' && !isCompacted) {
      const name = `${basename(path)}/${baseOffset}`
      if (this.#deleted.has(name)) return
      this.#deleted.add(name)
      this.#notify('retention')
    }
  }

  #notify(step: StorageStep): void {
    const awaited = this.#awaited
    if (awaited?.step !== step) return
    this.#awaited = undefined
    awaited.resolve()
  }
}
