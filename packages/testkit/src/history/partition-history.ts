import type { Findings } from './findings.ts'
import type { Write } from './write.ts'

/**
 * Why a partition may have offsets that consumers never receive: control records or compaction. `never` allows no
 * such gaps.
 */
export type GapRule = 'never' | 'control' | 'compaction'

/** A contiguous range of offsets that one client has read. */
interface Span {
  /** The first offset in the range; −1 until the first record is read. */
  from: number
  to: number
  /** Index, in the test's history of client operations, at which the consumer began reading this offset range. */
  readonly at: number
}

/** The state of one consumer that reads the partition. */
interface Reader {
  span: Span
  /** Leader epoch of the last record read; −1 if unknown. */
  epoch: number
  /** Index of the consumer's last read in the history of client operations. */
  at: number
  readonly group: string | undefined
}

/**
 * When a consumer skips a range of offsets, the consistency checker verifies that no other consumer read a record
 * there. This is the maximum number of offsets checked per range.
 */
const GAP_OFFSETS_MAX = 10_000

/** The combined observations of all readers of one partition. */
export class PartitionHistory {
  readonly name: string
  /**
   * For each offset, the record that a consumer read there. If a consumer skipped the offset, holds the index of
   * that read in the history of client operations instead.
   */
  readonly found: Map<number, Write | number> = new Map()
  readonly #gaps: GapRule
  readonly #findings: Findings
  readonly #readers = new Map<string, Reader>()
  readonly #spansByGroup = new Map<string, Span[]>()
  /** The partition's log end offset, as a consumer observed it at the end of the test. */
  #end: { readonly offset: number; readonly from: number; readonly at: number } | undefined

  constructor(name: string, gaps: GapRule, findings: Findings) {
    this.name = name
    this.#gaps = gaps
    this.#findings = findings
    this.#end = undefined
  }

  /**
   * Notes the offset at which the consumer continues reading. −1 means unknown: the next record that it reads sets
   * the position.
   */
  position(client: string, group: string | undefined, offset: number, at: number): Reader {
    const span = { from: offset, to: offset, at }
    const reader = { span, epoch: -1, at, group }
    this.#readers.set(client, reader)
    if (group !== undefined) {
      const spans = this.#spansByGroup.get(group)
      if (spans === undefined) this.#spansByGroup.set(group, [span])
      else spans.push(span)
    }
    return reader
  }

  /** Records that the partition is no longer assigned to the client. */
  leave(client: string): void {
    this.#readers.delete(client)
  }

  read(client: string, group: string | undefined, offset: number, epoch: number, at: number): void {
    const reader = this.#readers.get(client) ?? this.position(client, group, -1, at)
    this.#advance(reader, offset, at)
    reader.span.to = offset + 1
    if (epoch >= 0) {
      if (epoch < reader.epoch) {
        const what = `${this.name}: epoch ${epoch} at ${offset}, after epoch ${reader.epoch}`
        this.#findings.add('epoch-back', what, reader.at, at)
      }
      reader.epoch = epoch
    }
    reader.at = at
  }

  ended(client: string, offset: number, at: number): void {
    const reader = this.#readers.get(client)
    if (reader !== undefined) {
      this.#advance(reader, offset, at)
      reader.at = at
    }
    this.#end = { offset, from: reader?.span.from ?? -1, at }
  }

  /** Index, in the test's history of client operations, at which a consumer reached the log end. */
  get endedAt(): number | undefined {
    return this.#end?.at
  }

  /**
   * If a consumer saw the log end at or before the given offset, returns the index of that observation in the
   * history of client operations.
   */
  endBefore(offset: number): number | undefined {
    return this.#end !== undefined && offset >= this.#end.offset ? this.#end.at : undefined
  }

  /**
   * Index, in the test's history of client operations, at which a consumer finished reading the partition from
   * offset 0 to its end.
   */
  get readThroughAt(): number | undefined {
    return this.#end?.from === 0 ? this.#end.at : undefined
  }

  /** Finds records that a consumer group skipped: no member received them, although the group read later offsets. */
  checkGroups(): void {
    for (const [group, spans] of this.#spansByGroup) {
      const known = spans
        .filter(({ from }) => from >= 0)
        .sort((one, other) => one.from - other.from)
      let last = known[0]
      for (const span of known) {
        const skipped = this.#firstWrite(last!.to, span.from)
        if (skipped !== undefined) {
          const what = `${this.name}: no member of ${group} received ${textAt(skipped.readOffset, skipped)}`
          this.#findings.add('skipped', what, last!.at, skipped.readAt, span.at)
        }
        if (span.to > last!.to) last = span
      }
    }
  }

  /** Notes that a consumer has moved on to a new offset without receiving records for the offsets in between. */
  #advance(reader: Reader, offset: number, at: number): void {
    const { span } = reader
    if (span.from < 0) span.from = span.to = offset
    if (offset < span.to) {
      const what = `${this.name}: read offset ${offset}, but expected ${span.to}`
      this.#findings.add('read-back', what, reader.at, at)
      // The consumer went backwards. Continue from the earlier offset, and compare reread records with their first
      // reads.
      span.to = offset
    }
    if (offset === span.to || this.#gaps === 'compaction') return
    if (this.#gaps === 'never') {
      const what = `${this.name}: no records from ${span.to} to ${offset - 1}`
      this.#findings.add('gap', what, reader.at, at)
    }
    this.#passOver(span.to, Math.min(offset, span.to + GAP_OFFSETS_MAX), at)
  }

  #passOver(from: number, to: number, at: number): void {
    for (let offset = from; offset < to; offset++) {
      const there = this.found.get(offset)
      if (there === undefined) this.found.set(offset, at)
      else if (typeof there !== 'number') {
        const what = `${this.name}: ${textAt(offset, there)} was read, but later missing`
        this.#findings.add('vanished', what, there.readAt, at)
      }
    }
  }

  #firstWrite(from: number, to: number): Write | undefined {
    for (let offset = from; offset < to; offset++) {
      const there = this.found.get(offset)
      if (there !== undefined && typeof there !== 'number') return there
    }
    return undefined
  }
}

export function textAt(offset: number, { value }: Write): string {
  return `${value} at ${offset}`
}
