import { ZERO_UUID } from '@samsa/base'
import { expect, test } from 'vitest'
import { votersOf } from '../src/admin/health.ts'

test('a voter is away when it has not fetched for seconds, or never from this leader', () => {
  const voters = [100_000, 99_500, 90_000, -1].map((lastFetchTimestamp, replicaId) => ({
    replicaId,
    directoryId: ZERO_UUID,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: lastFetchTimestamp,
    logEndOffset: 1,
  }))
  const quorum = { leaderId: 0, leaderEpoch: 1, highWatermark: 1, voters, observers: [] }
  expect(votersOf(quorum).map(({ isAway }) => isAway)).toEqual([false, false, true, true])
})
