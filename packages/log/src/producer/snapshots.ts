import { type Disk, type Logger, type Offset, offset, writeNewFile } from '@samsa/base'
import { type Checksum, xxh32 } from '@samsa/protocol'
import type { LogEnvironment } from '../environment.ts'
import { LogFileFormatError } from '../errors.ts'
import { readSmallFile, unlinkIfThere } from '../files/small-files.ts'
import { offsetFileName, offsetOfFileName, SNAPSHOT_SUFFIX } from '../files/names.ts'
import type { ProducerEntry } from './producer-entry.ts'
import { decodeProducerSnapshot } from './snapshot-format.ts'

/**
 * Size limit for a producer snapshot, enough for over 20 million producers. Each short-lived client leaves an entry
 * for a day.
 */
const SNAPSHOT_BYTES_MAX = 1_073_741_824

/** A snapshot starts with its version and the CRC of the rest, so these bytes identify its content. */
const HEAD_BYTES = 6

const checksumOf = (bytes: Uint8Array): number => xxh32(bytes, 0, HEAD_BYTES)

/** A producer snapshot that was taken when a segment rolled, and is kept in memory until the next flush. */
export interface PendingSnapshot {
  readonly at: Offset
  readonly bytes: Uint8Array
}

/** The producer snapshot files of one partition. */
export class ProducerSnapshots {
  readonly #disk: Disk
  readonly #checksum: Checksum
  readonly #logger: Logger
  #directory: string
  /** Offsets of the producer snapshots, ascending. */
  #offsets: Offset[]
  /** Checksums by offset. A snapshot's own CRC does not show whether it is an older snapshot under another name. */
  readonly #checksums: Map<number, number>

  constructor(
    { checksum, disk, logger }: LogEnvironment,
    directory: string,
    names: readonly string[],
    checksums: Iterable<readonly [number, number]> = [],
  ) {
    this.#checksums = new Map(checksums)
    this.#disk = disk
    this.#checksum = checksum
    this.#logger = logger
    this.#directory = directory
    this.#offsets = names
      .map((name) => offsetOfFileName(name, SNAPSHOT_SUFFIX))
      .filter((found) => found >= 0)
      .sort((a, b) => a - b)
      .map(offset)
  }

  get offsets(): readonly Offset[] {
    return this.#offsets
  }

  /** The known checksums of the existing snapshots, for the segment manifest. */
  get checksums(): readonly (readonly [offset: number, checksum: number])[] {
    const offsets = new Set<number>(this.#offsets)
    for (const at of this.#checksums.keys()) if (!offsets.has(at)) this.#checksums.delete(at)
    return [...this.#checksums]
  }

  path(at: Offset): string {
    return `${this.#directory}/${offsetFileName(at, SNAPSHOT_SUFFIX)}`
  }

  /** Updates the path after the partition directory was renamed. */
  moveTo(directory: string): void {
    this.#directory = directory
  }

  /** Writes and syncs a producer snapshot. The caller must sync the directory. */
  async write(at: Offset, bytes: Uint8Array, disk: Disk = this.#disk): Promise<void> {
    await writeNewFile(disk, this.path(at), bytes)
    this.#checksums.set(at, checksumOf(bytes))
    if (this.#offsets.includes(at)) return
    this.#offsets.push(at)
    this.#offsets.sort((a, b) => a - b)
  }

  /**
   * Loads the newest producer snapshot at or below `upTo`, or returns undefined if there is none. A corrupt
   * snapshot is logged and deleted, and the next older one is tried.
   */
  async loadNewest(
    upTo: Offset,
  ): Promise<{ readonly at: Offset; readonly producers: readonly ProducerEntry[] } | undefined> {
    for (;;) {
      const at = this.#offsets.findLast((candidate) => candidate <= upTo)
      if (at === undefined) return undefined
      const path = this.path(at)
      try {
        const bytes = await readSmallFile(this.#disk, path, SNAPSHOT_BYTES_MAX)
        if (bytes !== undefined) {
          const producers = decodeProducerSnapshot(bytes, this.#checksum, path)
          const listed = this.#checksums.get(at)
          if (listed === undefined || listed === checksumOf(bytes)) return { at, producers }
          throw new LogFileFormatError(path, 'it is not the snapshot that was taken at this offset')
        }
      } catch (error) {
        if (!(error instanceof LogFileFormatError)) throw error
        this.#logger.log('warn', 'dropped a corrupt producer snapshot', { error })
      }
      await this.remove((candidate) => candidate === at)
    }
  }

  /** Stops tracking the producer snapshots at these offsets. Other code deletes their files. */
  forget(offsets: readonly Offset[]): void {
    this.#offsets = this.#offsets.filter((at) => !offsets.includes(at))
  }

  /** Deletes the producer snapshots whose offsets match `isChosen`. */
  async remove(isChosen: (at: Offset) => boolean): Promise<void> {
    const chosen = this.#offsets.filter(isChosen)
    this.#offsets = this.#offsets.filter((at) => !chosen.includes(at))
    for (const at of chosen) await unlinkIfThere(this.#disk, this.path(at))
  }

  /**
   * At startup, deletes the producer snapshots that are not at a segment's base offset. The newest is kept if it is
   * above all base offsets, because a clean shutdown wrote it.
   */
  async removeStray(baseOffsets: readonly Offset[]): Promise<void> {
    const lastBase = baseOffsets.at(-1) ?? -1
    const newest = this.#offsets.at(-1)
    const bases = new Set(baseOffsets)
    await this.remove((at) => !bases.has(at) && !(at === newest && at > lastBase))
  }
}
