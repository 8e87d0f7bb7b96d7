import { isObject, tryParseJson } from '@samsa/base'
import { listAvroNames } from '../avro/parse.ts'
import type { SchemaFormat } from '../schema-source.ts'

/** The names by which a schema is tied to others. */
export interface Outline {
  /** Avro's outermost type, a JSON schema's `$id`, or a Protobuf package. */
  readonly name: string | undefined
  /** The Avro types, the `$ref` documents or the Protobuf files that the schema uses but does not contain. */
  readonly uses: readonly string[]
}

const EMPTY: Outline = { name: undefined, uses: [] }
/** Matches the comments, strings, words and semicolons of a `.proto` file, also if they are not closed. */
const PROTO_TOKEN =
  /\/\/[^\n]*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?|[\w.]+|[;{}]/g
/** The keywords whose values are data, and those that map names to subschemas. */
const DATA_KEYWORD = /^(const|default|enum|examples)$/
const NAMING_KEYWORD =
  /^(\$defs|definitions|dependencies|dependentSchemas|patternProperties|properties)$/

/** An invalid schema has an empty or partial outline, because its parser reports the error better. */
export function outlineSchema(format: SchemaFormat, text: string): Outline {
  if (format === 'PROTOBUF') return outlineProtobuf(text)
  if (format === 'JSON') return outlineJsonSchema(tryParseJson(text))
  try {
    const { defined, missing } = listAvroNames(text)
    return { name: defined[0], uses: missing }
  } catch {
    return EMPTY
  }
}

function outlineProtobuf(text: string): Outline {
  const uses = new Set<string>()
  let name: string | undefined
  let statement: string[] = []
  for (const [token] of text.matchAll(PROTO_TOKEN)) {
    if (token.startsWith('/')) continue
    if (!';{}'.includes(token)) {
      statement.push(token)
      continue
    }
    const last = statement.at(-1) ?? ''
    if (statement[0] === 'import' && /^["']/.test(last)) uses.add(last.slice(1, -1))
    if (statement[0] === 'package') name ??= last
    statement = []
  }
  return { name, uses: [...uses] }
}

function outlineJsonSchema(root: unknown): Outline {
  if (!isObject(root)) return EMPTY
  const documentOf = (uri: unknown): string | undefined =>
    (typeof uri === 'string' && uri.split('#')[0]) || undefined
  const [uses, ids] = [new Set<string | undefined>(), new Set<string | undefined>([undefined])]
  // The list grows while it is read, so a deep schema cannot overflow the stack.
  const pending: unknown[] = [root]
  for (const node of pending) {
    if (Array.isArray(node)) for (const item of node) pending.push(item)
    if (!isObject(node)) continue
    uses.add(documentOf(node['$ref']))
    ids.add(documentOf(node['$id']))
    for (const [keyword, child] of Object.entries(node)) {
      if (DATA_KEYWORD.test(keyword)) continue
      pending.push(NAMING_KEYWORD.test(keyword) && isObject(child) ? Object.values(child) : child)
    }
  }
  return {
    name: documentOf(root['$id'] ?? root['id']),
    uses: [...uses.difference(ids)] as string[],
  }
}
