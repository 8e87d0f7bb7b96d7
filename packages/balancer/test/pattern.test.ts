import { expect, test } from 'vitest'
import { compileTopicRegex } from '../src/pattern.ts'

test('long lists of names and usual counts are accepted', () => {
  const names = Array.from({ length: 2000 }, (_, at) => `orders.${at}`)
  expect(compileTopicRegex(names.join('|'), 'topic')('orders.1999')).toBe(true)
  expect(compileTopicRegex('[a-z]{1,200}-\\d{4}', 'topic')('orders-2026')).toBe(true)
})

test.each(['(.?){1000}', '.?'.repeat(1000), '.{1000}'.repeat(1000)])(
  'pattern %#, which would block the event loop, is refused',
  (pattern) => expect(() => compileTopicRegex(pattern, 'topic')).toThrow('it repeats too much'),
)
