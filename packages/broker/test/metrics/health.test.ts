import { describe, expect, test } from 'vitest'
import { type HealthFacts, livenessOf, readinessOf } from '../../src/metrics/health.ts'

function facts(some: Partial<HealthFacts>): HealthFacts {
  return {
    stage: 'serving',
    failure: undefined,
    logs: { found: 0, loaded: 0, checkedBytes: 0 },
    isFenced: false,
    offlineDirectories: [],
    cluster: undefined,
    ...some,
  }
}

describe('a node is ready only while it serves clients, and reports what it is waiting for', () => {
  const logs = { found: 400, loaded: 12, checkedBytes: 5_000_000 }
  const reason = 'loading logs: 12 of 400, 5000000 bytes checked'
  const cases: readonly (readonly [Partial<HealthFacts>, object])[] = [
    [{ stage: 'reading metadata' }, { status: 'starting', reason: 'reading metadata' }],
    [
      { stage: 'loading logs', logs },
      { status: 'starting', reason, logs },
    ],
    [{ isFenced: true }, expect.objectContaining({ status: 'fenced' }) as object],
    [{ stage: 'stopping' }, expect.objectContaining({ status: 'stopping' }) as object],
    [{ failure: new Error('the disk is full') }, { status: 'failed', reason: 'the disk is full' }],
  ]
  test.each(cases)('%o', (some, page) => {
    expect(readinessOf(facts(some))).toEqual({ isHealthy: false, page })
  })
})

test('an offline directory is reported, and the node stays ready', () => {
  const { isHealthy, page } = readinessOf(facts({ offlineDirectories: ['/two'] }))
  expect(isHealthy).toBe(true)
  expect(page).toEqual({ status: 'ready', offlineDirectories: ['/two'] })
})

test('a node is alive until it has failed, however long its start takes', () => {
  expect(livenessOf(facts({ stage: 'loading logs' })).isHealthy).toBe(true)
  expect(livenessOf(facts({ failure: new Error('no disk') }))).toEqual({
    isHealthy: false,
    page: { status: 'failed', reason: 'no disk' },
  })
})
