import type { Findings } from './findings.ts'
import type { Write } from './write.ts'

/** Why a partition may have offsets that no reader is given: none, control records, compaction. */
export type GapRule = 'never' | 'control' | 'compaction'

/** Offsets that a client has read one after the other, since it began somewhere. */
interface Span {
  /** −1 until the first record tells. */
  from: number
  to: number
  /** Place in the history where it began. */
  readonly at: number
}

/** A client that reads the partition. */
interface Reader {
  span: Span
  /** Of the last record; −1 where it was not told. */
  epoch: number
  /** Place in the history of the last thing that it read. */
  at: number
  readonly group: string | undefined
}

/** Of a longer gap only the first offsets are held against other readers. */
const GAP_OFFSETS_MAX = 10_000

/** One partition, as all that read it have seen it. */
export class PartitionHistory {
  readonly name: string
  /** What is at an offset: a write, or nothing, as seen at that place in the history. */
  readonly found: Map<number, Write | number>
  readonly #gaps: GapRule
  readonly #findings: Findings
  readonly #readers: Map<string, Reader>
  readonly #spansByGroup: Map<string, Span[]>
  /** Where the log ended when all was over. */
  #end: { readonly offset: number; readonly from: number; readonly at: number } | undefined

  constructor(name: string, gaps: GapRule, findings: Findings) {
    this.name = name
    this.found = new Map()
    this.#gaps = gaps
    this.#findings = findings
    this.#readers = new Map()
    this.#spansByGroup = new Map()
    this.#end = undefined
  }

  /** The client goes on at `offset`, −1: wherever the next record is. */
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

  isReadBy(client: string): boolean {
    return this.#readers.has(client)
  }

  /** It is assigned to somebody else. */
  leave(client: string): void {
    this.#readers.delete(client)
  }

  read(client: string, group: string | undefined, offset: number, epoch: number, at: number): void {
    const reader = this.#readers.get(client) ?? this.position(client, group, -1, at)
    this.#advance(reader, offset, at)
    reader.span.to = offset + 1
    if (epoch >= 0) {
      if (epoch < reader.epoch) {
        const what = `${this.name}: epoch ${epoch} at ${offset}, behind epoch ${reader.epoch}`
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

  /** Place in the history where a reader had read all that there is. */
  get endedAt(): number | undefined {
    return this.#end?.at
  }

  /** Where the end was told that the offset is beyond; undefined where it is not. */
  endBefore(offset: number): number | undefined {
    return this.#end !== undefined && offset >= this.#end.offset ? this.#end.at : undefined
  }

  /** Where somebody was done who has read the partition from its first offset to its end. */
  get readThroughAt(): number | undefined {
    return this.#end?.from === 0 ? this.#end.at : undefined
  }

  /** Looks for records that no member of a group was given although others went on behind them. */
  checkGroups(): void {
    for (const [group, spans] of this.#spansByGroup) {
      const known = spans
        .filter(({ from }) => from >= 0)
        .sort((one, other) => one.from - other.from)
      let last = known[0]
      for (const span of known) {
        const skipped = this.#firstWrite(last!.to, span.from)
        if (skipped !== undefined) {
          const what = `${this.name}: nobody in ${group} was given ${textAt(skipped.readOffset, skipped)}`
          this.#findings.add('skipped', what, last!.at, skipped.readAt, span.at)
        }
        if (span.to > last!.to) last = span
      }
    }
  }

  /** The reader gets to `offset` from where it was: with what lies between it was given nothing. */
  #advance(reader: Reader, offset: number, at: number): void {
    const { span } = reader
    if (span.from < 0) span.from = span.to = offset
    if (offset < span.to) {
      const what = `${this.name}: offset ${offset} where ${span.to} was next`
      this.#findings.add('read-back', what, reader.at, at)
      // It begins anew: what lies before was read, and what comes is compared with that.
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
        const what = `${this.name}: ${textAt(offset, there)}, and then nothing`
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
