import { expect, test } from 'vitest'
import { tryParseJson, tryParseObject } from '../src/index.ts'

test('invalid JSON is undefined, and null stays null', () => {
  expect(['', '{', 'null', '[1]'].map((text) => tryParseJson(text))).toEqual([
    undefined,
    undefined,
    null,
    [1],
  ])
  expect(tryParseJson('1', (_key, value) => String(value))).toBe('1')
})

test('only a JSON object is parsed as an object', () => {
  expect(tryParseObject('{"a":1}')).toEqual({ a: 1 })
  for (const text of ['{', 'null', '[]', '1']) expect(tryParseObject(text)).toBeUndefined()
})
