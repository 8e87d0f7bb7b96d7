import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { InlineIoBudget, offset, viewOf } from '@samsa/base'
import { expect, test } from 'vitest'
import { TAIL_BLOCK_BYTES } from '../src/cache/tail-block.ts'
import { TailCache } from '../src/cache/tail-cache.ts'
import { TailChunks } from '../src/cache/tail-chunks.ts'
import { FileTable, LogFile } from '../src/files/file-table.ts'
import { type Job, JobRunner } from '../src/job/job-runner.ts'
import { CheckpointWriter } from '../src/manager/checkpoint-writer.ts'
import type { Append } from '../src/append.ts'
import { AppendQueue, createAppend } from '../src/append/append-queue.ts'
import { piecesAfter } from '../src/append/group-write.ts'
import { ReadHints } from '../src/core/read-hints.ts'
import type { Segment } from '../src/segment/segment.ts'
import { SettableClock } from './support/clock.ts'
import { LogFixture } from './support/log-fixture.ts'
import { entryOf } from './support/plan-state.ts'

test('a block that a reader holds is not recycled, and nothing is cached when all are held', () => {
  const cache = new TailCache(2 * TAIL_BLOCK_BYTES)
  const chunks = new TailChunks()
  const half = new Uint8Array(TAIL_BLOCK_BYTES / 2).fill(7)
  for (let at = 0; at < 4; at += 1) cache.add(chunks, half, at, at + 1)
  const held = chunks.blockAt(chunks.indexOf(0))!
  held.holds += 1
  for (let at = 4; at < 8; at += 1) cache.add(chunks, new Uint8Array(half.length), at, at + 1)
  expect([held.generation, held.bytes[0]]).toEqual([0, 7])
  expect(cache.heldBlocks).toBe(1)

  const other = chunks.blockAt(chunks.indexOf(7))!
  other.holds += 1
  cache.add(chunks, new Uint8Array(half.length), 8, 9)
  expect(chunks.length).toBe(0)
  other.release()
  cache.add(chunks, half, 9, 10)
  expect(chunks.indexOf(9)).toBeGreaterThanOrEqual(0)
})

test('batches that were recycled, skipped or never cached are not found', () => {
  const cache = new TailCache(TAIL_BLOCK_BYTES)
  const [one, other] = [new TailChunks(), new TailChunks()]
  const most = new Uint8Array(TAIL_BLOCK_BYTES - 10)
  cache.add(one, most, 0, 5)
  cache.add(other, most, 0, 5)
  expect([one.indexOf(0), other.indexOf(0)]).toEqual([-1, 0])
  cache.add(other, new Uint8Array(5), 9, 10)
  expect([other.indexOf(0), other.indexOf(7), other.indexOf(9)]).toEqual([-1, -1, 0])
  cache.add(other, new Uint8Array(TAIL_BLOCK_BYTES + 1), 10, 11)
  expect(other.length).toBe(0)
})

test('the list of cached batches stays short and exact while a reader holds its oldest block', () => {
  const cache = new TailCache(3 * TAIL_BLOCK_BYTES)
  const chunks = new TailChunks()
  const batch = new Uint8Array(TAIL_BLOCK_BYTES / 16)
  cache.add(chunks, batch, 0, 2)
  chunks.blockAt(0)!.holds += 1
  for (let at = 2; at < 640; at += 2) cache.add(chunks, batch, at, at + 2)
  expect(chunks.length).toBeLessThan(100)
  for (let at = 576; at < 640; at += 1)
    expect(chunks.baseOffsetAt(chunks.indexOf(at))).toBe(at - (at % 2))
  expect([chunks.indexOf(575), chunks.indexOf(640)]).toEqual([-1, -1])
})

test('idle cache blocks are freed unless a reader holds them', () => {
  let pass = (): void => {}
  const cache = new TailCache(4 * TAIL_BLOCK_BYTES, (callback) => (pass = callback))
  const [old, held, fresh] = [new TailChunks(), new TailChunks(), new TailChunks()]
  const block = new Uint8Array(TAIL_BLOCK_BYTES).fill(7)
  cache.add(old, block, 0, 1)
  cache.add(held, block, 0, 1)
  const holding = held.blockAt(0)!
  holding.holds += 1
  pass()
  cache.add(fresh, block, 0, 1)
  pass()
  expect(cache.bytes).toBe(2 * TAIL_BLOCK_BYTES)
  expect([old.indexOf(0), held.indexOf(0), fresh.indexOf(0)]).toEqual([-1, 0, 0])
  expect(holding.bytes[0]).toBe(7)
  holding.release()
  pass()
  expect(cache.bytes).toBe(0)
})

test('the number of open files stays near its limit, and recently used files are kept', async () => {
  await using fixture = new LogFixture()
  const table = new FileTable(fixture.disk, fixture.logger, 100)
  const files: LogFile[] = []
  for (let index = 0; index < 600; index += 1) {
    const path = join(fixture.directory, String(index))
    writeFileSync(path, '')
    files.push(new LogFile(path))
    await table.open(files[index]!, 'read')
  }
  expect(table.openCount).toBeLessThanOrEqual(100 + 64)
  expect(files.slice(-60).every((file) => file.descriptor >= 0)).toBe(true)
  expect(files[0]!.descriptor).toBe(-1)
  await Promise.all([table.open(files[0]!, 'read'), table.open(files[0]!, 'read')])
  expect(files[0]!.descriptor).toBeGreaterThanOrEqual(0)
  for (const file of files) await table.close(file)
  expect(table.openCount).toBe(0)
})

test('slow operations use the thread pool, and one per second is tried inline again', () => {
  const clock = new SettableClock()
  const pace = new InlineIoBudget(clock, 100, 1_000_000)
  const operate = (tookMs: number): boolean => {
    if (!pace.begin()) return false
    clock.skip(tookMs)
    pace.end()
    return true
  }
  expect([operate(101), operate(0), operate(0)]).toEqual([true, true, true])
  for (let times = 0; times < 4; times += 1) operate(101)
  expect(operate(0)).toBe(false)
  clock.skip(1001)
  expect([operate(101), operate(0)]).toEqual([true, false])
  clock.skip(1001)
  for (let times = 0; times < 20; times += 1) expect(operate(0)).toBe(true)
  expect([operate(101), operate(0)]).toEqual([true, true])
})

test('many inline operations in one event loop turn do not block it for long', async () => {
  const clock = new SettableClock()
  const pace = new InlineIoBudget(clock, 100, 5)
  let done = 0
  while (pace.begin() && done < 100) {
    clock.skip(1)
    pace.end()
    done += 1
  }
  expect(done).toBeGreaterThan(3)
  expect(done).toBeLessThan(9)
  await new Promise<void>((resolve) => clock.afterIo(resolve))
  expect(pace.begin()).toBe(true)
})

function* counting(steps: number, seen: string[], name: string): Job<string> {
  for (let step = 0; step < steps; step += 1) {
    seen.push(name)
    yield
  }
  return name
}

test('jobs run round-robin, yield to other work, and report their result or error', async () => {
  const runner = new JobRunner(new SettableClock())
  const seen: string[] = []
  const both = [runner.run(counting(3, seen, 'a')), runner.run(counting(3, seen, 'b'))]
  expect(seen).toEqual([])
  expect(await Promise.all(both)).toEqual(['a', 'b'])
  expect(seen).toEqual(['a', 'b', 'a', 'b', 'a', 'b'])
  function* failing(): Job<void> {
    yield
    throw new Error('the disk broke')
  }
  await expect(runner.run(failing())).rejects.toThrow('the disk broke')
})

test('a long job yields to the event loop between its steps', async () => {
  const runner = new JobRunner(new SettableClock())
  let turns = 0
  const count = (): void => {
    turns += 1
    next = setImmediate(count)
  }
  let next = setImmediate(count)
  await runner.run(counting(500, [], 'long'))
  clearImmediate(next)
  expect(turns).toBeGreaterThan(3)
})

test('the append queue returns entries in order and releases their bytes', () => {
  const queue = new AppendQueue()
  const pushed: Append[] = []
  const taken: Append[] = []
  for (let round = 0; round < 4000; round += 1) {
    for (let more = round % 5; more >= 0; more -= 1) {
      pushed.push(createAppend(entryOf(new Uint8Array(1)), () => {}))
      queue.push(pushed.at(-1)!)
    }
    taken.push(...queue.take(1 + (round % 2)))
    expect(queue.sizeBytes).toBe(pushed.length - taken.length)
  }
  taken.push(...queue.take(queue.length))
  expect(pushed.filter((append, index) => taken[index] !== append)).toEqual([])
  expect([queue.sizeBytes, queue.appends]).toEqual([0, []])
})

test('the rest of a short write starts at the first unwritten byte', () => {
  const pieces = [Buffer.from('abc'), Buffer.from('de'), Buffer.from('fghi')]
  for (let bytes = 0; bytes < 9; bytes += 1) {
    expect(Buffer.concat(piecesAfter(pieces, bytes).map(viewOf)).toString()).toBe(
      'abcdefghi'.slice(bytes),
    )
  }
})

test('read hints track eight readers, and a ninth evicts the oldest', () => {
  const hints = new ReadHints()
  const segment = {} as Segment
  for (let reader = 0; reader < 8; reader += 1) hints.note(-1, reader * 100, segment, reader)
  hints.note(300, 301, segment, 33)
  expect([hints.find(300), hints.find(301)?.position]).toEqual([undefined, 33])
  hints.note(-1, 999, segment, 9)
  expect([hints.find(0), hints.find(100)?.position, hints.find(999)?.position]).toEqual([
    undefined,
    1,
    9,
  ])
})

test('queued checkpoint writes are merged, and unchanged content is not rewritten', async () => {
  await using fixture = new LogFixture()
  let at = 1
  const collect = () => [{ topic: 't', partition: 0, offset: offset(at) }]
  const writer = new CheckpointWriter(fixture.disk, fixture.directory, 'f', collect)
  const first = writer.write()
  const second = writer.write()
  expect(second).toBe(first)
  await first
  fixture.disk.reset()
  await writer.write()
  expect(fixture.disk.syncs.length).toBe(0)
  at = 2
  await writer.write()
  expect(fixture.disk.syncs.length).toBe(1)
})
