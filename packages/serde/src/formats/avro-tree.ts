import { isJsonArray, isJsonObject, type Json, type JsonObject, parseJson } from '../json.ts'
import type { SchemaSource } from '../schema-source.ts'

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const

interface Base {
  /** The name of an Avro type as a union branch: the full name of a record, enum or fixed, or else its type. */
  readonly name: string
  /** The schema as written, with attributes such as `logicalType` and `connect.name`. */
  readonly attributes: JsonObject
}

export interface AvroField {
  readonly name: string
  readonly node: AvroNode
  readonly attributes: JsonObject
}

/** A parsed Avro schema with its type references resolved, so a recursive type forms a cycle. */
export type AvroNode = Base &
  (
    | { readonly type: (typeof PRIMITIVES)[number] }
    | { readonly type: 'record'; readonly fields: readonly AvroField[] }
    | { readonly type: 'enum'; readonly symbols: readonly string[] }
    | { readonly type: 'fixed'; readonly size: number }
    | { readonly type: 'array' | 'map'; readonly items: AvroNode }
    | { readonly type: 'union'; readonly branches: readonly AvroNode[] }
  )

/**
 * Parses an Avro schema at least as leniently as Java's schema registry clients, which turn off name validation: it
 * accepts any names, invalid defaults, comments, and a type that is used before its definition.
 */
export function parseAvroTree({ text, references }: SchemaSource): AvroNode {
  const documents = [...(references?.values() ?? []), text].map((each) =>
    parseJson(removeComments(each)),
  )
  const parser = new TreeParser()
  for (const json of documents) parser.declare(json, '')
  return parser.parse(documents.at(-1), '')
}

/** Lists the full names that a schema defines, outermost first, and those that it uses without defining them. */
export function listAvroNames(text: string): {
  readonly defined: readonly string[]
  readonly missing: readonly string[]
} {
  const parser = new TreeParser()
  parser.declare(parseJson(removeComments(text)), '')
  return parser.listNames()
}

/**
 * Replaces the comments in an Avro schema with spaces. The regex also matches unclosed strings and comments, because
 * rescanning them from each later position would take quadratic time.
 */
function removeComments(text: string): string {
  return text.replace(
    /("[^"\\]*(?:\\.[^"\\]*)*"?)|\/\/[^\n]*|\/\*.*?(?:\*\/|$)/gs,
    (all, quoted?: string) => quoted ?? ' '.repeat(all.length),
  )
}

function isNamed({ type }: JsonObject): boolean {
  return type === 'record' || type === 'error' || type === 'enum' || type === 'fixed'
}

function fullNameOf({ name, namespace }: JsonObject, outer: string): string {
  if (typeof name !== 'string') throw new Error('a record, enum or fixed has no name')
  return qualify(name, typeof namespace === 'string' ? namespace : outer)
}

function qualify(name: string, namespace: string): string {
  return (name.includes('.') ? name : `${namespace}.${name}`).replace(/^\./, '')
}

function namespaceOf(fullName: string): string {
  return fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))
}

function requireDistinct(names: readonly unknown[], subject: string): void {
  const seen = new Set<string>()
  for (const name of names) {
    if (typeof name !== 'string') throw new Error(`${subject} has no name`)
    if (seen.has(name)) throw new Error(`${subject} occurs twice: ${name}`)
    seen.add(name)
  }
}

class TreeParser {
  readonly #definitions = new Map<string, JsonObject>()
  readonly #nodes = new Map<JsonObject, AvroNode>()
  /** The full name of each use of a named type, and the name as written. */
  readonly #uses = new Map<string, string>()

  /** Collects an Avro schema's named types in a first pass, so that a type can be used before its definition. */
  declare(json: Json | undefined, outer: string): void {
    if (typeof json === 'string' && !PRIMITIVES.some((each) => each === json))
      this.#uses.set(qualify(json, outer), json)
    if (isJsonArray(json)) for (const branch of json) this.declare(branch, outer)
    if (!isJsonObject(json)) return
    const { type, items, values, fields } = json
    if (!isNamed(json))
      return this.declare(type === 'array' ? items : type === 'map' ? values : type, outer)
    const name = fullNameOf(json, outer)
    this.#definitions.set(name, json)
    for (const field of isJsonArray(fields) ? fields.filter(isJsonObject) : [])
      this.declare(field['type'], namespaceOf(name))
  }

  listNames(): ReturnType<typeof listAvroNames> {
    const missing = [...this.#uses]
      .filter((names) => !names.some((name) => this.#definitions.has(name)))
      .map(([fullName]) => fullName)
    return { defined: [...this.#definitions.keys()], missing }
  }

  parse(json: Json | undefined, namespace: string): AvroNode {
    if (isJsonArray(json)) {
      const branches = json.map((branch) => this.parse(branch, namespace))
      if (branches.some(({ type }) => type === 'union')) throw new Error('a union contains a union')
      requireDistinct(
        branches.map(({ name }) => name),
        'a branch of a union',
      )
      return { type: 'union', name: 'union', attributes: {}, branches }
    }
    const attributes = isJsonObject(json) ? json : { type: json }
    const { type } = attributes
    if (isJsonArray(type) || isJsonObject(type)) return this.parse(type, namespace)
    if (typeof type !== 'string') throw new Error('a type is missing')
    const primitive = PRIMITIVES.find((each) => each === type)
    if (primitive !== undefined) return { type: primitive, name: primitive, attributes }
    // Only a JSON object defines a complex Avro type. A bare string such as "map" refers to a type of that name.
    if (isJsonObject(json) && (type === 'array' || type === 'map')) {
      const items = this.parse(json[type === 'array' ? 'items' : 'values'], namespace)
      return { type, name: type, attributes, items }
    }
    if (isJsonObject(json) && isNamed(json))
      return this.#parseNamed(json, fullNameOf(json, namespace))
    const name = [qualify(type, namespace), type].find((each) => this.#definitions.has(each))
    if (name === undefined) throw new Error(`the type ${type} is not defined`)
    return this.#parseNamed(this.#definitions.get(name)!, name)
  }

  #parseNamed(attributes: JsonObject, name: string): AvroNode {
    const known = this.#nodes.get(attributes)
    if (known !== undefined) return known
    const remember = (node: AvroNode) => this.#nodes.set(attributes, node).get(attributes)!
    const { type, symbols, size, fields: listed } = attributes
    if (type === 'enum') {
      if (!isJsonArray(symbols)) throw new Error(`${name} has no symbols`)
      requireDistinct(symbols, `a symbol of ${name}`)
      return remember({ type, name, attributes, symbols: symbols as string[] })
    }
    if (type === 'fixed') {
      if (typeof size !== 'number' || size !== (size | 0) || size < 0)
        throw new Error(`${name} has no valid size`)
      return remember({ type, name, attributes, size })
    }
    if (!isJsonArray(listed) || !listed.every(isJsonObject))
      throw new Error(`${name} has no fields`)
    requireDistinct(
      listed.map((field) => field['name']),
      `a field of ${name}`,
    )
    const fields: AvroField[] = []
    const record = remember({ type: 'record', name, attributes, fields })
    for (const field of listed) {
      const node = this.parse(field['type'], namespaceOf(name))
      fields.push({ name: field['name'] as string, node, attributes: field })
    }
    return record
  }
}
