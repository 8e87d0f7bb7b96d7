import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { splitList } from '../src/index.ts'
import { parseProperties, propertyText } from '../src/properties.ts'
import { decodeTextFile } from '../src/text-file.ts'

type Case = readonly [text: string, properties: Record<string, string> | string]

/** Input texts with the result from java.util.Properties. A result that starts with `!` is its error message. */
const javaCases = readFileSync(new URL('support/java-properties.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Case)

function parsed(text: string): Record<string, string> | undefined {
  const result = parseProperties(text)
  return result.ok ? Object.fromEntries(result.value) : undefined
}

test('444 texts parse as in java.util.Properties, except for a byte order mark', () => {
  expect(javaCases).toHaveLength(444)
  const [marked, plain] = [true, false].map((isMarked) =>
    javaCases.filter(([text]) => text.startsWith('\uFEFF') === isMarked),
  ) as [Case[], Case[]]
  expect(marked).toEqual([['\uFEFFa=b', { '\uFEFFa': 'b' }]])
  expect(parsed('\uFEFFa=b')).toEqual({ a: 'b' })
  for (const [text, expected] of plain) {
    const properties = typeof expected === 'string' ? undefined : expected
    expect.soft(parsed(text), JSON.stringify(text)).toEqual(properties)
  }
})

test('common encodings and line endings are accepted, and UTF-32 gives a clear error', () => {
  const text = 'broker.rack=café\nlog.retention.hours=5\n'
  const expected = { 'broker.rack': 'café', 'log.retention.hours': '5' }
  const mark = Buffer.from([0xef, 0xbb, 0xbf])
  for (const bytes of [
    Buffer.from(text),
    Buffer.concat([mark, Buffer.from(text)]),
    Buffer.from(text, 'latin1'),
    Buffer.from(text.replaceAll('\n', '\r\n')),
  ]) {
    expect(parsed(decodeTextFile(bytes))).toEqual(expected)
    expect(parsed(bytes.toString('latin1'))).toMatchObject({ 'log.retention.hours': '5' })
  }
  expect(parsed(text.replaceAll('\n', '\n\uFEFF'))).toEqual(expected)
  const inFours = Buffer.from(Uint32Array.from(text, (letter) => letter.codePointAt(0)!).buffer)
  const utf32 = 'line 1: the file is saved as UTF-32; save it as UTF-8'
  expect(parseProperties(decodeTextFile(inFours))).toEqual({ ok: false, failure: utf32 })
  const littleEndian = Buffer.from(`\uFEFF${text}`, 'utf16le')
  const bigEndian = Buffer.from(littleEndian).swap16()
  for (const bytes of [littleEndian, bigEndian, littleEndian.subarray(2), bigEndian.subarray(2)]) {
    expect(parsed(decodeTextFile(bytes))).toEqual(expected)
  }
})

/**
 * Escapes text for use as a key or value in a properties file. The flags select which characters are written as \u
 * escapes.
 */
function escaped(text: string, isKey: boolean, unicodes: readonly boolean[]): string {
  return text
    .split('')
    .map((unit, index) => {
      if (unicodes[index % unicodes.length] === true) {
        return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
      }
      const named = { '\t': '\\t', '\n': '\\n', '\r': '\\r', '\f': '\\f', '\\': '\\\\' }[unit]
      if (named !== undefined) return named
      const isSpecial = isKey ? '=:# !'.includes(unit) : index === 0 && '=: #!'.includes(unit)
      return isSpecial ? `\\${unit}` : unit
    })
    .join('')
}

test('text with escapes, comments and continuations round-trips', () => {
  const unit = fc.oneof(
    fc.constantFrom('=', ':', ' ', '#', '!', '\\', '\t', '\n', '\r', '\f'),
    fc
      .nat(0xffff)
      .filter((code) => code !== 0xfeff)
      .map((code) => String.fromCharCode(code)),
  )
  const text = fc.array(unit, { maxLength: 6 }).map((units) => units.join(''))
  const entries = fc.uniqueArray(fc.tuple(text, text), { selector: ([key]) => key, maxLength: 3 })
  const unicodes = fc.array(fc.boolean(), { minLength: 1, maxLength: 5 })
  const separator = fc.constantFrom('=', ':', ' ', ' = ', '\t:\f', '\\\n  =', ' \\\n : ')
  const filler = fc.constantFrom('', '# a comment = x \\\n', '   ! another\n', '\n\n', '  \t\n')
  const newline = fc.constantFrom('\n', '\r', '\r\n')
  fc.assert(
    fc.property(entries, unicodes, separator, filler, newline, (pairs, codes, drawn, gap, end) => {
      const lines = pairs.map(
        ([key, value]) =>
          `${escaped(key, true, codes)}${key === '' ? '=' : drawn}${escaped(value, false, codes)}${end}`,
      )
      const result = parseProperties(`${gap}${lines.join(gap)}`)
      expect(result).toEqual({ ok: true, value: new Map(pairs) })
    }),
  )
})

test('a value is written on one line and round-trips', () => {
  const unit = fc.oneof(
    fc.constantFrom('=', ':', ' ', '#', '!', '\\', '\t', '\n', '\r', '\f'),
    fc.string(),
  )
  const value = fc.array(unit, { maxLength: 8 }).map((units) => units.join(''))
  fc.assert(
    fc.property(value, (given) => {
      const line = `key=${propertyText(given)}`
      expect(line).toMatch(/^[\x20-\x7e]*$/)
      expect(parsed(`${line}\nother=1\n`)).toEqual({ key: given, other: '1' })
    }),
  )
})

test('any text either parses or fails with a line number', () => {
  const alphabet = fc.constantFrom('a', '=', ':', ' ', '\\', '\n', '\r', 'u', '0', '#', '!', 'é')
  const outcomeOf = (text: string): string => {
    const result = parseProperties(text)
    return result.ok ? 'read' : result.failure
  }
  fc.assert(
    fc.property(fc.string({ unit: alphabet, maxLength: 60 }), (text) => {
      expect(outcomeOf(text)).toMatch(/^read$|^line \d+: \\u must be followed by/)
    }),
  )
})

test('a line of many backslashes parses in linear time', () => {
  const line = `a=${'\\\\'.repeat(500_000)}x`
  expect(parsed(`${line}\nb=1`)).toEqual({ a: `${'\\'.repeat(500_000)}x`, b: '1' })
})

test('names such as __proto__ are ordinary keys', () => {
  const result = parseProperties('__proto__=x\nconstructor=y\n')
  expect(result).toEqual({
    ok: true,
    value: new Map([
      ['__proto__', 'x'],
      ['constructor', 'y'],
    ]),
  })
})

test('a list is split at commas, without spaces and empty entries', () => {
  expect(splitList(' a b,, c ,')).toEqual(['a b', 'c'])
  expect(splitList(undefined)).toEqual([])
})
