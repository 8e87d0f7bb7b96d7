import { isDeepStrictEqual } from 'node:util'
import { jsonText, type JsonObject } from '@samsa/protocol/schema'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import fc from 'fast-check'
import { outcomeOf } from '../../support/inputs/outcome.ts'
import type { ResponseOrClosed } from '../../support/schema-client.ts'
import type { Outcomes } from './both-brokers.ts'
import { comparable } from './comparable.ts'

/** Returns the value to compare for a field at any depth of a response, or undefined to leave the field out. */
export type Mask = (field: string, value: unknown) => unknown

/** What the sequences of one test have found. */
interface Findings {
  /** For each kind of mismatch, the example with the fewest steps before it. */
  readonly mismatches: Map<string, { readonly step: number; readonly text: string }>
  /** Apache Kafka's outcomes, each as `API OUTCOME`. */
  readonly outcomes: Set<string>
}

/** One seeded sequence of requests that are sent to both brokers. */
export class RandomSequence extends SeededRandom {
  readonly seed: number
  readonly #findings: Findings
  readonly #steps: string[] = []

  constructor(seed: number, findings: Findings) {
    super(seed)
    this.seed = seed
    this.#findings = findings
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.integer(items.length)]!
  }

  /** Begins the next step. A mismatch lists the descriptions of all steps up to its own. */
  beginStep(description: string): void {
    this.#steps.push(description)
  }

  /** Returns whether two responses are equal, apart from the order of lists. Records a mismatch if they are not. */
  compare(
    api: string,
    request: JsonObject,
    responses: Outcomes<ResponseOrClosed>,
    mask: Mask = (_, value) => value,
  ): boolean {
    const [theirs, ours] = [responses.theirs, responses.ours].map((response) =>
      comparable(JSON.parse(JSON.stringify(response, mask))),
    )
    const [expected, got] = [outcomeOf(responses.theirs), outcomeOf(responses.ours)]
    this.#findings.outcomes.add(`${api} ${expected}`)
    if (isDeepStrictEqual(theirs, ours)) return true
    const fields = [...new Set(listDifferences(theirs, ours, ''))].join(', ')
    const kind = expected === got ? `${got} differs in ${fields}` : `${got} instead of ${expected}`
    this.recordMismatch(`${api}: ${kind}`, [
      `request: ${jsonText(request)}`,
      `Apache Kafka: ${JSON.stringify(theirs)}`,
      `Samsa: ${JSON.stringify(ours)}`,
    ])
    return false
  }

  recordMismatch(kind: string, details: readonly string[]): void {
    const { mismatches } = this.#findings
    const step = this.#steps.length
    if (step >= (mismatches.get(kind)?.step ?? Infinity)) return
    const position = `seed ${this.seed}, step ${step} of: ${this.#steps.join('; ')}`
    mismatches.set(kind, { step, text: [kind, position, ...details].join('\n  ') })
  }
}

/** Lists the paths of the fields that differ, without array indexes. */
function listDifferences(one: unknown, other: unknown, path: string): string[] {
  if (isDeepStrictEqual(one, other)) return []
  if (!isObject(one) || !isObject(other)) return [path]
  return Object.keys({ ...one, ...other }).flatMap((key) =>
    listDifferences(one[key], other[key], Array.isArray(one) ? path : `${path}.${key}`),
  )
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null

/**
 * Runs random sequences, whose seeds follow from `SAMSA_PROPERTY_SEED`. Throws at the end with one example of each kind
 * of mismatch. Otherwise returns Apache Kafka's outcomes as `API OUTCOME`, so that a test can check what it covered.
 */
export async function runRandomSequences(
  count: number,
  run: (sequence: RandomSequence) => Promise<void>,
): Promise<string[]> {
  const findings: Findings = { mismatches: new Map(), outcomes: new Set() }
  const firstSeed = (fc.readConfigureGlobal().seed ?? 1) * count
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const sequence = new RandomSequence(seed, findings)
    try {
      await run(sequence)
    } catch (error) {
      // An exception is usually a timeout, which every further sequence could run into as well.
      sequence.recordMismatch('the sequence failed', [(error as Error).stack ?? ''])
      break
    }
  }
  const texts = [...findings.mismatches.values()].map(({ text }) => text)
  if (texts.length > 0)
    throw new Error([`${texts.length} kinds of mismatch with Apache Kafka:`, ...texts].join('\n\n'))
  return [...findings.outcomes]
}
