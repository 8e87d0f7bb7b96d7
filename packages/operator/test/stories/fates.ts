import { SeededRandom } from '@samsa/testkit/seeded-random'

/** What an operator asks of the API server or of Kafka. */
export interface Call {
  /** Such as `apply Service my-cluster-kafka-brokers`. */
  readonly text: string
  readonly isWrite: boolean
}

/** Asked before each call of all lives of an operator: whether it dies instead. */
export type Fate = (call: Call) => boolean

export const neverDies: Fate = () => false

/**
 * A life dies before the first call before which none has died yet. Each repetition of a write is a new call. A read is
 * one `'once'`, since a kill before it leaves what the last write left, or anew `'after each write'`.
 */
export function diesBeforeEveryCall(reads: 'once' | 'after each write'): Fate {
  const writesDue = new Set<string>()
  const readsMet = new Set<string>()
  return ({ text, isWrite }) => {
    const met = isWrite ? writesDue : readsMet
    if (!met.has(text)) {
      met.add(text)
      return true
    }
    if (!isWrite) return false
    writesDue.delete(text)
    if (reads === 'after each write') readsMet.clear()
    return false
  }
}

/** Before every fourth write and every 200th read, on average. */
export function diesByChance(seed: number): Fate {
  const random = new SeededRandom(seed)
  return ({ isWrite }) => random.integer(isWrite ? 4 : 200) === 0
}
