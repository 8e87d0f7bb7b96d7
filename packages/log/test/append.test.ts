import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { DiskError, leaderEpoch, offset, viewOf } from '@samsa/base'
import type { AppendOutcome, PartitionLog } from '@samsa/log'
import { BatchView, ErrorCode } from '@samsa/protocol'
import { ManualClock } from '@samsa/testkit/by-hand'
import fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { CLOSED, LogFile } from '../src/files/file-table.ts'
import { AppendGathering } from '../src/job/append-gathering.ts'
import type { Log } from '../src/partition/log.ts'
import { batchOf, sequenced } from './support/batches.ts'
import { append, batchRanges, readAll } from './support/log-calls.ts'
import { tools, LogFixture } from './support/log-fixture.ts'

const LOG = '00000000000000000000.log'

/** Makes all writes asynchronous, so that appends queue up and are written together. */
const pooled = { limits: { writeNowBytesMax: 0 } }

/** Appends all batches without waiting in between, and resolves with the outcomes in completion order. */
function appendAll(log: PartitionLog, batches: readonly Uint8Array[]): Promise<AppendOutcome[]> {
  const outcomes: AppendOutcome[] = []
  return new Promise((resolve) => {
    for (const bytes of batches) {
      log.append({ origin: 'client', leaderEpoch: leaderEpoch(0), bytes }, (outcome) => {
        outcomes.push(outcome)
        if (outcomes.length === batches.length) resolve(outcomes)
      })
    }
  })
}

test('offset and leader epoch are patched into the batch, and its CRC stays valid', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf({ count: 4 }))
  await append(log, batchOf({ count: 2 }), { leaderEpoch: 6 })
  const bytes = readFileSync(fixture.path(LOG))
  expect(batchRanges(bytes)).toEqual([
    [0, 3],
    [4, 5],
  ])
  const second = new BatchView(bytes, batchOf({ count: 4 }).length)
  expect(second.leaderEpoch).toBe(6)
  expect(second.isValid(tools.checksum)).toBe(true)
  expect(log.latestLeaderEpoch).toBe(6)
})

test('entries that arrive during a write are written together in the next one', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  fixture.disk.reset()
  const go = fixture.disk.holdWrites()
  const first = appendAll(log, [batchOf()])
  await fixture.turnEnd()
  const others = appendAll(log, [batchOf(), batchOf(), batchOf()])
  await fixture.turnEnd()
  expect(fixture.disk.writes).toBe(0)
  go()
  const outcomes = [...(await first), ...(await others)]
  expect(outcomes.map((outcome) => outcome.baseOffset)).toEqual([1, 2, 3, 4])
  expect(fixture.disk.writes).toBe(2)
})

test('appends that are queued together get the same results and files as one at a time', async () => {
  const step = fc.record({
    producerId: fc.constantFrom(-1, 7, 7, 8),
    producerEpoch: fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 1),
    sequenceStep: fc.constantFrom(1, 1, 1, 1, 1, 0, -1, 2),
    isTransactional: fc.nat(20).map((value) => value === 10),
    timestamp: fc.nat(1200),
    valueBytes: fc.constantFrom(10, 300, 6000),
  })
  const config = {
    segmentBytes: 20_000,
    segmentIndexBytes: 60,
    indexIntervalBytes: 200,
    segmentMs: 1000,
  }
  const run = async (groups: Uint8Array[][]): Promise<unknown> => {
    await using fixture = new LogFixture({ config })
    const log = await fixture.open()
    const outcomes = []
    for (const group of groups) outcomes.push(...(await appendAll(log, structuredClone(group))))
    await log.close()
    const names = readdirSync(fixture.path('')).filter((name) => /^\d/.test(name))
    return [outcomes, names.map((name) => [name, readFileSync(fixture.path(name), 'base64')])]
  }
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 30 }), async (steps) => {
      const sequences = new Map<string, number>()
      const batches = steps.map((one) => {
        const key = `${one.producerId} ${one.producerEpoch}`
        const baseSequence = Math.max(0, (sequences.get(key) ?? -1) + one.sequenceStep)
        if (one.sequenceStep === 1) sequences.set(key, baseSequence)
        return batchOf({ ...one, baseSequence })
      })
      expect(await run([batches])).toEqual(await run(batches.map((batch) => [batch])))
    }),
    { numRuns: 15 },
  )
})

test('index entries follow every index interval, and name the first batch with the largest timestamp', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  const batches = [50, 90, 70, 90, 60].map((timestamp) => batchOf({ valueBytes: 2000, timestamp }))
  await appendAll(log, batches)
  await log.close()
  const int32sOf = (suffix: string): number[] => {
    const bytes = readFileSync(fixture.path(LOG.replace('log', suffix)))
    return Array.from({ length: bytes.length / 4 }, (_, at) => bytes.readInt32BE(4 * at))
  }
  const sizeBytes = batches[0]!.length
  expect(int32sOf('index')).toEqual([2, 2 * sizeBytes, 4, 4 * sizeBytes])
  expect(int32sOf('timeindex')).toEqual([0, 90, 1])
})

test('a leader epoch that starts within a replicated append is recorded at its first batch', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  const batches = [3, 5, 5].map((epoch, baseOffset) => batchOf({ baseOffset, leaderEpoch: epoch }))
  await append(log, Buffer.concat(batches), { origin: 'replication' })
  await log.close()
  expect(readFileSync(fixture.path('leader-epoch-checkpoint'), 'utf8')).toBe('0\n2\n3 0\n5 1\n')
})

test('the log end offset advances only once the write has completed', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  const go = fixture.disk.holdWrites()
  const seen: number[] = []
  log.setListener({ onEndOffset: () => seen.push(log.logEndOffset) })
  const first = appendAll(log, [sequenced(0)])
  await fixture.turnEnd()
  const second = appendAll(log, [sequenced(1)])
  await fixture.turnEnd()
  expect([log.logEndOffset, log.activeProducers().length, seen.length]).toEqual([1, 0, 0])
  go()
  await Promise.all([first, second])
  expect([log.logEndOffset, log.activeProducers()[0]!.lastSequence]).toEqual([3, 1])
  expect(seen).toEqual([2, 3])
})

test('the appends of one event loop turn become one write at the end of the turn', async () => {
  await using fixture = new LogFixture()
  fixture.clock.stop()
  const log = await fixture.open()
  await append(log, batchOf())
  fixture.disk.reset()
  let doneCount = 0
  for (let index = 0; index < 3; index += 1) {
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes: batchOf() } as const
    log.append(entry, () => doneCount++)
  }
  expect([fixture.disk.writes, doneCount]).toEqual([0, 0])
  await fixture.turnEnd()
  expect([fixture.disk.writes, doneCount]).toEqual([1, 3])
})

test('gathered appends are written before the turn ends once they reach the size limit', async () => {
  const batch = batchOf()
  await using fixture = new LogFixture({ limits: { gatheredBytesMax: 3 * batch.length } })
  const log = await fixture.open()
  await append(log, batchOf())
  const [one, other] = [appendAll(log, [batchOf(), batchOf()]), appendAll(log, [batchOf()])]
  expect(log.logEndOffset).toBe(1)
  await Promise.resolve()
  expect(log.logEndOffset).toBe(4)
  await Promise.all([one, other])
})

test.for([
  [32, 2000],
  [500, 4000],
] as const)(
  'appends to %i partitions are gathered up to %i bytes instead of 1000',
  async ([partitions, bytes]) => {
    const clock = new ManualClock()
    vi.spyOn(clock, 'endOfTurn').mockReturnValue()
    const gathering = new AppendGathering(clock, 1000)
    const runTurn = vi.fn<() => void>()
    for (let count = 0; count < partitions; count += 1) gathering.add({ runTurn })
    gathering.count(bytes - 1)
    await Promise.resolve()
    expect(runTurn).not.toHaveBeenCalled()
    gathering.count(1)
    await Promise.resolve()
    expect(runTurn).toHaveBeenCalledTimes(partitions)
  },
)

test.for([
  ['t', true],
  ['__consumer_offsets', false],
] as const)(
  'under heavy load, a small append to %s is asynchronous, and a bulk write: %s',
  async ([topic, isBulk]) => {
    await using fixture = new LogFixture({ limits: { heavyBytesPerSecondMin: 0 } })
    const log = await fixture.open({ topic })
    const writev = vi.spyOn(fixture.disk, 'writev')
    await append(log, batchOf())
    expect(writev.mock.calls.map((call) => call.at(4))).toEqual([isBulk])
  },
)

test('appends that wait for a write are joined by those that arrive in the turn in which it ends', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  const { disk } = fixture
  const writev = disk.writev.bind(disk)
  const later: Promise<unknown>[] = []
  const spy = vi.spyOn(disk, 'writev').mockImplementationOnce((file, pieces, position, done) => {
    writev(file, pieces, position, (error, bytes) => {
      later.push(append(log, batchOf()))
      done(error, bytes)
      later.push(append(log, batchOf()))
    })
  })
  await append(log, batchOf())
  await Promise.all(later)
  expect(spy.mock.calls.map(([, pieces]) => pieces.length)).toEqual([1, 2])
})

test('an append from within an append callback keeps its order', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  const offsets: number[] = []
  await new Promise<void>((resolve) => {
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(0) } as const
    log.append({ ...entry, bytes: batchOf() }, (first) => {
      log.append({ ...entry, bytes: batchOf() }, (second) => {
        offsets.push(second.baseOffset)
        resolve()
      })
      offsets.push(first.baseOffset)
    })
  })
  expect(offsets).toEqual([1, 2])
})

test.each([
  ['inline', {}],
  ['on the thread pool', pooled],
])('short writes %s are continued to the last byte', async (_how, options) => {
  await using fixture = new LogFixture(options)
  const log = await fixture.open()
  fixture.disk.writeBytesMax = 7
  const outcomes = await appendAll(log, [batchOf({ count: 3 }), batchOf(), batchOf()])
  expect(outcomes.every((outcome) => outcome.errorCode === ErrorCode.NONE)).toBe(true)
  fixture.disk.writeBytesMax = Number.POSITIVE_INFINITY
  const bytes = await readAll(log, 0)
  expect(batchRanges(bytes).length).toBe(3)
  expect(new BatchView(bytes).isValid(tools.checksum)).toBe(true)
})

test.each([
  ['inline', {}],
  ['on the thread pool', pooled],
])(
  'a write that fails %s leaves no partial data, and the log keeps working',
  async (_how, options) => {
    await using fixture = new LogFixture(options)
    const log = await fixture.open()
    await append(log, sequenced(0))
    const sizeBytes = statSync(fixture.path(LOG)).size
    fixture.disk.bytesLeft = 30
    const failed = await append(log, sequenced(1))
    expect(failed.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(statSync(fixture.path(LOG)).size).toBe(sizeBytes)
    expect([log.logEndOffset, log.isOffline]).toEqual([1, false])

    fixture.disk.bytesLeft = Number.POSITIVE_INFINITY
    const again = await append(log, sequenced(1))
    expect([again.errorCode, again.baseOffset]).toEqual([ErrorCode.NONE, 1])
  },
)

test('a failed write returns KAFKA_STORAGE_ERROR to its whole group and to no other append', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  const go = fixture.disk.holdWrites()
  const first = appendAll(log, [batchOf()])
  await fixture.turnEnd()
  const group = appendAll(log, [batchOf(), sequenced(0), sequenced(0)])
  fixture.disk.bytesLeft = batchOf().length
  go()
  expect((await first)[0]!.errorCode).toBe(ErrorCode.NONE)
  const outcomes = await group
  expect(outcomes.map((outcome) => outcome.errorCode)).toEqual([56, 56, 56])
  fixture.disk.bytesLeft = Number.POSITIVE_INFINITY
  expect((await append(log, batchOf())).baseOffset).toBe(2)
})

test('the directory goes offline if a failed write cannot be truncated', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  const heard: string[] = []
  log.setListener({ onOffline: (_log, error) => heard.push(error.code) })
  fixture.disk.bytesLeft = 10
  fixture.disk.isTruncateFailing = true
  expect((await append(log, batchOf())).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
  expect(log.isOffline).toBe(true)
  expect(heard).toEqual(['LOG_OFFLINE'])
  fixture.disk.bytesLeft = Number.POSITIVE_INFINITY
  expect((await append(log, batchOf())).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
})

test('a failed sync takes the directory offline and is not retried', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  fixture.disk.isSyncFailing = true
  await expect(log.flush('flush')).rejects.toThrow(/offline/)
  fixture.disk.isSyncFailing = false
  fixture.disk.reset()
  await expect(log.flush('flush')).rejects.toThrow(/offline/)
  expect(fixture.disk.syncs).toEqual([])
})

test('append returns false when the queue exceeds its limit, but still accepts the entry', async () => {
  await using fixture = new LogFixture({
    limits: { writeNowBytesMax: 0, partitionAppendQueueBytesMax: 3000 },
  })
  const log = await fixture.open()
  await append(log, batchOf())
  const go = fixture.disk.holdWrites()
  const bytes = (): Uint8Array => batchOf({ valueBytes: 1000 })
  const answers: boolean[] = []
  const done: Promise<AppendOutcome>[] = []
  for (let index = 0; index < 4; index += 1) {
    done.push(
      new Promise((resolve) => {
        const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes: bytes() } as const
        answers.push(log.append(entry, resolve))
      }),
    )
  }
  expect(answers).toEqual([true, true, false, false])
  expect(log.appendQueueBytes).toBe(bytes().length * 4)
  go()
  await Promise.all(done)
  expect([log.appendQueueBytes, log.logEndOffset]).toEqual([0, 5])
})

test('a full segment rolls, and the old one is synced with its indexes and a snapshot', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 500 } })
  const log = await fixture.open()
  for (let index = 0; index < 8; index += 1) await append(log, sequenced(index))
  expect(log.segmentCount).toBeGreaterThan(1)
  await log.flush('flush')
  const names = readdirSync(fixture.path('.')).filter((name) => name.endsWith('.snapshot'))
  expect(names.length).toBe(log.segmentCount - 1)
  expect(log.recoveryPoint).toBe(log.logEndOffset)
  expect(batchRanges(await readAll(log, 0)).length).toBe(8)
})

test('a roll on a full disk rejects the queued appends and changes nothing', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 200 } })
  const log = await fixture.open()
  await append(log, batchOf({ valueBytes: 80 }))
  fixture.disk.isOpenFailing = true
  const refused = await append(log, batchOf({ valueBytes: 80 }))
  expect([refused.errorCode, log.segmentCount, log.isOffline]).toEqual([56, 1, false])
  fixture.disk.isOpenFailing = false
  const taken = await append(log, batchOf({ valueBytes: 80 }))
  expect([taken.errorCode, taken.baseOffset, log.segmentCount]).toEqual([0, 1, 2])
})

test('a roll that fails halfway leaves no segment that would hide later records', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 250 } })
  const log = await fixture.open()
  await append(log, batchOf({ valueBytes: 80 }))
  const open = fixture.disk.open.bind(fixture.disk)
  fixture.disk.open = (path, mode) =>
    path.endsWith('1.timeindex')
      ? Promise.reject(new DiskError('DISK_FULL', 'open', path, 'ENOSPC'))
      : open(path, mode)
  expect(await append(log, batchOf({ valueBytes: 80 }))).toMatchObject({ errorCode: 56 })
  expect(await append(log, batchOf({ valueBytes: 1 }))).toMatchObject({
    errorCode: 0,
    baseOffset: 1,
  })
  expect(readdirSync(log.path).filter((name) => /1\./.test(name))).toEqual([])
})

test.for([false, true])(
  'loading removes only the empty segments that start inside the previous one (preallocate: %s)',
  async (preallocate) => {
    await using fixture = new LogFixture({ config: { preallocate, segmentBytes: 1000 } })
    const first = await fixture.open()
    for (let count = 0; count < 3; count += 1) await append(first, batchOf())
    await first.abandon()
    for (const at of [1, 2, 3])
      writeFileSync(
        fixture.path(LOG.replace('0.', `${at}.`)),
        new Uint8Array(preallocate ? 1000 : 0),
      )
    const log = await fixture.open()
    expect([log.logEndOffset, log.segmentCount]).toEqual([3, 2])
    expect(batchRanges(await readAll(log, 1))).toHaveLength(2)
  },
)

test('a disk fault during a roll takes the directory offline at the first append that needs the roll', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 200 } })
  const log = await fixture.open()
  await append(log, batchOf({ valueBytes: 80 }))
  const heard: string[] = []
  log.setListener({ onOffline: (_log, error) => heard.push(error.code) })
  fixture.disk.open = (path) =>
    Promise.reject(new DiskError('DISK_PERMISSION', 'open', path, 'EACCES'))
  const refused = await append(log, batchOf({ valueBytes: 80 }))
  expect([refused.errorCode, log.isOffline, heard]).toEqual([56, true, ['LOG_OFFLINE']])
})

test('flush.messages delays the append result until the records are synced', async () => {
  await using fixture = new LogFixture({ config: { flushMessages: 3 } })
  const log = await fixture.open()
  await append(log, batchOf())
  await append(log, batchOf())
  fixture.disk.reset()
  await append(log, batchOf())
  expect(fixture.disk.syncs.filter((path) => path.endsWith('.log')).length).toBe(1)
  expect(log.recoveryPoint).toBe(3)
})

test('with flush.messages, a batch is synced even if a full disk postpones the flush, because its retry is acknowledged', async () => {
  await using fixture = new LogFixture({ config: { flushMessages: 1 } })
  const log = await fixture.open()
  await append(log, sequenced(0))
  const open = fixture.disk.open.bind(fixture.disk)
  fixture.disk.open = (path, mode) =>
    path.includes('.snapshot')
      ? Promise.reject(new DiskError('DISK_FULL', 'open', path, 'ENOSPC'))
      : open(path, mode)
  await log.roll()
  expect(await append(log, sequenced(1))).toMatchObject({ errorCode: 56 })
  expect(fixture.disk.syncs).toContain(fixture.path(LOG.replace('0.', '1.')))
  expect(await append(log, sequenced(1))).toMatchObject({ errorCode: 0, baseOffset: 1 })
})

test('flush.ms triggers a sync shortly after a write', async () => {
  await using fixture = new LogFixture({ config: { flushMs: 5 } })
  const log = await fixture.open()
  await append(log, batchOf())
  await expect.poll(() => log.recoveryPoint).toBe(offset(1))
})

test('a short write is continued although the open file cache needed room during it', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  const { files } = (log as Log).core.environment
  const { disk } = fixture
  const writev = disk.writev.bind(disk)
  disk.writev = (file, [piece], position, done) => {
    disk.writev = writev
    writev(file, [viewOf(piece!).subarray(0, 10)], position, done)
    for (let count = 0; count < 1000; count += 1) files.use(new LogFile('other'))
    files.evict()
  }
  expect(await append(log, batchOf())).toMatchObject({ errorCode: ErrorCode.NONE })
  expect(batchRanges(await readAll(log, 0))).toHaveLength(2)
})

test('a short write fails its append if the log was closed without a flush meanwhile', async () => {
  await using fixture = new LogFixture(pooled)
  const log = (await fixture.open()) as Log
  await append(log, batchOf())
  vi.spyOn(fixture.disk, 'writev').mockImplementationOnce((_file, _pieces, _position, done) => {
    void log.abandon().then(() => done(null, 10))
  })
  expect(await append(log, batchOf())).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR })
  expect(log.core.segment.log.descriptor).toBe(CLOSED)
})

test('appending an incomplete batch fails an assertion in the caller', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  const entry = { origin: 'client', leaderEpoch: leaderEpoch(0) } as const
  const cut = { ...entry, bytes: batchOf().subarray(0, 65) }
  expect(() => log.append(cut, () => {})).toThrow(/whole, validated batches/)
})

test('an unexpected error in a write takes the directory offline and fails all queued appends without crashing', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  const heard: string[] = []
  log.setListener({ onOffline: (_log, error) => heard.push(error.code) })
  const { disk } = fixture
  const writevNow = disk.writevNow.bind(disk)
  disk.writevNow = () => {
    disk.writevNow = writevNow
    throw new Error('a bug')
  }
  const outcomes = await appendAll(log, [batchOf(), batchOf()])
  expect(outcomes.map(({ errorCode }) => errorCode)).toEqual([56, 56])
  expect(heard).toEqual(['LOG_OFFLINE'])
  expect((await append(log, batchOf())).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
})

test('an unexpected error after a thread pool write takes the directory offline too', async () => {
  await using fixture = new LogFixture(pooled)
  const log = await fixture.open()
  await append(log, batchOf())
  const heard: string[] = []
  log.setListener({
    onEndOffset: () => {
      throw new Error('a bug')
    },
    onOffline: (_log, error) => heard.push(error.code),
  })
  const outcomes = await appendAll(log, [batchOf()])
  expect(outcomes.map(({ errorCode }) => errorCode)).toEqual([56])
  expect(heard).toEqual(['LOG_OFFLINE'])
})

test('an exception in one append callback affects neither the log nor the next callback', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open()
  await append(log, batchOf())
  const entry = { origin: 'client', leaderEpoch: leaderEpoch(0) } as const
  log.append({ ...entry, bytes: batchOf() }, () => {
    throw new Error('a bug')
  })
  expect((await append(log, batchOf())).baseOffset).toBe(2)
  expect(log.isOffline).toBe(false)
})
