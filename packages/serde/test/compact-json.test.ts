import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compactJson, parseAndCompact } from '../src/compact-json.ts'
import { JsonNumber, JsonParser, parseJson, stringifyJson } from '../src/json.ts'

const NUMBERS = [
  '0',
  '-0',
  '-0.0',
  '01',
  '1.0',
  '1.50',
  '0.0000001',
  '1e3',
  '1E+400',
  '0.1',
  '-12.5',
  '-122.41941550001',
  '9007199254740993',
  '1.00000000000000000001',
  '1.',
  '-',
  '1e',
]
const STRINGS = ['"a"', '"é"', '"\\u00e9"', '"\\/"', '"\\"\\n"', '"\\x"', '"\n"', '":1e5"', '"']

/** Mostly valid JSON. The keys of an object differ. */
const { value: texts } = fc.letrec<{ value: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...NUMBERS, ...STRINGS, 'true', 'false', 'null', 'nul', '', ']', '{"a"}'),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
    tie('value').map((text) => ` ${text}\n`),
    fc.array(tie('value'), { maxLength: 2 }).map((items) => `[${items.join()}]`),
    fc
      .array(tie('value'), { maxLength: 2 })
      .map((items) => `{${items.map((item, at) => `"k${at}":${item}`).join()}}`),
  ),
}))

function attempt(run: () => unknown): unknown {
  try {
    return run()
  } catch {
    return 'invalid'
  }
}

const readExactly = (text: string) => parseJson(text, (digits) => new JsonNumber(digits))

test('JSON is written and printed with the digits that it was given with', () => {
  fc.assert(
    fc.property(texts, (text) => {
      const expected = attempt(() => stringifyJson(readExactly(text)))
      expect(attempt(() => parseAndCompact(text).compact)).toBe(expected)
      const printed = attempt(() => compactJson(Buffer.from(text)).toString())
      // A record that is compact already keeps the sign of its zero.
      expect(printed).toBeOneOf(
        /-0[^.]|-0$/.test(text) && expected !== 'invalid' ? [expected, text] : [expected],
      )
    }),
    { numRuns: 5000 },
  )
})

test('parseJson reads the same values whether or not JSON.parse can', () => {
  const keepDigits = (digits: string) => parseJson(digits) as number | JsonNumber
  fc.assert(
    fc.property(texts, (text) => {
      const expected = attempt(() => new JsonParser(text, 0, keepDigits).readDocument())
      expect(attempt(() => parseJson(text))).toEqual(expected)
    }),
    { numRuns: 5000 },
  )
})

test('JSON that is nested too deeply is rejected', () => {
  const nest = (depth: number) => `${'['.repeat(depth)}${']'.repeat(depth)}`
  for (const read of [parseJson, (text: string) => compactJson(Buffer.from(text))]) {
    expect(() => read(nest(1001))).not.toThrow()
    expect(() => read(nest(1002))).toThrow('levels of nesting')
  }
})

test('only the last of two members with one name is written, because only that one is validated', () => {
  expect(parseAndCompact('{"a":"x","a":1}').compact).toBe('{"a":1}')
})

test('a negative number of 16 characters stays a number beside a negative zero', () => {
  const text = '{"zone": ":-05", "longitude": -122.41941550001}'
  const compact = '{"zone":":-05","longitude":-122.41941550001}'
  expect(parseAndCompact(text).compact).toBe(compact)
  expect(compactJson(Buffer.from(text)).toString()).toBe(compact)
})

test('leading zeros are never written, because they are not valid JSON', () => {
  expect(parseAndCompact('[007,01.50,-00.5,00e1,0.50]').compact).toBe('[7,1.50,-0.5,0e1,0.50]')
})
