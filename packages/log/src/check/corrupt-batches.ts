import type { Offset } from '@samsa/base'

/** A batch that was found corrupt while the log was open. */
export interface CorruptBatch {
  /** Nothing from here on is given to readers, until whatever whole batch follows. */
  readonly offset: Offset
  readonly path: string
  /** Byte where it begins. */
  readonly position: number
}

/** The first ones of a partition; one disk error seldom comes alone. */
const REMEMBERED_MAX = 16

/** What is known to be corrupt in one partition, so that each is told once. */
export class CorruptBatches {
  #batches: readonly CorruptBatch[]

  constructor() {
    this.#batches = []
  }

  get all(): readonly CorruptBatch[] {
    return this.#batches
  }

  /** That segment is sound again. */
  forget(path: string): void {
    this.#batches = this.#batches.filter((batch) => batch.path !== path)
  }

  /** False when it is known already, or when there are too many to remember. */
  add(batch: CorruptBatch): boolean {
    const isKnown = this.#batches.some(
      ({ path, position }) => path === batch.path && position === batch.position,
    )
    if (isKnown || this.#batches.length === REMEMBERED_MAX) return false
    this.#batches = [...this.#batches, batch]
    return true
  }
}
