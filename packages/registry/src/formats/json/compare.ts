/**
 * Checks that a reader accepts all values of a writer: each constraint of the reader must follow from the writer's.
 * The check goes by keyword, so it may reject a harmless change. It accepts a harmful one only where Confluent's
 * registry does: see `compareRequired`, `compareUnion` and the policy LENIENT in `compareProperty`.
 */
import type { Json } from '@samsa/serde'
import {
  type Constraint,
  type ConstraintOf,
  type Constraints,
  listTypes,
  type Sampler,
  selectKind,
  targetOf,
  Validator,
} from '@samsa/serde/json-schema-parser'
import { SCHEMA_DEPTH_MAX, SchemaTooComplexError, type StepBudget } from '../parsed-schema.ts'
import {
  compareContains,
  compareItems,
  compareUniqueItems,
  compareUnusedAdditionalItems,
} from './compare-arrays.ts'
import {
  compareCondition,
  compareEachBranch,
  compareNot,
  compareUnion,
  compareUnlessEvaluated,
} from './compare-combined.ts'
import {
  compareDependentRequired,
  compareDependentSchema,
  compareProperties,
  comparePropertyNames,
  compareRequired,
} from './compare-objects.ts'
import {
  compareEnum,
  compareLimit,
  compareMultipleOf,
  comparePattern,
  compareTypes,
} from './compare-values.ts'
import {
  type Comparer,
  type ComparisonPolicy,
  type Difference,
  DIFFERENCES_MAX,
  proposeAll,
} from './difference.ts'

/** Two recursive schemas can be compared to a greater depth than either has. This limit protects the stack. */
const COMPARISON_DEPTH_MAX = 3 * SCHEMA_DEPTH_MAX

/** How many values that show a difference are tried in the object or array around them. */
const EXAMPLES_PER_LEVEL_MAX = 6

export class SchemaComparer implements Comparer {
  readonly policy: ComparisonPolicy
  readonly validator: Validator
  readonly #ids = new Map<Constraint, number>()
  readonly #results = new Map<string, readonly Difference[]>()
  /** The comparisons in progress, and whether recursion has met each again and assumed it to be compatible. */
  readonly #pending = new Map<string, boolean>()
  /** The keys of compatible results, oldest first. A result is dropped if an assumption before it proves false. */
  readonly #compatible: string[] = []
  readonly #lastMatches = new Map<ConstraintOf<'union'>, number>()

  constructor(policy: ComparisonPolicy, budget: StepBudget) {
    this.policy = policy
    this.validator = new Validator(budget)
  }

  compare(writerConstraints: Constraints, reader: Constraints): readonly Difference[] {
    this.validator.budget.spend(5 + writerConstraints.length + reader.length)
    if (reader.length === 0) return []
    const writer = [...new Set(writerConstraints)]
    const key = `${this.#identify(writer)}/${this.#identify(reader)}`
    const known = this.#results.get(key)
    if (known !== undefined) {
      this.validator.budget.spend(known.length)
      return known
    }
    if (this.#pending.has(key)) {
      this.#pending.set(key, true)
      return []
    }
    if (this.#pending.size >= COMPARISON_DEPTH_MAX) {
      throw new SchemaTooComplexError(
        `comparing the schemas takes more than ${COMPARISON_DEPTH_MAX} levels of nesting. Use shorter chains of references.`,
      )
    }
    const compatibleBefore = this.#compatible.length
    this.#pending.set(key, false)
    const differences = keepExamples(this.#compareAll(writer, reader), writer, reader)
    this.validator.budget.spend(20 * differences.length)
    if (differences.length === 0) this.#compatible.push(key)
    else if (this.#pending.get(key))
      for (const dependent of this.#compatible.splice(compatibleBefore))
        this.#results.delete(dependent)
    this.#pending.delete(key)
    this.#results.set(key, differences)
    return differences
  }

  #identify(constraints: Constraints): string {
    for (const constraint of constraints)
      if (!this.#ids.has(constraint)) this.#ids.set(constraint, this.#ids.size)
    return constraints.map((constraint) => this.#ids.get(constraint)).join()
  }

  #compareAll(writer: Constraints, reader: Constraints): readonly Difference[] {
    const types = listTypes(writer)
    if (types.length === 0) return []
    const allowed = listTypes(reader)
    const typeDifferences = compareTypes(writer, allowed)
    const failed: Constraint[] = typeDifferences.length > 0 ? selectKind(reader, 'type') : []
    const differences: Difference[] = []
    // Other keywords matter only for the types that both schemas allow.
    const targets = types.filter((type) => allowed.includes(type)).map(targetOf)
    for (const constraint of targets.length > 0 ? reader : []) {
      if ('target' in constraint && !targets.includes(constraint.target)) continue
      this.validator.budget.spend(1 + (writer.length >> 1))
      const found = this.#compareOne(writer, constraint)
      if (found.length > 0) failed.push(constraint)
      if (differences.length < DIFFERENCES_MAX) differences.push(...found)
    }
    const [union] = selectKind(writer, 'union')
    if (failed.length > 0 && union !== undefined)
      return compareEachBranch(this, writer, union, failed)
    // An enum that loses its only value of some type has one difference, not two.
    const hasLostValues = differences.some(({ path }) => path === '/enum')
    return hasLostValues ? differences : [...typeDifferences, ...differences]
  }

  #compareOne(writer: Constraints, reader: Constraint): readonly Difference[] {
    switch (reader.kind) {
      case 'type':
        return []
      case 'enum':
        return compareEnum(this, writer, reader)
      case 'limit':
        return compareLimit(writer, reader)
      case 'multipleOf':
        return compareMultipleOf(this, writer, reader)
      case 'pattern':
        return comparePattern(writer, reader)
      case 'uniqueItems':
        return compareUniqueItems(writer)
      case 'items':
        return compareItems(this, writer, reader)
      case 'unusedAdditionalItems':
        return compareUnusedAdditionalItems(this, writer, reader)
      case 'contains':
        return compareContains(this, writer, reader)
      case 'properties':
        return compareProperties(this, writer, reader)
      case 'required':
        return compareRequired(this, writer, reader)
      case 'dependentRequired':
        return compareDependentRequired(this, writer, reader)
      case 'dependentSchema':
        return compareDependentSchema(this, writer, reader)
      case 'propertyNames':
        return comparePropertyNames(this, writer, reader)
      case 'union':
        return compareUnion(this, writer, reader, this.#lastMatches)
      case 'not':
        return compareNot(this, writer, reader)
      case 'if':
        return compareCondition(this, writer, reader)
      case 'unlessEvaluated':
        return compareUnlessEvaluated(this, writer, reader)
    }
  }
}

/** Merges repeated differences, and limits their proposals to values that the writer accepts and the reader rejects. */
function keepExamples(
  differences: readonly Difference[],
  writer: Constraints,
  reader: Constraints,
): readonly Difference[] {
  if (differences.length === 0) return differences
  const groups = new Map<string, Difference[]>()
  for (const difference of differences) {
    const key = `${difference.type} ${difference.path} ${difference.field}`
    if (groups.has(key)) groups.get(key)!.push(difference)
    else if (groups.size < DIFFERENCES_MAX) groups.set(key, [difference])
  }
  return [...groups.values()].map((group) => ({
    ...group[0]!,
    *propose(sampler: Sampler): Generator<Json> {
      const { validator } = sampler
      let count = 0
      for (const value of proposeAll(group, sampler)) {
        if (!validator.accepts(writer, value) || validator.accepts(reader, value) !== false)
          continue
        yield value
        if (++count === EXAMPLES_PER_LEVEL_MAX) return
      }
    },
  }))
}
