import { expect, test } from 'vitest'
import { countDays, mapDate, mapTime, mapTimestamp } from '../src/cdc/modes.ts'

test("PostgreSQL's last timestamp is exact, or an error that names the mode for it", () => {
  const seconds = countDays(294_276, 12, 31) * 86_400
  expect(mapTimestamp('adaptive', 3).convert(seconds, 1000)).toBe(9_224_317_929_600_001n)
  expect(() => mapTimestamp('adaptive', 6).convert(seconds, 0)).toThrow('isostring')
  expect(mapTimestamp('isostring', 6).convert(seconds, 1)).toBe('+294276-12-31T00:00:00.000001Z')
  expect(mapDate('isostring').convert(countDays(-1, 3, 1))).toBe('-0001-03-01Z')
})

test('a time as an ISO string does not wrap around at midnight', () => {
  const { convert } = mapTime('isostring', 6)
  expect(convert(86_400e6)).toBe('24:00:00Z')
  for (const micros of [-1, 86_400e6 + 1]) expect(() => convert(micros)).toThrow('microseconds')
})
