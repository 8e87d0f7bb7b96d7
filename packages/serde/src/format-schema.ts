import {
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  parseJson,
  stringifyJson,
} from './json.ts'

const INLINE_COLUMNS_MAX = 100

/** Lays out a schema for reading and comparing by line. A short field stays on one line. */
export function formatSchema(format: string, text: string): string {
  if (format === 'PROTOBUF') return `${text.trimEnd()}\n`
  try {
    return `${writeJson(
      parseJson(text, (digits) => new JsonNumber(digits)),
      '',
    )}\n`
  } catch (error) {
    // Another registry may have stored an Avro schema with its comments.
    if (error instanceof SyntaxError) return `${text.trimEnd()}\n`
    throw error
  }
}

function writeJson(value: Json, indent: string): string {
  if (!isJsonArray(value) && !isJsonObject(value)) return stringifyJson(value)
  const [open, close] = isJsonArray(value) ? '[]' : '{}'
  const members = Object.entries(value as Readonly<Record<string, Json>>)
  const parts = members.map(([key, member]) => {
    const name = open === '[' ? '' : `${JSON.stringify(key)}: `
    return name + writeJson(member, `${indent}  `)
  })
  const inline = `${open}${parts.join(', ')}${close}`
  // The outermost object and its lists of fields are always broken, so that adding a field adds one line.
  const isOuter = indent.length <= 2 && members.some(([, it]) => indent === '' || isJsonObject(it))
  if (!isOuter && indent.length + inline.length <= INLINE_COLUMNS_MAX && !inline.includes('\n'))
    return inline
  return `${open}\n${parts.map((part) => `${indent}  ${part}`).join(',\n')}\n${indent}${close}`
}
