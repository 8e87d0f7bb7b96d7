import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createMetrics, offset } from '@samsa/base'
import type { LogRead } from '@samsa/log'
import { buildBatch } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { checkpointText } from '../support/checkpoint-text.ts'
import type { Log } from '../../src/partition/log.ts'
import { compactedConfig, contentOf, logOf, openCompacted, write } from '../support/compacted.ts'
import { Directories } from '../support/directories.ts'
import { formatted } from '../support/formatted.ts'
import { append, readAll } from '../support/log-calls.ts'
import { tools, type LogFixture } from '../support/log-fixture.ts'
import { appendAsCoordinator, markerOf } from '../support/transactions.ts'

const abc = ['a', 'b', 'c']

/** Returns the content of the cleaner checkpoint file. */
function checkpointOf(fixture: LogFixture): string {
  return checkpointText(join(fixture.directory, 'cleaner-offset-checkpoint'))
}

test('only closed segments below the last stable offset are cleaned', async () => {
  await using fixture = await formatted()
  let highWatermark = 5
  const manager = await openCompacted(fixture, { highWatermark: () => highWatermark })
  const log = await logOf(manager)
  for (let round = 0; round < 3; round += 1) {
    await write(log, abc)
    await log.roll()
  }
  await write(log, ['a'])
  await manager.runCleaner()
  // The second segment is not cleaned yet, because it ends at offset 6, above the high watermark.
  expect(await contentOf(log)).toHaveLength(4)
  expect(checkpointOf(fixture)).toBe('0\n1\nt 0 3\n')
  highWatermark = 9
  await manager.runCleaner()
  expect(await contentOf(log)).toEqual([['6 a', '7 b', '8 c'], ['9 a']])
  expect(checkpointOf(fixture)).toBe('0\n1\nt 0 9\n')
})

test('a log is cleaned once it is dirty enough, dirtiest first', async () => {
  await using fixture = await formatted()
  const config = { minCleanableDirtyRatio: 0.5 }
  const manager = await openCompacted(fixture)
  const half = await logOf(manager, config)
  const full = await logOf(manager, config, 1)
  for (const log of [half, full]) {
    for (let round = 0; round < 4; round += 1) await write(log, [`${log.name}${round}`])
    await log.roll()
  }
  await manager.runCleaner()
  fixture.logger.lines.length = 0
  await write(half, ['x'])
  await half.roll()
  for (let round = 0; round < 7; round += 1) await write(full, ['y'])
  await full.roll()
  await manager.runCleaner()
  expect(fixture.logger.lines.filter((line) => line.endsWith('log cleaned'))).toHaveLength(1)
  expect([half.core.firstDirtyOffset, full.core.firstDirtyOffset]).toEqual([4, 11])
})

test('records stay for min.compaction.lag.ms, and are cleaned after max.compaction.lag.ms', async () => {
  await using fixture = await formatted()
  fixture.clock.setWallMs(10_000)
  const manager = await openCompacted(fixture)
  const young = await logOf(manager, { minCompactionLagMs: 1000 })
  const old = await logOf(manager, { minCleanableDirtyRatio: 0.99, maxCompactionLagMs: 5000 }, 1)
  await write(old, ['stays'], { timestamp: 10_000 })
  await old.roll()
  await old.setFirstDirtyOffset(offset(1))
  for (const log of [young, old]) {
    await write(log, abc, { timestamp: 9000 })
    await log.roll()
    await write(log, abc, { timestamp: 9500 })
    await log.roll()
  }
  await manager.runCleaner()
  expect([young.core.firstDirtyOffset, old.core.firstDirtyOffset]).toEqual([3, 1])
  fixture.clock.setWallMs(14_001)
  await manager.runCleaner()
  expect([young.core.firstDirtyOffset, old.core.firstDirtyOffset]).toEqual([6, 7])
  expect(await contentOf(old)).toEqual([['0 stays'], ['4 a', '5 b', '6 c']])
})

test('a compacted log rolls within max.compaction.lag.ms', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, { maxCompactionLagMs: 500, segmentBytes: 100_000 })
  await write(log, ['a'], { timestamp: 1000 })
  await write(log, ['a'], { timestamp: 1400 })
  expect(log.segmentCount).toBe(1)
  await write(log, ['a'], { timestamp: 1501 })
  expect(log.segmentCount).toBe(2)
})

test('tombstones stay for delete.retention.ms after the older values are removed', async () => {
  await using fixture = await formatted()
  fixture.clock.setWallMs(5000)
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, { deleteRetentionMs: 100 })
  const cleanAt = async (nowMs: number): Promise<string[][]> => {
    fixture.clock.setWallMs(nowMs)
    await write(log, ['dirt'])
    await log.roll()
    await manager.runCleaner()
    return contentOf(log)
  }
  await write(log, ['a', 'b'])
  await write(log, ['a!'])
  expect(await cleanAt(5000)).toEqual([['1 b'], ['2 a!'], ['3 dirt']])
  expect(await cleanAt(5099)).toEqual([['1 b'], ['2 a!'], ['4 dirt']])
  expect(await cleanAt(5100)).toEqual([['1 b'], ['5 dirt']])
})

test('a follower keeps copied tombstones and markers for delete.retention.ms after its own cleaning', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const leader = await logOf(manager, { deleteRetentionMs: 100 })
  const follower = await logOf(manager, { deleteRetentionMs: 100 }, 1)
  const cleanAt = async (log: Log, nowMs: number): Promise<number[]> => {
    fixture.clock.setWallMs(nowMs)
    await write(log, ['dirt'])
    await log.roll()
    // Expire the producers first, because compaction keeps a transaction marker as long as the log has state for
    // its producer.
    log.removeExpiredProducers(Number.MAX_SAFE_INTEGER)
    await manager.runCleaner()
    const offsets = (await contentOf(log)).flat().map((record) => parseInt(record))
    return offsets.filter((at) => at < 4)
  }
  const aborting = { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  for (const log of [leader, follower]) {
    await write(log, ['a'])
    await write(log, ['aborted'], aborting)
  }
  await write(leader, ['a!'])
  await appendAsCoordinator(leader, markerOf(1, 'abort'))
  await cleanAt(leader, 5000)
  expect(await cleanAt(leader, 5000)).toEqual([2, 3])
  const copied = await append(follower, await readAll(leader, 2), { origin: 'replication' })
  expect(copied.errorCode).toBe(0)

  // By this time, the delete horizons that the partition leader set on these batches have passed.
  expect(await cleanAt(follower, 6000)).toEqual([2, 3])
  expect(await cleanAt(follower, 6099)).toEqual([2, 3])
  expect(await cleanAt(follower, 6100)).toEqual([3])
  expect(await cleanAt(follower, 6199)).toEqual([])
})

test("a producer's last batch is kept, empty, until the producer expires", async () => {
  await using fixture = await formatted()
  fixture.clock.setWallMs(2000)
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  await write(log, abc, { producerId: 7, producerEpoch: 0, baseSequence: 0 })
  await write(log, abc, { producerId: 8, producerEpoch: 0, baseSequence: 0 })
  await log.roll()
  await manager.runCleaner()
  expect(await contentOf(log)).toEqual([[], ['3 a', '4 b', '5 c']])
  await manager.abandon()

  const again = await openCompacted(fixture)
  const found = await logOf(again)
  const lastSequences = found.activeProducers().map(({ lastSequence }) => lastSequence)
  expect(lastSequences).toEqual([2, 2])
  found.removeExpiredProducers(2000 + compactedConfig.producerIdExpirationMs)
  await write(found, ['d'])
  await found.roll()
  await again.runCleaner()
  expect(await contentOf(found)).toEqual([['3 a', '4 b', '5 c'], ['6 d']])
})

/** Writes a closed segment with offsets 0 and 1. Compaction empties the second batch, whose record has no key. */
async function writeSegmentWithEmptiedEnd(log: Log): Promise<void> {
  await write(log, ['a'])
  await append(
    log,
    buildBatch(tools, {}, [{ key: null, value: Buffer.from('v'), timestamp: 1000 }]),
  )
  await log.roll()
  await log.flush('flush')
}

const openTransaction = { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }

test.for([
  ['the log end offset', 2, undefined],
  ['the high watermark', 2, {}],
  ['the last stable offset', 3, openTransaction],
] as const)('an empty batch is kept if it ends at %s', async ([, highWatermark, nextBatch]) => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture, { highWatermark: () => highWatermark })
  const log = await logOf(manager)
  await writeSegmentWithEmptiedEnd(log)
  if (nextBatch !== undefined) await write(log, ['b'], nextBatch)
  await manager.runCleaner()
  expect((await contentOf(log)).slice(0, 2)).toEqual([['0 a'], []])
})

test('an empty batch below the high watermark is removed, and a follower still reaches the log end after a crash', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  await writeSegmentWithEmptiedEnd(log)
  await write(log, ['b'])
  await manager.runCleaner()
  // The batch after the gap must survive a power failure.
  expect(log.recoveryPoint).toBe(3)
  await manager.abandon()

  const restarted = await openCompacted(fixture)
  const [leader, follower] = [await logOf(restarted), await logOf(restarted, {}, 1)]
  expect(await contentOf(leader)).toEqual([['0 a'], ['2 b']])
  await write(follower, ['a'])
  await append(follower, await readAll(leader, 1), { origin: 'replication' })
  expect([leader.logEndOffset, follower.logEndOffset]).toEqual([3, 3])
})

test('segments that have shrunk are merged', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  for (let round = 0; round < 40; round += 1) await write(log, abc)
  await log.roll()
  const before = log.segmentCount
  expect(before).toBeGreaterThan(8)
  await manager.runCleaner()
  for (let round = 0; round < 3; round += 1) {
    await write(log, abc)
    await log.roll()
    await manager.runCleaner()
  }
  expect(log.segmentCount).toBeLessThan(4)
  expect(await contentOf(log)).toEqual([['126 a', '127 b', '128 c']])
  expect(log.sizeBytes).toBe((await contentOf(log)).length * 97)
})

test('with cleanup.policy=compact,delete, expired segments are deleted whatever compaction left before them', async () => {
  await using fixture = await formatted()
  fixture.clock.setWallMs(10_000)
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, { isDeleted: true, retentionMs: 5000, segmentBytes: 100 })
  await write(log, ['a'], { timestamp: 4000 })
  await log.roll()
  await write(log, ['a'], { timestamp: 4500 })
  await log.roll()
  await write(log, ['b'], { timestamp: 9000 })
  await log.roll()
  await log.setFirstDirtyOffset(offset(0))
  await manager.runCleaner()
  expect(await contentOf(log)).toEqual([['2 b']])
  expect(log.logStartOffset).toBe(2)
})

test('a read that is in flight during a cleaning returns its original records', async () => {
  await using fixture = await formatted({ limits: { spanBytesMin: 1, tailCacheBytesMax: 0 } })
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  for (let round = 0; round < 4; round += 1) await write(log, abc)
  await log.roll()
  const options = { maxBytes: 150, upTo: log.logEndOffset, minOneBatch: true, isToBeSent: true }
  const got = await new Promise<LogRead>((resolve) => log.read(offset(0), options, resolve))
  expect(got.span).toBeDefined()
  await manager.runCleaner()
  const leftovers = (): string[] =>
    readdirSync(fixture.path('.')).filter((name) => /deleted|swap|cleaned/.test(name))
  await expect.poll(leftovers).toEqual([])
  const bytes = new Uint8Array(got.span!.byteLength)
  const count = await new Promise<number>((resolve, reject) => {
    got.span!.read(bytes, 0, (error, read) => (error === null ? resolve(read) : reject(error)))
  })
  expect(count).toBe(bytes.length)
  expect(Buffer.from(bytes).includes('a0')).toBe(true)
  const { nextOffset } = got
  got.release()
  const next = await new Promise<LogRead>((resolve) => log.read(nextOffset, options, resolve))
  expect([next.errorCode, next.baseOffset]).toEqual([0, 9])
  next.release()
})

test('a log with unreadable records and a valid CRC is reported and skipped, and other logs are still cleaned', async () => {
  await using fixture = await formatted()
  const metrics = createMetrics()
  const manager = await fixture.openManager({ metrics })
  await manager.load(() => compactedConfig)
  manager.start({ brokerEpoch: () => 1, highWatermark: (log) => log.logEndOffset })
  const bad = await logOf(manager)
  const good = await logOf(manager, {}, 1)
  for (const log of [bad, good]) {
    await write(log, abc)
    await write(log, abc)
    await log.roll()
  }
  const path = fixture.path(`${'0'.repeat(20)}.log`)
  const bytes = readFileSync(path)
  // Corrupt the first record's length and recompute the batch's CRC.
  bytes[61] = 0x7e
  bytes.writeUInt32BE(tools.checksum.crc32c(bytes, 21, 12 + bytes.readInt32BE(8)), 17)
  writeFileSync(path, bytes)
  await manager.runCleaner()
  await manager.runCleaner()
  expect(await contentOf(good)).toEqual([['3 a', '4 b', '5 c']])
  expect(readFileSync(path)).toEqual(bytes)
  const errors = fixture.logger.lines.filter((line) => line.startsWith('error'))
  expect(errors).toEqual([
    'error log cleaning failed; the log is marked uncleanable until the next restart',
  ])
  const values = new Map<string, unknown>()
  metrics.visit((name, _labels, instrument) => {
    if ('value' in instrument) values.set(name, instrument.value)
  })
  expect(values.get('samsa_log_cleaner_uncleanable_partitions_count')).toBe(1)
  expect(values.get('samsa_log_cleaner_uncleanable_bytes')).toBe(bytes.length)
  expect(values.get('samsa_log_cleaner_recopy_percent')).toBe(50)
  expect(bad.isOffline).toBe(false)
})

test('records appended after a truncation are dirty, also after a restart', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  await write(log, abc)
  await write(log, abc)
  await log.roll()
  await manager.runCleaner()
  expect(checkpointOf(fixture)).toBe('0\n1\nt 0 6\n')
  await log.truncateTo(offset(3))
  expect(checkpointOf(fixture)).toBe('0\n1\nt 0 3\n')
  await write(log, ['d'])
  await write(log, ['d', 'e', 'f', 'g'])
  await log.roll()
  await manager.abandon()
  const again = await openCompacted(fixture)
  const found = await logOf(again)
  await again.runCleaner()
  expect(await contentOf(found)).toEqual([['4 d', '5 e', '6 f', '7 g']])
})

test("a recreated topic does not inherit the old topic's cleaner checkpoint", async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  await write(log, abc)
  await log.roll()
  await manager.runCleaner()
  await manager.delete('t', 0)
  expect(checkpointOf(fixture)).toBe('0\n0\n')
  expect((await logOf(manager)).core.firstDirtyOffset).toBe(-1)
})

test('cleaning I/O is throttled, and stops immediately when the log closes', async () => {
  await using fixture = await formatted()
  const cleaner = { ioBytesPerSecondMax: 1000, ioBufferBytes: 8192 }
  const manager = await openCompacted(fixture, { cleaner })
  const log = await logOf(manager, { segmentBytes: 100_000 })
  for (let round = 0; round < 5; round += 1) await write(log, abc)
  await log.roll()
  const startMs = fixture.clock.monotonicMs()
  await manager.runCleaner()
  // The cleaner reads 485 bytes twice and writes 97, which takes about a second at the throttled rate.
  expect(fixture.clock.monotonicMs() - startMs).toBeGreaterThan(900)
  for (let round = 0; round < 500; round += 1) await write(log, abc)
  await log.roll()
  const cleaning = manager.runCleaner()
  await expect.poll(() => log.isBeingCleaned).toBe(true)
  const closeMs = fixture.clock.monotonicMs()
  await manager.close()
  // Closing must not wait for the cleaning, which would take over 90 s at the throttled rate.
  expect(fixture.clock.monotonicMs() - closeMs).toBeLessThan(30_000)
  await cleaning
  expect(readdirSync(fixture.path('.')).filter((name) => name.includes('cleaned'))).toEqual([])
})

test('no cleaning starts while a log is being truncated', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager)
  for (let round = 0; round < 2; round += 1) {
    await write(log, abc)
    await log.roll()
  }
  await Promise.all([log.truncateTo(offset(3)), manager.runCleaner()])
  expect((await contentOf(log)).flat()).toEqual(['0 a', '1 b', '2 c'])
  expect(fixture.logger.lines.filter((line) => line.includes('clean'))).toEqual([])
  await write(log, abc)
  await log.roll()
  await manager.runCleaner()
  expect((await contentOf(log)).flat()).toEqual(['3 a', '4 b', '5 c'])
})

test('a cleaning whose flush hits a full disk is retried', async () => {
  await using directories = await Directories.make()
  const manager = await openCompacted(directories.fixture, { directories: directories.paths })
  const log = await logOf(manager)
  const free = directories.failing.fail(['writev'], /leader-epoch/, 'DISK_FULL')
  for (const keys of [abc, abc]) await write(log, keys)
  await log.roll()
  await manager.runCleaner()
  free()
  await manager.runCleaner()
  expect(await contentOf(log)).toEqual([['3 a', '4 b', '5 c']])
})

test('a cleaner checkpoint past the end of a log is reset at load, before the log grows past it', async () => {
  await using fixture = await formatted()
  const first = await openCompacted(fixture)
  await write(await logOf(first), abc)
  await first.close()
  writeFileSync(join(fixture.directory, 'cleaner-offset-checkpoint'), '0\n1\nt 0 5\n')
  await openCompacted(fixture)
  expect(checkpointOf(fixture)).toBe('0\n1\nt 0 0\n')
})
