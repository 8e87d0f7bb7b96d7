import { nodeId } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { RaftOutcome, RaftService } from '@samsa/raft'
import type { RaftRequest } from '@samsa/raft/core'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { listenAsOldReplica } from './support/old-replica.ts'
import {
  asked,
  fetch,
  fetched,
  REQUEST_TIMEOUT_MS,
  Scene,
  type SceneOptions,
  vote,
  voted,
} from './support/scene.ts'

/** A fake Raft replica that responds to Vote requests and ignores all others. */
const voting: RaftService = {
  handle(request, answer) {
    if (request.api === 'Vote') answer(voted)
  },
}

/**
 * Sets up two simulated Raft replicas: one serves requests with the given service, and the other is already
 * connected to it.
 */
async function connected(raft: RaftService, options?: SceneOptions): Promise<Scene> {
  const scene = new Scene(options)
  await scene.listen(raft)
  expect(await scene.ask(vote)).toMatchObject({ response: voted })
  return scene
}

test("a replica's response arrives intact, however the bytes are split", async () => {
  await fc.assert(
    fc.asyncProperty(fc.nat(), async (seed) => {
      const received: RaftRequest[] = []
      const scene = new Scene({ seed, settings: { tinyDeliveryChance: 0.5 } })
      await scene.listen({
        handle(request, answer) {
          received.push(request)
          answer(request.api === 'Vote' ? voted : { ...fetched, records: Buffer.from('batches') })
        },
      })
      expect(await scene.ask(vote)).toMatchObject({ response: voted })
      const { response } = await scene.ask(fetch)
      expect(response).toMatchObject({ api: 'Fetch', highWatermark: 100, leaderId: 2 })
      expect(response?.api === 'Fetch' && Buffer.from(response.records).toString()).toBe('batches')
      expect(received).toEqual([vote, fetch])
    }),
    { numRuns: 30 },
  )
})

test('a long-polling fetch does not block a vote', async () => {
  const scene = await connected(voting)
  const outcomes: RaftOutcome[] = []
  const { ms, response } = await scene.simulation.complete(async () => {
    scene.transport.send(asked, fetch, (outcome) => outcomes.push(outcome))
    const startMs = scene.simulation.nowMs
    const outcome = await scene.send(vote)
    return { ...outcome, ms: scene.simulation.nowMs - startMs }
  })
  expect(response).toEqual(voted)
  expect(ms).toBeLessThan(20)
  expect(outcomes).toEqual([])
})

describe('a replica that', () => {
  test('is not running fails as refused, and the next request reconnects', async () => {
    const scene = new Scene()
    expect(await scene.ask(vote)).toMatchObject({ failure: 'refused' })
    await scene.listen(voting)
    expect(await scene.ask(vote)).toMatchObject({ response: voted })
  })

  test('is stopped during a request fails as unreachable, then as refused', async () => {
    const scene = await connected(voting)
    const waiting = scene.ask(fetch)
    scene.simulation.schedule(100_000, 1, undefined, () => scene.asked.kill())
    expect(await waiting).toMatchObject({ failure: 'unreachable' })
    expect(await scene.ask(fetch)).toMatchObject({ failure: 'refused' })
  })

  test.each([
    ['cannot be reached', 'asker', 'asked'],
    ['cannot answer', 'asked', 'asker'],
  ])('%s is unreachable after the request timeout', async (_, from, to) => {
    for (const isConnected of [false, true]) {
      const scene = isConnected ? await connected(voting) : new Scene()
      if (!isConnected) await scene.listen(voting)
      scene.simulation.network.cut(from, to)
      const { failure, ms } = await scene.ask(vote)
      expect(failure).toBe('unreachable')
      expect(ms).toBeGreaterThanOrEqual(REQUEST_TIMEOUT_MS)
      expect(ms).toBeLessThan(REQUEST_TIMEOUT_MS + 10)
      scene.simulation.network.heal()
      expect(await scene.ask(vote)).toMatchObject({ response: voted })
    }
  })

  test('lost power is detected by the timeout, and reconnected', async () => {
    const scene = await connected(voting)
    scene.asked.kill('dropUnsynced')
    expect(await scene.ask(vote)).toMatchObject({ failure: 'unreachable' })
    scene.asked.restart()
    expect(await scene.ask(vote)).toMatchObject({ failure: 'refused' })
    await scene.listen(voting)
    expect(await scene.ask(vote)).toMatchObject({ response: voted })
  })

  test('is disconnected after receiving a request is unreachable, with an unknown outcome', async () => {
    let handled = 0
    const scene = await connected({
      handle(_, answer) {
        if (++handled === 2) scene.simulation.network.reset('asker', 'asked')
        answer(voted)
      },
    })
    expect(await scene.ask(vote)).toMatchObject({ failure: 'unreachable' })
    expect(handled).toBe(2)
    expect(await scene.ask(vote)).toMatchObject({ response: voted })
  })

  test('does not support pre-votes fails them as unsupported, but still gets votes', async () => {
    const scene = new Scene()
    const { net } = scene.asked.doors
    await scene.simulation.complete(() => listenAsOldReplica(net, 9093, { 18: [0, 4], 52: [0, 1] }))
    expect(await scene.ask(vote)).toMatchObject({ failure: 'unsupported' })
    expect(await scene.ask(fetch)).toMatchObject({ failure: 'unsupported' })
    const real = { ...vote, isPreVote: false }
    expect(await scene.ask(real)).toMatchObject({ failure: 'unreachable' })
  })

  test('failed ApiVersions once is sent ApiVersions again', async () => {
    const scene = new Scene()
    const { net } = scene.asked.doors
    let errorCode: number = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    const ranges = { 18: [0, 4], 52: [0, 1] } as const
    await scene.simulation.complete(() => listenAsOldReplica(net, 9093, ranges, () => errorCode))
    expect(await scene.ask(vote)).toMatchObject({ failure: 'unreachable' })
    errorCode = ErrorCode.NONE
    expect(await scene.ask(vote)).toMatchObject({ failure: 'unsupported' })
  })
})

test('a response that arrives while this process is frozen is not lost', async () => {
  const scene = await connected(voting)
  const outcome = await scene.simulation.complete(() => {
    const answered = scene.send(vote)
    scene.asker.freeze(3 * REQUEST_TIMEOUT_MS)
    return answered
  })
  expect(outcome).toEqual({ response: voted })
})

test('closing fails the in-flight requests and leaks no sockets', async () => {
  const scene = await connected(voting)
  const outcomes = await scene.simulation.complete(() => {
    const waiting = [scene.send(fetch), scene.send(vote, { ...asked, port: 1 }), scene.send(vote)]
    scene.transport.close()
    return Promise.all([...waiting, scene.send(vote)])
  })
  expect(outcomes).toEqual(Array.from({ length: 4 }, () => ({ failure: 'unreachable' })))
  await scene.simulation.run()
  expect(scene.simulation.network.openSockets).toBe(0)
})

test('an idle transport runs no timer', async () => {
  const scene = await connected(voting, { keepsTrace: true })
  const { simulation } = scene
  await simulation.run({ untilMs: 2 * REQUEST_TIMEOUT_MS })
  const { length } = simulation.trace.entries
  await simulation.run({ untilMs: 300_000 })
  const later = simulation.trace.entries.slice(length)
  expect(later.filter(({ host }) => host === 'asker')).toEqual([])
})

test('the number of connections is bounded, however many replicas are unresponsive', async () => {
  const { simulation, ...scene } = new Scene()
  simulation.network.isolate('asked')
  const outcomes: RaftOutcome[] = []
  await simulation.complete(async () => {
    for (let port = 10_000; port < 10_100; port++) {
      const to = { ...asked, id: nodeId(port), port }
      scene.transport.send(to, vote, (outcome) => outcomes.push(outcome))
    }
  })
  await simulation.run({ untilMs: 100 })
  expect(simulation.network.openSockets).toBe(32)
  expect(outcomes.length).toBe(68)
  await simulation.run({ untilMs: 2 * REQUEST_TIMEOUT_MS })
  expect(simulation.network.openSockets).toBe(0)
  expect(outcomes).toEqual(Array.from({ length: 100 }, () => ({ failure: 'unreachable' })))
})
