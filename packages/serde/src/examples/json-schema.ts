import {
  type Constraint,
  type Constraints,
  listTypes,
  Sampler,
  type SchemaNode,
  selectKind,
  Validator,
} from '../json-schema/index.ts'
import { isJsonArray, type Json, stringifyJson } from '../json.ts'
import { EXAMPLE_TEXT, EXAMPLE_UUID, type ExampleOptions } from './example.ts'

/** Returns undefined if no valid value was found. Keywords such as `not` can hide one that exists. */
export function buildJsonExample(root: SchemaNode, options: ExampleOptions): Json | undefined {
  return new JsonExampleBuilder(options).build([root], [])
}

/** Samsa does not validate `format`, but a consumer may. */
function listFormatExamples(nowMs: number): ReadonlyMap<unknown, string> {
  const now = new Date(nowMs).toISOString()
  return new Map([
    ['date-time', now],
    ['date', now.slice(0, 10)],
    ['time', now.slice(11)],
    ['duration', 'PT1H'],
    ['email', 'user@example.com'],
    ['idn-email', 'user@example.com'],
    ['hostname', 'example.com'],
    ['ipv4', '192.0.2.1'],
    ['ipv6', '2001:db8::1'],
    ['uri', 'https://example.com/'],
    ['iri', 'https://example.com/'],
    ['json-pointer', '/id'],
    ['uuid', EXAMPLE_UUID],
  ])
}

/** Proposes readable values first, and falls back on the smallest ones, which `Sampler` finds. */
class JsonExampleBuilder {
  readonly #options: ExampleOptions
  readonly #sampler: Sampler
  readonly #formats: ReadonlyMap<unknown, string>

  constructor(options: ExampleOptions) {
    this.#options = options
    this.#sampler = new Sampler(new Validator(options.budget))
    this.#formats = listFormatExamples(options.nowMs)
  }

  /** Returns a value that matches all `nodes`. `outer` has the constraints of each object and array around it. */
  build(nodes: readonly SchemaNode[], outer: readonly Constraints[]): Json | undefined {
    const constraints = nodes.flatMap(({ all }) => all)
    if (outer.length < this.#options.optionalDepthMax)
      for (const value of this.#propose(nodes, outer, [])) {
        this.#options.budget.spend(stringifyJson(value).length >> 3)
        if (this.#sampler.validator.accepts(constraints, value) === true) return value
      }
    return this.#sampler.pick(constraints)
  }

  /** `decided` has the unions of which `nodes` includes a branch. */
  *#propose(
    nodes: readonly SchemaNode[],
    outer: readonly Constraints[],
    decided: readonly Constraint[],
  ): Generator<Json> {
    const constraints = nodes.flatMap(({ all }) => all)
    this.#options.budget.spend((1 + decided.length) * (1 + constraints.length))
    yield* this.#readAnnotations(nodes)
    const union = selectKind(constraints, 'union').find((each) => !decided.includes(each))
    if (union !== undefined) {
      for (const branch of union.branches)
        yield* this.#propose([...nodes, branch], outer, [...decided, union])
      return
    }
    const [types, inner] = [listTypes(constraints), [...outer, constraints]]
    // A recursive schema ends in the sampler's smallest value.
    const isNew = (each: Constraint): boolean => !outer.some((all) => all.includes(each))
    if (types.includes('object') && selectKind(constraints, 'properties').some(isNew))
      yield* this.#proposeObjects(constraints, inner)
    const items = selectKind(constraints, 'items')
    if (types.includes('array') && items.some(isNew)) {
      const values = Array.from({ length: items[0]!.prefix.length || 1 }, (_, index) =>
        this.build(
          items.map(({ prefix, rest }) => prefix[index] ?? rest),
          inner,
        ),
      ).filter((value) => value !== undefined)
      yield* this.#sampler.arrays(constraints, values.length, new Map(values.entries()))
    }
    if (types.includes('string')) yield EXAMPLE_TEXT
    if (types.includes('fraction')) yield 1.5
    if (types.includes('integer')) yield 1
    if (types.includes('boolean')) yield true
  }

  *#readAnnotations(nodes: readonly SchemaNode[]): Generator<Json> {
    const all = new Set(nodes)
    for (const { json, included } of all) {
      this.#options.budget.spend(1 + included.length)
      for (const node of included) all.add(node)
      if (isJsonArray(json['examples'])) yield* json['examples']
      const value = this.#formats.get(json['format']) ?? json['default']
      // A default such as null or {} would hide the fields.
      if (value !== undefined && typeof value !== 'object') yield value
    }
  }

  *#proposeObjects(constraints: Constraints, inner: readonly Constraints[]): Generator<Json> {
    const declared = selectKind(constraints, 'properties')
    const members = new Map<string, Json>()
    for (const name of new Set(declared.flatMap(({ properties }) => [...properties.keys()]))) {
      const value = this.build(
        declared.flatMap(({ properties }) => properties.get(name) ?? []),
        inner,
      )
      if (value !== undefined) members.set(name, value)
    }
    yield Object.fromEntries(members)
    const required = new Set(selectKind(constraints, 'required').flatMap(({ names }) => names))
    yield* this.#sampler.objects(
      constraints,
      new Map(members.entries().filter(([name]) => required.has(name))),
    )
  }
}
