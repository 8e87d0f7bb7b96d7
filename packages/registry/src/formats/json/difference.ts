/** What the comparisons of all keywords share. */
import type { Json } from '@samsa/serde'
import {
  type Constraints,
  type Sampler,
  shorten,
  type Validator,
} from '@samsa/serde/json-schema-parser'
import type { CompatibilityPolicy } from '../parsed-schema.ts'

/** The most differences that are reported. Through shared definitions, one change can occur at exponentially many paths. */
export const DIFFERENCES_MAX = 50

/** A reason why the reader rejects values of the writer. Its locations are relative to the two compared schemas. */
export interface Difference {
  /** Confluent's `errorType`. */
  readonly type: string
  /** A JSON pointer into the schema, such as `/properties/price/maximum`. */
  readonly path: string
  /** A path into the value, such as `.items[].price`. */
  readonly field: string
  /** Is only called for the differences that are reported, which most of those within unions are not. */
  readonly explain: (field: string) => Explanation
  /** Proposes values that show the difference. */
  readonly propose: (sampler: Sampler) => Iterable<Json>
}

export interface Explanation {
  /** What each schema says, as the rest of a sentence that begins with the field: `is required`. */
  readonly inWriter: string
  readonly inReader: string
  /** The fix if the reader is the proposed schema, and the fix if the writer is. */
  readonly readerFix: string
  readonly writerFix: string
}

/** EXACT is STRICT without the required properties that Confluent's registry overlooks. */
export type ComparisonPolicy = CompatibilityPolicy | 'EXACT'

export interface Comparer {
  readonly policy: ComparisonPolicy
  readonly validator: Validator
  /** Lists why a value that meets the writer's constraints may fail the reader's. */
  compare(writer: Constraints, reader: Constraints): readonly Difference[]
}

/** Moves the differences of a member to the object or array around it. `wrap` proposes such values for a member. */
export function nestDifferences(
  differences: readonly Difference[],
  path: string,
  field: string,
  wrap: (sampler: Sampler, member: Json) => Iterable<Json>,
): Difference[] {
  return differences.map((difference) => ({
    ...difference,
    path: path + difference.path,
    field: field + difference.field,
    *propose(sampler) {
      for (const member of difference.propose(sampler)) yield* wrap(sampler, member)
    },
  }))
}

export function* proposeAll(differences: readonly Difference[], sampler: Sampler): Generator<Json> {
  for (const difference of differences) {
    sampler.validator.budget.spend()
    yield* difference.propose(sampler)
  }
}

/** Collects the differences of several parts, and stops comparing once there are enough. */
export function collectDifferences<T>(
  parts: Iterable<T>,
  compare: (part: T) => readonly Difference[],
): Difference[] {
  const differences: Difference[] = []
  for (const part of parts) {
    differences.push(...compare(part))
    if (differences.length >= DIFFERENCES_MAX) break
  }
  return differences
}

/** Explains a keyword that the reader has, and that the writer lacks or has with another value. */
export function explainKeyword(
  keyword: string,
  inWriter: string | undefined,
  inReader: string,
): Difference['explain'] {
  const quote = (value: string): string => `"${keyword}": ${shorten(value)}`
  return (field) => ({
    inWriter: inWriter === undefined ? `has no "${keyword}"` : `has ${quote(inWriter)}`,
    inReader: `has ${quote(inReader)}`,
    readerFix:
      inWriter === undefined
        ? `Remove "${keyword}" from ${field}.`
        : `Keep ${quote(inWriter)} on ${field}, or remove the keyword.`,
    writerFix: `Keep ${quote(inReader)} on ${field}.`,
  })
}

/** Explains a keyword whose value is a schema, which is too long to quote. */
export function explainSubschema(keyword: string, isInWriter: boolean): Difference['explain'] {
  return (field) => ({
    inWriter: isInWriter ? `has one "${keyword}"` : `has no "${keyword}"`,
    inReader: isInWriter ? `has another "${keyword}"` : `has "${keyword}"`,
    readerFix: isInWriter
      ? `Keep "${keyword}" of ${field} as it was, or remove it.`
      : `Remove "${keyword}" from ${field}.`,
    writerFix: `Keep "${keyword}" of ${field} as it was.`,
  })
}
