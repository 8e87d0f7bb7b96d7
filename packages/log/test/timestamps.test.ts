import { offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { CODEC_GZIP, CODEC_ZSTD } from '@samsa/protocol'
import { expect, test } from 'vitest'
import type { LogCore } from '../src/core/log-core.ts'
import { batchOf } from './support/batches.ts'
import { type CountingDisk, countingDisk } from './support/counting-disk.ts'
import { append } from './support/log-calls.ts'
import { LogFixture } from './support/log-fixture.ts'

const lookUp = async (
  log: PartitionLog,
  timestamp: number | bigint,
): Promise<(number | bigint)[]> => {
  const found = await log.offsetForTimestamp(timestamp, log.logEndOffset)
  return found === null ? [-1, -1] : [found.timestamp, found.offset]
}

test('a timestamp between, at and after the records returns the next record, that record and none', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  for (const timestamp of [2, 4, 6, 8]) await append(log, batchOf({ timestamp }))
  const asked = [0, 2, 3, 4, 5, 8, 9, Number.MAX_SAFE_INTEGER]
  const answers: unknown[][] = []
  for (const timestamp of asked) answers.push(await lookUp(log, timestamp))
  expect(answers).toEqual([
    [2, 0],
    [2, 0],
    [4, 1],
    [4, 1],
    [6, 2],
    [8, 3],
    [-1, -1],
    [-1, -1],
  ])
  await log.deleteRecordsBefore(offset(4))
  expect(await lookUp(log, 2)).toEqual([-1, -1])
})

test('with nanosecond timestamps up to the largest long, each record is found by its own timestamp', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 400, indexIntervalBytes: 100 } })
  const log = await fixture.open()
  const now = 1_797_998_314_302_000_000n
  const times = [
    ...Array.from({ length: 40 }, (_, index) => now + 3n * BigInt(index)),
    2n ** 63n - 1n,
  ]
  for (const time of times) await append(log, batchOf({ timestamps: [time] }))
  for (const [index, time] of times.entries()) {
    expect(await lookUp(log, time)).toEqual([time, index])
    if (index > 0) expect(await lookUp(log, times[index - 1]! + 1n)).toEqual([time, index])
  }
  expect(await log.maxTimestampOffset()).toMatchObject({ timestamp: times.at(-1), offset: 40 })
})

test.each([0, CODEC_GZIP, CODEC_ZSTD])(
  'the record is found inside a batch (codec %i), even with unordered timestamps',
  async (codec) => {
    await using fixture = new LogFixture()
    const log = await fixture.open()
    await append(log, batchOf({ timestamps: [100, 50, 300, 200], codec }))
    await append(log, batchOf({ timestamps: [250, 400, 10], codec }))
    expect(await lookUp(log, 60)).toEqual([100, 0])
    expect(await lookUp(log, 101)).toEqual([300, 2])
    expect(await lookUp(log, 301)).toEqual([400, 5])
    expect(await log.maxTimestampOffset()).toMatchObject({ timestamp: 400, offset: 5 })
  },
)

test('timestamp lookups work across rolls and after a restart', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 400, indexIntervalBytes: 100 } })
  const log = await fixture.open()
  for (let index = 0; index < 50; index += 1) {
    await append(log, batchOf({ timestamp: 1000 + ((index * 37) % 100), valueBytes: 30 }))
  }
  const times = Array.from({ length: 50 }, (_, index) => 1000 + ((index * 37) % 100))
  const naive = (timestamp: number): number[] => {
    const at = times.findIndex((time) => time >= timestamp)
    return at < 0 ? [-1, -1] : [times[at]!, at]
  }
  for (let timestamp = 995; timestamp < 1105; timestamp += 1) {
    expect(await lookUp(log, timestamp)).toEqual(naive(timestamp))
  }
  await log.close()
  const again = await fixture.open({ isCleanStop: true })
  for (let timestamp = 995; timestamp < 1105; timestamp += 1) {
    expect(await lookUp(again, timestamp)).toEqual(naive(timestamp))
  }
})

test('a record at or above upTo is not returned', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  for (const timestamp of [10, 20, 30]) await append(log, batchOf({ timestamp }))
  expect(await log.offsetForTimestamp(15, offset(1))).toBeNull()
  expect(await log.offsetForTimestamp(15, offset(2))).toMatchObject({ offset: 1 })
})

test('the result has the leader epoch in which the record was written', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf({ timestamp: 10 }), { leaderEpoch: 3 })
  await append(log, batchOf({ timestamp: 20 }), { leaderEpoch: 8 })
  expect(await log.offsetForTimestamp(10, offset(2))).toMatchObject({ leaderEpoch: 3 })
  expect(await log.offsetForTimestamp(11, offset(2))).toMatchObject({ leaderEpoch: 8 })
})

test('the largest timestamp can be that of a deleted record while its segment exists', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  for (const timestamp of [40, 10, 30]) {
    await append(log, batchOf({ timestamp }), { leaderEpoch: 3 })
  }
  await log.deleteRecordsBefore(offset(1))
  expect(await log.maxTimestampOffset()).toEqual({ timestamp: 40, offset: 0, leaderEpoch: 3 })
})

test('an empty log has no largest timestamp', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  expect(await log.maxTimestampOffset()).toBeNull()
})

test('a lookup in a verified segment does not wait for an append in flight', async () => {
  await using fixture = new LogFixture({ diskOn: countingDisk })
  const log = await fixture.open({ limits: { writeNowBytesMax: 0 } })
  await append(log, batchOf({ timestamp: 2 }))
  const disk = fixture.disk as CountingDisk
  const release = disk.holdWrites()
  const appending = append(log, batchOf({ timestamp: 4 }))
  await expect.poll(() => disk.heldWrites).toHaveLength(1)
  expect([await lookUp(log, 2), await lookUp(log, 4)]).toEqual([
    [2, 0],
    [-1, -1],
  ])
  release()
  await appending
  expect(await lookUp(log, 4)).toEqual([4, 1])
})

test('a lookup waits while the indexes of a verified segment are rebuilt', async () => {
  await using fixture = new LogFixture({ diskOn: countingDisk })
  const log = await fixture.open()
  for (const timestamp of [2, 4, 6]) await append(log, batchOf({ timestamp, valueBytes: 500_000 }))
  const { core } = log as unknown as { core: LogCore }
  const disk = fixture.disk as CountingDisk
  const read = disk.read.bind(disk)
  let found: Promise<unknown> | undefined
  // The rebuild reads the log after it has emptied the indexes.
  disk.read = (...args) => {
    found ??= lookUp(log, 4)
    setImmediate(() => read(...args))
  }
  await core.rebuilder(core.segment)
  expect(await found).toEqual([4, 1])
})
