/** Reads the JSON files that Apache Kafka's tools take, with the same type checks and error messages. */
import { readFile } from 'node:fs/promises'
import { decodeTextFile } from '@samsa/base'
import { JavaException } from './java-exception.ts'

export type JsonObject = Readonly<Record<string, unknown>>

export function adminOperationFailed(message: string): JavaException {
  return new JavaException('org.apache.kafka.tools.AdminOperationException', message)
}

export function adminCommandFailed(message: string): JavaException {
  return new JavaException('org.apache.kafka.tools.AdminCommandFailedException', message)
}

function mappingFailed(message: string): JavaException {
  return new JavaException('com.fasterxml.jackson.databind.JsonMappingException', message)
}

function wrongType(expected: string, value: unknown): JavaException {
  return mappingFailed(`Expected ${expected}, received ${JSON.stringify(value)}`)
}

/** Reads a file with one JSON object. Each tool has its own message for invalid JSON. */
export async function readJsonFile(
  path: string,
  invalidMessage: string = 'The input string is not a valid JSON',
): Promise<JsonObject> {
  const text = await readFile(path).then(decodeTextFile, (cause: unknown) => {
    throw new JavaException('java.io.IOException', `Unable to read file ${path}`, { cause })
  })
  let value: unknown
  try {
    value = JSON.parse(text, boxDecimals)
  } catch {
    throw adminOperationFailed(invalidMessage)
  }
  return asObject(value)
}

/** Java rejects `1.0` and `1e3` where it expects an integer. Boxing them makes the type checks here fail too. */
function boxDecimals(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  return typeof value === 'number' && /[.e]/i.test(context?.source ?? '') ? Object(value) : value
}

/** Throws unless the file's `version` is 1 or absent. */
export function checkVersion(file: JsonObject): void {
  const version = 'version' in file ? asInteger(file['version']) : 1
  if (version !== 1) throw adminOperationFailed(`Not supported version field value ${version}`)
}

export function fieldOf(object: JsonObject, name: string): unknown {
  if (name in object) return object[name]
  throw mappingFailed(`No such field exists: \`${name}\``)
}

function asObject(value: unknown): JsonObject {
  if (Object.prototype.toString.call(value) === '[object Object]') return value as JsonObject
  throw wrongType('JSON object', value)
}

export function asObjects(value: unknown): readonly JsonObject[] {
  if (Array.isArray(value)) return value.map(asObject)
  throw wrongType('JSON array', value)
}

export function asList<Item>(value: unknown, asItem: (item: unknown) => Item): readonly Item[] {
  if (Array.isArray(value)) return value.map(asItem)
  throw wrongType('`JSON array` value', value)
}

export function asString(value: unknown): string {
  if (typeof value === 'string') return value
  throw wrongType('`String` value', value)
}

export function asInteger(value: unknown): number {
  if (typeof value === 'number' && (value | 0) === value) return value
  throw wrongType('`Integer` value', value)
}

/** Limits the value to JavaScript's safe integers, which no offset exceeds. */
export function asLong(value: unknown): number {
  if (typeof value !== 'number' || !Number.isInteger(value) || Math.abs(value) > 2 ** 63) {
    throw wrongType('`Long` value', value)
  }
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value))
}
