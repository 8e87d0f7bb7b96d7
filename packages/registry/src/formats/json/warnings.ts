/**
 * Finds the changes that Confluent's rules accept, although the reader rejects a value of the writer or gives it
 * another meaning. A difference here is only a suspicion: it counts if it can propose a value.
 */
import { isJsonObject, type Json, stringifyJson } from '@samsa/serde'
import {
  type ConstraintOf,
  type Constraints,
  listBranches,
  listTypes,
  Sampler,
  type SchemaNode,
  selectKind,
  shorten,
  toValueKey,
  type Validator,
} from '@samsa/serde/json-schema-parser'
import { type CompareOptions, SchemaTooComplexError, StepBudget } from '../parsed-schema.ts'
import { toField, toPath, USE_LENIENT } from './compare-objects.ts'
import { SchemaComparer } from './compare.ts'
import {
  type Difference,
  DIFFERENCES_MAX,
  type Explanation,
  nestDifferences,
  proposeAll,
} from './difference.ts'

/** The search has steps of its own, so that a schema which passes the check never fails over its warnings. */
const SEARCH_STEPS_MAX = 5_000_000
const PROPOSALS_MAX = 40
const LOGICAL_TYPE = /^(org\.apache\.kafka\.connect\.data|io\.debezium\.time)\./

export function findAcceptedHarm(
  writer: SchemaNode,
  reader: SchemaNode,
  { policy }: CompareOptions,
): { readonly found: readonly Difference[]; readonly isComplete: boolean } {
  const found: Difference[] = []
  const budget = new StepBudget(SEARCH_STEPS_MAX)
  try {
    const refused = new SchemaComparer(policy, budget).compare(writer.all, reader.all)
    const fields = new Set(refused.map(({ field }) => field))
    const exact = new SchemaComparer('EXACT', budget)
    for (const differences of [
      exact.compare(writer.all, reader.all).map(replaceLenientAdvice),
      new PairSearch(writer, reader, exact).run(),
    ]) {
      for (const difference of differences)
        if (!fields.has(difference.field) && found.push(difference) >= DIFFERENCES_MAX)
          return { found, isComplete: false }
    }
  } catch (error) {
    if (!(error instanceof SchemaTooComplexError)) throw error
    return { found, isComplete: false }
  }
  return { found, isComplete: true }
}

/** The policy LENIENT ends a refusal, but not its cause. */
function replaceLenientAdvice(difference: Difference): Difference {
  const explain = (field: string): Explanation => {
    const { readerFix, writerFix, ...rest } = difference.explain(field)
    const trim = (fix: string): string => fix.replace(`, or ${USE_LENIENT}`, '')
    return {
      ...rest,
      readerFix: trim(readerFix).includes(USE_LENIENT)
        ? `Give ${field} a name that no earlier record has used, or let it allow any value.`
        : trim(readerFix),
      writerFix: trim(writerFix),
    }
  }
  return { ...difference, explain }
}

/** The subschemas of both sides for the same value. */
interface Pair {
  readonly writer: readonly SchemaNode[]
  readonly reader: readonly SchemaNode[]
  /** The constraints around a branch of the writer, which an example has to meet too. */
  readonly around: Constraints
  /** Moves a difference of this value to the root. */
  readonly lift: (difference: Difference) => Difference
}

/** Visits the subschemas that describe the same values, for the keywords that a comparison leaves out. */
class PairSearch {
  readonly #writer: SchemaNode
  readonly #reader: SchemaNode
  readonly #comparer: SchemaComparer
  readonly #validator: Validator
  readonly #sampler: Sampler
  readonly #ids = new Map<SchemaNode, number>()
  /** Grows while it is read. */
  readonly #pairs = new Map<string, Pair>()
  readonly #reported = new Set<string>()

  constructor(writer: SchemaNode, reader: SchemaNode, comparer: SchemaComparer) {
    this.#writer = writer
    this.#reader = reader
    this.#comparer = comparer
    this.#validator = comparer.validator
    this.#sampler = new Sampler(comparer.validator)
  }

  *run(): Generator<Difference> {
    this.#add({
      writer: [this.#writer],
      reader: [this.#reader],
      around: [],
      lift: (difference) => difference,
    })
    for (const pair of this.#pairs.values()) {
      const [own, read] = [join(pair.writer), join(pair.reader)]
      const written = [...own, ...pair.around]
      const overlaps = selectKind(read, 'union').flatMap((union) =>
        this.#suspectOverlap(written, union),
      )
      yield* this.#confirm(
        pair,
        [...overlaps, ...(this.#validator.accepts(read, null) ? [] : suspectLostNull(own))],
        false,
      )
      yield* this.#confirm(
        pair,
        [...suspectNewMeaning(pair, written), ...this.#suspectNewDefaults(written, read)],
        true,
      )
      this.#addMembers(pair, written, read)
      this.#addBranches(pair, own, read)
    }
  }

  /** Yields the differences with a whole value of the writer, which the reader accepts or rejects as `isAccepted` says. */
  *#confirm(
    { lift }: Pair,
    suspected: readonly Difference[],
    isAccepted: boolean,
  ): Generator<Difference> {
    for (const difference of suspected.map(lift)) {
      const key = `${difference.type} ${difference.field}`
      if (this.#reported.has(key)) continue
      const example = Iterator.from(difference.propose(this.#sampler))
        .take(PROPOSALS_MAX)
        .find(
          (value) =>
            this.#validator.accepts(this.#writer.all, value) &&
            this.#validator.accepts(this.#reader.all, value) === isAccepted,
        )
      if (example === undefined) continue
      this.#reported.add(key)
      yield { ...difference, propose: () => [example] }
    }
  }

  #add(pair: Pair): void {
    this.#validator.budget.spend(20)
    const { writer, reader } = pair
    for (const node of [...writer, ...reader])
      if (!this.#ids.has(node)) this.#ids.set(node, this.#ids.size)
    const key = [writer, reader]
      .map((nodes) => nodes.map((node) => this.#ids.get(node)).join())
      .join('/')
    if (reader.length > 0 && !this.#pairs.has(key)) this.#pairs.set(key, pair)
  }

  #addMembers({ lift }: Pair, written: Constraints, read: Constraints): void {
    const add = (
      select: (constraints: Constraints) => SchemaNode[],
      path: string,
      field: string,
      wrap: (sampler: Sampler, member: Json) => Iterable<Json>,
    ): void =>
      this.#add({
        writer: [...new Set(select(written))],
        reader: [...new Set(select(read))],
        around: [],
        lift: (difference) => lift(nestDifferences([difference], path, field, wrap)[0]!),
      })
    const both = [...written, ...read]
    for (const name of new Set(this.#sampler.names(both, 0))) {
      const isDeclared = selectKind(both, 'properties').some(({ properties }) =>
        properties.has(name),
      )
      add(
        (constraints) => this.#selectProperty(constraints, name),
        isDeclared ? toPath('properties', name) : '/additionalProperties',
        isDeclared ? toField(name) : '.*',
        (sampler, member) => sampler.objects(written, new Map([[name, member]])),
      )
    }
    const length = Math.max(0, ...selectKind(both, 'items').map(({ prefix }) => prefix.length))
    for (let index = 0; index <= length; index++) {
      add(
        (constraints) =>
          selectKind(constraints, 'items').map(({ prefix, rest }) => prefix[index] ?? rest),
        index < length ? `/items/${index}` : '/items',
        index < length ? `[${index}]` : '[]',
        (sampler, member) => sampler.arrays(written, index + 1, new Map([[index, member]])),
      )
    }
  }

  /** Pairs each branch of the writer with the reader's branch that takes its values, preferably at the same position. */
  #addBranches(pair: Pair, own: Constraints, read: Constraints): void {
    const list = (constraints: Constraints): SchemaNode[] =>
      constraints.filter(({ kind }) => kind !== 'not').flatMap(listBranches)
    const [written, candidates] = [list(own), list(read)]
    const around = [...own, ...pair.around].filter(({ kind }) => kind !== 'union')
    const accepts = (branch: SchemaNode | undefined, writer: Constraints): boolean =>
      branch !== undefined &&
      new SchemaComparer('LENIENT', this.#validator.budget).compare(writer, branch.all).length === 0
    const byText = new Map(candidates.map((each) => [toValueKey(each.json), each]))
    for (const [index, branch] of written.entries()) {
      const match =
        byText.get(toValueKey(branch.json)) ??
        [candidates[index], ...candidates].find((each) => accepts(each, [...around, ...branch.all]))
      this.#add({
        ...pair,
        writer: [branch],
        reader: match === undefined ? pair.reader : [match],
        around,
      })
    }
    const match =
      written.length === 0 ? candidates.find((each) => accepts(each, around)) : undefined
    if (match !== undefined) this.#add({ ...pair, reader: [match] })
  }

  #selectProperty(constraints: Constraints, name: string): SchemaNode[] {
    return selectKind(constraints, 'properties').flatMap(
      (list) => this.#validator.findPropertySchemas(list, name) ?? [],
    )
  }

  /** Confluent's rules compare `oneOf` as `anyOf`, although it rejects a value that matches two branches. */
  #suspectOverlap(
    written: Constraints,
    { keyword, branches }: ConstraintOf<'union'>,
  ): Difference[] {
    if (keyword !== 'oneOf') return []
    const [comparer, validator] = [this.#comparer, this.#validator]
    const earlier =
      selectKind(written, 'union').find((union) => union.keyword === 'oneOf')?.branches ?? []
    function* proposeFor(sampler: Sampler, branch: SchemaNode, index: number): Generator<Json> {
      const widened = earlier[index] && comparer.compare(branch.all, earlier[index].all)
      if (widened?.length === 0) return
      yield* sampler.values([...written, ...branch.all])
      for (const other of branches.filter((each) => each !== branch)) {
        yield* sampler.values([...branch.all, ...other.all])
        yield* proposeAll(
          comparer.compare([...branch.all, ...other.all], earlier[index]?.all ?? []),
          sampler,
        )
      }
    }
    const propose = (sampler: Sampler): Iterable<Json> =>
      branches
        .values()
        .flatMap((branch, index) => proposeFor(sampler, branch, index))
        .filter(
          (value) =>
            validator.accepts(written, value) &&
            branches.filter(({ all }) => validator.accepts(all, value)).length > 1,
        )
    const explain = (field: string): Explanation => ({
      inWriter: 'allows the example',
      inReader: 'has a "oneOf" that rejects the example for matching two branches',
      readerFix: `Use "anyOf" for ${field}, or tell its branches apart by a required property with a "const".`,
      writerFix: `Keep the branches of "oneOf" in ${field} as they were.`,
    })
    return [{ type: 'ONE_OF_BRANCHES_OVERLAP', path: '/oneOf', field: '', explain, propose }]
  }

  /** A reader that fills in defaults gets another value from a record that leaves the property out. */
  #suspectNewDefaults(written: Constraints, read: Constraints): Difference[] {
    const names = selectKind(read, 'properties').flatMap(({ properties }) => [...properties.keys()])
    return names.flatMap((name) => {
      const [before, after] = [written, read].map((constraints) =>
        findKeyword(this.#selectProperty(constraints, name), 'default'),
      )
      if (before === undefined || after === undefined || toValueKey(before) === toValueKey(after))
        return []
      return {
        type: 'DEFAULT_CHANGED',
        path: `${toPath('properties', name)}/default`,
        field: toField(name),
        explain: explainMeaning(
          `the default ${shorten(stringifyJson(before))}`,
          `the default ${shorten(stringifyJson(after))}`,
        ),
        propose: (sampler: Sampler) =>
          sampler
            .objects(written, new Map())
            .filter((value) => !Object.hasOwn(value as object, name)),
      }
    })
  }
}

function join(nodes: readonly SchemaNode[]): Constraints {
  return [...new Set(nodes.flatMap(({ all }) => all))]
}

function findKeyword(nodes: readonly SchemaNode[], keyword: string): Json | undefined {
  const all = new Set(nodes)
  for (const { json, included } of all) {
    if (json[keyword] !== undefined) return json[keyword]
    for (const node of included) all.add(node)
  }
  return undefined
}

function suspectLostNull(written: Constraints): Difference[] {
  if (!selectKind(written, 'type').some(({ isNullable }) => isNullable)) return []
  const explain = (field: string): Explanation => ({
    inWriter: 'is "nullable"',
    inReader: 'does not allow null',
    readerFix: `Keep "nullable": true on ${field}.`,
    writerFix: `Remove "nullable" from ${field}.`,
  })
  return [
    { type: 'NULLABLE_REMOVED', path: '/nullable', field: '', explain, propose: () => [null] },
  ]
}

/** Connect's converters take the unit of a time from `title`, and the scale of a decimal in Base64 from a parameter. */
function suspectNewMeaning({ writer, reader }: Pair, written: Constraints): Difference[] {
  const [before, after] = [writer, reader].map((nodes) => {
    const [title, parameters] = [
      findKeyword(nodes, 'title'),
      findKeyword(nodes, 'connect.parameters'),
    ]
    if (typeof title !== 'string' || !LOGICAL_TYPE.test(title)) return undefined
    const scale =
      isJsonObject(parameters) && listTypes(written).includes('string')
        ? parameters['scale']
        : undefined
    // Debezium's Date, Time and Timestamp have the units of Connect's.
    return shorten(
      `the type ${title.replace(LOGICAL_TYPE, '')}${typeof scale === 'string' ? ` with scale ${scale}` : ''}`,
    )
  })
  if (before === undefined || after === undefined || before === after) return []
  // Both values are 1234.
  return [
    {
      type: 'LOGICAL_TYPE_CHANGED',
      path: '',
      field: '',
      explain: explainMeaning(before, after),
      propose: () => [1234, 'BNI='],
    },
  ]
}

function explainMeaning(inWriter: string, inReader: string): Difference['explain'] {
  return (field) => ({
    inWriter: `has ${inWriter}`,
    inReader: `has ${inReader}`,
    readerFix: `Keep ${inWriter} for ${field}, or use a new property.`,
    writerFix: `Keep ${inReader} for ${field}, or use a new property.`,
  })
}
