/** Maps a JSON schema to a Connect schema. What Connect's types cannot describe becomes JSON text. */
import {
  isJsonArray,
  type Json,
  type JsonObject,
  type SchemaSource,
  StepBudget,
} from '@samsa/serde'
import { LOAD_STEPS_MAX } from '@samsa/serde/json-schema'
import {
  type Constraint,
  type Constraints,
  loadJsonSchema,
  type SchemaNode,
  selectKind,
  targetOf,
  VALUE_TYPES,
  type ValueType,
} from '@samsa/serde/json-schema-parser'
import type { Field, PrimitiveSchema, Schema } from '../api/index.ts'
import { readParameters, textOf } from '../converters/json-reader.ts'
import { fitsInteger } from '../converters/values.ts'
import { type Declaration, hasNames, inferTypes, Members } from './json-schema-members.ts'

export const NAMESPACE = 'io.confluent.connect.json'
export const ONE_OF: string = `${NAMESPACE}.OneOf`
export const ENUM: string = `${NAMESPACE}.Enum`
/** Debezium's name for a string that holds JSON. */
const JSON_TEXT = 'io.debezium.data.Json'

/** Sinks expand shared definitions, which can multiply them. Parquet takes 20,000 fields. */
const FIELDS_MAX = 20_000
/** The depths from which values are JSON text. Each is tried in turn, until the schema is small enough. */
const DEPTHS = [Infinity, 8, 6, 4, 3, 2, 1]

const SCALARS: ReadonlyMap<string | undefined, readonly PrimitiveSchema['type'][]> = new Map([
  ['integer', ['int64', 'int8', 'int16', 'int32']],
  ['number', ['float64', 'float32', 'int8', 'int16', 'int32', 'int64', 'bytes']],
  ['string', ['string', 'bytes']],
  ['boolean', ['boolean']],
])

export interface Branch extends Field {
  readonly constraints: Constraints
  readonly types: readonly ValueType[]
}

/** How a Connect schema's values are taken from JSON, if its type alone does not say. */
export type Role =
  | { readonly kind: 'text' }
  /** The JSON text of an object with the properties that have no field of their own. */
  | { readonly kind: 'rest' }
  | { readonly kind: 'union'; readonly branches: readonly Branch[]; readonly isAnyOf: boolean }

export interface MappedSchema {
  readonly schema: Schema
  readonly roles: ReadonlyMap<Schema, Role>
  /** The `default` keywords, inner ones first. They can only be read once a recursive schema is complete. */
  readonly defaults: ReadonlyMap<Schema, Json>
}

interface Position {
  readonly isOptional: boolean
  readonly depth: number
  /** The arrays and maps since the last struct. Only a struct can contain itself. */
  readonly containers: readonly string[]
  /** Whether a Connect converter has written the declaration. */
  readonly isFromConnect?: boolean
}

export function hasEntryObjects(schema: Schema): boolean {
  return schema.type === 'map' && (schema.keys.type !== 'string' || schema.keys.isOptional)
}

export function mapJsonSchema(source: SchemaSource): MappedSchema {
  const budget = new StepBudget(LOAD_STEPS_MAX)
  const { root } = loadJsonSchema(source, budget, { keepsIgnored: true })
  return DEPTHS.values()
    .map((depthMax) => new TypeMapper(depthMax, budget).mapRoot(root))
    .find(({ schema }, index) => index === DEPTHS.length - 1 || isSmallEnough(schema))!
}

function isSmallEnough(root: Schema): boolean {
  const open = new Set<Schema>()
  let count = 0
  const visit = (schema: Schema): boolean => {
    if (++count > FIELDS_MAX) return false
    if (open.has(schema)) return true
    open.add(schema)
    let fits = true
    if (schema.type === 'struct') fits = schema.fields.every((field) => visit(field.schema))
    if (schema.type === 'array') fits = visit(schema.items)
    if (schema.type === 'map') fits = visit(schema.keys) && visit(schema.values)
    open.delete(schema)
    return fits
  }
  return visit(root)
}

class TypeMapper {
  readonly #depthMax: number
  readonly #budget: StepBudget
  readonly #roles = new Map<Schema, Role>()
  readonly #defaults = new Map<Schema, Json>()
  readonly #ids = new Map<Constraint, number>()
  /** Structs of one definition share their fields, which is how a Connect schema is recursive. */
  readonly #fields = new Map<string, Field[]>()

  constructor(depthMax: number, budget: StepBudget) {
    this.#depthMax = depthMax
    this.#budget = budget
  }

  mapRoot(node: SchemaNode): MappedSchema {
    const schema = this.#map(
      { node, constraints: node.all },
      { isOptional: false, depth: 0, containers: [] },
    )
    return { schema, roles: this.#roles, defaults: this.#defaults }
  }

  /** `chosenType` is one of the names in a list of types. */
  #map(declaration: Declaration, outer: Position, chosenType?: string): Schema {
    this.#budget.spend(20)
    const { constraints } = declaration
    const node = findDescribingNode(declaration.node)
    const types = inferTypes(constraints, this.#budget)
    const isNullable = types.includes('null') || declaration.node.json['nullable'] === true
    const position = { ...outer, isOptional: outer.isOptional || isNullable }
    const { type } = node.json
    if (isJsonArray(type) && chosenType === undefined) {
      const names = type.filter((name) => typeof name === 'string')
      const options = names.map((name) => {
        const only = VALUE_TYPES.filter((each) => each === name || targetOf(each) === name)
        return { node, name, constraints: [...constraints, { kind: 'type', types: only } as const] }
      })
      const isOptional = position.isOptional || names.includes('null')
      return this.#mapUnion(
        options.filter(({ name }) => name !== 'null'),
        { ...position, isOptional },
        false,
      )
    }
    const union = selectKind(node.own, 'union').at(-1)
    const branchTypes = union?.branches.map(({ all }) => inferTypes(all, this.#budget)) ?? []
    // A union beside properties, or with a branch that has no type, only refines one value and needs no field per branch.
    if (
      union !== undefined &&
      !constraints.some(hasNames) &&
      branchTypes.every(({ length }) => length < VALUE_TYPES.length)
    ) {
      const others = constraints.filter((each) => each !== union)
      const options = union.branches
        .filter((_, index) => branchTypes[index]!.some((each) => each !== 'null'))
        .map((branch) => ({ node: branch, constraints: [...others, ...branch.all] }))
      const isOptional = position.isOptional || options.length < union.branches.length
      return this.#mapUnion(options, { ...position, isOptional }, union.keyword === 'anyOf')
    }
    // A whole record is taken to be an object, even if only its branches declare properties.
    const name =
      chosenType ??
      textOf(type) ??
      (outer.depth === 0 && types.length === VALUE_TYPES.length ? 'object' : nameType(types))
    const shape =
      mapEnum(node.json, position.isOptional) ??
      this.#mapType(name, { node, constraints }, position)
    return shape === undefined
      ? this.#createText('text', node.json)
      : this.#addMetadata(shape, node.json)
  }

  #mapUnion(
    options: readonly (Declaration & { readonly name?: string })[],
    position: Position,
    isAnyOf: boolean,
  ): Schema {
    if (options.length === 1) return this.#map(options[0]!, position, options[0]!.name)
    const branches = options.map((option, index) => ({
      name: `${ONE_OF}.field.${index}`,
      schema: this.#map(option, { ...position, isOptional: true }, option.name),
      constraints: option.constraints,
      types: inferTypes(option.constraints, this.#budget),
    }))
    const hasText = branches.length === 0 || branches.some(({ schema }) => this.#isText(schema))
    if (hasText && !branches.some(({ schema }) => schema.type === 'struct'))
      return this.#createText('text')
    const fields = branches.map(({ name, schema }) => ({ name, schema }))
    const schema: Schema = { type: 'struct', name: ONE_OF, isOptional: position.isOptional, fields }
    this.#roles.set(schema, { kind: 'union', branches, isAnyOf })
    return schema
  }

  /** Returns undefined for a value that must be JSON text. */
  #mapType(
    type: string | undefined,
    { node, constraints }: Declaration,
    position: Position,
  ): Schema | undefined {
    const { isOptional, depth, containers } = position
    const connectType = node.json['connect.type']
    if (type !== 'array' && type !== 'object') {
      const listed = node.json['type'] === undefined ? selectKind(constraints, 'enum') : []
      const isTooLarge = (value: Json): boolean =>
        typeof value === 'bigint' && !fitsInteger(value, 64)
      if (listed.some(({ values }) => values.values().some(isTooLarge))) return undefined
      const types = SCALARS.get(type)
      return types && { type: types.find((each) => each === connectType) ?? types[0]!, isOptional }
    }
    if (depth >= this.#depthMax) return undefined
    const members = new Members(constraints, type, this.#budget)
    const { properties, additionalProperties } = node.json
    const isEmptyStruct =
      properties !== undefined && (position.isFromConnect || additionalProperties === false)
    if (type === 'object' && connectType !== 'map' && (isEmptyStruct || members.all.some(hasNames)))
      return { type: 'struct', isOptional, fields: this.#mapFields(members, depth + 1) }
    const identity = this.#identify(members.all)
    if (containers.includes(identity)) return undefined
    const inner = {
      ...position,
      isOptional: false,
      depth: depth + 1,
      containers: [...containers, identity],
    }
    const values = this.#map(members.declareRest(), inner)
    if (this.#isText(values)) return undefined
    if (type === 'object')
      return { type: 'map', isOptional, keys: { type: 'string', isOptional: false }, values }
    if (connectType !== 'map') return { type, isOptional, items: values }
    const entry = new Members(members.declareRest().constraints, 'object', this.#budget)
    const mapMember = (name: string): Schema => this.#map(entry.declareProperty(name), inner)
    return { type: 'map', isOptional, keys: mapMember('key'), values: mapMember('value') }
  }

  #mapFields(members: Members, depth: number): readonly Field[] {
    const { names, hasRest } = members.listProperties()
    const key = [
      this.#identify(members.certain),
      this.#identify(members.all),
      hasRest,
      this.#depthMax - depth,
    ].join(' ')
    const known = this.#fields.get(key)
    if (known !== undefined) return known
    const fields: Field[] = []
    this.#fields.set(key, fields)
    const required = new Set(selectKind(members.certain, 'required').flatMap(({ names }) => names))
    const properties = Array.from(names, (name) => {
      const declaration = members.declareProperty(name)
      const index = declaration.node.json['connect.index']
      return { name, declaration, index: typeof index === 'number' ? index : undefined }
    }).sort((a, b) => (a.index ?? names.size) - (b.index ?? names.size))
    for (const { name, declaration, index } of properties) {
      // A Connect converter writes every field, but lists none in `required`.
      const isFromConnect = index !== undefined
      const isOptional = !required.has(name) && !isFromConnect
      fields.push({
        name,
        schema: this.#map(declaration, { isOptional, depth, containers: [], isFromConnect }),
      })
    }
    let restName = 'additionalProperties'
    while (names.has(restName)) restName += '_'
    if (hasRest) fields.push({ name: restName, schema: this.#createText('rest') })
    return fields
  }

  /** Leaves out the types and unions, of which the mapping creates new ones on every visit. */
  #identify(constraints: Constraints): string {
    const lasting = constraints.filter(({ kind }) => kind !== 'type' && kind !== 'union')
    for (const each of lasting) if (!this.#ids.has(each)) this.#ids.set(each, this.#ids.size)
    return [...new Set(lasting.map((each) => this.#ids.get(each)))].join()
  }

  #isText(schema: Schema): boolean {
    return this.#roles.get(schema)?.kind === 'text'
  }

  #createText(kind: 'rest' | 'text', json: JsonObject = {}): Schema {
    const schema: Schema = {
      type: 'string',
      isOptional: true,
      name: JSON_TEXT,
      doc: textOf(json['description']),
    }
    this.#roles.set(schema, { kind })
    return schema
  }

  #addMetadata(shape: Schema, json: JsonObject): Schema {
    const { title, description, 'connect.version': version, default: fallback = null } = json
    const schema: Schema = {
      ...shape,
      name: textOf(title),
      version: typeof version === 'number' ? version : undefined,
      doc: textOf(description),
      parameters: shape.parameters ?? readParameters(json['connect.parameters']),
    }
    if (fallback !== null) this.#defaults.set(schema, fallback)
    return schema
  }
}

/** Follows `$ref`, and an `allOf` that only wraps the schema of something other than a struct. */
function findDescribingNode(node: SchemaNode): SchemaNode {
  const { json, included, all, own } = node
  const isReference = (json['$ref'] ?? json['$dynamicRef'] ?? json['$recursiveRef']) !== undefined
  const isWrapper =
    json['type'] === undefined && !all.some(hasNames) && selectKind(own, 'union').length === 0
  return included[0] !== undefined && (isReference || isWrapper)
    ? findDescribingNode(included[0])
    : node
}

/** Returns JSON Schema's name for the types other than null, or undefined if they have no common one. */
function nameType(types: readonly ValueType[]): string | undefined {
  const names = new Set(types.includes('fraction') ? types.map(targetOf) : types)
  names.delete('null')
  return names.size === 1 ? [...names][0] : undefined
}

function mapEnum(json: JsonObject, isOptional: boolean): Schema | undefined {
  const symbols = json['const'] === undefined ? json['enum'] : [json['const']]
  if (!isJsonArray(symbols) || !symbols.every((each) => each === null || typeof each === 'string'))
    return undefined
  const listed = symbols.flatMap((symbol) =>
    symbol === null ? [] : [[`${ENUM}.${symbol}`, symbol]],
  )
  const parameters = { [ENUM]: '', ...(Object.fromEntries(listed) as Record<string, string>) }
  return { type: 'string', isOptional: isOptional || symbols.includes(null), parameters }
}
