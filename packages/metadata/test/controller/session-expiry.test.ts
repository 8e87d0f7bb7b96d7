import { turn } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { SESSION_MS, TimedController } from '../support/timed-controller.ts'

/** Interval at which the controller checks for expired broker sessions. */
const LOOK_MS = SESSION_MS / 8

test('a broker without heartbeats is fenced when its session expires, and unfenced when it returns', async () => {
  const scene = new TimedController(2)
  for (let passedMs = 0; passedMs < SESSION_MS; passedMs += 1000) {
    await scene.clock.advance(1000)
    expect(scene.fenced).toEqual([])
    scene.beat(2)
  }
  await scene.clock.advance(1)
  await turn()
  expect(scene.fenced).toEqual([1])
  scene.beat(1)
  expect(scene.fenced).toEqual([])
})

test('brokers are fenced one at a time, oldest heartbeat first', async () => {
  const scene = new TimedController(3)
  for (const id of [3, 1, 2]) {
    await scene.clock.advance(10)
    scene.beat(id)
  }
  const seen: number[] = []
  await scene.clock.advance(SESSION_MS + LOOK_MS)
  for (let count = 0; count < 10; count++) {
    if (scene.fenced.length !== seen.at(-1)) seen.push(scene.fenced.length)
    await turn()
  }
  expect([scene.silent, seen.slice(-3)]).toEqual([
    [3, 1, 2],
    [1, 2, 3],
  ])
})

test('a new controller gives every broker a full session, and a resigned one expires none', async () => {
  const scene = new TimedController(1)
  await scene.clock.advance(SESSION_MS - 1000)
  scene.elect(2)
  expect(scene.clock.timerCount).toBe(0)
  scene.elect(1)
  await scene.clock.advance(SESSION_MS)
  await turn()
  expect(scene.fenced).toEqual([])
  await scene.clock.advance(LOOK_MS)
  await turn()
  expect(scene.fenced).toEqual([1])
})

test('a stalled controller does not count the stall against broker sessions', async () => {
  const scene = new TimedController(1)
  await scene.clock.advance(2000)
  scene.clock.advanceWithoutTimers(60_000)
  await scene.clock.advance(SESSION_MS - 2000 - 2 * LOOK_MS)
  expect(scene.fenced).toEqual([])
  await scene.clock.advance(3 * LOOK_MS)
  await turn()
  expect(scene.fenced).toEqual([1])
})

test('a heartbeat waiting in the socket buffer prevents fencing', async () => {
  const scene = new TimedController(1)
  const firstLookMs = SESSION_MS + 1
  scene.clock.setTimer(firstLookMs, () => setImmediate(() => scene.beat(1)))
  await scene.clock.advance(firstLookMs)
  await turn()
  await turn()
  expect([scene.silent, scene.fenced]).toEqual([[], []])
  await scene.clock.advance(firstLookMs)
  await turn()
  expect(scene.silent).toEqual([1])
})
