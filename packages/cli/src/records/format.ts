import { UsageError } from '../frame/usage-error.ts'
import { parseEscapes } from './escapes.ts'

/** The record field that a format token refers to. */
export type FormatField =
  | 'topic'
  | 'partition'
  | 'offset'
  | 'timestamp'
  | 'key'
  | 'keyLength'
  | 'value'
  | 'valueLength'
  | 'valueLengthBinary'
  | 'headers'
  | 'headersCount'

/** How a record field is encoded, as selected by braces in a format string: `%k{hex}`. */
export type FieldEncoding = 'plain' | 'hex' | 'base64' | 'iso'

export type FormatPart =
  | { readonly kind: 'literal'; readonly bytes: Uint8Array }
  | { readonly kind: 'field'; readonly field: FormatField; readonly encoding: FieldEncoding }
  /**
   * The part of an output format string that is printed once per record header. In it, the key and value
   * placeholders mean the header's key and value.
   */
  | { readonly kind: 'eachHeader'; readonly parts: readonly FormatPart[] }

/** Format tokens, as in kcat. `%v`, `%V`, `%H` and `%d` come from rpk. */
const fields: Readonly<Record<string, FormatField>> = {
  t: 'topic',
  p: 'partition',
  o: 'offset',
  T: 'timestamp',
  d: 'timestamp',
  k: 'key',
  K: 'keyLength',
  s: 'value',
  v: 'value',
  S: 'valueLength',
  V: 'valueLength',
  R: 'valueLengthBinary',
  h: 'headers',
  H: 'headersCount',
}

const encodings: Readonly<Partial<Record<FormatField, readonly FieldEncoding[]>>> = {
  key: ['hex', 'base64'],
  value: ['hex', 'base64'],
  timestamp: ['iso'],
}

/** Help text for the `-f` output format option. */
export const TOKENS: string =
  '%t topic, %p partition, %o offset, %T timestamp in ms, %k key, %s or %v value, %h headers as n=v,n=v, ' +
  '%K key length, %S value length, %H number of headers, %R value length as 4 big-endian bytes, %% a ' +
  'percent sign. Escapes: \\n \\r \\t \\0 \\xNN. Braces select an encoding: %k{hex}, %v{base64}, %T{iso}, ' +
  '%h{%k=%v;}.'

/** Parses the format string of `-f`. Throws `UsageError`. */
export function parseFormat(text: string, label: string): readonly FormatPart[] {
  const parts: FormatPart[] = []
  let plain = ''
  const endLiteral = (): void => {
    if (plain !== '') parts.push({ kind: 'literal', bytes: parseEscapes(plain, label) })
    plain = ''
  }
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '\\') {
      // Copy a backslash together with the next character, so that the second backslash of `\\` does not start
      // another escape.
      plain += text.slice(at, at + 2)
      at++
    } else if (text[at] !== '%') plain += text[at]
    else if (text[at + 1] === '%') {
      plain += '%'
      at++
    } else {
      endLiteral()
      const letter = text[at + 1] ?? ''
      if (letter === '')
        throw new UsageError(`${label} ends with a single %: write %% for a percent sign.`)
      const braces = bracesAt(text, at + 2, label)
      parts.push(fieldPart(letter, braces, label))
      at += 1 + (braces === undefined ? 0 : braces.length + 2)
    }
  }
  endLiteral()
  return parts
}

function fieldPart(letter: string, braces: string | undefined, label: string): FormatPart {
  const field = Object.hasOwn(fields, letter) ? fields[letter] : undefined
  if (field === undefined) {
    const known = Object.keys(fields)
      .map((name) => `%${name}`)
      .join(' ')
    throw new UsageError(`${label}: unknown token %${letter}. Valid tokens are ${known} and %%.`)
  }
  if (braces === undefined) return { kind: 'field', field, encoding: 'plain' }
  if (field === 'headers') return { kind: 'eachHeader', parts: headerParts(braces, label) }
  const encoding = encodings[field]?.find((name) => name === braces)
  if (encoding !== undefined) return { kind: 'field', field, encoding }
  const allowed = encodings[field]?.map((name) => `%${letter}{${name}}`).join(' and ')
  const hint = allowed === undefined ? 'takes no braces' : `supports ${allowed}`
  throw new UsageError(`${label}: unknown encoding %${letter}{${braces}}; %${letter} ${hint}.`)
}

function headerParts(text: string, label: string): readonly FormatPart[] {
  const parts = parseFormat(text, label)
  const isOfHeader = (part: FormatPart): boolean =>
    part.kind === 'literal' ||
    (part.kind === 'field' && ['key', 'value', 'keyLength', 'valueLength'].includes(part.field))
  if (parts.every(isOfHeader)) return parts
  throw new UsageError(`${label}: %h{…} supports only a header's %k and %v and their lengths.`)
}

/**
 * Returns the text between the opening brace at the given position and its matching closing brace; undefined if
 * there is no opening brace there.
 */
function bracesAt(text: string, start: number, label: string): string | undefined {
  if (text[start] !== '{') return undefined
  let depth = 0
  for (let at = start; at < text.length; at++) {
    if (text[at] === '{') depth++
    if (text[at] === '}' && --depth === 0) return text.slice(start + 1, at)
  }
  throw new UsageError(`${label}: missing } after "${text.slice(start)}".`)
}
