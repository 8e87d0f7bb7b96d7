import { expect, test } from 'vitest'
import { compilePattern } from '../src/pattern.ts'

test.for([
  ['a.c', 'abc', {}, true],
  ['a.c', 'ABC', {}, false],
  ['a.c', 'ABC', { ignoresCase: true }, true],
  ['a.c', 'abc', { lengthMax: 3 }, true],
  ['(?<name>a)\\(?<b', 'a<b', { syntax: 'java' }, true],
  ['\\u0041', 'A', { syntax: 'javascript' }, true],
  ['(a+)+b', 'a'.repeat(50), {}, false],
] as const)('%s against %s with %j is %s', ([text, subject, options, isMatch]) => {
  const pattern = compilePattern(text, options)
  expect(pattern.ok ? pattern.value.matches(subject) : pattern.failure).toBe(isMatch)
})

test.for([
  ['abcd', { lengthMax: 3 }, 'tooLarge', 'it is too long'],
  ['a{100}', { instructionsMax: 50 }, 'tooLarge', 'it repeats too much'],
  ['(a', {}, 'syntax', 'missing closing )'],
  ['(?=a)', { syntax: 'java' }, 'syntax', 'unsupported'],
] as const)('%s with %j is rejected as %s', ([text, options, kind, reason]) => {
  expect(compilePattern(text, options)).toEqual({
    ok: false,
    failure: { kind, reason: expect.stringContaining(reason) },
  })
})
