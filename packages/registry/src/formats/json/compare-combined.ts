/** Compares unions, `not` and `if`. The members of `allOf` need no rule, since their constraints are their parent's. */
import type { Json } from '@samsa/serde'
import {
  type Constraint,
  type ConstraintOf,
  type Constraints,
  listTypes,
  type Sampler,
  selectKind,
  VALUE_TYPES,
} from '@samsa/serde/json-schema-parser'
import { describeTypes, listValues } from './compare-values.ts'
import {
  collectDifferences,
  type Comparer,
  type Difference,
  type Explanation,
  explainSubschema,
  proposeAll,
} from './difference.ts'

type Union = ConstraintOf<'union'>

const SUBSCHEMAS_CHANGED = 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'

/** One constraint for each type, with integers and fractions apart. Comparisons are cached by a constraint's identity. */
const SINGLE_TYPES: readonly ConstraintOf<'type'>[] = VALUE_TYPES.map((type) => ({
  kind: 'type',
  types: [type],
}))

/**
 * Looks for a branch of the reader that accepts all values of the writer. As in Confluent's registry, `oneOf` counts as
 * `anyOf`, although it rejects a value that matches two branches. The search begins at the union's entry in
 * `lastMatches`, because branches mostly keep their order.
 */
export function compareUnion(
  comparer: Comparer,
  writer: Constraints,
  reader: Union,
  lastMatches: Map<Union, number>,
): readonly Difference[] {
  const unions = selectKind(writer, 'union')
  if (unions.length > 0) {
    const isCovered = unions.some(({ branches }) =>
      branches.every((branch) => comparer.compare(branch.all, [reader]).length === 0),
    )
    // If no union is enough by itself, `compareEachBranch` follows and replaces this difference.
    return isCovered ? [] : [describeLostBranch(writer, reader)]
  }
  const isAccepted = (value: Json): boolean =>
    reader.branches.some((branch) => comparer.validator.accepts(branch.all, value))
  const values = listValues(comparer, writer)
  // The values of an enum may be spread over several branches.
  if (values !== undefined && values.length !== 1 && values.every(isAccepted)) return []
  const types = listTypes(writer)
  const start = lastMatches.get(reader) ?? 0
  const failures: (readonly Difference[])[] = []
  for (let offset = 0; offset < reader.branches.length; offset++) {
    const index = (start + offset) % reader.branches.length
    const branch = reader.branches[index]!.all
    const differences = comparer.compare(writer, branch)
    if (differences.length === 0) {
      lastMatches.set(reader, index)
      return []
    }
    if (listTypes(branch).some((type) => types.includes(type))) failures.push(differences)
  }
  if (values?.length === 1 && isAccepted(values[0]!)) return []
  if (types.length > 1) {
    const singles = SINGLE_TYPES.filter((single) => types.includes(single.types[0]!))
    return collectDifferences(singles, (single) => comparer.compare([...writer, single], [reader]))
  }
  return describeClosestBranch(writer, reader, failures)
}

/** Explains a failed union by the branch that is most likely the writer's own: one with the same constants. */
function describeClosestBranch(
  writer: Constraints,
  reader: Union,
  failures: readonly (readonly Difference[])[],
): Difference[] {
  const isOtherVariant = (differences: readonly Difference[]): boolean =>
    failures.length > 1 && differences.some(({ type }) => type === 'ENUM_ARRAY_CHANGED')
  const [closest] = failures
    .filter((differences) => !isOtherVariant(differences))
    .sort((a, b) => a.length - b.length)
  if (closest === undefined) return [describeLostBranch(writer, reader)]
  return closest.map((difference) => ({
    ...difference,
    type: SUBSCHEMAS_CHANGED,
    path: '',
    *propose(sampler) {
      yield* difference.propose(sampler)
      yield* sampler.values(writer)
      for (const [other] of failures) yield* other!.propose(sampler)
    },
  }))
}

function describeLostBranch(writer: Constraints, { keyword }: Union): Difference {
  const explain = (field: string): Explanation => ({
    inWriter: `has a variant that ${describeTypes(listTypes(writer))}`,
    inReader: `has no branch of "${keyword}" for that variant`,
    readerFix: `Keep a branch for that variant in "${keyword}" of ${field}.`,
    writerFix: `Limit ${field} to the branches of its earlier "${keyword}".`,
  })
  const propose = (sampler: Sampler): Iterable<Json> => sampler.values(writer)
  return { type: SUBSCHEMAS_CHANGED, path: '', field: '', explain, propose }
}

/** Compares each branch of a writer's union, together with the writer's other constraints. */
export function compareEachBranch(
  comparer: Comparer,
  writer: Constraints,
  union: Union,
  reader: Constraints,
): Difference[] {
  const rest = writer.filter((constraint) => constraint !== union)
  const hasMoreUnions = rest.some(({ kind }) => kind === 'union')
  const isNarrowed = selectKind(reader, 'union').some(
    ({ branches }) => branches.length < union.branches.length,
  )
  let hasFailed = false
  return collectDifferences(union.branches, (branch) => {
    // To list the differences of all combinations of several unions would take exponential time.
    if (hasFailed && hasMoreUnions) return []
    const differences = comparer.compare([...rest, ...branch.all], reader)
    hasFailed ||= differences.length > 0
    return differences.map((difference) =>
      isNarrowed && difference.type === SUBSCHEMAS_CHANGED && difference.path === ''
        ? { ...difference, type: 'SUM_TYPE_NARROWED' }
        : difference,
    )
  })
}

export function compareNot(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'not'>,
): Difference[] {
  const excluded = reader.schema.all
  const earlier = selectKind(writer, 'not')
  if (listTypes([...writer, ...excluded]).length === 0) return []
  // The reader may exclude only what the writer excluded, so the two schemas change roles.
  const results = earlier.map(({ schema }) => comparer.compare(excluded, schema.all))
  if (results.some((differences) => differences.length === 0)) return []
  function* propose(sampler: Sampler): Generator<Json> {
    yield* sampler.values([...excluded, ...writer])
    for (const [difference] of results) yield* difference!.propose(sampler)
  }
  const explain = explainSubschema('not', earlier.length > 0)
  const type = earlier.length > 0 ? 'NOT_TYPE_EXTENDED' : 'TYPE_CHANGED'
  return [{ type, path: '/not', field: '', explain, propose }]
}

export function compareCondition(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'if'>,
): Difference[] {
  const isWithin = (a: Constraints, b: Constraints): boolean => comparer.compare(a, b).length === 0
  const condition = reader.condition.all
  const earlier = selectKind(writer, 'if')
  const isImplied = earlier.some(
    (other) =>
      isWithin(other.condition.all, condition) &&
      isWithin(condition, other.condition.all) &&
      isWithin(other.whenTrue.all, reader.whenTrue.all) &&
      isWithin(other.whenFalse.all, reader.whenFalse.all),
  )
  if (isImplied) return []
  const matching: Constraint[] = [...writer, ...condition]
  const differences = [
    ...comparer.compare(matching, reader.whenTrue.all),
    ...comparer.compare(writer, reader.whenFalse.all),
  ]
  if (differences.length === 0) return []
  function* propose(sampler: Sampler): Generator<Json> {
    yield* proposeAll(differences, sampler)
    yield* sampler.values(writer)
  }
  const explain = explainSubschema('if/then/else', earlier.length > 0)
  return [{ type: SUBSCHEMAS_CHANGED, path: '/if', field: '', explain, propose }]
}

/** A member that the writer evaluates only in some branches must be evaluated in those branches by the reader too. */
export function compareUnlessEvaluated(
  comparer: Comparer,
  writer: Constraints,
  reader: ConstraintOf<'unlessEvaluated'>,
): Difference[] {
  const isWithin = (a: Constraints, b: Constraints): boolean => comparer.compare(a, b).length === 0
  const isImplied =
    isWithin(writer, reader.otherwise.all) ||
    selectKind(writer, 'unlessEvaluated').some(
      ({ conditions, otherwise }) =>
        isWithin(otherwise.all, reader.otherwise.all) &&
        conditions.every((written) => reader.conditions.some((read) => isWithin(written, read))),
    )
  if (isImplied) return []
  const explain = (field: string): Explanation => ({
    inWriter: 'is allowed in more branches',
    inReader: 'is allowed in fewer branches',
    readerFix: `Declare ${field} outside the branches, beside "unevaluatedProperties" or "unevaluatedItems".`,
    writerFix: `Allow ${field} only in the branches that declared it before.`,
  })
  return [{ type: SUBSCHEMAS_CHANGED, path: '', field: '', explain, propose: () => [] }]
}
