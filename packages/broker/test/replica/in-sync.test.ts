import { expect, test } from 'vitest'
import { leaderEpoch, nodeId, uuid } from '@samsa/base'
import { turn, until } from '@samsa/testkit/by-hand'
import { batch } from './support/batches.ts'
import { FakeController } from './support/fake-controller.ts'
import { produceAll } from './support/requests.ts'
import { TestFollower } from './support/test-follower.ts'
import { TestNode, type TopicPlan } from './support/test-node.ts'

const LAG_MS = 30_000

interface Led extends AsyncDisposable {
  readonly node: TestNode
  readonly controller: FakeController
  readonly two: TestFollower
  readonly three: TestFollower
}

/** Starts node 1 as the leader of topic `t`, which has two records and replicas on nodes 1, 2 and 3. */
async function led(plan: TopicPlan = {}): Promise<Led> {
  const controller = new FakeController()
  const node = await TestNode.start({ controller })
  await node.createTopic('t', { replicas: [1, 2, 3], ...plan })
  const two = new TestFollower(node, 2, 20)
  const three = new TestFollower(node, 3, 30)
  using client = node.client()
  await produceAll(client, [['t', 0, batch(['a', 'b'])]], { acks: 1 })
  return { node, controller, two, three, [Symbol.asyncDispose]: () => node[Symbol.asyncDispose]() }
}

const isrOf = (node: TestNode): number[] =>
  [1, 2, 3].filter((id) => node.partition('t').isInSync(nodeId(id)))

test('caught-up followers join the ISR one at a time', async () => {
  await using it = await led()
  const { controller, node, three, two } = it
  await two.read('t', 1)
  await turn()
  expect(controller.wanted).toEqual([])
  await two.read('t', 2)
  await three.read('t', 2)
  await turn()
  expect(controller.wanted).toEqual(['0 after 0: 1/9 2/20'])
  controller.respond()
  expect(isrOf(node)).toEqual([1, 2])
  await three.read('t', 2)
  await turn()
  expect(controller.wanted).toEqual(['0 after 1: 1/9 2/20 3/30'])
  controller.respond()
  expect(isrOf(node)).toEqual([1, 2, 3])
  expect(node.replicas.inSyncCounts).toEqual({ shrinks: 0, expands: 2, failures: 0 })
})

test('the high watermark waits for a proposed ISR member even before the controller responds', async () => {
  await using it = await led()
  const { controller, node, two } = it
  await two.read('t', 2)
  await turn()
  expect(controller.wanted.length).toBe(1)
  using client = node.client()
  const produced = produceAll(client, [['t', 0, batch(['c'])]], { timeoutMs: LAG_MS * 9 })
  await until(() => node.partition('t').log.logEndOffset === 3, 'it is written')
  await node.clock.advance(LAG_MS * 3)
  expect(node.partition('t').highWatermark).toBe(2)
  // The controller rejects the ISR change. The follower has been lagging for too long by now, so the high watermark
  // stops waiting for it and the produce succeeds.
  controller.respond({ errorCode: 107 })
  expect((await produced)[0]!.errorCode).toBe(0)
})

test('a follower that is fenced, shutting down or restarted since its fetch does not join the ISR', async () => {
  await using it = await led()
  const { controller, node, two } = it
  const tries = async (): Promise<number> => {
    await two.read('t', 2)
    await turn()
    return controller.requests.length
  }
  node.setBroker(2, { isFenced: true })
  expect(await tries()).toBe(0)
  node.setBroker(2, { isFenced: false, inControlledShutdown: true })
  expect(await tries()).toBe(0)
  node.setBroker(2, { inControlledShutdown: false, epoch: 21 })
  expect(await tries()).toBe(0)
  two.epoch = 21
  expect(await tries()).toBe(1)
})

test("a follower joins the ISR only after reaching the leader's epoch start offset", async () => {
  await using it = await led({ isr: [1, 3] })
  const { controller, node, two } = it
  node.alterTopic('t', () => ({ leaderEpoch: leaderEpoch(1) }))
  expect(node.partition('t')).toMatchObject({ highWatermark: 0, epochStartOffset: 2 })
  await two.read('t', 1)
  await turn()
  expect(controller.wanted).toEqual([])
  await two.read('t', 2)
  await turn()
  expect(controller.wanted).toEqual(['0 after 1: 1/9 2/20 3/-1'])
})

test('a lagging follower leaves the ISR, and writes stop waiting for it', async () => {
  await using it = await led({ isr: [1, 2, 3] })
  const { controller, node, three, two } = it
  await two.read('t', 2)
  await node.clock.advance(LAG_MS / 2)
  await two.read('t', 2)
  await three.read('t', 0)
  expect(controller.wanted).toEqual([])
  await node.clock.advance(LAG_MS)
  await turn()
  expect(controller.wanted).toEqual(['0 after 0: 1/9 2/20'])
  expect(node.partition('t').highWatermark).toBe(0)
  controller.respond()
  expect([isrOf(node), node.partition('t').highWatermark]).toEqual([[1, 2], 2])
  expect(node.replicas.inSyncCounts).toEqual({ shrinks: 1, expands: 0, failures: 0 })
})

test('time during which the leader was frozen does not count as follower lag', async () => {
  await using it = await led({ isr: [1, 2, 3] })
  const { controller, node } = it
  node.clock.advanceWithoutTimers(LAG_MS * 4)
  await node.clock.advance(LAG_MS / 2)
  await turn()
  await node.clock.advance(LAG_MS / 2)
  await turn()
  expect(controller.wanted).toEqual([])
  await node.clock.advance(LAG_MS)
  await turn()
  expect(controller.wanted).toEqual(['0 after 0: 1/9'])
})

test('a follower that keeps polling an idle partition stays in the ISR', async () => {
  await using it = await led({ isr: [1, 2] })
  const { controller, node, two } = it
  const { sessionId } = await two.fetch({ t: 2 }, { sessionEpoch: 0 })
  for (let epoch = 1; epoch <= 10; epoch++) {
    await two.fetch({}, { sessionId, sessionEpoch: epoch })
    await node.clock.advance(LAG_MS / 3)
  }
  expect(node.sessions.get(sessionId)!.dirty).toEqual([])
  using client = node.client()
  await produceAll(client, [['t', 0, batch(['c'])]], { acks: 1 })
  await node.clock.advance(LAG_MS / 2)
  await turn()
  expect(controller.wanted).toEqual([])
  // The test sends no more follower fetches, so the follower now falls out of sync.
  await node.clock.advance(LAG_MS)
  await turn()
  expect(controller.wanted).toEqual(['0 after 0: 1/9'])
})

test('one AlterPartition request is in flight at a time and carries all pending changes', async () => {
  const controller = new FakeController()
  await using node = await TestNode.start({ controller })
  await node.createTopics({
    t: { replicas: [1, 2] },
    u: { replicas: [1, 2] },
    v: { replicas: [1, 2] },
  })
  using two = new TestFollower(node, 2)
  await two.fetch({ t: 0, u: 0 })
  await turn()
  expect(controller.wanted.length).toBe(2)
  await two.fetch({ v: 0 })
  await turn()
  expect(controller.requests.length).toBe(1)
  controller.respond()
  await turn()
  expect(controller.requests.length).toBe(2)
  expect(controller.wanted.length).toBe(1)
})

test('a failed AlterPartition request is retried with the current broker epoch', async () => {
  await using it = await led()
  const { controller, node, two } = it
  await two.read('t', 2)
  await turn()
  for (const refusal of [undefined, 77, 31]) {
    controller.epoch++
    controller.reject(refusal)
    await node.clock.advance(100)
    expect(controller.wanted).toEqual([`0 after 0: 1/${controller.epoch} 2/20`])
  }
  controller.respond({ errorCode: -1 })
  await node.clock.advance(100)
  controller.respond()
  expect(isrOf(node)).toEqual([1, 2])
})

test('a metadata update resolves a proposal with an unknown outcome, and a late response is ignored', async () => {
  await using it = await led()
  const { controller, node, three, two } = it
  await two.read('t', 2)
  await turn()
  node.alterTopic('t', () => ({ isr: [nodeId(1), nodeId(2)] }))
  controller.respond({ errorCode: 95 })
  await three.read('t', 2)
  await turn()
  expect(controller.wanted).toEqual(['0 after 1: 1/9 2/20 3/30'])
  controller.respond({ errorCode: 95 })
  await three.read('t', 2)
  await turn()
  // The ISR change may have been committed, so the partition leader proposes no further change until the metadata
  // shows the result.
  expect(controller.wanted).toEqual([])
  node.alterTopic('t', () => ({ isr: [nodeId(1), nodeId(2)] }))
  await three.read('t', 2)
  await turn()
  expect(controller.wanted).toEqual(['0 after 2: 1/9 2/20 3/30'])
})

test('a retried proposal keeps the broker epoch with which the follower caught up', async () => {
  await using it = await led()
  const { controller, node, two } = it
  await two.read('t', 2)
  await turn()
  // The follower restarts with an empty disk while the controller is not responding.
  node.setBroker(2, { epoch: 21 })
  two.epoch = 21
  await two.read('t', 0)
  controller.reject(undefined)
  await node.clock.advance(100)
  expect(controller.wanted).toEqual(['0 after 0: 1/9 2/20'])
})

test('a follower that learns of a new topic before its leader stays in the ISR', async () => {
  await using it = await led({ isr: [1, 2] })
  const { controller, node, two } = it
  const id = uuid('EjRWeJCrze9-3LoJh2VDIQ')
  const early = two.fetch({ t: 2, [id]: 0 }, { sessionEpoch: 0, maxWaitMs: 500 })
  await until(() => node.partition('t').highWatermark === 2, 'the fetch has come')
  node.publish([{ ...node.image.topics.byName('t')!, name: 'u', id }])
  await node.replicas.whenSettled()
  await node.clock.advance(600)
  const { sessionId } = await early
  for (let sessionEpoch = 1; sessionEpoch <= 6; sessionEpoch++) {
    await two.fetch({}, { sessionId, sessionEpoch })
    await node.clock.advance(LAG_MS / 3)
  }
  await turn()
  expect(controller.wanted).toEqual([])
})
