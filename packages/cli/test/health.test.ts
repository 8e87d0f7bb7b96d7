import { ZERO_UUID } from '@samsa/base'
import { describeVoters } from '@samsa/client/health'
import { listWarnings, offlineCause } from '@samsa/client/checks'
import { expect, test } from 'vitest'

test('a voter is offline if it has not fetched for seconds, or never from this leader', () => {
  const voters = [100_000, 99_500, 90_000, -1].map((lastFetchTimestamp, replicaId) => ({
    replicaId,
    directoryId: ZERO_UUID,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: lastFetchTimestamp,
    logEndOffset: 1,
  }))
  const quorum = { leaderId: 0, leaderEpoch: 1, highWatermark: 1, voters, observers: [] }
  expect(describeVoters(quorum).map(({ isAway }) => isAway)).toEqual([false, false, true, true])
})

test.for([
  [[3], [1, 2], /^waiting for the replicas on broker 3\. "samsa partition elect/],
  [[2, 3], [1, 2], /broker 3; the replica .* offline on broker 2\. "samsa partition elect/],
  [[1, 2, 3], [], /^waiting for the replicas on brokers 1, 2, 3$/],
  [[1, 2, 3], [1, 2, 3], /offline on brokers 1, 2, 3\. The broker's log names/],
] as const)(
  'with replicas %j offline and brokers %j running, status names the cause and a remedy that applies',
  ([offlineReplicas, alive, cause]) => {
    expect(offlineCause({ replicas: [1, 2, 3], offlineReplicas }, new Set(alive))).toMatch(cause)
  },
)

test('status warns of a share partition only after it has been at its lock limit for a while', () => {
  const at = (partition: number, ageMs: number, isAtLockLimit: boolean) => ({
    groupId: 'workers',
    topic: 'jobs',
    partition,
    acquiredRecords: 1,
    isAtLockLimit,
    deadLetterFailure: null,
    oldest: { offset: 7, state: 'acquired', deliveryCount: 2, memberId: 'one', ageMs },
  })
  expect(listWarnings([at(0, 1000, true), at(1, 600_000, false)])).toEqual([])
  expect(
    listWarnings([at(0, 40_000, true), at(1, 90_000, true)])
      .map(({ text }) => text)
      .join('\n'),
  ).toMatch(
    /^share group workers .* jobs-1 and 1 more partition.*: offset 7 is held by member one .* 1m30s\. Run[^\n]*$/,
  )
})
