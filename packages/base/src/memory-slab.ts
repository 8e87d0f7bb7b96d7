import { assert } from './errors.ts'

const SLAB_BYTES = 1024 * 1024

/**
 * Allocates uninitialized memory as a plain `Uint8Array`. Callers rely on `slice` copying leased bytes, and
 * `Buffer.slice` would return a view.
 */
export function rawBytes(sizeBytes: number): Uint8Array {
  return new Uint8Array(Buffer.allocUnsafeSlow(sizeBytes).buffer)
}

/** One MiB of memory, divided into slots of equal size. */
export class Slab {
  readonly owner: SlabClass
  readonly placeCount: number
  readonly #buffer: ArrayBufferLike
  readonly #placeBytes: number
  readonly #free: number[]

  constructor(owner: SlabClass, placeBytes: number) {
    this.owner = owner
    this.placeCount = SLAB_BYTES / placeBytes
    this.#buffer = rawBytes(SLAB_BYTES).buffer
    this.#placeBytes = placeBytes
    this.#free = []
    // The lowest slot is used first, so that a lightly used slab touches few pages.
    for (let place = this.placeCount - 1; place >= 0; place--) this.#free.push(place)
  }

  get freeCount(): number {
    return this.#free.length
  }

  take(): number {
    const place = this.#free.pop()
    assert(place !== undefined, 'the slab has no free slot')
    return place
  }

  putBack(place: number): void {
    this.#free.push(place)
  }

  bytesAt(place: number, sizeBytes: number): Uint8Array {
    return new Uint8Array(this.#buffer, place * this.#placeBytes, sizeBytes)
  }
}

/**
 * All slabs of one slot size. An empty slab is freed only if another slab has room, so memory shrinks with use but
 * a slab is not repeatedly allocated and freed.
 */
export class SlabClass {
  readonly #placeBytes: number
  /** Slabs with at least one free slot. Allocation uses the last one. */
  readonly #withRoom: Slab[]
  #slabCount: number

  constructor(placeBytes: number) {
    this.#placeBytes = placeBytes
    this.#withRoom = []
    this.#slabCount = 0
  }

  get heldBytes(): number {
    return this.#slabCount * SLAB_BYTES
  }

  /** Returns a slab with a free slot, which the caller must take immediately. */
  withRoom(): Slab {
    let slab = this.#withRoom.at(-1)
    if (slab === undefined) {
      slab = new Slab(this, this.#placeBytes)
      this.#slabCount++
      this.#withRoom.push(slab)
    }
    if (slab.freeCount === 1) this.#withRoom.pop()
    return slab
  }

  putBack(slab: Slab, place: number): void {
    slab.putBack(place)
    if (slab.freeCount === 1) this.#withRoom.push(slab)
    if (slab.freeCount < slab.placeCount || this.#withRoom.length === 1) return
    this.#withRoom.splice(this.#withRoom.indexOf(slab), 1)
    this.#slabCount--
  }
}
