import { expect, test } from 'vitest'
import { ReplicationThrottle } from '../src/throttle/replication-throttle.ts'

const RATE = 100_000

/**
 * Simulates one minute in which several callers share a replication throttle, each with its own batch size. Returns
 * the bytes that each caller transferred.
 */
function shares(batches: readonly number[], leavesAtMs: number = Infinity): number[] {
  let nowMs = 0
  const pace = new ReplicationThrottle<number>({ monotonicMs: () => nowMs }, () => RATE)
  const dueMs = batches.map(() => 0)
  const taken = batches.map(() => 0)
  for (; nowMs < 60_000; nowMs++) {
    for (const [taker, batch] of batches.entries()) {
      if (dueMs[taker]! > nowMs || (taker === 0 && nowMs > leavesAtMs)) continue
      dueMs[taker] = nowMs + pace.waitMs(taker)
      if (dueMs[taker] > nowMs) continue
      const bytes = Math.floor(pace.grantBytes / batch) * batch
      if (bytes === 0) pace.saveFor(taker, batch)
      else {
        pace.spend(bytes)
        pace.endGrant(taker)
      }
      taken[taker]! += bytes
    }
  }
  return taken
}

test('callers share one rate, and large batches neither starve nor block the others', () => {
  for (const batches of [
    [100, 100, 100],
    [200_000, 200_000, 200_000],
    [200_000, 100],
  ]) {
    const taken = shares(batches)
    expect(taken.reduce((all, one) => all + one) / (60 * RATE)).toBeCloseTo(1, 1)
    expect(Math.min(...taken)).toBeGreaterThan(RATE)
  }
})

test('time before the first bytes of a copy earns no credit, but later delays do', () => {
  let nowMs = 0
  const pace = new ReplicationThrottle<number>({ monotonicMs: () => nowMs }, () => RATE)
  const turnAfterDelay = (): number => {
    nowMs += 400
    expect(pace.waitMs(1)).toBe(0)
    return pace.grantBytes
  }
  pace.waitMs(1)
  expect(turnAfterDelay()).toBeLessThan(RATE / 10)
  pace.spend(pace.grantBytes)
  expect(turnAfterDelay()).toBe(RATE * 0.4)
})

test('a caller that leaves while first in the queue takes no quota with it', () => {
  expect(shares([500_000, 100], 1000)[1]! / (60 * RATE)).toBeCloseTo(1, 1)
})
