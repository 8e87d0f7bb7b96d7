import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { threadId } from 'node:worker_threads'

import { build } from 'esbuild'
import { afterEach, expect, test, vi } from 'vitest'

import type { ComputeError } from '../src/index.ts'
import { NodeCompute, type NodeComputeOptions } from '../src/node.ts'
import {
  countTask,
  echoTask,
  exitTask,
  locateTask,
  threadTask,
  uncloneableTask,
} from './support/compute-tasks.ts'

const workerUrl = new URL('./support/compute-worker.ts', import.meta.url)
const made: NodeCompute[] = []

function computeOf(options: NodeComputeOptions): NodeCompute {
  const compute = new NodeCompute(options)
  made.push(compute)
  return compute
}

afterEach(async () => {
  for (const compute of made.splice(0)) await compute.close()
})

const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'none',
    (error: ComputeError) => error.code,
  )

test('a task whose thread dies is rejected, and the next task gets a new thread', async () => {
  const compute = computeOf({ workerUrl })
  expect(await codeOf(compute.run(exitTask, 3))).toBe('COMPUTE_WORKER_DIED')
  await expect(compute.run(uncloneableTask, null)).rejects.toThrow('could not be cloned')
})

test('work is offloaded while the event loop is busy and a thread is ready', async () => {
  const compute = computeOf({ workerUrl, hasFreeCores: true })
  expect(compute.shouldOffload()).toBe(false)
  const endMs = performance.now() + 20_000
  while (!compute.shouldOffload() && performance.now() < endMs) await setImmediate()
  expect(compute.shouldOffload()).toBe(true)
  expect(compute.threadsCount).toBe(1)
  await vi.waitUntil(() => !compute.shouldOffload(), { timeout: 20_000, interval: 20 })
})

test('a dying thread fails only its running task', async () => {
  const deaths: Error[] = []
  const compute = computeOf({ workerUrl, onThreadDeath: (error) => deaths.push(error) })
  const ones = (length: number) =>
    compute.run(countTask, { bytes: new Uint8Array(length).fill(1), skip: 0 })
  const before = ones(10)
  const dead = codeOf(compute.run(exitTask, 3))
  const after = [ones(20), ones(30)]
  expect(await dead).toBe('COMPUTE_WORKER_DIED')
  expect((await before).ones).toBe(10)
  expect((await Promise.all(after)).map((answer) => answer.ones)).toEqual([20, 30])
  expect(deaths).toHaveLength(1)
})

test('if threads fail to start, tasks run inline and thread creation soon stops', async () => {
  const deaths: Error[] = []
  const compute = computeOf({
    workerUrl: new URL('./missing.ts', import.meta.url),
    onThreadDeath: (error) => deaths.push(error),
  })
  for (let count = 0; count < 5; count++) {
    expect(await compute.run(threadTask, null)).toBe(threadId)
  }
  expect(deaths).toHaveLength(3)
  expect(deaths[0]?.message).toContain('missing.ts')
})

test('an output that cannot be cloned fails only its own task', async () => {
  const compute = computeOf({ workerUrl })
  const outcomes = await Promise.allSettled([
    compute.run(uncloneableTask, null),
    compute.run(threadTask, null),
  ])
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
})

test('a task runs inline if the worker does not know it or there is no worker', async () => {
  expect(await computeOf({ workerUrl }).run(threadTask, null)).toBe(threadId)
  expect(await computeOf({}).run(threadTask, null)).toBe(threadId)
  expect(await computeOf({ workerUrl, workers: 0 }).run(threadTask, null)).toBe(threadId)
})

test('inputs of any size reach the thread unchanged, batched or alone', async () => {
  const compute = computeOf({ workerUrl })
  const count = (length: number) =>
    compute.run(countTask, { bytes: new Uint8Array(length + 9).fill(1).subarray(9), skip: 1 })
  const lengths = [0, 1, 200_000, 200_000, 3_000_000, 7]
  const expected = lengths.map((length) => Math.max(0, length - 1))
  // Do not check the thread ID here, because small tasks may run on the main thread while the worker is starting.
  expect((await Promise.all(lengths.map(count))).map(({ ones }) => ones)).toEqual(expected)
  for (const [index, length] of lengths.entries()) {
    const answer = await count(length)
    expect(answer.ones).toBe(expected[index])
    expect(answer.threadId).not.toBe(threadId)
  }
})

test('a thread reads input in shared memory in place, and gets a copy of other input', async () => {
  const compute = computeOf({ workerUrl })
  const shared = new Uint8Array(new SharedArrayBuffer(100), 50, 2).fill(1)
  const unshared = new Uint8Array(new ArrayBuffer(100), 70, 2).fill(2)
  const alone = await compute.run(locateTask, [shared])
  expect(alone.threadId).not.toBe(threadId)
  expect(alone.arrays).toEqual(['1,1 at 50'])
  expect((await compute.run(locateTask, [shared, unshared])).arrays).toEqual([
    '1,1 at 50',
    '2,2 at 0',
  ])
})

test('a task whose output references its input is rejected, because that memory is reused', async () => {
  const compute = computeOf({ workerUrl })
  await expect(compute.run(echoTask, Uint8Array.of(1))).rejects.toThrow('must not share memory')
})

test('threads start on the first task, share the work, and stop when idle', async () => {
  const compute = computeOf({ workerUrl, workers: 2, idleMsMax: 200 })
  expect(compute.threadsCount).toBe(0)
  const bytes = new Uint8Array(200_000).fill(1)
  const work = () => Promise.all([1, 2, 3, 4].map(() => compute.run(countTask, { bytes, skip: 0 })))
  const used = new Set((await work()).map((answer) => answer.threadId))
  expect(used.size).toBe(2)
  await vi.waitUntil(() => compute.threadsCount === 0, 60_000)
  expect((await work()).map(({ ones }) => ones)).toEqual([200_000, 200_000, 200_000, 200_000])
  expect(compute.threadsCount).toBe(2)
})

test('while threads are busy, small queued tasks may run inline, but large ones never do', async () => {
  const compute = computeOf({ workerUrl })
  const where = async (length: number, count: number): Promise<Set<number>> => {
    const bytes = new Uint8Array(length).fill(1)
    const inputs = Array.from({ length: count }, () => ({ bytes, skip: 0 }))
    const answers = await Promise.all(inputs.map((input) => compute.run(countTask, input)))
    expect(answers.every(({ ones }) => ones === length)).toBe(true)
    return new Set(answers.map((answer) => answer.threadId))
  }
  expect((await where(50_000, 200)).has(threadId)).toBe(true)
  expect((await where(100_000, 200)).has(threadId)).toBe(false)
})

test('a full queue rejects tasks, and close rejects queued and later tasks', async () => {
  const compute = computeOf({ workerUrl, queuedTasksMax: 2 })
  const running = [1, 2].map(() => codeOf(compute.run(threadTask, null)))
  expect(await codeOf(compute.run(threadTask, null))).toBe('COMPUTE_QUEUE_FULL')
  await compute.close()
  expect(await Promise.all(running)).toEqual(Array.from(running, () => 'COMPUTE_CLOSED'))
  expect(await codeOf(compute.run(threadTask, null))).toBe('COMPUTE_CLOSED')
})

test('a single-file bundle can be its own worker entry', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'samsa-bundle-'))
  try {
    const outfile = join(directory, 'program.mjs')
    const entry = fileURLToPath(new URL('./support/compute-bundle.ts', import.meta.url))
    await build({
      entryPoints: [entry],
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node24',
    })
    const { stdout } = await promisify(execFile)(process.execPath, [outfile])
    const answer = JSON.parse(stdout) as { threadId: number; text: string }
    expect(answer.text).toBe('DONE')
    expect(answer.threadId).toBeGreaterThan(0)
  } finally {
    await rm(directory, { recursive: true })
  }
})
