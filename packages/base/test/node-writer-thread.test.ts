import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Worker } from 'node:worker_threads'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'

import { NodeDisk } from '../src/node.ts'

const WORKER_URL = new URL('./support/writer-worker.ts', import.meta.url)
const WAIT = { timeout: 30_000 }

afterEach(() => void vi.restoreAllMocks())

async function openLogDirectory(workerUrl = WORKER_URL, threadsMax = 1) {
  const root = fs.mkdtempSync(join(tmpdir(), 'samsa-writer-'))
  const failures: Error[] = []
  const disk = new NodeDisk(undefined, {
    workerUrl,
    threadsMax: () => threadsMax,
    onFailure: (error) => failures.push(error),
  })
  const lock = await disk.lockDirectory(root)
  let released: Promise<void> | undefined
  const release = (): Promise<void> => (released ??= lock.release())
  const file = await disk.open(`${root}/a`, 'create')
  onTestFinished(async () => {
    await disk.close(file)
    await release()
    fs.rmSync(root, { recursive: true })
  })
  const write = (pieces: readonly Uint8Array[], position: number, to = file): Promise<number> =>
    new Promise((resolve, reject) => {
      disk.writev(
        to,
        pieces,
        position,
        (error, bytes) => (error ? reject(error) : resolve(bytes)),
        true,
      )
    })
  const spies = [vi.spyOn(fs, 'write'), vi.spyOn(fs, 'writev')]
  const countPoolWrites = (): number => spies[0]!.mock.calls.length + spies[1]!.mock.calls.length
  const startThread = (): Promise<void> =>
    vi.waitFor(async () => {
      vi.clearAllMocks()
      await write([Buffer.from('-')], 0)
      expect(countPoolWrites()).toBe(0)
    }, WAIT)
  const read = (): Buffer => fs.readFileSync(`${root}/a`)
  return { root, disk, failures, write, read, release, countPoolWrites, startThread }
}

test.each([
  ['fit in the shared buffer', { lanes: 5, count: 300, sizeMax: 300_000, usesPool: false }],
  ['overflow the shared buffer', { lanes: 40, count: 120, sizeMax: 1_100_000, usesPool: true }],
  ['outnumber the slots', { lanes: 1500, count: 5000, sizeMax: 50, usesPool: true }],
])('bulk writes that %s all reach the file', async (_, { lanes, count, sizeMax, usesPool }) => {
  const { write, read, countPoolWrites, startThread } = await openLogDirectory()
  await startThread()
  const expected: Buffer[] = []
  let end = 0
  const runLane = async (): Promise<void> => {
    while (expected.length < count) {
      const index = expected.length
      const bytes = Buffer.alloc(2 + ((index * 104_729) % sizeMax), `${index},`)
      expected.push(bytes)
      end += bytes.length
      const pieces = [bytes.subarray(0, 1), bytes.subarray(1)]
      expect(await write(pieces, end - bytes.length)).toBe(bytes.length)
    }
  }
  await Promise.all(Array.from({ length: lanes }, runLane))
  expect(read().equals(Buffer.concat(expected))).toBe(true)
  expect(countPoolWrites() > 0).toBe(usesPool)
})

test('bulk writes from many blocks of shared memory, mixed with other memory, reach the file', async () => {
  const { write, read, countPoolWrites, startThread } = await openLogDirectory()
  await startThread()
  const pieces = Array.from({ length: 48 }, (_, index) => {
    const memory = index % 5 === 1 ? new ArrayBuffer(6000) : new SharedArrayBuffer(6000)
    return Buffer.from(memory as ArrayBuffer, index, 5000).fill(`${index},`)
  })
  const twice = [...pieces, ...pieces]
  await Promise.all(
    pieces.map((_, index) => write(twice.slice(2 * index, 2 * index + 2), index * 10_000)),
  )
  expect(read().equals(Buffer.concat(twice))).toBe(true)
  expect(countPoolWrites()).toBe(0)
})

test('further writer threads start only when the first is behind, up to the limit, and end with the directory', async () => {
  const { write, read, release, startThread } = await openLogDirectory(WORKER_URL, 3)
  const exits: Promise<unknown>[] = []
  const onWorker = (worker: Worker): void =>
    void exits.push(new Promise((resolve) => worker.once('exit', resolve)))
  process.on('worker', onWorker)
  onTestFinished(() => void process.off('worker', onWorker))
  await startThread()
  for (let count = 0; count < 20; count++) await write([Buffer.alloc(500_000)], 0)
  expect(exits).toHaveLength(1)

  const wrongRounds: number[] = []
  let round = 0
  const writeBurst = async (): Promise<void> => {
    const pieces = Array.from({ length: 12 }, (_, index) =>
      Buffer.alloc(500_000, `${round},${index};`),
    )
    round++
    await Promise.all(pieces.map((piece, index) => write([piece], index * piece.length)))
    if (!read().equals(Buffer.concat(pieces))) wrongRounds.push(round)
  }
  await vi.waitFor(async () => {
    await writeBurst()
    expect(exits).toHaveLength(3)
  }, WAIT)
  for (let count = 0; count < 10; count++) await writeBurst()
  await release()
  expect([await Promise.all(exits), wrongRounds]).toEqual([[0, 0, 0], []])
})

test('a bulk write is in the file when it completes, also at a position beyond 4 GiB', async () => {
  const { root, write, startThread } = await openLogDirectory()
  await startThread()
  for (let position = 2 ** 32; position < 2 ** 32 + 200; position++) {
    await write([Buffer.from('x')], position)
    expect(fs.statSync(`${root}/a`).size).toBe(position + 1)
  }
})

test('a full device fails only its own bulk write, with DISK_FULL', async () => {
  const { root, disk, write, countPoolWrites, startThread } = await openLogDirectory()
  await startThread()
  fs.symlinkSync('/dev/full', `${root}/full`)
  const full = await disk.open(`${root}/full`, 'write')
  const pieces = [Buffer.from('abc')]
  expect(await Promise.allSettled([write(pieces, 0, full), write(pieces, 0)])).toMatchObject([
    { reason: { code: 'DISK_FULL', path: `${root}/full` } },
    { value: 3 },
  ])
  expect(countPoolWrites()).toBe(0)
  await disk.close(full)
})

test('if the writer thread fails in the middle of a write, the thread pool repeats its writes', async () => {
  const { failures, write, read, startThread } = await openLogDirectory()
  await startThread()
  const writes = [
    write([Buffer.from('1 ')], 0),
    write([Buffer.from('make the thread fail')], 2),
    write([Buffer.from(' 3')], 22),
  ]
  expect(await Promise.all(writes)).toEqual([2, 20, 2])
  await write([Buffer.from(' 4')], 24)
  expect(read().toString()).toBe('1 make the thread fail 3 4')
  expect(failures).toMatchObject([{ message: 'planned failure' }])
})

test('a writer thread that cannot start is reported, and bulk writes still succeed', async () => {
  const { failures, write, read } = await openLogDirectory(new URL('missing.cjs', import.meta.url))
  await write([Buffer.from('a')], 0)
  await vi.waitFor(() => expect(failures).toHaveLength(1), WAIT)
  await write([Buffer.from('b')], 1)
  expect(read().toString()).toBe('ab')
})

test('releasing a log directory ends its writer thread after the pending writes', async () => {
  const { failures, write, read, release, countPoolWrites, startThread } = await openLogDirectory()
  const exited = new Promise((resolve) =>
    process.once('worker', (worker: Worker) => worker.once('exit', resolve)),
  )
  await startThread()
  await Promise.all([write([Buffer.from('last')], 0), release(), exited])
  expect([read().toString(), countPoolWrites(), failures]).toEqual(['last', 0, []])
})
