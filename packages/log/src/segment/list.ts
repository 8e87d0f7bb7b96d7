import { assert, type Offset } from '@samsa/base'
import type { Segment } from './segment.ts'

/** The segments of a log, by ascending base offset. Never empty once the log is open. */
export class SegmentList {
  /** The segments. The array is replaced on every change, so that callers can await while they iterate over it. */
  #segments: readonly Segment[]

  constructor(segments: readonly Segment[] = []) {
    this.#segments = [...segments]
  }

  get length(): number {
    return this.#segments.length
  }

  get all(): readonly Segment[] {
    return this.#segments
  }

  get first(): Segment {
    const first = this.#segments[0]
    assert(first !== undefined, 'a log must have at least one segment')
    return first
  }

  /** The last segment, which receives the appends. */
  get active(): Segment {
    const active = this.#segments.at(-1)
    assert(active !== undefined, 'a log must have at least one segment')
    return active
  }

  at(index: number): Segment | undefined {
    return this.#segments[index]
  }

  get sizeBytes(): number {
    let sizeBytes = 0
    for (const segment of this.#segments) sizeBytes += segment.sizeBytes
    return sizeBytes
  }

  /** Returns the index of the last segment that starts at or below `offset`, or −1 if all start above it. */
  floorIndex(offset: number): number {
    let low = 0
    let high = this.#segments.length - 1
    while (low <= high) {
      const middle = (low + high) >>> 1
      if (this.#segments[middle]!.baseOffset <= offset) low = middle + 1
      else high = middle - 1
    }
    return high
  }

  indexOf(segment: Segment): number {
    const index = this.floorIndex(segment.baseOffset)
    return this.#segments[index] === segment ? index : -1
  }

  get baseOffsets(): Offset[] {
    return this.#segments.map((segment) => segment.baseOffset)
  }

  add(segment: Segment): void {
    const last = this.#segments.at(-1)
    assert(
      last === undefined || last.baseOffset < segment.baseOffset,
      'segments must be added in offset order',
    )
    this.#segments = [...this.#segments, segment]
  }

  /** Removes and returns `count` segments, starting at `index`. */
  remove(index: number, count: number): Segment[] {
    const removed = this.#segments.slice(index, index + count)
    this.#segments = this.#segments.toSpliced(index, count)
    return removed
  }

  /**
   * Replaces `count` segments, starting at `index`. The first new segment must have the same base offset as the
   * first replaced one.
   */
  replace(index: number, count: number, segments: readonly Segment[]): void {
    assert(
      this.#segments[index]?.baseOffset === segments[0]!.baseOffset,
      'replacement segments must start at the base offset of the first segment that they replace',
    )
    this.#segments = this.#segments.toSpliced(index, count, ...segments)
  }
}
