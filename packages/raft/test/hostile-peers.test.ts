import { leaderEpoch, nodeId, offset, ZERO_UUID } from '@samsa/base'
import { expect, test } from 'vitest'
import {
  emptyLog,
  endOf,
  initialState,
  initialVoters,
  type LogView,
  type OffsetAndEpoch,
  type RaftEffect,
  type RaftEvent,
  type RaftRequest,
  type RaftState,
  step,
} from '../src/core/index.ts'
import { afterResponse } from './core/support/after-response.ts'
import { configOf, formattedFor } from './core/support/memory-config.ts'

const config = configOf(1)

/** A single-voter leader whose first records are committed. */
class LoneLeader {
  state: RaftState
  nowMs: number

  constructor() {
    const { kraftVersion, voters } = formattedFor([1], 1)
    const found = {
      election: undefined,
      log: emptyLog,
      isNew: false,
      voters: initialVoters(voters, kraftVersion),
    }
    this.state = initialState(config, found, 0, 1)
    this.nowMs = 0
    this.happens({ kind: 'tick' })
    this.happens({ kind: 'written', endOffset: offset(2), voters: [] })
    this.happens({ kind: 'flushed', offset: offset(2) })
  }

  happens(event: RaftEvent): readonly RaftEffect[] {
    const taken = step(config, this.state, event, this.nowMs)
    this.state = taken.state
    return taken.effects
  }
}

/** Sends the request to a fresh replica in a quorum of three, and returns that replica's resulting state. */
function stateAfter(request: RaftRequest): RaftState {
  const { kraftVersion, voters } = formattedFor([1, 2, 3], 0)
  const history = initialVoters(voters, kraftVersion)
  const found = { election: undefined, log: emptyLog, isNew: false, voters: history }
  const state = initialState(config, found, 0, 1)
  return step(config, state, { kind: 'request', from: 1, request }, 0).state
}

test('an epoch that would leave none for later elections is rejected', () => {
  const epoch = leaderEpoch(0x7fffffff)
  const leader = { epoch, leaderId: nodeId(2), leaderEndpoints: configOf(2).endpoints }
  const candidate = configOf(2).self
  const logEnd = endOf(emptyLog)
  const requests: RaftRequest[] = [
    { api: 'Vote', epoch, candidate, voter: null, logEnd, isPreVote: false },
    { api: 'BeginQuorumEpoch', ...leader, voter: null },
    { api: 'EndQuorumEpoch', ...leader, successors: [] },
  ]
  for (const request of requests) expect(stateAfter(request).epoch).toBe(0)
})

test('endpoints too large for a log record are rejected', () => {
  const [endpoint] = configOf(2).endpoints
  const unsayable = [
    [{ ...endpoint!, host: '\ufffd'.repeat(12_000) }],
    Array.from({ length: 700 }, () => endpoint!),
  ]
  for (const leaderEndpoints of unsayable) {
    const leader = { epoch: leaderEpoch(5), leaderId: nodeId(2), leaderEndpoints }
    expect(stateAfter({ api: 'BeginQuorumEpoch', ...leader, voter: null }).epoch).toBe(0)
    expect(stateAfter({ api: 'EndQuorumEpoch', ...leader, successors: [] }).epoch).toBe(0)
  }
})

test('a voter that reports oversized endpoints changes nothing', () => {
  const quorum = new LoneLeader()
  const [endpoint] = configOf(1).endpoints
  const request = (host: string): RaftRequest => ({
    api: 'UpdateRaftVoter',
    epoch: quorum.state.epoch,
    voter: config.self,
    endpoints: [{ ...endpoint!, host }],
    kraftVersionMin: 0,
    kraftVersionMax: 1,
  })
  const ask = (host: string): readonly RaftEffect[] =>
    quorum.happens({ kind: 'request', from: 1, request: request(host) })
  expect(ask('\ufffd'.repeat(12_000))).toMatchObject([
    { kind: 'reply', response: { error: 'INVALID_REQUEST' } },
  ])
  expect(ask('elsewhere')).toContainEqual(expect.objectContaining({ kind: 'appendVoters' }))
})

test('a list of over a thousand successors does not stop a replica from starting an election', () => {
  const others = Array.from({ length: 1100 }, (_, index) => nodeId(index + 2))
  const successors = [...others, nodeId(1)].map((id) => ({ id, directoryId: ZERO_UUID }))
  const leader = { epoch: leaderEpoch(5), leaderId: nodeId(2), leaderEndpoints: [] }
  const state = stateAfter({ api: 'EndQuorumEpoch', ...leader, successors })
  expect(state.role.name).toBe('follower')
  const later = step(config, state, { kind: 'tick' }, config.electionBackoffMsMax)
  expect(later.state.role.name).toBe('prospective')
})

const place = (end: number, epoch: number): OffsetAndEpoch => ({
  offset: offset(end),
  epoch: leaderEpoch(epoch),
})

const snapshots = { oldestSnapshot: place(100, 3), newestSnapshot: place(100, 3) }
/** A test log with offsets 80 to 150, and a snapshot at offset 100. */
const keptLog: LogView = {
  startOffset: offset(80),
  endOffset: offset(150),
  flushedOffset: offset(150),
  epochs: [{ epoch: leaderEpoch(3), startOffset: offset(80) }],
  ...snapshots,
}
/** An empty log that starts where its snapshot ends. */
const begunLog: LogView = {
  ...keptLog,
  startOffset: offset(100),
  endOffset: offset(100),
  flushedOffset: offset(100),
  epochs: [],
}

test.each([
  ['nothing is shared', keptLog, { diverging: place(0, 0) }],
  ['the logs diverge before the snapshot', begunLog, { diverging: place(90, 2) }],
  ['an older epoch went further', begunLog, { diverging: place(120, 2) }],
  ['it begins with less', keptLog, { snapshot: place(90, 4) }],
  ['it begins with as much and another record', keptLog, { snapshot: place(100, 4) }],
  ['it begins with more, written in an older epoch', keptLog, { snapshot: place(500, 2) }],
])(
  'a restarted replica fails instead of following a leader that lost committed records: %s',
  (_, log, answer) => {
    expect(afterResponse(log, answer)[0]).toMatchObject({ kind: 'fail' })
  },
)

test.each([
  ['all is shared', { diverging: place(150, 3) }],
  ['more is shared than there is', { diverging: place(200, 4) }],
  ['it begins with what is there', { snapshot: place(120, 3) }],
])('a nonsensical fetch response causes a backoff: %s', (_, answer) => {
  expect(afterResponse(keptLog, answer)).toEqual([])
})

/** A log that ends with records of epoch 4, which no other replica has. */
const withTail: LogView = {
  ...keptLog,
  epochs: [...keptLog.epochs, { epoch: leaderEpoch(4), startOffset: offset(140) }],
}
/**
 * The log of a replica that was elected KRaft leader in epoch 4, but wrote nothing before the next leader took
 * over.
 */
const withoutRecords: LogView = {
  ...keptLog,
  epochs: [...keptLog.epochs, { epoch: leaderEpoch(4), startOffset: offset(150) }],
}

test.each([
  ['records that the snapshot of the leader lacks', withTail, { snapshot: place(150, 3) }, 140],
  ['an epoch without a record', withoutRecords, { diverging: place(150, 3) }, 150],
])(
  'a replica truncates what no other replica has, so that it can follow: %s',
  (_, log, answer, end) => {
    expect(afterResponse(log, answer)).toEqual([{ kind: 'truncate', endOffset: end }])
  },
)

test('AddRaftVoter requests for any number of unreachable replicas do not accumulate state', () => {
  const quorum = new LoneLeader()
  const terms = { timeoutMs: 1000, ackWhenCommitted: true }
  for (let id = 2; id < 1000; id++) {
    quorum.nowMs += 1000
    const { endpoints, self } = configOf(id)
    const request = { api: 'AddRaftVoter', voter: self, endpoints, ...terms } as const
    const [asking] = quorum.happens({ kind: 'request', from: id, request })
    const to = asking?.kind === 'send' ? asking.id : -1
    expect(quorum.happens({ kind: 'failed', to, failure: 'refused' })).toHaveLength(1)
  }
  expect(quorum.state.links.length).toBeLessThan(100)
})
