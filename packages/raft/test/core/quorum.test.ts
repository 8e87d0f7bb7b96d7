import { nodeId, offset, ZERO_UUID } from '@samsa/base'
import { expect, test } from 'vitest'
import { MemoryQuorum } from './support/memory-quorum.ts'

test('a single voter becomes leader immediately', () => {
  const quorum = new MemoryQuorum({ seed: 1, voters: 1 })
  quorum.startAll()
  expect(quorum.run(100, () => quorum.invariants.committedEnd === 1)).toBe(true)
})

test('three voters elect a leader, and what it appends is committed everywhere', () => {
  const quorum = new MemoryQuorum({ seed: 1, voters: 3, observers: 2 })
  quorum.startAll()
  expect(quorum.run(5000, () => quorum.leader !== undefined)).toBe(true)
  quorum.run(100)
  for (let n = 0; n < 10; n++) quorum.leader?.append(`record ${n}`)
  const isDone = () => quorum.replicas.every(({ state }) => state.highWatermark === 11)
  expect(quorum.run(5000, isDone)).toBe(true)
})

test('the leader tracks a bounded number of observers, keeping the most recent', () => {
  const quorum = new MemoryQuorum({ seed: 1, voters: 1 })
  quorum.startAll()
  quorum.run(100, () => quorum.invariants.committedEnd === 1)
  const leader = quorum.leader!
  const { epoch } = leader.state
  const fetchAs = (id: number): void => {
    const replica = { id: nodeId(id), directoryId: ZERO_UUID }
    const logEnd = { offset: offset(1), epoch }
    const terms = { highWatermark: 0, waitMsMax: 0, bytesMax: 0 }
    const request = { api: 'Fetch', epoch, replica, logEnd, ...terms } as const
    quorum.run(1)
    leader.handle({ kind: 'request', from: 1_000_000 + id, request })
  }
  for (let id = -3; id < 0; id++) fetchAs(id)
  for (let id = 100; id < 1300; id++) fetchAs(id)
  const { role } = leader.state
  const known = role.name === 'leader' ? role.observers.map(({ key }) => key.id) : []
  expect(known).toEqual(Array.from({ length: 1000 }, (_, index) => 300 + index))
})
