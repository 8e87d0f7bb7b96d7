import { expect, test } from 'vitest'
import { translatePattern } from '../src/group/translate-pattern.ts'

test.for([
  [/orders/g, '.*(?:orders).*'],
  [/^a|b\.\d+$/, String.raw`.*(?:^a|b\.\d+$).*`],
  [/orders/iy, '(?i)(?:orders).*'],
  [/(?<kind>a|b)(?:c)\b/, String.raw`.*(?:(?:a|b)(?:c)\b).*`],
  [/a{01,010}b{0}c{10}/, '.*(?:a{1,10}b{0}c{10}).*'],
  [/[[:alpha:]][\w.(?=-]/, String.raw`.*(?:[\[:alpha:]][\w.(?=-]).*`],
  [/\(?=\\z/, String.raw`.*(?:\(?=\\z).*`],
] as const)('%s is translated to %s', ([pattern, translated]) => {
  expect(translatePattern(pattern)).toBe(translated)
})

test.for([
  ['^(?!internal)', '', '(?!'],
  ['(?<=a)b', '', '(?<='],
  [String.raw`(a)\1`, '', String.raw`\1`],
  [String.raw`\Aorders`, '', String.raw`\A`],
  [String.raw`[\b]`, '', String.raw`[\b]`],
  ['a[^]', '', '[^]'],
  [String.raw`[\d--z]`, '', String.raw`[\d--z]`],
  ['\u212A', 'i', 'a character outside printable ASCII'],
  ['a', 'v', 'the v flag'],
] as const)('/%s/%s is rejected because of %s', ([source, flags, what]) => {
  expect(() => translatePattern(new RegExp(source, flags))).toThrow(`where ${what} is unsupported`)
})
