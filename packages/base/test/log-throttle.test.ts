import { expect, test } from 'vitest'
import { LogThrottle } from '../src/index.ts'

test('each subject is logged immediately, and again after the interval', () => {
  let nowMs = 5
  const throttle = new LogThrottle({ monotonicMs: () => nowMs }, 100)
  expect([throttle.take('a'), throttle.take('a'), throttle.take('b')]).toEqual([true, false, true])
  nowMs = 104
  expect(throttle.take('a')).toBe(false)
  nowMs = 105
  expect([throttle.take('a'), throttle.take('a')]).toEqual([true, false])
})

test('the number of tracked subjects is bounded', () => {
  const throttle = new LogThrottle({ monotonicMs: () => 0 }, 100)
  for (let subject = 0; subject < 1000; subject++) throttle.take(`topic-${subject}`)
  expect(throttle.take('topic-0')).toBe(false)
  expect(throttle.take('one more')).toBe(true)
  expect(throttle.take('topic-0')).toBe(true)
})
