import { toBuffer } from '@samsa/base'
import { compileFilter } from '@samsa/serde/filter'
import { quoteFilter } from '../../commands/search-filter.ts'
import type { Content, KeyFilters } from './types.ts'

/** Takes the key as the automatic format shows it, which is how a search sees it. Returns undefined if it is too long. */
export function buildKeyFilters(bytes: Uint8Array, key: Content): KeyFilters | undefined {
  if (key.isTruncated) return undefined
  const [exact, ...others] = listFilters(toBuffer(bytes), key)
  const anyFormat = [...new Set([exact, ...others])].join(' or ')
  if (!compileFilter(exact).ok) return undefined
  return { exact, anyFormat: compileFilter(anyFormat).ok ? anyFormat : exact }
}

function listFilters(bytes: Buffer, { encoding, structure, text }: Content): [string, ...string[]] {
  if (encoding === 'base64') {
    const integer =
      bytes.length === 8 ? bytes.readBigInt64BE() : bytes.length === 4 && bytes.readInt32BE()
    return [
      `key = 0x${bytes.toString('hex')}`,
      ...(integer === false ? [] : listForms(String(integer))),
    ]
  }
  const whole = `key = ${quoteFilter(text)}`
  if (structure === undefined)
    return [whole, ...listForms(/^"[^"\\]*"$/.test(text) ? text : quoteFilter(text))]
  const stored = structure.fields.flatMap((field) => field.stored ?? [])
  if (structure.isCut || stored.length < structure.fields.length) return [whole]
  const root = structure.isConverted ? /^key(?:\.payload\b)?/ : /^key/
  const join = (prefix: string): string =>
    stored.map(({ path, literal }) => `${path.replace(root, prefix)} = ${literal}`).join(' and ')
  // Connect's envelope is long, and changes with the schema. Other JSON is compared whole, since a key may have more fields.
  const hasEnvelope = structure.isConverted && stored[0]!.path.startsWith('key.payload')
  return [
    hasEnvelope ? join('$&') : whole,
    join('key'),
    join('key.payload'),
    ...(stored.length === 1 ? listForms(stored[0]!.literal) : []),
  ]
}

/** A single value can be the key itself, Connect's payload, or the `id` of a table's row. */
function listForms(literal: string): string[] {
  if (literal === 'null') return []
  const bare = literal.replace(/^"(0|[1-9]\d*)"$/, '$1')
  return ['key', 'key.payload', 'key.id', 'key.payload.id'].map((path) => `${path} = ${bare}`)
}
