import { ByteStore } from './byte-store.ts'
import type { Prng } from './prng.ts'
import { BLOCK_BYTES, type CrashMode, SECTOR_BYTES } from './sim-crash.ts'

/** A file change that may not have reached the device yet. */
type Change =
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly sizeBytes: number }

/** A simulated inode: its page cache content, its durable content, and the unsynced changes between them, in order. */
export class SimFile {
  readonly inode: number
  modifiedMs = 0
  isLinked = true
  openCount = 0
  #cached: ByteStore
  #durable: ByteStore
  #unsynced: Change[] = []
  #syncedCount = 0

  constructor(inode: number) {
    this.inode = inode
    this.#cached = new ByteStore()
    this.#durable = new ByteStore()
  }

  get sizeBytes(): number {
    return this.#cached.sizeBytes
  }

  get unsyncedCount(): number {
    return this.#unsynced.length
  }

  /**
   * The number of changes made to the simulated file so far. A sync reads it when it starts, to know which changes
   * to make durable on success or to lose on failure.
   */
  get mark(): number {
    return this.#syncedCount + this.#unsynced.length
  }

  /** Copies the simulated file to use it on another simulated disk. The copy has no open descriptors. */
  clone(): SimFile {
    const clone = new SimFile(this.inode)
    clone.modifiedMs = this.modifiedMs
    clone.isLinked = this.isLinked
    clone.#cached = this.#cached.clone()
    clone.#durable = this.#durable.clone()
    clone.#unsynced = [...this.#unsynced]
    clone.#syncedCount = this.#syncedCount
    return clone
  }

  read(position: number, into: Uint8Array): number {
    return this.#cached.read(position, into)
  }

  bytes(): Uint8Array {
    return this.#cached.copy()
  }

  write(position: number, bytes: Uint8Array): void {
    this.#unsynced.push({ kind: 'write', position, bytes: new Uint8Array(bytes) })
    this.#cached.write(position, bytes)
  }

  truncate(sizeBytes: number): void {
    this.#unsynced.push({ kind: 'truncate', sizeBytes })
    this.#cached.truncate(sizeBytes)
  }

  /** Durably replaces the file's content, for test setup. */
  replace(bytes: Uint8Array): void {
    this.#takeTo(this.mark)
    this.#cached.replace(bytes)
    this.#durable.replace(bytes)
  }

  /** Makes the simulated file's changes durable, from the oldest up to the given change number. */
  syncTo(mark: number): void {
    for (const change of this.#takeTo(mark)) apply(this.#durable, change)
  }

  /**
   * Simulates a failed sync: the kernel marks the pages clean anyway, so these changes never reach the device,
   * although readers still see them and a second sync succeeds.
   */
  dropTo(mark: number): void {
    this.#takeTo(mark)
  }

  /**
   * Simulates a power failure: keeps the durable content, plus the unsynced changes that the given `CrashMode`
   * preserves.
   */
  crash(mode: CrashMode, random: Prng): void {
    const lost = this.#unsynced
    const sizeBytes = this.#cached.sizeBytes
    this.#takeTo(this.mark)
    keep(this.#durable, lost, sizeBytes, mode, random)
    this.#cached.replace(this.#durable.copy())
  }

  #takeTo(mark: number): readonly Change[] {
    const count = Math.min(Math.max(mark - this.#syncedCount, 0), this.#unsynced.length)
    this.#syncedCount += count
    const taken = this.#unsynced.slice(0, count)
    this.#unsynced = this.#unsynced.slice(count)
    return taken
  }
}

function apply(store: ByteStore, change: Change): void {
  if (change.kind === 'write') store.write(change.position, change.bytes)
  else store.truncate(change.sizeBytes)
}

function keep(
  store: ByteStore,
  changes: readonly Change[],
  sizeBytes: number,
  mode: CrashMode,
  random: Prng,
): void {
  switch (mode) {
    case 'dropUnsynced':
      return
    case 'keepAll':
    case 'loseNames':
      for (const change of changes) apply(store, change)
      return
    case 'keepPrefix':
      for (const change of changes.slice(0, random.integer(changes.length + 1)))
        apply(store, change)
      return
    case 'tearLast':
      keepTorn(store, changes, random)
      return
    case 'keepBlocks':
      for (const change of changes) keepSomeBlocks(store, change, random)
      return
    case 'zeroFill':
      if (sizeBytes > store.sizeBytes) store.truncate(sizeBytes)
      return
  }
}

function keepTorn(store: ByteStore, changes: readonly Change[], random: Prng): void {
  const whole = random.integer(changes.length + 1)
  for (const change of changes.slice(0, whole)) apply(store, change)
  const torn = changes[whole]
  if (torn?.kind !== 'write') return
  const { position, bytes } = torn
  const firstBorder = SECTOR_BYTES - (position % SECTOR_BYTES)
  const borders = Math.floor((bytes.length - firstBorder) / SECTOR_BYTES) + 1
  if (borders < 1) return
  const cut = firstBorder + random.integer(borders) * SECTOR_BYTES
  store.write(position, bytes.subarray(0, cut))
}

function keepSomeBlocks(store: ByteStore, change: Change, random: Prng): void {
  if (change.kind === 'truncate') {
    if (random.chance(0.5)) store.truncate(change.sizeBytes)
    return
  }
  const { position, bytes } = change
  let start = 0
  while (start < bytes.length) {
    const end = Math.min(bytes.length, start + BLOCK_BYTES - ((position + start) % BLOCK_BYTES))
    if (random.chance(0.5)) store.write(position + start, bytes.subarray(start, end))
    start = end
  }
}
