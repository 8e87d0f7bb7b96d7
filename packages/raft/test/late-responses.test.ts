import { leaderEpoch, nodeId, offset } from '@samsa/base'
import { expect, test } from 'vitest'
import {
  emptyLog,
  type FetchResponse,
  initialState,
  initialVoters,
  type LogView,
  type OffsetAndEpoch,
  type RaftEffect,
  type RaftEvent,
  step,
} from '../src/core/index.ts'
import { truncatedLog } from '../src/core/log-view.ts'
import { configOf } from './core/support/memory-config.ts'

const { endpoints: leaderEndpoints } = configOf(2)
const leader = { epoch: leaderEpoch(5), leaderId: nodeId(2), leaderEndpoints }
/** With this random seed, the replica contacts its bootstrap server first. */
const SEED = 2
/** In this test, the leader is also the replica's bootstrap server. */
const config = configOf(1, 0, [2])

function fetched(diverging: OffsetAndEpoch | null, records: number): FetchResponse {
  const [highWatermark, logStartOffset] = [offset(45), offset(0)]
  const answer = { highWatermark, logStartOffset, diverging, snapshot: null }
  return { api: 'Fetch', error: 'NONE', ...leader, ...answer, records: new Uint8Array(records) }
}

test('a late diverging response does not truncate an already truncated log again', () => {
  const log: LogView = { ...emptyLog, endOffset: offset(50), flushedOffset: offset(50) }
  const found = { election: undefined, log, isNew: false, voters: initialVoters([], 1) }
  let state = initialState(config, found, 0, SEED)
  const sent: Extract<RaftEffect, { readonly kind: 'send' }>[] = []
  /**
   * Passes an event to the replica. In this test, disk operations complete immediately and each fetched byte counts
   * as one record.
   */
  const happens = (event: RaftEvent, nowMs: number): void => {
    const taken = step(config, state, event, nowMs)
    state = taken.state
    for (const effect of taken.effects) {
      expect(effect.kind).not.toBe('fail')
      if (effect.kind === 'send') sent.push(effect)
      if (effect.kind !== 'truncate' && effect.kind !== 'appendFetched') continue
      const endOffset = effect.kind === 'truncate' ? effect.endOffset : offset(45)
      const changed = { ...truncatedLog(state.log, endOffset), endOffset }
      const settled = { voters: [], isReplaced: false, isRejected: false }
      happens({ kind: 'settled', log: changed, ...settled }, nowMs)
    }
  }
  const fails = (): void =>
    happens({ kind: 'failed', to: sent.at(-1)!.id, failure: 'unreachable' }, 0)

  const begun = { api: 'BeginQuorumEpoch', ...leader, voter: null } as const
  happens({ kind: 'request', from: 1, request: begun }, 0)
  fails()
  // After its fetch timeout, the replica searches for a leader and contacts a bootstrap server, which is in fact
  // its current leader.
  happens({ kind: 'tick' }, 2000)
  const first = sent.at(-1)!
  // After a process stall the fetch timeout is extended, so the replica fetches from its leader again.
  happens({ kind: 'stalled', forMs: 4000 }, 4000)
  const second = sent.at(-1)!
  expect([first.to.id, second.to.id]).toEqual([-2, 2])

  const shared = { offset: offset(40), epoch: leaderEpoch(0) }
  happens({ kind: 'response', to: second.id, response: fetched(shared, 0) }, 4001)
  happens({ kind: 'response', to: sent.at(-1)!.id, response: fetched(null, 5) }, 4002)
  expect(state).toMatchObject({ highWatermark: 45, log: { endOffset: 45 } })
  happens({ kind: 'response', to: first.id, response: fetched(shared, 0) }, 4003)
  expect(state.log.endOffset).toBe(45)
})
