/** Generates an Avro schema and an edited copy of it. */
import type { Random } from '@samsa/base'
import {
  type Json,
  JsonNumber,
  type JsonObject,
  type SchemaSource,
  stringifyJson,
} from '@samsa/serde'
import { SeededRandom } from '@samsa/testkit/seeded-random'

interface Field {
  name: string
  type: Type
  hasDefault: boolean
  aliases: string[]
  readonly extras: JsonObject
}

/** One shape for all kinds, so that an edit can turn a type into another in place. */
interface Type {
  kind: string
  name: string
  namespace: string
  aliases: string[]
  fields: Field[]
  symbols: string[]
  hasDefault: boolean
  size: number
  /** The branches of a union, or the one element type of an array or a map. */
  children: Type[]
  extras: JsonObject
}

export interface SchemaPair {
  readonly reader: SchemaSource
  readonly writer: SchemaSource
}

const raw = (text: string): Json => new JsonNumber(text)

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const NAMESPACES = ['shop', 'shop.orders', 'my-app']
const FRACTIONS = '0 1.0 1.50 -0.0 1e3 2.5E-4 12345678.9 0.001 1e7 4.9e-324'.split(' ').map(raw)
const DOCS = ['', 'Plain', 'Two\nlines */ "quoted" \\u001f', 'Größe \u001f \u007f \u2028 😀']
const LOGICAL_TYPES: Readonly<Record<string, readonly JsonObject[]>> = {
  int: [{ logicalType: 'date' }, { logicalType: 'time-millis' }, { logicalType: 'unknown' }],
  long: [{ logicalType: 'timestamp-micros' }, { 'connect.version': 1, logicalType: 'time-micros' }],
  string: [{ logicalType: 'uuid' }, { 'avro.java.string': 'String' }],
  bytes: [{ scale: 2, precision: 9, logicalType: 'decimal' }],
  fixed: [{ logicalType: 'decimal', precision: 2 }, { logicalType: 'duration' }],
}
const EXTRAS: readonly JsonObject[] = [
  ...DOCS.map((doc) => ({ doc })),
  { zeta: [1, null, raw('1.10'), raw('9007199254740993')], alpha: true },
  { codes: raw('{"b": 1, /* not found */ "404": {"__proto__": -0}, "b": 2}') },
]
const DEFAULTS: Readonly<Record<string, readonly Json[]>> = {
  null: [null],
  boolean: [true],
  int: [0, -7],
  long: [1, raw('9223372036854775807')],
  float: [...FRACTIONS, 'NaN'],
  double: [...FRACTIONS, '-Infinity', '1.5'],
  bytes: ['', 'ÿ\u0000'],
  string: DOCS,
  array: [[]],
  map: [{}],
}

function fullNameOf({ name, namespace, kind }: Type): string {
  return name === '' ? kind : namespace === '' ? name : `${namespace}.${name}`
}

function listTypes(type: Type, found: Set<Type> = new Set()): Set<Type> {
  if (found.has(type)) return found
  found.add(type)
  for (const child of [...type.children, ...type.fields.map((field) => field.type)])
    listTypes(child, found)
  return found
}

/** Returns the branches that a union may have: none is a union, and no two have the same name. */
function listBranches(union: Type): Type[] {
  const all = union.children.flatMap((child) =>
    child.kind === 'union' ? listBranches(child) : child,
  )
  return [...new Map(all.map((branch) => [fullNameOf(branch), branch])).values()]
}

export function generatePairs(count: number): SchemaPair[] {
  const random = new SeededRandom(Number(process.env['SAMSA_PROPERTY_SEED'] ?? 1))
  return Array.from({ length: count }, () => new PairGenerator(random).generate())
}

class PairGenerator {
  readonly #random: Random
  readonly #hasNamespaces: boolean
  #named: Type[] = []
  #count = 0

  constructor(random: Random) {
    this.#random = random
    this.#hasNamespaces = this.#chance(0.7)
  }

  generate(): SchemaPair {
    const first = this.#chance(0.85) ? this.#createNamed('record', 3) : this.#createType(3)
    const second = structuredClone(first)
    // The clone has lost the class of the numbers in its properties.
    const originals = [...listTypes(first)]
    for (const [index, type] of [...listTypes(second)].entries()) {
      type.extras = originals[index]!.extras
      type.fields = type.fields.map((field, at) => ({
        ...originals[index]!.fields[at]!,
        type: field.type,
      }))
    }
    this.#named = [...listTypes(second)].filter(({ name }) => name !== '')
    for (let edits = 1 + this.#random.integer(3); edits > 0; edits--) this.#edit(second)
    const [reader, writer] = this.#chance(0.6) ? [second, first] : [first, second]
    return { reader: this.#toSource(reader), writer: this.#toSource(writer) }
  }

  #chance(probability: number): boolean {
    return this.#random.fraction() < probability
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.integer(items.length)]!
  }

  #repeat<T>(min: number, max: number, create: () => T): T[] {
    return Array.from({ length: min + this.#random.integer(max - min + 1) }, create)
  }

  #createPlain(kind: string, children: Type[] = []): Type {
    const logical = this.#chance(0.3) ? this.#pick(LOGICAL_TYPES[kind] ?? [{}]) : {}
    const extras = { ...(this.#chance(0.15) ? this.#pick(EXTRAS) : {}), ...logical }
    const empty = { name: '', namespace: '', aliases: [], fields: [], symbols: [], size: 0 }
    return { ...empty, kind, hasDefault: false, children, extras }
  }

  #createType(depth: number): Type {
    const choice = this.#random.integer(depth === 0 ? 7 : 14)
    const createChild = (): Type => this.#createType(depth - 1)
    if (choice === 4) return this.#createNamed(this.#pick(['enum', 'enum', 'fixed']), 0)
    if (choice === 7) return this.#createPlain(this.#pick(['array', 'map']), [createChild()])
    if (choice === 8) return this.#createPlain('union', this.#repeat(1, 4, createChild))
    if (choice === 9 || choice === 10) return this.#makeOptional(createChild())
    if (choice > 10) return this.#createNamed('record', depth - 1)
    if (choice < 4 || this.#named.length === 0) return this.#createPlain(this.#pick(PRIMITIVES))
    const reused = this.#pick(this.#named)
    if (reused.kind !== 'record' || this.#chance(0.1)) return reused
    return this.#chance(0.6) ? this.#makeOptional(reused) : this.#createPlain('array', [reused])
  }

  #makeOptional(type: Type): Type {
    const branches = [this.#createPlain('null'), type]
    return this.#createPlain('union', this.#chance(0.8) ? branches : branches.reverse())
  }

  #createNamed(kind: string, depth: number): Type {
    const type = this.#createPlain(kind)
    type.name = `${this.#pick(['T', 'T', 'Größe', '_'])}${this.#count++}`
    // Inside a namespace, Java cannot refer back to an enclosing record that has none.
    if (this.#hasNamespaces && (kind === 'record' || this.#chance(0.9)))
      type.namespace = this.#pick(NAMESPACES)
    if (this.#chance(0.1)) type.aliases = ['Old', 'other.Older']
    this.#named.push(type)
    if (kind === 'record') type.fields = this.#repeat(1, 4, () => this.#createField(depth))
    if (kind === 'enum') type.symbols = this.#repeat(1, 3, () => `S${this.#count++}`)
    type.hasDefault = this.#chance(0.3)
    type.size = this.#pick([1, 12])
    return type
  }

  #createField(depth: number): Field {
    const orders = [{ order: 'descending' }, { order: 'IGNORE' }, { order: 'ascending' }]
    return {
      name: `f${this.#count++}`,
      type: this.#createType(depth),
      hasDefault: this.#chance(0.5),
      aliases: this.#chance(0.1) ? ['z', 'a', 'z'] : [],
      extras: this.#chance(0.2) ? this.#pick<JsonObject>([...EXTRAS, ...orders]) : {},
    }
  }

  #edit(root: Type): void {
    const type = this.#pick([...listTypes(root)])
    if (type.name !== '' && this.#chance(0.25)) {
      if (this.#chance(0.6)) type.aliases.push(this.#chance(0.7) ? fullNameOf(type) : type.name)
      if (type.namespace !== '' && this.#chance(0.4)) type.namespace = this.#pick(NAMESPACES)
      if (this.#chance(0.7)) type.name = `Renamed${this.#count++}`
    } else if (type.kind === 'record') this.#editFields(type.fields)
    else if (type.kind === 'fixed') type.size++
    else if (type.kind === 'enum') {
      if (this.#chance(0.3)) type.hasDefault = !type.hasDefault
      if (type.symbols.length > 1 && this.#chance(0.5)) type.symbols.shift()
      else type.symbols.push(`S${this.#count++}`)
    } else if (type.kind === 'union' && this.#chance(0.8)) {
      if (this.#chance(0.2)) type.children.reverse()
      else if (type.children.length > 1 && this.#chance(0.5)) type.children.shift()
      else type.children.push(this.#createType(1))
    } else if (this.#chance(0.4)) Object.assign(type, this.#makeOptional({ ...type }))
    else {
      const similar = [PRIMITIVES.slice(2, 6), PRIMITIVES.slice(6)]
      const kinds = similar.find((each) => each.includes(type.kind)) ?? PRIMITIVES
      Object.assign(type, this.#createPlain(this.#pick(this.#chance(0.8) ? kinds : PRIMITIVES)))
    }
  }

  #editFields(fields: Field[]): void {
    const choice = this.#random.integer(9)
    const at = this.#random.integer(fields.length + 1)
    const field = fields[at]
    if (field === undefined || choice < 2) fields.splice(at, 0, this.#createField(1))
    else if (choice < 4) fields.splice(at, 1)
    else if (choice === 4) field.type = this.#createType(1)
    else if (choice === 5) field.type = this.#makeOptional(field.type)
    else if (choice === 6) fields.reverse()
    else {
      const alias = this.#chance(0.9) ? field.name : this.#pick(fields).name
      if (this.#chance(0.7)) field.aliases = [...field.aliases, alias]
      if (this.#chance(0.95)) field.name = `f${this.#count++}`
    }
  }

  /** Sometimes moves a named type into a reference. */
  #toSource(root: Type): SchemaSource {
    const defined = new Set<Type>()
    const references = new Map<string, string>()
    const type = this.#pick([...listTypes(root)])
    if (type.name !== '' && !listTypes(type).has(root))
      references.set(type.name, stringifyJson(this.#toJson(type, '', defined)))
    return { format: 'AVRO', text: stringifyJson(this.#toJson(root, '', defined)), references }
  }

  #toJson(type: Type, outer: string, defined: Set<Type>): Json {
    const { kind, name, namespace, extras } = type
    if (kind === 'union')
      return listBranches(type).map((each) => this.#toJson(each, outer, defined))
    if (name === '') {
      const [child] = type.children.map((each) => this.#toJson(each, outer, defined))
      if (child !== undefined)
        return { ...extras, [kind === 'map' ? 'values' : 'items']: child, type: kind }
      return Object.keys(extras).length > 0 || this.#chance(0.1) ? { ...extras, type: kind } : kind
    }
    const isShort = namespace === outer && this.#chance(0.7)
    if (defined.has(type)) return isShort ? name : fullNameOf(type)
    defined.add(type)
    const isDotted = namespace !== '' && this.#chance(0.3)
    const fields = type.fields.map((field) => ({
      ...field.extras,
      aliases: field.aliases.length > 0 ? field.aliases : undefined,
      default: field.hasDefault ? this.#createDefault(field.type) : undefined,
      type: this.#toJson(field.type, namespace, defined),
      name: field.name,
    }))
    return {
      aliases: type.aliases,
      ...extras,
      ...(isShort ? { name } : isDotted ? { name: fullNameOf(type) } : { namespace, name }),
      ...(kind === 'record' ? { fields } : kind === 'fixed' ? { size: type.size } : {}),
      ...(kind === 'enum' ? { symbols: type.symbols } : {}),
      default: type.hasDefault ? type.symbols[0] : undefined,
      type: kind,
    }
  }

  /** Returns undefined for a record, which then has no default. */
  #createDefault(type: Type): Json | undefined {
    if (type.kind === 'enum') return type.symbols[0]
    if (type.kind === 'fixed') return 'x'.repeat(type.size)
    if (type.kind === 'record') return undefined
    if (type.kind !== 'union') return this.#pick(DEFAULTS[type.kind]!)
    const first = listBranches(type)[0]!
    return first.kind === 'float' || first.kind === 'double' ? 1.5 : this.#createDefault(first)
  }
}
