import { leaderEpoch, offset } from '@samsa/base'
import {
  emptyLog,
  type EpochStart,
  type LogView,
  type OffsetAndEpoch,
  type VotersChange,
  type VoterSet,
} from '../../../src/core/index.ts'
import type { Prefixes } from './prefixes.ts'

/** A log record for tests: its epoch and content. */
export interface Entry {
  readonly epoch: number
  readonly value: string
  readonly voters?: VoterSet
  readonly kraftVersion?: number
}

/** A snapshot of the in-memory test log, with all entries below the snapshot's offset. */
export interface MemorySnapshot {
  readonly id: OffsetAndEpoch
  readonly entries: readonly Entry[]
}

/** An in-memory metadata log that tracks what would survive a crash. */
export class MemoryLog {
  readonly #prefixes: Prefixes
  /** All entries below the log end, including those covered by a snapshot. */
  readonly #entries: Entry[]
  /** For each offset, a fingerprint of the log's entries up to and including that offset. */
  readonly #numbers: number[]
  readonly #epochs: EpochStart[]
  /** The offsets of the log entries that change the voter set. */
  readonly #voters: number[]
  #flushedEnd: number
  #snapshots: readonly OffsetAndEpoch[]
  #start: number
  /** Leader epochs that have started but have no records yet. */
  #begun: readonly EpochStart[]

  constructor(prefixes: Prefixes) {
    this.#prefixes = prefixes
    this.#entries = []
    this.#numbers = []
    this.#epochs = []
    this.#voters = []
    this.#flushedEnd = 0
    this.#snapshots = []
    this.#start = 0
    this.#begun = []
  }

  get end(): number {
    return this.#entries.length
  }

  get entries(): readonly Entry[] {
    return this.#entries
  }

  get flushedEnd(): number {
    return this.#flushedEnd
  }

  /** The voter set in this log's latest VotersRecord. */
  get voters(): VoterSet | undefined {
    return this.#entries[this.#voters.at(-1) ?? -1]?.voters
  }

  /**
   * Returns a fingerprint of the log's entries below the given offset. Logs with the same entries get the same
   * number.
   */
  prefix(end: number): number {
    return end === 0 ? 0 : (this.#numbers[end - 1] ?? -1)
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const at = this.end
      this.#numbers.push(this.#prefixes.numberOf(this.prefix(at), at, entry))
      this.#entries.push(entry)
      if (entry.voters !== undefined) this.#voters.push(at)
      if (this.#epochs.at(-1)?.epoch === entry.epoch) continue
      this.#epochs.push({ epoch: leaderEpoch(entry.epoch), startOffset: offset(at) })
    }
  }

  begin(epoch: number): void {
    this.#begun = [{ epoch: leaderEpoch(epoch), startOffset: offset(this.end) }]
  }

  flush(): void {
    this.#flushedEnd = this.end
  }

  truncate(end: number): void {
    this.#entries.length = end
    this.#numbers.length = end
    while ((this.#voters.at(-1) ?? -1) >= end) this.#voters.pop()
    while ((this.#epochs.at(-1)?.startOffset ?? -1) >= end) this.#epochs.pop()
    this.#flushedEnd = Math.min(this.#flushedEnd, end)
    this.#begun = []
  }

  /** Simulates a power failure, which keeps all flushed entries and a fraction of the rest. */
  crash(fractionKept: number): void {
    const unflushed = this.end - this.#flushedEnd
    this.truncate(this.#flushedEnd + Math.floor(unflushed * fractionKept))
    this.flush()
  }

  /** Takes a snapshot at the given offset, and optionally moves the log start offset there. */
  takeSnapshot(end: number, isCut: boolean): void {
    const id = { offset: offset(end), epoch: leaderEpoch(this.#entries[end - 1]!.epoch) }
    this.#snapshots = isCut ? [id] : [...this.#snapshots, id]
    if (isCut) this.#start = end
  }

  snapshot(id: OffsetAndEpoch): MemorySnapshot | undefined {
    const isKept = this.#snapshots.some((it) => it.offset === id.offset && it.epoch === id.epoch)
    return isKept ? { id, entries: this.#entries.slice(0, id.offset) } : undefined
  }

  beginFrom({ id, entries }: MemorySnapshot): void {
    this.truncate(0)
    this.append(entries)
    this.flush()
    this.#snapshots = [id]
    this.#start = id.offset
  }

  read(from: number, upTo: number, entriesMax: number): readonly Entry[] {
    return this.#entries.slice(from, Math.min(upTo, from + entriesMax))
  }

  view(): LogView {
    const start = offset(this.#start)
    const epochs = this.#epochs.flatMap((entry, index): readonly EpochStart[] => {
      const next = this.#epochs[index + 1]?.startOffset ?? this.end
      return next <= start
        ? []
        : [{ ...entry, startOffset: offset(Math.max(start, entry.startOffset)) }]
    })
    const last = this.#entries.at(-1)?.epoch ?? -1
    const begun = this.#begun.filter(({ epoch }) => epoch > last)
    return {
      ...emptyLog,
      startOffset: start,
      endOffset: offset(this.end),
      flushedOffset: offset(this.#flushedEnd),
      epochs: [...epochs, ...begun],
      oldestSnapshot: this.#snapshots[0] ?? null,
      newestSnapshot: this.#snapshots.at(-1) ?? null,
    }
  }
}

/** Extracts the voter set changes from log entries that begin at the given offset. */
export function votersIn(entries: readonly Entry[], start: number): readonly VotersChange[] {
  return entries.flatMap(({ kraftVersion, voters }, index) => {
    if (voters === undefined && kraftVersion === undefined) return []
    const at = offset(start + index)
    return { offset: at, voters: voters ?? null, kraftVersion: kraftVersion ?? null }
  })
}
