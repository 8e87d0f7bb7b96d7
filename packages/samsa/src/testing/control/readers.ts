/** Converts the JSON of a request to typed values. Every reader throws a `TypeError` that names the invalid value. */
import { isObject } from '@samsa/base'
import { checkInteger, rejectUnknownOptions } from '../../options.ts'

/** `path` names the value in an error: a method, or a method and a parameter such as `produce: messages[2].key`. */
export type Reader<Value> = (value: unknown, path: string) => Value

/** One reader for each field, so that a field that is added to the type must be added here too. */
export type FieldReaders<Shape> = { readonly [Name in keyof Required<Shape>]: Reader<Shape[Name]> }

export function rejectValue(path: string, expected: string, value: unknown): never {
  if (value === undefined) throw new TypeError(`${path} is missing. It must be ${expected}.`)
  throw new TypeError(`${path} must be ${expected}, not ${describe(value)}.`)
}

/** A string is not repeated, because it may be a password or megabytes long. */
function describe(value: unknown): string {
  if (typeof value === 'string') return 'a string'
  if (Array.isArray(value)) return 'an array'
  return isObject(value) ? 'an object' : JSON.stringify(value)
}

function pathOf(parent: string, name: string): string {
  return parent.includes(': ') ? `${parent}.${name}` : `${parent}: ${name}`
}

export function readText(value: unknown, path: string): string {
  return typeof value === 'string' ? value : rejectValue(path, 'a string', value)
}

/** Reads one of several names. The test cluster rejects an unknown name itself, and lists the valid ones. */
export function readName<Name extends string>(value: unknown, path: string): Name {
  return readText(value, path) as Name
}

/** Reads a number whose range the test cluster checks itself. */
export function readNumber(value: unknown, path: string): number {
  return typeof value === 'number' ? value : rejectValue(path, 'a number', value)
}

export function readBoolean(value: unknown, path: string): boolean {
  return typeof value === 'boolean' ? value : rejectValue(path, 'true or false', value)
}

export function integerIn(min: number, max: number = Infinity): Reader<number> {
  return (value, path) => {
    const at = path.indexOf(': ')
    checkInteger(path.slice(0, at), path.slice(at + 2), readNumber(value, path), min, max)
    return value as number
  }
}

/** Reads a record's key, value or header: text, or bytes as `{"base64": "…"}`. */
export function readTextOrBytes(value: unknown, path: string): string | Uint8Array {
  if (typeof value === 'string') return value
  const base64 = isObject(value) && Object.keys(value).length === 1 ? value['base64'] : undefined
  if (typeof base64 !== 'string')
    return rejectValue(path, 'a string, or bytes as {"base64": "…"}', value)
  const bytes = Buffer.from(base64, 'base64')
  // Node.js skips invalid characters instead of failing.
  if (bytes.toString('base64') === base64) return bytes
  throw new TypeError(
    `${path} is not valid base64. Use the standard alphabet, with padding and without line breaks.`,
  )
}

/** Treats null like an absent value, because many languages cannot easily leave a field out. */
export function optional<Value>(read: Reader<Value>): Reader<Value | undefined> {
  return (value, path) => (value === undefined || value === null ? undefined : read(value, path))
}

export function nullable<Value>(read: Reader<Value>): Reader<Value | null> {
  return (value, path) => (value === null ? null : read(value, path))
}

export function listOf<Item>(read: Reader<Item>, countMax: number = Infinity): Reader<Item[]> {
  return (value, path) => {
    if (!Array.isArray(value)) return rejectValue(path, 'an array', value)
    if (value.length > countMax)
      throw new TypeError(`${path} has more than ${countMax} items. Split it into several calls.`)
    return value.map((item, index) => read(item, `${path}[${index}]`))
  }
}

/** Reads an object with any keys. An entry for which `read` returns undefined is left out. */
export function mapOf<Item>(read: Reader<Item | undefined>): Reader<Record<string, Item>> {
  return (value, path) => {
    if (!isObject(value)) return rejectValue(path, 'an object', value)
    const entries = Object.entries(value).flatMap(([key, given]) => {
      const item = read(given, pathOf(path, key))
      return item === undefined ? [] : [[key, item] as const]
    })
    return Object.fromEntries(entries)
  }
}

/** Reads an object that has no other fields than these. */
export function objectOf<Shape>(readers: FieldReaders<Shape>): Reader<Shape> {
  const fields = Object.entries(readers as Readonly<Record<string, Reader<unknown>>>)
  const names = fields.map(([name]) => name)
  return (value, path) => {
    if (!isObject(value)) return rejectValue(path, 'an object', value)
    if (names.length === 0 && Object.keys(value).length > 0)
      throw new TypeError(`${path} takes no params.`)
    rejectUnknownOptions(path, value, names)
    const shape: Record<string, unknown> = {}
    for (const [name, read] of fields) {
      const field = read(value[name], pathOf(path, name))
      if (field !== undefined) shape[name] = field
    }
    return shape as Shape
  }
}

/** Chooses a reader by the JSON type of the value. */
export function anyOf<Value>(
  expected: string,
  readers: {
    readonly [Type in 'string' | 'number' | 'boolean' | 'array' | 'object']?: Reader<Value>
  },
): Reader<Value> {
  return (value, path) => {
    const type = (Array.isArray(value) ? 'array' : typeof value) as keyof typeof readers
    const read = value === null ? undefined : readers[type]
    return read === undefined ? rejectValue(path, expected, value) : read(value, path)
  }
}
