/** Reads JSON as the Connect schema of its JSON schema, and names each field whose value it cannot keep. */
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  numberTextOf,
  parseJson,
  readFloat,
  SchemaTooComplexError,
  setMember,
  shortenFloat,
  stringifyJson,
  translateErrors,
} from '@samsa/serde'
import { createRecordBudget } from '@samsa/serde/json-schema'
import {
  compareDecimals,
  shorten,
  toDecimal,
  typeOf,
  Validator,
} from '@samsa/serde/json-schema-parser'
import {
  DataError,
  type MapSchema,
  type Schema,
  setField,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import { compileJsonReader } from '../converters/json-reader.ts'
import { applyDefault, failMismatch, fitsInteger, integerBits } from '../converters/values.ts'
import { type Branch, hasEntryObjects, type MappedSchema } from './json-schema-types.ts'

type LossKind = 'undeclared' | 'rounded'

export interface ValueReaderOptions {
  readonly replacesNull: boolean
  readonly onLoss?: (kind: LossKind, field: string) => void
}

type Read = (json: Json) => Value
type ReadMember = (json: Json | undefined) => Value

/** The most fields that are reported for one record. */
const LOSSES_MAX = 100

export class ValueReader {
  readonly #mapped: MappedSchema
  readonly #options: ValueReaderOptions
  readonly #readers = new Map<Schema, Read>()
  readonly #readRoot: ReadMember
  /** The names that lead to the value being read. A shared definition has one reader for all its paths. */
  readonly #path: string[] = []
  #losses = new Map<string, LossKind>()
  #validator = new Validator(createRecordBudget(0))

  /** Completes the Connect schema with its default values. */
  constructor(mapped: MappedSchema, options: ValueReaderOptions) {
    this.#mapped = mapped
    this.#options = options
    this.#readRoot = this.#compileMember(mapped.schema, '')
    for (const [schema, json] of mapped.defaults) {
      try {
        Object.assign(schema, { defaultValue: this.#readerOf(schema)(json) })
      } catch {
        // An invalid default is dropped, because JSON Schema does not require a default to be valid.
      }
    }
  }

  read(text: string): Value {
    const json = translateErrors('record', 'Invalid JSON', () => parseJson(text))
    if (this.#path.length > 0) this.#path.length = 0
    if (this.#losses.size > 0) this.#losses.clear()
    this.#validator = new Validator(createRecordBudget(text.length))
    try {
      const value = this.#readRoot(json)
      for (const [field, kind] of this.#losses)
        this.#options.onLoss?.(kind, shorten(field) || '(root)')
      return value
    } catch (error) {
      if (!(error instanceof SchemaTooComplexError || error instanceof RangeError)) throw error
      throw new DataError(`The value${this.#locate()} has too many nested unions to be read.`, {
        cause: error,
      })
    }
  }

  /** The member's own reader is compiled on first use, because the schema may be recursive. */
  #compileMember(schema: Schema, name: string): ReadMember {
    let read: Read | undefined
    return (json) => {
      this.#path.push(name)
      const value =
        json !== null && json !== undefined
          ? (read ??= this.#readerOf(schema))(json)
          : (applyDefault(json, schema, this.#options.replacesNull) ??
            (schema.isOptional ? null : this.#fail(schema, null)))
      this.#path.pop()
      return value
    }
  }

  #readerOf(schema: Schema): Read {
    if (!this.#readers.has(schema)) this.#readers.set(schema, this.#compile(schema))
    return this.#readers.get(schema)!
  }

  #compile(schema: Schema): Read {
    const role = this.#mapped.roles.get(schema)
    if (role?.kind === 'union') return (json) => this.#readUnion(role.branches, role.isAnyOf, json)
    if (role !== undefined) return stringifyJson
    if (schema.type === 'struct') return this.#compileStruct(schema)
    if (schema.type === 'map') return this.#compileMap(schema)
    if (schema.type === 'array') {
      const readItem = this.#compileMember(schema.items, '*')
      return (json) => (isJsonArray(json) ? json.map(readItem) : this.#fail(schema, json))
    }
    const read = compileJsonReader(schema, this.#options)
    const isFloat = schema.type.startsWith('float')
    return (json) => {
      try {
        const value = read(json)
        if (isFloat && value !== json && isRounded(json, value as number, schema))
          this.#lose('rounded', this.#field)
        return value
      } catch {
        return this.#fail(schema, json)
      }
    }
  }

  #compileStruct(schema: StructSchema): Read {
    const rest = schema.fields.find(
      (field) => this.#mapped.roles.get(field.schema)?.kind === 'rest',
    )
    const fields = schema.fields
      .filter((field) => field !== rest)
      .map(({ name, schema: member }) => ({
        name,
        isInherited: name in Object.prototype,
        read: this.#compileMember(member, name),
      }))
    const names = new Set(fields.map(({ name }) => name))
    return (json) => {
      if (!isJsonObject(json)) return this.#fail(schema, json)
      const struct: Record<string, Value> = {}
      for (const { name, isInherited, read } of fields) {
        if (isInherited) setField(struct, name, read(getMember(json, name)))
        else struct[name] = read(json[name])
      }
      let others: Record<string, Json | undefined> | undefined
      for (const name in json) {
        if (names.has(name)) continue
        if (rest !== undefined) setMember((others ??= {}), name, json[name])
        else this.#lose('undeclared', [...this.#path.slice(1), name].join('.'))
      }
      if (rest !== undefined)
        struct[rest.name] = others === undefined ? null : stringifyJson(others)
      return struct
    }
  }

  #compileMap(schema: MapSchema): Read {
    const readKey = this.#compileMember(schema.keys, 'key')
    const readValue = this.#compileMember(schema.values, 'value')
    return (json) => {
      if (!hasEntryObjects(schema) && isJsonObject(json))
        return new Map(Object.entries(json).map(([key, value]) => [key, readValue(value)]))
      if (!hasEntryObjects(schema) || !isJsonArray(json) || !json.every(isJsonObject))
        return this.#fail(schema, json)
      return new Map(json.map((entry) => [readKey(entry['key']), readValue(entry['value'])]))
    }
  }

  /** A value that matches several branches of an `anyOf` fills as many of their fields as it needs to be kept whole. */
  #readUnion(branches: readonly Branch[], isAnyOf: boolean, json: Json): Value {
    this.#validator.budget.spend(20)
    const typed = branches.filter(({ types }) => types.includes(typeOf(json)))
    const valid =
      typed.length === 1
        ? typed
        : typed.filter(({ constraints }) => this.#validator.accepts(constraints, json) !== false)
    // A record need not be valid, unless json.fail.invalid.schema is set.
    const [best, ...others] = (valid.length > 0 ? valid : typed).sort(
      (a, b) => rateBranch(b.schema, json) - rateBranch(a.schema, json),
    )
    if (best === undefined)
      throw new DataError(`The value${this.#locate()} matches no branch of its oneOf or anyOf.`)
    const struct: Record<string, Value> = Object.fromEntries(
      branches.map(({ name }) => [name, null]),
    )
    const outer = this.#losses
    let lost = (this.#losses = new Map<string, LossKind>())
    struct[best.name] = this.#readerOf(best.schema)(json)
    for (const { name, schema } of isAnyOf && valid.length > 0 && typeof json === 'object'
      ? others
      : []) {
      if (lost.size === 0 || lost.size >= LOSSES_MAX) break
      const [depth, again] = [this.#path.length, (this.#losses = new Map<string, LossKind>())]
      try {
        const value = this.#readerOf(schema)(json)
        const still = selectWithin(lost, again)
        if (still.length === lost.size || again.size >= LOSSES_MAX) continue
        struct[name] = value
        lost = new Map([...still, ...selectWithin(again, lost)])
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        this.#path.length = depth
      }
    }
    this.#losses = outer
    for (const [field, kind] of lost) this.#lose(kind, field)
    return struct
  }

  get #field(): string {
    return this.#path.slice(1).join('.')
  }

  #locate(): string {
    return this.#field && ` in field ${shorten(this.#field)}`
  }

  #lose(kind: LossKind, field: string): void {
    if (this.#losses.size < LOSSES_MAX) this.#losses.set(field, kind)
  }

  #fail(schema: Schema, json: Json): never {
    if (numberTextOf(json) !== undefined && /^(int|float)/.test(schema.type))
      throw new DataError(`The number${this.#locate()} does not fit ${schema.type.toUpperCase()}.`)
    return failMismatch(schema, this.#field, json instanceof JsonNumber ? 0 : json)
  }
}

/** Selects the losses that `others` have too, of the same field or of an object around it. */
function selectWithin(
  losses: ReadonlyMap<string, LossKind>,
  others: ReadonlyMap<string, LossKind>,
): [string, LossKind][] {
  return [...losses].filter(([field]) =>
    others.keys().some((other) => `${field}.`.startsWith(`${other}.`)),
  )
}

/** A number is kept if its float prints as the same digits: the fewest that identify it, or as many as were written. */
function isRounded(json: Json, value: number, { type }: Schema): boolean {
  if (json instanceof JsonNumber && json.text === String(value)) return false
  const written = toDecimal(json)
  if (written === undefined || written.sign === 0) return false
  const shortest = type === 'float32' ? shortenFloat(value) : value
  const asLong = new JsonNumber(value.toPrecision(Math.min(written.digits.length, 100)))
  // A long integer is often an ID, and sinks would print other digits for it even if its double is exact.
  return (typeof json === 'bigint' ? [shortest] : [shortest, asLong]).every(
    (printed) => compareDecimals(toDecimal(printed)!, written) !== 0,
  )
}

/** Rates how well the top level of a value fits a branch of its type. */
function rateBranch(schema: Schema, json: Json): number {
  if (schema.type === 'struct' && isJsonObject(json)) {
    const isComplete = schema.fields.every(
      (field) => field.schema.isOptional || Object.hasOwn(json, field.name),
    )
    return isComplete ? 1 + schema.fields.filter(({ name }) => Object.hasOwn(json, name)).length : 0
  }
  if (schema.type === 'float32') return Number(!isRounded(json, readFloat(json, 32) ?? 0, schema))
  if (!Object.hasOwn(integerBits, schema.type)) return 1
  return fitsInteger(json, integerBits[schema.type as keyof typeof integerBits]) ? 2 : 0
}
