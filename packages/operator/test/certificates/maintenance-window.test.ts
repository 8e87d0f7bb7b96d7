import { expect, test } from 'vitest'
import { isInWindow } from '../../src/certificates/maintenance-window.ts'

/** This date is both the fourth and the last Friday of its month. */
const friday = Date.parse('2026-12-25T01:30:15Z')

test.each([
  ['* * 0-1 ? * SUN,MON,fri *', true],
  ['* * 0-1 ? * SUN,MON', false],
  ['* * 22-2 ? * THU-MON', true],
  ['* * 2-22 * * ?', false],
  ['0/15 30 1 25 DEC ? 2026', true],
  ['*/10 * * * * ?', false],
  ['* * * ? * 6L', true],
  ['* * * ? * FRI#4', true],
  ['* * * ? * FRI#3', false],
  ['* * * L * ?', false],
])('on a Friday night the window %s is open: %s', (window, isOpen) => {
  expect(isInWindow([window], friday)).toBe(isOpen)
})

test.each(['0 2 * * *', '* * 24 * * ?', '* * * 15W * ?', '* * * ? * FUN', '*/0 * * * * ?', ''])(
  'the invalid window "%s" is rejected, even after an open window',
  (window) => {
    expect(() => isInWindow(['* * * * * ?', window], friday)).toThrow(/maintenanceTimeWindows/)
  },
)
