import type { Prng } from './prng.ts'
import type { CrashMode } from './sim-crash.ts'
import { SimFile } from './sim-file.ts'

/** A simulated directory, with its visible entries and its durable entries. */
export class SimDirectory {
  readonly inode: number
  names: Map<string, SimFile | SimDirectory> = new Map()
  readonly durableNames: Map<string, SimFile | SimDirectory> = new Map()
  modifiedMs = 0

  constructor(inode: number) {
    this.inode = inode
  }
}

/** A directory entry that was set or removed. */
interface NameChange {
  readonly directory: SimDirectory
  readonly name: string
  readonly node: SimFile | SimDirectory | undefined
}

/** Maps a file or directory to its copy in another volume. */
export type TwinOf = <Node extends SimFile | SimDirectory>(node: Node) => Node

/**
 * Creates a function that maps each file or directory to its copy when a simulated volume is cloned. Each is copied
 * once, however many directory entries refer to it.
 */
export function twins(): TwinOf {
  const known = new Map<SimFile | SimDirectory, SimFile | SimDirectory>()
  const twinOf: TwinOf = (node) => {
    const twin = known.get(node)
    if (twin !== undefined) return twin as typeof node
    if (node instanceof SimFile) {
      const file = node.clone()
      known.set(node, file)
      return file as typeof node
    }
    const directory = new SimDirectory(node.inode)
    known.set(node, directory)
    directory.modifiedMs = node.modifiedMs
    for (const [name, child] of node.names) directory.names.set(name, twinOf(child))
    for (const [name, child] of node.durableNames) directory.durableNames.set(name, twinOf(child))
    return directory as typeof node
  }
  return twinOf
}

/**
 * The file system's journal of directory changes. A change is visible immediately and becomes durable, in order,
 * when a directory that it touches is synced. Each entry is atomic; a rename is one entry with two changes.
 */
export class NameJournal {
  #entries: (readonly NameChange[])[] = []

  change(changes: readonly NameChange[]): void {
    for (const { directory, name, node } of changes) {
      if (node === undefined) directory.names.delete(name)
      else directory.names.set(name, node)
    }
    this.#entries.push(changes)
  }

  sync(directory: SimDirectory): void {
    const left: (readonly NameChange[])[] = []
    for (const entry of this.#entries) {
      if (entry.some((change) => change.directory === directory)) applyDurably(entry)
      else left.push(entry)
    }
    this.#entries = left
  }

  /**
   * Copies the journal of directory changes for a cloned volume. The callback maps each file and directory to its
   * clone.
   */
  clone(twinOf: TwinOf): NameJournal {
    const clone = new NameJournal()
    clone.#entries = this.#entries.map((entry) =>
      entry.map(({ directory, name, node }) => ({
        directory: twinOf(directory),
        name,
        node: node === undefined ? undefined : twinOf(node),
      })),
    )
    return clone
  }

  /** Makes all changes so far durable, for test setup. */
  syncAll(): void {
    for (const entry of this.#entries) applyDurably(entry)
    this.#entries = []
  }

  /**
   * Simulates a power failure for a directory tree: keeps the durable entries, plus the unsynced changes that the
   * given `CrashMode` preserves.
   */
  crash(root: SimDirectory, mode: CrashMode, random: Prng): void {
    const kept = keptCount(this.#entries.length, mode, random)
    for (const entry of this.#entries.slice(0, kept)) applyDurably(entry)
    this.#entries = []
    restoreNames(root)
  }
}

function applyDurably(entry: readonly NameChange[]): void {
  for (const { directory, name, node } of entry) {
    if (node === undefined) directory.durableNames.delete(name)
    else directory.durableNames.set(name, node)
  }
}

function keptCount(count: number, mode: CrashMode, random: Prng): number {
  if (mode === 'dropUnsynced' || mode === 'loseNames') return 0
  return mode === 'keepAll' ? count : random.integer(count + 1)
}

function restoreNames(directory: SimDirectory): void {
  directory.names = new Map(directory.durableNames)
  for (const node of directory.names.values()) {
    if (node instanceof SimDirectory) restoreNames(node)
  }
}
