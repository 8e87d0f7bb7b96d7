import { leaderEpoch, NO_OFFSET, offset } from '@samsa/base'
import {
  buildBatch,
  ErrorCode,
  fetchResponseTopicPartition,
  fetchResponseTopicPartitionDivergingEpoch,
  recordsOf,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import {
  FETCHING,
  type FetchState,
  type FetchStep,
  onResponse,
  onLogTruncated,
  onError,
  onLeaderRange,
  onPauseOver,
} from '../../../src/follower/core/fetch-state.ts'
import { tools } from '../support/test-broker.ts'
import { ModelLog } from './model-log.ts'

const terms = { leaderEpoch: leaderEpoch(3), backOffMs: 1000, checksum: tools.checksum }
const log = new ModelLog()
for (let count = 10; count > 0; count--) log.append(2, '')

const answered = (
  answer: Parameters<typeof fetchResponseTopicPartition>[0],
  state: FetchState = FETCHING,
): FetchStep => onResponse(state, log, fetchResponseTopicPartition(answer), terms)

test('records that continue the log are appended, and nothing else happens meanwhile', () => {
  const batch = buildBatch(tools, { baseOffset: 10, leaderEpoch: 3 }, [
    { key: null, value: null, timestamp: 1 },
  ])
  const { effect, state } = answered({ records: recordsOf(batch) })
  expect(effect).toEqual({ kind: 'append', bytes: batch, restartOffset: NO_OFFSET, hasGap: false })
  expect(state.phase).toBe('writing')
})

test('a response with no records or only a partial batch changes nothing', () => {
  const keepsUp = { state: FETCHING, effect: { kind: 'keepUp' } }
  expect(answered({})).toEqual(keepsUp)
  expect(answered({ records: recordsOf(new Uint8Array(11)) })).toEqual(keepsUp)
})

test('a diverging log is truncated, and a truncation that changes nothing causes a backoff', () => {
  const divergingEpoch = fetchResponseTopicPartitionDivergingEpoch({ epoch: 2, endOffset: 4 })
  const { effect, state } = answered({ divergingEpoch })
  expect(effect).toEqual({ kind: 'truncate', to: 4 })
  expect(onLogTruncated(state, true, terms).state.phase).toBe('fetching')
  expect(onLogTruncated(state, false, terms).effect).toMatchObject({ kind: 'pause', ms: 25 })
})

test("OFFSET_OUT_OF_RANGE requests the leader's range, and the log is adjusted if its end is outside", () => {
  const { effect, state } = answered({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE })
  expect(effect).toEqual({ kind: 'locate' })
  const locate = (start: number, end: number): FetchStep =>
    onLeaderRange(state, log, { startOffset: offset(start), endOffset: offset(end) }, terms)
  expect(locate(20, 30).effect).toEqual({ kind: 'restart', at: 20 })
  expect(locate(0, 5).effect).toEqual({ kind: 'truncate', to: 5 })
  expect(locate(0, 30).effect).toEqual({ kind: 'pause', ms: 25, warning: '' })
})

test('a transient leader change error is logged once it persists, other errors immediately, and each only once', () => {
  const warningsFor = (errorCode: number): string[] => {
    let state = FETCHING
    const warnings: string[] = []
    for (let count = 20; count > 0; count--) {
      const step = onError(state, errorCode, terms)
      state = onPauseOver(step.state)
      if (step.effect.kind === 'pause') warnings.push(step.effect.warning)
    }
    return warnings
  }
  const silence = Array.from({ length: 12 }, () => '')
  expect(warningsFor(ErrorCode.UNKNOWN_LEADER_EPOCH)).toEqual([
    ...silence.slice(5),
    'UNKNOWN_LEADER_EPOCH',
    ...silence,
  ])
  const [first, ...rest] = warningsFor(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  expect(first).toMatch(/denies ClusterAction .* super\.users/)
  expect(new Set(rest)).toEqual(new Set(['']))
})

test('a successful response resets the failure count', () => {
  const { state } = onError(FETCHING, ErrorCode.NOT_LEADER_OR_FOLLOWER, terms)
  expect(state.failures).toBe(1)
  expect(answered({}, onPauseOver(state)).state).toEqual(FETCHING)
})
