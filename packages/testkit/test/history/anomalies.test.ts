import {
  anomalies,
  type AnomalyName,
  checkHistory,
  type HistoryRules,
  type Operation,
} from '@samsa/testkit/history'
import { expect, test } from 'vitest'
import {
  acknowledged,
  assigned,
  commits,
  commitsTransaction,
  end,
  ending,
  fetches,
  group,
  offsetIn,
  position,
  read,
  send,
  sendPlainly,
  settled,
  TOPIC,
  written,
  writtenIn,
} from './steps.ts'

interface AnomalyCase {
  /** The consistency violations that the checker must report for this test case. It must report no others. */
  readonly name: AnomalyName | readonly AnomalyName[]
  readonly history: readonly Operation[]
  /** Positions in the test history of the client operations that prove the first consistency violation. */
  readonly proof: readonly number[]
  readonly rules?: HistoryRules
}

const transactional: HistoryRules = { gaps: { [TOPIC]: 'control' } }
const first = written('a', 0)
const two = [...first, ...written('b', 1)]

const oneInTransaction = writtenIn('t', 'a', 0)
const twoInTransaction = [...oneInTransaction, ...writtenIn('t', 'b', 1)]
const withOffset = [...oneInTransaction, offsetIn('t', 5)]

const transactionCases: Readonly<Record<string, AnomalyCase>> = {
  'a record of an aborted transaction is read': {
    name: 'aborted-read',
    history: [...oneInTransaction, ending('Commit', 't'), ending('Aborted', 't'), read('a', 0)],
    proof: [0, 3, 4],
  },
  'a record of an abandoned transaction is read': {
    name: 'aborted-read',
    history: [...twoInTransaction, position(0), read('a', 0), end(3)],
    proof: [0, 5],
  },
  'a record is read before the commit is requested': {
    name: 'early-read',
    history: [...oneInTransaction, read('a', 0), ...commitsTransaction('t')],
    proof: [0, 2, 3],
  },
  'a reader skips a committed transaction': {
    name: 'lost-write',
    history: [...oneInTransaction, ...commitsTransaction('t'), position(0), end(2)],
    proof: [0, 3, 5],
  },
  'only one record of a transaction with an unknown outcome is read': {
    name: 'torn-transaction',
    history: [...twoInTransaction, ending('Commit', 't'), position(0), read('b', 1), end(3)],
    proof: [0, 6],
  },
  'a record of a transaction is in the log twice': {
    name: 'duplicate',
    history: [...oneInTransaction, ...commitsTransaction('t'), read('a', 0), read('a', 1)],
    proof: [0, 4, 5],
  },
  'the offset of an open transaction is fetched': {
    name: 'uncommitted-offset',
    history: [...withOffset, ...fetches(5), ...commitsTransaction('t')],
    proof: [2, 4],
  },
  'the offset of an aborted transaction is fetched': {
    name: 'uncommitted-offset',
    history: [...withOffset, ending('Commit', 't'), ending('Aborted', 't'), ...fetches(5)],
    proof: [2, 6],
  },
  'an offset is fetched during a commit that then fails': {
    name: 'uncommitted-offset',
    history: [...withOffset, ending('Commit', 't'), ...fetches(5), ending('Aborted', 't')],
    proof: [5, 6],
  },
  'the offset of a committed transaction is missing': {
    name: 'lost-commit',
    history: [...withOffset, ...commitsTransaction('t'), ...fetches(-1)],
    proof: [4, 6],
  },
  'a transaction with an unknown outcome commits its record but not its offset': {
    name: 'lost-commit',
    history: [...withOffset, ending('Commit', 't'), read('a', 0), ...fetches(-1)],
    proof: [4, 6],
  },
  'a transaction with an unknown outcome commits its offset but not its record': {
    name: 'torn-transaction',
    history: [...withOffset, ending('Commit', 't'), ...fetches(5), position(0), end(2)],
    proof: [0, 5, 7],
  },
}

const anomalyCases: Readonly<Record<string, AnomalyCase>> = {
  ...Object.fromEntries(
    Object.entries(transactionCases).map(([what, it]) => [what, { ...it, rules: transactional }]),
  ),
  'another record replaced an acknowledged one': {
    name: 'lost-write',
    history: [...first, send('b', 'other'), read('b', 0)],
    proof: [0, 1, 3],
  },
  'a reader skips an acknowledged record': {
    name: ['lost-write', 'gap'],
    history: [...two, ...written('c', 2), position(0), read('a', 0), read('c', 2)],
    proof: [2, 3, 8],
  },
  'a reader skips an acknowledged record in a topic with transactions': {
    name: 'lost-write',
    history: [...two, ...written('c', 2), position(0), read('a', 0), read('c', 2)],
    proof: [2, 3, 8],
    rules: transactional,
  },
  'the log ends before an acknowledged record': {
    name: 'lost-write',
    history: [...two, position(0), read('a', 0), end(1)],
    proof: [2, 3, 6],
  },
  'a record that was acknowledged without its offset is missing': {
    name: 'lost-write',
    history: [...first, send('b'), acknowledged('b', -1), position(0), read('a', 0), end(1)],
    proof: [2, 3, 6],
  },
  'two records are acknowledged at the same unread offset': {
    name: 'two-values',
    history: [...first, ...written('b', 0, 'other')],
    proof: [1, 3],
  },
  'the log begins after an acknowledged record': {
    name: 'unseen',
    history: [...two, position(1), read('b', 1), end(2)],
    proof: [0, 1, 6],
  },
  'a record is after its acknowledged offset': {
    name: 'misplaced-write',
    history: [send('a'), acknowledged('a', 0), read('a', 1)],
    proof: [0, 1, 2],
  },
  'a record is in another partition than it was acknowledged in': {
    name: 'misplaced-write',
    history: [send('a'), { ...acknowledged('a', -1), partition: 1 } as Operation, read('a', 0)],
    proof: [0, 1, 2],
  },
  'an idempotent producer has written a record twice': {
    name: 'duplicate',
    history: [...first, read('a', 0), read('a', 1)],
    proof: [0, 2, 3],
  },
  'an idempotent producer has duplicated a record of unknown outcome': {
    name: 'duplicate',
    history: [send('a'), settled('unknown', 'a'), read('a', 0), read('a', 1)],
    proof: [0, 2, 3],
  },
  'records of a producer are reordered': {
    name: 'reordered',
    history: [send('a'), send('b'), acknowledged('b', 0), acknowledged('a', 1)],
    proof: [0, 1, 2, 3],
  },
  'two readers are given two values for an offset': {
    name: 'two-values',
    history: [send('a', 'one', 1), send('b', 'two', 1), read('a', 0), read('b', 0, 'other')],
    proof: [2, 3],
  },
  'two readers see different leader epochs for a record': {
    name: 'two-epochs',
    history: [...first, read('a', 0, 'one', 3), read('a', 0, 'other', 4)],
    proof: [2, 3],
  },
  'a deposed leader has written after its successor': {
    name: 'epoch-back',
    history: [...two, read('a', 0, 'one', 3), read('b', 1, 'one', 2)],
    proof: [4, 5],
  },
  'a record is not there any more': {
    name: ['vanished', 'gap'],
    history: [
      ...['a', 'b', 'c'].map((value) => send(value, value, 1)),
      ...[read('a', 0), read('b', 1), read('c', 2)],
      ...[position(0, 'late'), read('a', 0, 'late'), read('c', 2, 'late')],
    ],
    proof: [4, 8],
  },
  'a record is visible only to a later reader': {
    name: 'vanished',
    history: [
      ...['a', 'b', 'c'].map((value) => send(value, value, 1)),
      ...[position(0), read('a', 0), read('c', 2), read('b', 1, 'late')],
    ],
    proof: [5, 6],
    rules: transactional,
  },
  'a record that was read is past the log end': {
    name: 'vanished',
    history: [send('a', 'producer', 1), read('a', 0), end(0, 'other')],
    proof: [1, 2],
  },
  'a value that was never sent is read': {
    name: 'unwritten',
    history: [...first, read('a', 0), read('ghost', 1)],
    proof: [3],
  },
  'a rejected record is read': {
    name: 'failed-write',
    history: [send('a'), settled('failed', 'a'), read('a', 0)],
    proof: [1, 2],
  },
  'a record is read before it is committed': {
    name: 'uncommitted-read',
    history: [...first, { ...read('a', 0), highWatermark: 0 } as Operation],
    proof: [2],
  },
  'offsets are missing': {
    name: 'gap',
    history: [...first, ...written('b', 5), read('a', 0), read('b', 5)],
    proof: [4, 5],
  },
  'offsets are missing before the end': {
    name: 'gap',
    history: [...first, read('a', 0), end(3)],
    proof: [2, 3],
  },
  'a reader goes back without seeking': {
    name: 'read-back',
    history: [...two, read('a', 0), read('b', 1), read('a', 0)],
    proof: [5, 6],
  },
  'two members have one partition': {
    name: 'two-owners',
    history: [assigned('one', 5), assigned('other', 5)],
    proof: [0, 1],
  },
  'the next member of a group starts after a record that no member received': {
    name: 'skipped',
    history: [
      ...[...two, ...written('c', 2)],
      ...[assigned('one'), position(0, 'one'), read('a', 0, 'one')],
      ...[assigned('other'), position(2, 'other'), read('c', 2, 'other')],
      ...[position(0, 'auditor'), read('a', 0, 'auditor'), read('b', 1, 'auditor')],
    ],
    proof: [7, 10, 14],
  },
  'a committed offset is gone': {
    name: 'lost-commit',
    history: [...commits(5), ...commits(7), ...fetches(5)],
    proof: [3, 5],
  },
  'everything that a group had committed is gone': {
    name: 'lost-commit',
    history: [...commits(5), ...fetches(-1)],
    proof: [1, 3],
  },
  'a coordinator that was replaced returns a stale offset': {
    name: 'stale-commit',
    history: [...commits(5), ...commits(7), ...fetches(5), ...fetches(7)],
    proof: [3, 5],
  },
  'an offset that was never committed is fetched': {
    name: 'unwritten-commit',
    history: [...commits(5), ...fetches(6)],
    proof: [1, 3],
  },
  'a test sends a value twice': {
    name: 'sent-twice',
    history: [send('a'), send('a')],
    proof: [0, 1],
  },
}

test.for(Object.entries(anomalyCases))(
  'the checker detects that %s',
  ([, { history, name, proof, rules }]) => {
    const report = checkHistory(history, rules)
    expect([...report.counts.keys()].sort()).toEqual([name].flat().sort())
    const proven = report.anomalies.find((anomaly) => anomaly.name === [name].flat()[0])
    expect(proven?.operations, proven?.what).toEqual(proof)
  },
)

test('each anomaly has a test case', () => {
  const reported = new Set(Object.values(anomalyCases).flatMap(({ name }) => name))
  expect([...reported].sort()).toEqual(Object.keys(anomalies).sort())
})

const allowed: Readonly<Record<string, readonly [history: readonly Operation[], HistoryRules?]>> = {
  'an aborted transaction is skipped and a committed one is read': [
    [
      ...[...withOffset, ending('Aborted', 't'), ...fetches(-1)],
      ...[...writtenIn('u', 'b', 2), offsetIn('u', 5), ...commitsTransaction('u')],
      ...[position(0), read('b', 2), end(4), ...fetches(5)],
    ],
    transactional,
  ],
  'a transaction with an unknown outcome has no effect': [
    [...withOffset, ending('Commit', 't'), position(0), end(2), ...fetches(-1)],
    transactional,
  ],
  'a transaction with an unknown outcome takes effect in full': [
    [...withOffset, ending('Commit', 't'), ...fetches(-1), read('a', 0), end(2), ...fetches(5)],
    transactional,
  ],
  'a fetched offset may be that of either of two transactions with unknown outcomes': [
    [
      ...[...withOffset, ending('Commit', 't')],
      ...[...writtenIn('u', 'b', 2), offsetIn('u', 5), ending('Commit', 'u'), ...fetches(5)],
      ...[position(0), read('b', 2), end(4)],
    ],
    transactional,
  ],
  'only the second reader of a record reports its epoch': [
    [...first, read('a', 0), read('a', 0, 'other', 3)],
  ],
  'a record that only the leader had is lost with it': [
    [send('a', 'one', 1), acknowledged('a', 0, 'one'), ...written('b', 0), read('b', 0), end(1)],
  ],
  'a record of unknown outcome is in the log': [[send('a'), settled('unknown', 'a'), read('a', 0)]],
  'a record of unknown outcome is missing': [
    [send('a'), settled('unknown', 'a'), position(0), end(0)],
  ],
  'a producer without idempotence writes a record twice': [
    [sendPlainly('a'), acknowledged('a', 1), read('a', 0), read('a', 1), end(2)],
  ],
  'a producer without idempotence changes the order': [
    [sendPlainly('a'), sendPlainly('b'), acknowledged('b', 0), acknowledged('a', 1)],
  ],
  'two producers write in any order': [
    [send('a', 'one'), ...written('b', 0, 'other'), acknowledged('a', 1, 'one')],
  ],
  'a read is recorded before its send': [[read('a', 0), ...first]],
  'a reader seeks back': [[...two, read('a', 0), read('b', 1), position(0), read('a', 0)]],
  'a reader starts in the middle of the log': [[...two, read('b', 1)]],
  'offsets between transactions have no records': [
    [...first, ...written('b', 3), read('a', 0), read('b', 3), end(5)],
    transactional,
  ],
  'compaction leaves the newest': [
    [...two, position(0), read('b', 1), end(2)],
    { gaps: { [TOPIC]: 'compaction' } },
  ],
  'members of a group read some records twice': [
    [
      ...[...two, assigned('one', 1), position(0, 'one'), read('a', 0, 'one'), read('b', 1, 'one')],
      ...[assigned('other', 2), position(1, 'other'), read('b', 1, 'other')],
    ],
  ],
  'a commit without a response takes effect late': [
    [...commits(5), group('commit', 6), ...commits(7), ...fetches(7), ...fetches(6)],
  ],
  'an offset is fetched while another one is committed': [
    [
      ...[...commits(5), group('commit', 7), group('offsetAsked', -1, 'other')],
      ...[group('committed', 7), group('offsetFetched', 5, 'other')],
    ],
  ],
  'a rejected commit leaves the last one': [
    [...commits(5), group('commit', 7), group('commitFailed', 7), ...fetches(5)],
  ],
}

test.for(Object.entries(allowed))('there is no anomaly when %s', ([, [history, rules]]) => {
  expect(checkHistory(history, rules).anomalies).toEqual([])
})

test('a frequent anomaly is counted in full but reported only a few times', () => {
  const ghosts = Array.from({ length: 1000 }, (_, offset) => read(`ghost ${offset}`, offset))
  const { anomalies: reported, counts, figures } = checkHistory(ghosts)
  expect(reported).toHaveLength(20)
  expect(counts.get('unwritten')).toBe(1000)
  expect(figures).toEqual({ operations: 1000, keptRecords: 0, unreadRecords: 0, reads: 1000 })
})
