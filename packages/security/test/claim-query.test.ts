import { expect, test } from 'vitest'
import { parseClaimCheck } from '../src/index.ts'

const claims = new Map(
  Object.entries({
    org: 'a b',
    empty: '',
    none: null,
    verified: true,
    roles: { 'client-roles': ['user'] },
    'kubernetes.io': { namespace: 'shop' },
  }),
)

test.for([
  ["@.org == 'a b'", true],
  ['@.org=="a"', false],
  ['@.verified == true', true],
  ["@.verified == 'true'", false],
  ['@.missing == @.absent', false],
  ["'user' in @.roles.client-roles", true],
  ["'a' in @.org", false],
  ["@.['kubernetes.io'] && @.['kubernetes.io'].['namespace'] in ['a', 'shop']", true],
  ["@['kubernetes.io']['namespace'] in ['a,shop']", false],
  ['@.empty || @.none || @.none.a || @.roles.constructor || @.org.length', false],
  ['@.org || @.org && @.missing', true],
  ['(@.org || @.org) && @.missing', false],
] as const)('the claim check %s is %s', ([text, result]) => {
  expect(parseClaimCheck(text)?.(claims)).toBe(result)
})

test.for([
  '',
  'true',
  "'a'",
  '!@.a',
  "@.a != 'b'",
  '@.a == 1',
  '@.a =~ /b/',
  '@..a',
  '@.a[0]',
  '@.a.length()',
  '@.a&&@.b',
  '(@.a',
  '@.a &&',
  "@.a == 'b",
  "@.a nin ['b']",
  "@.a == ['b']",
  "['b'] == @.a",
  "@.a in 'b'",
  '('.repeat(9000),
])('the claim check %# is unsupported', (text) => expect(parseClaimCheck(text)).toBeUndefined())
