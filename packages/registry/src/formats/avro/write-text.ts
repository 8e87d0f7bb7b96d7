/** Writes an Avro schema as `Schema.toString` of Avro for Java does, which is the text that Confluent's registry stores. */
import {
  type AvroType,
  elementKeyOf,
  failTooDeep,
  type Field,
  isCollection,
  isNamed,
  type JsonMembers,
  type JsonNode,
  type Name,
  type NamedType,
  PRIMITIVES,
  writeJson,
} from '@samsa/serde/avro-schema'
import { SCHEMA_DEPTH_MAX, type StepBudget } from '../parsed-schema.ts'
import { normalizeProperties, normalizeValue } from './normalize.ts'

/** A type with one of these names is always written with its namespace. */
const KINDS: ReadonlySet<string> = new Set([
  ...PRIMITIVES,
  ...'record enum fixed array map union'.split(' '),
])

type Form = 'stored' | 'normalized' | 'signature'

/** What a schema's references define. */
export interface Referenced {
  /** As in Confluent's registry, only these are written by name. A type from inside a reference is written in full. */
  readonly roots: readonly AvroType[]
  readonly namedTypes: ReadonlySet<AvroType>
}

export const NO_REFERENCES: Referenced = { roots: [], namedTypes: new Set() }

/** Defines each named type at its first use, and writes its name at the others. */
export function writeText(
  root: AvroType,
  form: 'stored' | 'normalized',
  referenced: Referenced,
  budget: StepBudget,
): string {
  return writeJson(new SchemaWriter(form, referenced, budget).build(root, '', 1))
}

/** Returns a text that is equal for two definitions of a name if Java accepts the second. Docs and aliases may differ. */
export function writeSignature(type: NamedType, budget: StepBudget): string {
  return writeJson(new SchemaWriter('signature', NO_REFERENCES, budget).build(type, '', 1))
}

class SchemaWriter {
  #form: Form
  readonly #referenced: Referenced
  readonly #known: Set<AvroType>
  readonly #budget: StepBudget

  constructor(form: Form, referenced: Referenced, budget: StepBudget) {
    this.#form = form
    this.#known = new Set(referenced.roots)
    this.#referenced = referenced
    this.#budget = budget
  }

  build(type: AvroType, namespace: string, depth: number): JsonNode {
    this.#budget.spend(isNamed(type) ? 1 + (type.name.full.length >> 4) : 1)
    if (depth > SCHEMA_DEPTH_MAX) failTooDeep()
    if (type.kind === 'union')
      return type.branches.map((branch) => this.build(branch, namespace, depth + 1))
    if (isNamed(type)) {
      if (this.#form === 'signature' && depth > 1) return type.name.full
      if (this.#known.has(type)) return abbreviate(type.name, namespace)
      this.#known.add(type)
      const form = this.#form
      // A parser takes the definition in the reference, so a normalized copy would not survive being parsed again.
      if (this.#referenced.namedTypes.has(type)) this.#form = 'stored'
      const definition = this.#buildDefinition(type, namespace, depth)
      this.#form = form
      return definition
    }
    const json: JsonMembers = new Map([['type', type.kind]])
    if (isCollection(type))
      json.set(elementKeyOf(type), this.build(type.element, namespace, depth + 1))
    this.#addProperties(json, type.properties, type)
    return json.size === 1 ? type.kind : json
  }

  #buildDefinition(type: NamedType, outer: string, depth: number): JsonNode {
    const { simple, namespace } = type.name
    const isStored = this.#form === 'stored'
    const json: JsonMembers = new Map()
    json.set('type', isStored && type.kind === 'record' && type.isError ? 'error' : type.kind)
    json.set('name', simple)
    if (namespace !== outer) json.set('namespace', namespace)
    if (isStored || type.doc !== '') this.#addText(json, 'doc', type.doc)
    if (type.kind === 'record') {
      const fields = [...type.fields.values()]
      json.set(
        'fields',
        fields.map((field) => this.#buildField(field, namespace, depth)),
      )
    } else if (type.kind === 'enum') {
      this.#budget.spend(type.symbols.size)
      json.set('symbols', [...type.symbols])
      this.#addText(json, 'default', type.default)
    } else json.set('size', BigInt(type.size))
    this.#addProperties(json, type.properties, type)
    const aliases = [...type.aliases.keys()]
    if (!isStored) aliases.sort()
    const written = aliases.map((alias) => abbreviate(type.aliases.get(alias)!, namespace))
    this.#addAliases(json, [...new Set(written)])
    return json
  }

  #buildField(field: Field, namespace: string, depth: number): JsonNode {
    const isStored = this.#form === 'stored'
    const json: JsonMembers = new Map()
    json.set('name', field.name)
    json.set('type', this.build(field.type, namespace, depth + 1))
    this.#addText(json, 'doc', field.doc)
    if (field.default !== undefined) {
      this.#measure(field.default, 1)
      json.set('default', isStored ? field.default : normalizeValue(field.default, field.type))
    }
    if (field.order !== 'ascending') json.set('order', field.order)
    this.#addAliases(json, isStored ? [...field.aliases] : [...field.aliases].sort())
    this.#addProperties(json, field.properties)
    return json
  }

  #addText(json: JsonMembers, key: string, text: string | undefined): void {
    if (text !== undefined && this.#form !== 'signature') json.set(key, text)
  }

  #addAliases(json: JsonMembers, aliases: string[]): void {
    this.#budget.spend(aliases.length)
    if (aliases.length > 0 && this.#form !== 'signature') json.set('aliases', aliases)
  }

  #addProperties(json: JsonMembers, properties: JsonMembers, type?: AvroType): void {
    this.#measure(properties, 0)
    const ordered = this.#form === 'stored' ? properties : normalizeProperties(properties, type)
    for (const [key, value] of ordered) json.set(key, value)
  }

  /** Limits a default or a property, so that the text stays within the nesting that `readJson` accepts. */
  #measure(value: JsonNode, depth: number): void {
    if (depth > SCHEMA_DEPTH_MAX) failTooDeep()
    if (typeof value === 'string') this.#budget.spend(value.length >> 5)
    if (typeof value !== 'object' || value === null) return
    for (const [key, member] of value.entries()) {
      this.#budget.spend(typeof key === 'string' ? 1 + (key.length >> 5) : 1)
      this.#measure(member, depth + 1)
    }
  }
}

function abbreviate({ simple, namespace, full }: Name, current: string): string {
  return namespace === current && !KINDS.has(simple) ? simple : full
}
