import { isUtf8 } from 'node:buffer'
import { getHeapStatistics } from 'node:v8'
import { HttpError } from './http-error.ts'
import type { HttpLimits } from './options.ts'

/**
 * The number of JSON values in a request body is limited to the heap size divided by this number. A parsed value can
 * take a few hundred bytes, so even the largest allowed body leaves most of the heap free.
 */
const HEAP_BYTES_PER_VALUE = 2048
/**
 * The limit on JSON values per request body shrinks with the heap size, but not below this number. A body with this
 * many values can still be parsed in a container with 256 MiB of memory.
 */
const VALUES_ALWAYS_ALLOWED = 250_000
const QUOTE = 0x22
const COMMA = 0x2c
const BACKSLASH = 0x5c
const BYTE_ORDER_MARK = 0xfeff

/** Decodes a body by its byte order mark, else by the charset in Content-Type, else as UTF-8. */
export function decodeBody(bytes: Buffer, contentType: string): string {
  const charset = charsetOfMark(bytes) ?? declaredCharset(contentType) ?? 'utf-8'
  if (charset === 'utf-8' && isUtf8(bytes)) {
    const text = bytes.toString()
    return text.charCodeAt(0) === BYTE_ORDER_MARK ? text.slice(1) : text
  }
  try {
    return new TextDecoder(charset, { fatal: true }).decode(bytes)
  } catch (error) {
    const problem =
      error instanceof RangeError
        ? `Content-Type has the unknown charset ${charset}`
        : `the body is not valid ${charset}`
    throw new HttpError('badBody', `${problem}. Send UTF-8.`)
  }
}

function charsetOfMark(bytes: Buffer): string | undefined {
  if (bytes[0] === 0xef && bytes[1] === 0xbb) return 'utf-8'
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : undefined
}

function declaredCharset(contentType: string): string | undefined {
  if (!contentType.includes(';')) return undefined
  return /;\s*charset="?([\w.:-]{1,40})/i.exec(contentType)?.[1]?.toLowerCase()
}

/** Parses JSON. `JSON.parse` creates `__proto__` as an ordinary property, so that name needs no check. */
export function parseBody(text: string, limits: HttpLimits): unknown {
  if (text.length > limits.depthMax) checkCounts(text, limits)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new HttpError('badBody', `invalid JSON: ${(error as SyntaxError).message}`)
  }
}

/**
 * Rejects JSON text that is nested too deeply or has too many values. A limit on bytes alone does not protect the heap:
 * an empty object in an array is 3 bytes of text, but about 60 bytes once parsed.
 */
function checkCounts(text: string, { depthMax, valuesMax }: HttpLimits): void {
  let depth = 0
  let valuesCount = 0
  let isInString = false
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === QUOTE) isInString = !isInString
    else if (isInString) at += code === BACKSLASH ? 1 : 0
    else if (code === COMMA) valuesCount++
    else if (code === 0x5d || code === 0x7d) depth--
    else if (code === 0x5b || code === 0x7b) {
      valuesCount++
      if (++depth > depthMax)
        throw new HttpError('badBody', `the JSON is nested more than ${depthMax} levels deep.`)
    }
  }
  if (valuesCount <= Math.min(valuesMax, VALUES_ALWAYS_ALLOWED)) return
  const fitting = Math.floor(getHeapStatistics().heap_size_limit / HEAP_BYTES_PER_VALUE)
  const limit = Math.min(valuesMax, Math.max(VALUES_ALWAYS_ALLOWED, fitting))
  if (valuesCount <= limit) return
  throw new HttpError(
    'tooLarge',
    `The request body has more than ${limit} JSON values. Split it into several requests.`,
  )
}
