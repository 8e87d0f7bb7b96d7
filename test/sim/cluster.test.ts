import { expect, test } from 'vitest'
import { runSeed, type SeedRequest, replayCommand } from './cluster/campaign.ts'

const orders: readonly SeedRequest[] = [
  ...[1, 2, 3, 4, 5, 6].map((seed) => ({ nodes: 1, seed })),
  // These seeds cover a rolling restart, a failing disk, and a power loss with a controller that is stopped during
  // startup.
  ...[3, 6, 2013].map((seed) => ({ nodes: 3, seed })),
  // With this seed, a consumer is assigned a partition while its metadata still lists a deposed leader, whose log
  // ends before the group's committed offset.
  { nodes: 3, seed: 190 },
  { nodes: 4, seed: 8, hasMoves: true },
  // With this seed, a partition leader restarts as a follower with an empty log while a consumer is still
  // connecting to it.
  { nodes: 4, seed: 638, hasMoves: true },
]

test.for(orders.map((order): [number, number, SeedRequest] => [order.nodes, order.seed, order]))(
  'a cluster of %i keeps its guarantees to clients under node faults, and recovers: seed %i',
  async ([, , order]) => {
    const { failure } = await runSeed(order)
    expect(failure, replayCommand(order)).toBeUndefined()
  },
)

test.for([2, 5, 19])(
  'recovery from an outage keeps every acknowledged record that a replica still has: seed %i',
  async (seed) => {
    const order = { nodes: 3, seed, hasDisasters: true }
    const { failure } = await runSeed(order)
    expect(failure, replayCommand(order)).toBeUndefined()
  },
)

test.for([
  // In both runs, transaction.version changes, and producer epochs run out.
  { nodes: 3, seed: 2 },
  { nodes: 3, seed: 2, hasDisasters: true },
])('transactions are atomic under faults, and none stays open: %o', async (options) => {
  const order = { ...options, hasTransactions: true }
  const { failure } = await runSeed(order)
  expect(failure, replayCommand(order)).toBeUndefined()
})

test('the same seed gives an identical cluster run, down to each door call', async () => {
  const [order] = orders
  const [one, other] = [await runSeed(order!), await runSeed(order!)]
  expect(one.hash).toBe(other.hash)
})
