/**
 * Turns the keywords of one schema into constraints. Like Confluent's registry, this reports a keyword whose value has
 * the wrong type, and ignores unknown keywords and those that do not apply to the schema's `type`.
 */
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '../json.ts'
import type { StepBudget } from '../schema-limits.ts'
import { type Decimal, toDecimal } from './decimal.ts'
import {
  ANYTHING,
  type Constraint,
  escapePointer,
  listTypes,
  type SchemaNode,
  shorten,
  type Target,
  targetOf,
  toValueKey,
  typeOf,
  VALUE_TYPES,
  type ValueType,
} from './schema-node.ts'
import { SchemaPattern } from './schema-pattern.ts'

const TYPE_NAMES = ['string', 'integer', 'number', 'boolean', 'object', 'array', 'null']

export interface KeywordContext {
  readonly draft: number | undefined
  readonly budget: StepBudget
  /** Returns the node of a subschema, whose own keywords may not have been read yet. */
  load(json: Json, location: string): SchemaNode
  report(message: string, preventsValidation: boolean): void
}

export class KeywordReader {
  readonly #node: SchemaNode
  readonly #json: JsonObject
  readonly #draft: number | undefined
  readonly #context: KeywordContext
  readonly #budget: StepBudget

  constructor(node: SchemaNode, context: KeywordContext) {
    this.#node = node
    this.#json = node.json
    this.#draft = context.draft
    this.#context = context
    this.#budget = context.budget
  }

  get #isModern(): boolean {
    return (this.#draft ?? 7) >= 2019
  }

  /** Adds the constraints and the members of `allOf` to the node. */
  read(): void {
    this.#readType()
    const targets = listTypes(this.#node.own).map(targetOf)
    this.#readValues()
    if (targets.includes('string')) this.#readString()
    if (targets.includes('number')) this.#readNumber()
    if (targets.includes('array')) this.#readArray()
    if (targets.includes('object')) this.#readObject()
    for (const member of this.#schemas('allOf') ?? []) this.#node.included.push(member)
    for (const keyword of ['anyOf', 'oneOf'] as const) {
      const branches = this.#schemas(keyword)
      if (branches !== undefined) this.#add({ kind: 'union', keyword, branches })
    }
    const negated = this.#schema('not')
    if (negated !== undefined) this.#add({ kind: 'not', schema: negated })
    const condition = (this.#draft ?? 7) >= 7 ? this.#schema('if') : undefined
    if (condition === undefined) return
    const whenTrue = this.#schema('then') ?? ANYTHING
    this.#add({ kind: 'if', condition, whenTrue, whenFalse: this.#schema('else') ?? ANYTHING })
  }

  #readType(): void {
    const type = this.#json['type']
    if (type === undefined) return
    const names = isJsonArray(type) ? type : [type]
    if (!names.every((name) => typeof name === 'string' && TYPE_NAMES.includes(name)))
      return this.#report('type', `one of ${TYPE_NAMES.join(', ')}, or an array of these`)
    const isListed = (candidate: ValueType): boolean =>
      names.includes(candidate) || names.includes(targetOf(candidate))
    this.#add({
      kind: 'type',
      types: VALUE_TYPES.filter(isListed),
      isNullable: this.#json['nullable'] === true,
    })
  }

  #readValues(): void {
    const constant = this.#json['const']
    for (const list of [this.#array('enum'), constant === undefined ? undefined : [constant]]) {
      if (list === undefined) continue
      this.#budget.spend(list.length)
      const types = new Set(list.map(typeOf))
      this.#add({ kind: 'enum', values: new Map(list.map((value) => [toValueKey(value), value])) })
      this.#add({ kind: 'type', types: VALUE_TYPES.filter((type) => types.has(type)) })
    }
  }

  #readString(): void {
    this.#readSizes('string', 'minLength', 'maxLength')
    const source = this.#json['pattern']
    if (source === undefined) return
    if (typeof source !== 'string') return this.#report('pattern', 'a string')
    this.#add({ kind: 'pattern', target: 'string', pattern: this.#pattern(source, 'pattern') })
  }

  #readNumber(): void {
    for (const [inclusive, exclusive, isUpper] of [
      ['minimum', 'exclusiveMinimum', false],
      ['maximum', 'exclusiveMaximum', true],
    ] as const) {
      // In draft 4, the exclusive keyword is a flag on the inclusive one.
      const flag = this.#json[exclusive]
      const isFlag = typeof flag === 'boolean' && (this.#draft ?? 4) === 4
      for (const keyword of isFlag ? [inclusive] : [inclusive, exclusive]) {
        const value = this.#number(keyword)
        if (value === undefined) continue
        const isExclusive = keyword === exclusive || flag === true
        const name = isExclusive ? exclusive : inclusive
        this.#add({ kind: 'limit', target: 'number', keyword: name, value, isUpper, isExclusive })
      }
    }
    const value = this.#number('multipleOf')
    if (value !== undefined) this.#add({ kind: 'multipleOf', target: 'number', value })
  }

  #readArray(): void {
    const target = 'array'
    this.#readSizes(target, 'minItems', 'maxItems')
    const isUnique = this.#json['uniqueItems'] ?? false
    if (typeof isUnique !== 'boolean') this.#report('uniqueItems', 'true or false')
    if (isUnique) this.#add({ kind: 'uniqueItems', target })
    const isOldTuple = isJsonArray(this.#json['items'])
    const hasPrefixItems = this.#draft === 2020
    const prefix =
      isOldTuple || hasPrefixItems ? this.#schemas(isOldTuple ? 'items' : 'prefixItems') : []
    const rest = this.#schema(isOldTuple ? 'additionalItems' : 'items')
    if (rest !== undefined || (prefix?.length ?? 0) > 0)
      this.#add({ kind: 'items', target, prefix: prefix ?? [], rest: rest ?? ANYTHING })
    const unused = isOldTuple || hasPrefixItems ? undefined : this.#schema('additionalItems')
    if (unused !== undefined) this.#add({ kind: 'unusedAdditionalItems', target, schema: unused })
    const schema = this.#schema('contains')
    if (schema === undefined) return
    const readCount = (keyword: string, fallback: number): number =>
      Number((this.#isModern ? this.#integer(keyword)?.text : undefined) ?? fallback)
    const min = readCount('minContains', 1)
    this.#add({ kind: 'contains', target, schema, min, max: readCount('maxContains', Infinity) })
  }

  #readObject(): void {
    const target = 'object'
    this.#readSizes(target, 'minProperties', 'maxProperties')
    const properties = new Map(
      this.#members('properties').map(([name, json, at]) => [name, this.#subschema(json, at)]),
    )
    const patterns = this.#members('patternProperties').map(([source, json, at]) => ({
      pattern: this.#pattern(source, at),
      schema: this.#subschema(json, at),
    }))
    const rest = this.#schema('additionalProperties')
    if (properties.size > 0 || patterns.length > 0 || rest !== undefined)
      this.#add({ kind: 'properties', target, properties, patterns, rest: rest ?? ANYTHING })
    const required = this.#json['required']
    if (required !== undefined) {
      const names = this.#names(required, 'required')
      this.#add({ kind: 'required', target, names, declared: properties })
    }
    const modernKeywords = this.#isModern ? ['dependentRequired', 'dependentSchemas'] : []
    for (const keyword of ['dependencies', ...modernKeywords]) {
      for (const [name, json, at] of this.#members(keyword)) {
        if (keyword === 'dependencies' ? isJsonArray(json) : keyword === 'dependentRequired')
          this.#add({ kind: 'dependentRequired', target, name, names: this.#names(json, at) })
        else this.#add({ kind: 'dependentSchema', target, name, schema: this.#subschema(json, at) })
      }
    }
    const schema = this.#schema('propertyNames')
    if (schema !== undefined) this.#add({ kind: 'propertyNames', target, schema })
  }

  #readSizes(target: Target, lower: string, upper: string): void {
    for (const keyword of [lower, upper]) {
      const value = this.#integer(keyword)
      const isUpper = keyword === upper
      if (value !== undefined)
        this.#add({ kind: 'limit', target, keyword, value, isUpper, isExclusive: false })
    }
  }

  #add(constraint: Constraint): void {
    this.#budget.spend()
    this.#node.own.push(constraint)
  }

  #report(at: string, expected: string, preventsValidation: boolean = true): undefined {
    this.#context.report(`${this.#node.location}/${at} must be ${expected}`, preventsValidation)
  }

  #subschema(json: Json, at: string): SchemaNode {
    return this.#context.load(json, `${this.#node.location}/${at}`)
  }

  #schema(keyword: string): SchemaNode | undefined {
    const json = this.#json[keyword]
    return json === undefined ? undefined : this.#subschema(json, keyword)
  }

  #schemas(keyword: string): SchemaNode[] | undefined {
    return this.#array(keyword)?.map((json, index) => this.#subschema(json, `${keyword}/${index}`))
  }

  #array(keyword: string): readonly Json[] | undefined {
    const json = this.#json[keyword]
    return json === undefined || isJsonArray(json) ? json : this.#report(keyword, 'an array')
  }

  #members(keyword: string): [name: string, json: Json, at: string][] {
    const json = this.#json[keyword]
    if (json === undefined) return []
    if (!isJsonObject(json)) return this.#report(keyword, 'an object') ?? []
    return Object.entries(json).map(([name, member]) => [
      name,
      member as Json,
      `${keyword}/${escapePointer(shorten(name))}`,
    ])
  }

  #names(json: Json, at: string): readonly string[] {
    if (isJsonArray(json) && json.every((name) => typeof name === 'string'))
      return [...new Set(json)]
    return this.#report(at, 'an array of property names') ?? []
  }

  #number(keyword: string): Decimal | undefined {
    const json = this.#json[keyword]
    return json === undefined ? undefined : (toDecimal(json) ?? this.#report(keyword, 'a number'))
  }

  #integer(keyword: string): Decimal | undefined {
    const value = this.#number(keyword)
    if (value !== undefined && value.exponent < 0) this.#report(keyword, 'an integer', false)
    return value
  }

  #pattern(source: string, at: string): SchemaPattern {
    // Parsing a Unicode class such as \p{L} takes far longer than its few characters suggest.
    this.#budget.spend(5 + source.length * (/\\p/i.test(source) ? 20 : 1))
    const pattern = new SchemaPattern(source)
    if (!pattern.isValid()) this.#report(at, 'a valid regular expression', false)
    return pattern
  }
}
