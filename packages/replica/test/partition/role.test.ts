import { expect, test } from 'vitest'
import { leaderEpoch, nodeId, offset } from '@samsa/base'
import {
  type FollowerFetch,
  progressAfterFetch,
  isCaughtUp,
  isEligible,
  hasStaleBrokerEpoch,
  caughtUpUntil,
  initialProgress,
} from '../../src/partition/role/follower-progress.ts'
import { committedEndOf, lowWatermarkOf } from '../../src/partition/role/watermarks.ts'
import {
  beginLeaderEpoch,
  type Leading,
  roleOf,
  unassigned,
} from '../../src/partition/role/role.ts'
import { at, brokersOf, imageOf, knowing, leadingOf, SELF } from '../support.ts'

const brokers = brokersOf([1, 2, 3])

test('a replica that is not the leader is a follower, even if there is no leader', () => {
  const image = imageOf([2, 1], { leader: nodeId(2), leaderEpoch: leaderEpoch(4) })
  expect(roleOf(image, SELF, unassigned)).toEqual({
    name: 'following',
    leader: 2,
    epoch: 4,
    partitionEpoch: 0,
  })
  expect(roleOf({ ...image, leader: nodeId(-1) }, SELF, unassigned).leader).toBe(-1)
})

test.each([
  ['the same epoch', 0, 7],
  ['the next epoch, since no other node led', 1, 7],
  ['a later epoch: another leader may have truncated its log', 2, -1],
])('what a leader knows of a follower in %s', (_what, later, end) => {
  const role = knowing(leadingOf([1, 2], [1, 2]), 2, at(7))
  const image = imageOf([1, 2], { leaderEpoch: leaderEpoch(3 + later), partitionEpoch: later })
  const next = roleOf(image, SELF, role) as Leading
  expect(next.followers[0]!.logEndOffset).toBe(end)
})

test('added replicas start without progress, and removed ones are forgotten', () => {
  const role = knowing(leadingOf([1, 2, 3], [1, 2, 3]), 2, at(7))
  const next = roleOf(imageOf([1, 2, 4], { leaderEpoch: role.epoch }), SELF, role) as Leading
  expect(next.followers.map(({ id, logEndOffset }) => [id, logEndOffset])).toEqual([
    [2, 7],
    [4, -1],
  ])
})

test('a proposal ends with the next partition epoch, not with the current one', () => {
  const proposal = { inSync: [nodeId(1), nodeId(2)], followers: [] }
  const role = { ...leadingOf([1, 2], [1]), partitionEpoch: 5, proposal }
  const versions = [5, 6].map((partitionEpoch) => {
    const image = imageOf([1, 2], { partitionEpoch, leaderEpoch: role.epoch })
    return (roleOf(image, SELF, role) as Leading).proposal
  })
  expect(versions).toEqual([proposal, undefined])
})

test('when an epoch starts, ISR members count as caught up and other followers do not', () => {
  const role = beginLeaderEpoch(leadingOf([1, 2, 3], [1, 2]), offset(9), 500)
  expect(role.epochStartOffset).toBe(9)
  expect(role.followers.map(({ caughtUpMs }) => caughtUpMs)).toEqual([500, -Infinity])
})

const fetch: FollowerFetch = {
  brokerEpoch: 1,
  at: offset(10),
  logStartOffset: offset(0),
  logEndOffset: offset(10),
  nowMs: 100,
}

test.each([
  ['has everything', { at: 10, logEndOffset: 10 }, 100],
  ['has what there was at its last fetch', { at: 8, logEndOffset: 12 }, 50],
  ['has less than that', { at: 7, logEndOffset: 12 }, 20],
])('the caught-up time of a follower that %s', (_what, { at: from, logEndOffset }, expected) => {
  const known = {
    ...initialProgress(nodeId(2)),
    leaderEndOffset: offset(8),
    fetchedMs: 50,
    caughtUpMs: 20,
  }
  const next = progressAfterFetch(known, {
    ...fetch,
    at: offset(from),
    logEndOffset: offset(logEndOffset),
  })
  expect(next).toMatchObject({ logEndOffset: from, fetchedMs: 100, caughtUpMs: expected })
})

test('a follower that kept fetching counts as caught up until its last request', () => {
  const known = progressAfterFetch(initialProgress(nodeId(2)), fetch)
  expect(caughtUpUntil(known, 400)).toMatchObject({ fetchedMs: 400, caughtUpMs: 400 })
  expect(caughtUpUntil(known, 50)).toBe(known)
  expect(isCaughtUp(known, offset(10), 999)).toBe(true)
  expect(isCaughtUp(known, offset(11), 100)).toBe(true)
  expect(isCaughtUp(known, offset(11), 101)).toBe(false)
})

test.each([
  ['is as it was when it fetched', {}, 1, true],
  ['did not send its epoch', { epoch: 7 }, -1, true],
  ['has restarted since', { epoch: 2 }, 1, false],
  ['has not fetched', {}, null, false],
  ['is fenced', { isFenced: true }, 1, false],
  ['shuts down', { inControlledShutdown: true }, 1, false],
])('ISR eligibility of a broker that %s', (_what, change, brokerEpoch, expected) => {
  const follower = { ...initialProgress(nodeId(2)), brokerEpoch }
  expect(isEligible(follower, brokersOf([1, 2], { 2: change }))).toBe(expected)
})

test('a request is stale if its broker has re-registered since, but not if the metadata is the older one', () => {
  const stale = [-1, 4, 5, 6].map((brokerEpoch) =>
    hasStaleBrokerEpoch({ id: nodeId(2), brokerEpoch }, brokersOf([2], { 2: { epoch: 5 } })),
  )
  expect(stale).toEqual([false, true, false, false])
  expect(hasStaleBrokerEpoch({ id: nodeId(9), brokerEpoch: 1 }, brokers)).toBe(false)
})

test.each([
  ['all in sync', [1, 2, 3], [8, 6], 0, 6],
  ['one that has never fetched', [1, 2, 3], [8, -1], 0, -1],
  ['alone in sync, the others far behind', [1], [8, 6], -Infinity, 10],
  ['alone in sync, the others about to join', [1], [8, 6], 0, 6],
])('the committed offset: %s', (_what, isr, ends, caughtUpMs, expected) => {
  let role = leadingOf([1, 2, 3], isr)
  ends.forEach((end, index) => (role = knowing(role, index + 2, { ...at(end), caughtUpMs })))
  expect(committedEndOf(role, offset(10), brokers, 0)).toBe(expected)
})

test('the high watermark waits for a proposed ISR member, but not for an ineligible follower', () => {
  const role = knowing(leadingOf([1, 2], [1]), 2, { ...at(4), caughtUpMs: 50 })
  const fenced = brokersOf([1, 2], { 2: { isFenced: true } })
  const proposed = { ...role, proposal: { inSync: [nodeId(1), nodeId(2)], followers: [] } }
  expect(committedEndOf(role, offset(9), fenced, 0)).toBe(9)
  expect(committedEndOf(proposed, offset(9), fenced, 0)).toBe(4)
})

test('the low watermark is the smallest log start offset of the live replicas', () => {
  let role = knowing(leadingOf([1, 2, 3], [1]), 2, { logStartOffset: offset(5) })
  expect(lowWatermarkOf(role, offset(7), brokers)).toBe(-1)
  expect(lowWatermarkOf(role, offset(7), brokersOf([1, 2]))).toBe(5)
  role = knowing(role, 3, { logStartOffset: offset(9) })
  expect(lowWatermarkOf(role, offset(7), brokers)).toBe(5)
  expect(lowWatermarkOf(role, offset(3), brokers)).toBe(3)
})
