import { SeededRandom } from '@samsa/testkit/seeded-random'

/** A call from the operator to the API server or to Kafka. */
export interface Call {
  /** A description of the call, such as `apply Service my-cluster-kafka-brokers`. */
  readonly text: string
  readonly isWrite: boolean
}

/**
 * A policy that decides, before each API call, whether to kill the operator instead. It keeps its state across
 * operator restarts.
 */
export type KillPolicy = (call: Call) => boolean

export const neverDies: KillPolicy = () => false

/**
 * Creates a test policy that kills the operator once before each API call and lets the retry through.
 *
 * Repeating a write later causes another kill. In the mode `'after each write'`, so does repeating a read after a
 * write. The mode `'once'` skips these extra kills before reads, because reads change nothing.
 */
export function diesBeforeEveryCall(reads: 'once' | 'after each write'): KillPolicy {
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

/** Kills the operator at random: on average before every fourth write and every 200th read. */
export function diesByChance(seed: number): KillPolicy {
  const random = new SeededRandom(seed)
  return ({ isWrite }) => random.integer(isWrite ? 4 : 200) === 0
}
