import { BatchBuffer } from '@samsa/protocol'
import type { AppendDone, AppendEntry, AppendOutcome } from '../types.ts'
import { Append, type AppendOwner } from '../append.ts'

const NO_APPENDS: readonly Append[] = []

/** A log's queued appends, oldest first. */
export class AppendQueue {
  sizeBytes = 0
  /** Keeps the compiler from removing the reads of `prefetch`. */
  prefetched = 0
  /** Each write gets a new array, because V8 must record every new object that is stored in an old one. */
  #appends: Append[] | undefined = undefined

  get appends(): readonly Append[] {
    return this.#appends ?? NO_APPENDS
  }

  get length(): number {
    return this.#appends?.length ?? 0
  }

  push(append: Append): void {
    if (this.#appends === undefined) this.#appends = [append]
    else this.#appends.push(append)
    this.sizeBytes += append.sizeBytes
  }

  /** Loads the oldest appends into the CPU's cache. In a loop this short, the cache misses overlap. */
  prefetch(countMax: number): void {
    const { appends } = this
    const count = Math.min(countMax, appends.length)
    let sum = 0
    for (let index = 0; index < count; index++) {
      const append = appends[index]!
      const { baseOffset, baseSequence, maxTimestamp } = append.batchAt(append.start)
      sum += append.row + append.logStartOffset + baseOffset + baseSequence + maxTimestamp
    }
    this.prefetched = sum | 0
  }

  /** Removes and returns the oldest appends. */
  take(count: number): readonly Append[] {
    const appends = this.#appends ?? []
    if (count < appends.length) {
      const taken = appends.splice(0, count)
      for (const append of taken) this.sizeBytes -= append.sizeBytes
      return taken
    }
    this.#appends = undefined
    this.sizeBytes = 0
    return appends
  }
}

export function createAppend(entry: AppendEntry, done: AppendDone): Append {
  const { bytes, origin, transactionVersion = 0 } = entry
  const owner: AppendOwner = {
    origin,
    transactionVersion,
    onSettled: (append) => done(outcomeOf(append)),
  }
  const append = new Append(owner, 0, new BatchBuffer(bytes), 0, bytes.length)
  append.leaderEpoch = entry.leaderEpoch
  return append
}

/** Returns a copy of the result, which does not keep the appended bytes in memory. */
export function outcomeOf(append: Append): AppendOutcome {
  const { errorCode, baseOffset, lastOffset, logAppendTimeMs, logStartOffset, isDuplicate } = append
  return { errorCode, baseOffset, lastOffset, logAppendTimeMs, logStartOffset, isDuplicate }
}
