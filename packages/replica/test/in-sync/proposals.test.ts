import { expect, test } from 'vitest'
import { leaderEpoch, nodeId, offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import {
  proposeIsrExpansion,
  outcomeOf,
  type ProposalResult,
  applyProposalOutcome,
  proposeIsrShrink,
} from '../../src/in-sync/proposals.ts'
import { at, brokersOf, knowing, leadingOf } from '../support.ts'

const brokers = brokersOf([1, 2, 3])

test.each([
  ['has everything', 10, undefined, true],
  ['has all that is committed, and the start of the epoch', 8, undefined, true],
  ['lacks what is committed', 7, undefined, false],
  ['must wait for a pending proposal', 10, { inSync: [nodeId(1)], followers: [] }, false],
])('a follower that %s', (_what, end, proposal, joins) => {
  const role = { ...knowing(leadingOf([1, 2, 3], [1], 5), 2, at(end)), proposal }
  const expected = joins ? { inSync: [1, 2], followers: role.followers } : undefined
  expect(proposeIsrExpansion(role, nodeId(2), offset(8), brokers)).toEqual(expected)
})

test('a proposed ISR is sorted by ID, regardless of which replica joined last', () => {
  const role = knowing(leadingOf([3, 1, 2], [1, 3], 5), 2, at(10))
  expect(proposeIsrExpansion(role, nodeId(2), offset(8), brokers)).toMatchObject({
    inSync: [1, 2, 3],
  })
})

test('a follower does not join the ISR before it reaches the start of the leader epoch', () => {
  const role = knowing(leadingOf([1, 2], [1], 5), 2, at(4))
  expect(proposeIsrExpansion(role, nodeId(2), offset(0), brokers)).toBeUndefined()
})

test('no expansion is proposed for an ISR member or a non-replica', () => {
  const role = knowing(leadingOf([1, 2], [1, 2]), 2, at(9))
  expect(proposeIsrExpansion(role, nodeId(2), offset(0), brokers)).toBeUndefined()
  expect(proposeIsrExpansion(role, nodeId(3), offset(0), brokers)).toBeUndefined()
})

test('all lagging followers leave the ISR together, and one that has everything never leaves', () => {
  let role = leadingOf([1, 2, 3, 4], [1, 2, 3, 4])
  role = knowing(role, 2, { ...at(10), caughtUpMs: 0 })
  role = knowing(role, 3, { ...at(9), caughtUpMs: 49 })
  role = knowing(role, 4, { ...at(9), caughtUpMs: 50 })
  expect(proposeIsrShrink(role, offset(10), 50)).toMatchObject({ inSync: [1, 2, 4] })
  expect(proposeIsrShrink(role, offset(10), 49)).toBeUndefined()
  const proposal = { inSync: [nodeId(1)], followers: [] }
  expect(proposeIsrShrink({ ...role, proposal }, offset(10), 50)).toBeUndefined()
})

const answer: ProposalResult = {
  errorCode: ErrorCode.NONE,
  leaderEpoch: leaderEpoch(3),
  partitionEpoch: 1,
  inSync: [nodeId(1), nodeId(2)],
}

test.each([
  ['NONE', {}, 'committed'],
  ['NONE, of another leader', { leaderEpoch: leaderEpoch(4) }, 'kept'],
  ['NONE, of an older version', { partitionEpoch: -1 }, 'kept'],
  ['INELIGIBLE_REPLICA', {}, 'dropped'],
  ['OPERATION_NOT_ATTEMPTED', {}, 'dropped'],
  ['INVALID_UPDATE_VERSION', {}, 'kept'],
  ['FENCED_LEADER_EPOCH', {}, 'kept'],
  ['NEW_LEADER_ELECTED', {}, 'kept'],
  ['INVALID_REQUEST', {}, 'kept'],
  ['UNKNOWN_TOPIC_ID', {}, 'kept'],
  ['UNKNOWN_TOPIC_OR_PARTITION', {}, 'kept'],
  ['UNKNOWN_SERVER_ERROR', {}, 'again'],
  ['NOT_CONTROLLER', {}, 'again'],
])('the outcome of an AlterPartition result of %s', (name, change, expected) => {
  const [code] = name.split(',')
  const errorCode = ErrorCode[code as keyof typeof ErrorCode]
  expect(outcomeOf(leadingOf([1, 2], [1]), { ...answer, ...change, errorCode })).toBe(expected)
})

test('only a committed proposal changes the ISR', () => {
  const role = { ...leadingOf([1, 2], [1]), proposal: { inSync: answer.inSync, followers: [] } }
  expect(applyProposalOutcome(role, answer, 'kept')).toBe(role)
  expect(applyProposalOutcome(role, answer, 'dropped')).toEqual({ ...role, proposal: undefined })
  const { inSync, partitionEpoch } = answer
  expect(applyProposalOutcome(role, answer, 'committed')).toEqual({
    ...role,
    inSync,
    partitionEpoch,
    proposal: undefined,
  })
})
