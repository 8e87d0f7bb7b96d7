/**
 * Proposes values for a schema, from which examples are chosen. A proposal follows the common keywords but may still be
 * invalid, so callers validate it.
 */
import { type Json, narrowInteger, setMember } from '../json.ts'
import type { Decimal } from './decimal.ts'
import {
  type Constraints,
  listTypes,
  selectKind,
  type Target,
  toValueKey,
  type ValueType,
} from './schema-node.ts'
import type { Validator } from './validator.ts'
import { SCHEMA_DEPTH_MAX } from '../schema-limits.ts'
import { samplePattern } from './sample-pattern.ts'

/** The most characters, items or properties in one string, array or object of an example. */
const SIZE_MAX = 10_000

export class Sampler {
  readonly validator: Validator
  /** The first constraints of the members whose values are being built. Meeting one again means recursion. */
  readonly #building: unknown[] = []

  constructor(validator: Validator) {
    this.validator = validator
  }

  /** Proposes small values of every allowed type. */
  *values(constraints: Constraints): Generator<Json> {
    for (const choice of this.#chooseBranches(constraints)) {
      const [listed] = selectKind(choice, 'enum')
      if (listed !== undefined) yield* listed.values.values()
      else for (const type of listTypes(choice)) yield* this.#valuesOfType(choice, type)
    }
  }

  *#valuesOfType(constraints: Constraints, type: ValueType): Generator<Json> {
    if (type === 'null') yield null
    else if (type === 'boolean') yield* [true, false]
    else if (type === 'string') yield* this.strings(constraints)
    else if (type === 'integer') yield* this.numbers(constraints)
    else if (type === 'fraction') yield 1.5
    else if (type === 'array') {
      yield* this.arrays(constraints, 0)
      yield* this.arrays(constraints, 1)
    } else {
      yield* this.objects(constraints, new Map())
      yield* this.objects(constraints, new Map(), 1)
    }
  }

  /** Proposes strings, of the given length if there is one. */
  *strings(constraints: Constraints, length?: number): Generator<string> {
    const size = length ?? findMinSize(constraints, 'string')
    if (!(size >= 0 && size <= SIZE_MAX)) return
    const fit = (text: string, filler: string): string =>
      text.padEnd(size, filler).slice(0, length ?? SIZE_MAX)
    for (const { pattern } of selectKind(constraints, 'pattern')) {
      for (const repeats of new Set([1, 0, 2, size, Math.max(0, size - 1)])) {
        const text = samplePattern(pattern, repeats, this.validator.budget)
        yield* new Set([text, fit(text, text.at(-1) ?? 'a'), fit(text, '-')])
        yield text.padStart(size, text.at(0) ?? 'a')
      }
    }
    for (const text of ['a', 'b', 'A', '1', '-', ' ', 'other']) yield fit(text, text)
    yield fit('', 'c')
  }

  /** Proposes numbers around `near`, around the limits, and around zero. */
  *numbers(constraints: Constraints, near?: Decimal): Generator<Json> {
    const limits = selectKind(constraints, 'limit').filter(({ target }) => target === 'number')
    const centers = [near?.text ?? '1', ...limits.map(({ value }) => value.text), '0']
    const divisors = selectKind(constraints, 'multipleOf').map(({ value }) => Number(value.text))
    const product = divisors.reduce((a, b) => a * b, 1)
    for (const text of centers) {
      this.validator.budget.spend(10 + divisors.length)
      const center = Number(text)
      if (/^-?\d{16,}$/.test(text))
        for (const offset of [0n, 1n, -1n]) yield narrowInteger(BigInt(text) + offset)
      for (const step of new Set([...divisors, product, 1, 0.5, 0.01, Math.abs(center) / 2])) {
        for (const offset of [0, 1, -1, 2, -2]) {
          const value = Number(((Math.round(center / step) + offset) * step).toPrecision(15))
          if (Number.isFinite(value)) yield value
        }
      }
    }
  }

  /** Proposes arrays of at least `length` items. The items in `given` are used at their indexes. */
  *arrays(
    constraints: Constraints,
    length: number,
    given: ReadonlyMap<number, Json> = new Map(),
  ): Generator<Json> {
    for (const choice of this.#chooseBranches(constraints)) {
      const [contains] = selectKind(choice, 'contains')
      let missing = contains?.min ?? 0
      const size = Math.max(length, findMinSize(choice, 'array'), missing + given.size)
      if (size > SIZE_MAX) continue
      const isUnique = selectKind(choice, 'uniqueItems').length > 0
      const taken = new Set(isUnique ? [...given.values()].map(toValueKey) : [])
      const items: Json[] = []
      while (items.length < size) {
        let item = given.get(items.length)
        if (item === undefined) {
          const extra = missing-- > 0 ? contains!.schema.all : []
          item = this.pick([...this.validator.constrainItem(choice, items.length), ...extra], taken)
        }
        if (item === undefined) break
        if (isUnique) taken.add(toValueKey(item))
        items.push(item)
      }
      if (items.length === size) yield items
    }
  }

  /**
   * Proposes objects with the required properties and those in `given`, and with at least `size` properties. A given
   * property without a value gets any valid one.
   */
  *objects(
    constraints: Constraints,
    given: ReadonlyMap<string, Json | undefined>,
    size: number = 0,
  ): Generator<Json> {
    for (const choice of this.#chooseBranches(constraints)) {
      const object = this.#buildObject(choice, given, Math.max(size, findMinSize(choice, 'object')))
      if (object !== undefined) yield object
    }
  }

  #buildObject(
    constraints: Constraints,
    given: ReadonlyMap<string, Json | undefined>,
    size: number,
  ): Json | undefined {
    if (size > SIZE_MAX) return undefined
    const required = selectKind(constraints, 'required').flatMap(({ names }) => names)
    const names = new Set([...required, ...given.keys()])
    const pickMember = (name: string): Json | undefined =>
      this.pick(this.validator.constrainProperty(constraints, name))
    if (names.size < size) {
      for (const name of this.names(constraints, size)) {
        if (!names.has(name) && pickMember(name) !== undefined) names.add(name)
        if (names.size >= size) break
      }
    }
    const object: Record<string, Json> = {}
    for (const name of names) {
      const member = given.get(name) === undefined ? pickMember(name) : given.get(name)
      if (member === undefined) return undefined
      setMember(object, name, member)
      for (const dependency of selectKind(constraints, 'dependentRequired'))
        if (dependency.name === name) for (const other of dependency.names) names.add(other)
    }
    return object
  }

  /** Proposes names of properties: the declared ones, some that match patterns, and `count` others. */
  *names(constraints: Constraints, count: number = 1): Generator<string> {
    for (const { properties, patterns } of selectKind(constraints, 'properties')) {
      yield* properties.keys()
      for (const { pattern } of patterns) {
        const name = samplePattern(pattern, 1, this.validator.budget)
        yield* [name, `${name}1`]
      }
    }
    for (const { schema } of selectKind(constraints, 'propertyNames')) {
      for (const name of this.values([...schema.all, { kind: 'type', types: ['string'] }]))
        if (typeof name === 'string') yield name
    }
    for (let index = 0; index <= count; index++) yield index === 0 ? 'other' : `other${index}`
  }

  /** Returns one valid value whose key is not in `taken`, or undefined if none was found. */
  pick(constraints: Constraints, taken?: ReadonlySet<string>): Json | undefined {
    const identity = constraints[0] ?? {}
    if (this.#building.length > SCHEMA_DEPTH_MAX || this.#building.includes(identity))
      return undefined
    this.#building.push(identity)
    try {
      for (const value of this.#distinctValues(constraints, taken?.size ?? 0)) {
        if (this.validator.accepts(constraints, value) !== true) continue
        if (taken === undefined || taken.size === 0 || !taken.has(toValueKey(value))) return value
      }
      return undefined
    } finally {
      this.#building.pop()
    }
  }

  /** Begins with values that depend on `serial`, because a long array of unique items uses up the usual ones. */
  *#distinctValues(constraints: Constraints, serial: number): Generator<Json> {
    if (serial > 3) yield* [`a${serial}`, serial]
    yield* this.values(constraints)
  }

  /** Replaces each union and condition with one of its branches, in every combination. */
  *#chooseBranches(constraints: Constraints): Generator<Constraints> {
    const stack = [constraints]
    for (let choice = stack.pop(); choice !== undefined; choice = stack.pop()) {
      this.validator.budget.spend(5 + choice.length)
      if (listTypes(choice).length === 0) continue
      const fork = choice.find(
        (constraint) => constraint.kind === 'union' || constraint.kind === 'if',
      )
      if (fork === undefined) {
        yield choice
        continue
      }
      const rest = choice.filter((constraint) => constraint !== fork)
      const branches =
        fork.kind === 'union'
          ? fork.branches.map((branch) => branch.all)
          : [fork.whenFalse.all, [...fork.condition.all, ...fork.whenTrue.all]]
      for (const branch of branches.reverse()) {
        this.validator.budget.spend(1 + ((rest.length + branch.length) >> 2))
        stack.push([...rest, ...branch])
      }
    }
  }
}

function findMinSize(constraints: Constraints, target: Target): number {
  return selectKind(constraints, 'limit')
    .filter((limit) => limit.target === target && !limit.isUpper)
    .reduce((size, limit) => Math.max(size, Number(limit.value.text)), 0)
}
