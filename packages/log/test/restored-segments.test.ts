import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { CODEC_GZIP, ErrorCode } from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
import { formatManifest, parseManifest } from '../src/manifest/manifest-file.ts'
import { SCAN_STEP_OFFSETS } from '../src/recovery/check-restored.ts'
import { batchOf, sequenced, type TestBatch } from './support/batches.ts'
import { assignmentsOf, config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import { tools } from './support/log-fixture.ts'
import {
  inNextEpoch,
  loseSegment,
  lostBatch,
  repair,
  run,
  SEGMENT,
} from './support/lost-segment.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'

const thorough = { tags: 'thorough' }

test.each([
  ['a repair', 'close'],
  ['the loss of the snapshots', 'abandon'],
] as const)('a restore is rejected if a retry was appended after %s', async (cause, stop) => {
  await using directories = await Directories.make()
  const { restore, undo } = await loseSegment(directories, cause)
  expect(await run(directories, [lostBatch()], stop)).toEqual([0, 2, 3])
  restore()
  await expect(run(directories, [], stop)).rejects.toThrow(SEGMENT)
  await expect(run(directories, [], stop)).rejects.toThrow('offsets 1 and 3')
  undo()
  expect(await run(directories)).toEqual([0, 2, 3])
})

test('a restore is rejected after an epoch bump and a later repair', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  await run(directories)
  rmSync(join(directories.paths[0]!, 'lost-records'))
  expect(await run(directories, [lostBatch(), inNextEpoch(1)])).toEqual([0, 2, 3])
  restore()
  await repair(directories)
  await expect(run(directories)).rejects.toThrow('offsets 1 and 3')
})

test.each([
  ['the next sequence', sequenced(2, 1, { seed: 1 })],
  ['other records in the next epoch', inNextEpoch(2)],
  ["another producer's equal batch", sequenced(1, 1, { seed: 1, producerId: 8 })],
])('a restore is accepted after %s', thorough, async (_, batch) => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  await run(directories, [batch])
  restore()
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test('a producer cannot prevent a start once the restore is accepted', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  await run(directories)
  restore()
  await run(directories, [inNextEpoch(1)], 'abandon')
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test(
  'a lost abort marker still holds back readers after a rejected restore',
  thorough,
  async () => {
    await using directories = await Directories.make()
    const manager = await directories.open()
    const log = await directories.make(manager)
    for (const batches of [
      [transactional(9)],
      [markerOf(9, 'abort'), lostBatch()],
      [transactional(9), markerOf(9, 'commit')],
    ]) {
      await log.roll()
      for (const batch of batches) await appendAsCoordinator(log, batch)
    }
    await manager.close()
    const path = join(log.path, SEGMENT)
    const backup = readFileSync(path)
    rmSync(path)
    await run(directories, [inNextEpoch(1)])
    writeFileSync(path, backup)
    await expect(run(directories, [], 'abandon')).rejects.toThrow('offsets 2 and 5')
    rmSync(path)
    expect(await run(directories)).toEqual([])
    await repair(directories)
    expect(await run(directories)).toEqual([3, 5])
  },
)

test.each([0, 1])('segment %i of a compacted log cannot be restored alone', async (base) => {
  await using directories = await Directories.make()
  const start = (): Promise<number[]> =>
    run(directories, [], 'close', { ...config, isCompacted: true })
  const { restore } = await loseSegment(directories, 'a deletion')
  restore()
  const path = join(directories.paths[0]!, 't-0', `0000000000000000000${base}.log`)
  const backup = readFileSync(path)
  rmSync(path)
  const remaining = await start()
  writeFileSync(path, backup)
  await expect(start()).rejects.toThrow('topic is compacted')
  await expect(repair(directories)).rejects.toThrow(path)
  await expect(start()).rejects.toThrow(path)
  rmSync(path)
  expect(await start()).toEqual(remaining)
})

test('a restore is rejected if the topic has become compacted', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [lostBatch()])
  restore()
  const compacted = { ...config, isCompacted: true }
  for (let attempt = 0; attempt < 3; attempt++) {
    await expect(run(directories, [], 'close', compacted)).rejects.toThrow(SEGMENT)
    await repair(directories)
  }
})

test(
  'a repair keeps the log start offset if the first segment is deleted twice',
  thorough,
  async () => {
    await using directories = await Directories.make()
    await loseSegment(directories, 'a deletion')
    const path = join(directories.paths[0]!, 't-0', '00000000000000000000.log')
    rmSync(path)
    await run(directories)
    rmSync(path)
    await repair(directories)
    expect((await directories.open({}, {}, assignmentsOf())).get('t', 0)!.logStartOffset).toBe(0)
  },
)

test('a segment cannot be restored into one that spans its gap, as after a compaction', async () => {
  await using directories = await Directories.make()
  const { restore, undo } = await loseSegment(directories, 'a deletion')
  const manager = await directories.open({}, {}, assignmentsOf())
  const log = manager.get('t', 0)!
  await log.roll()
  await manager.close()
  const [first, last] = [0, 2].map((base) => join(log.path, `0000000000000000000${base}.log`))
  appendFileSync(first!, readFileSync(last!))
  for (const path of [last!, join(log.path, 'segment-manifest')]) rmSync(path)
  expect(await run(directories)).toEqual([0, 2])
  restore()
  await expect(run(directories)).rejects.toThrow('overlaps')
  await expect(repair(directories)).rejects.toThrow('overlaps')
  undo()
  expect(await run(directories)).toEqual([0, 2])
})

test('a restore is accepted if the duplicate is older than the loss', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion', inNextEpoch(1))
  await run(directories)
  restore()
  expect(await run(directories)).toEqual([0, 1, 2])
})

test('a restore is accepted if other records have reused the sequence', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [sequenced(1, 1, { seed: 2 })])
  restore()
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test('a gap that is listed without its missing parts rejects no start', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  await run(directories)
  restore()
  await run(directories, [inNextEpoch(1)])
  const path = join(directories.paths[0]!, 't-0', 'segment-manifest')
  const manifest = parseManifest(readFileSync(path, 'utf8'), path)
  writeFileSync(path, formatManifest({ ...manifest, gaps: [{ from: 1, to: 2 }] }))
  await repair(directories)
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test('batches that are fetched again after a truncation are no restore', thorough, async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a deletion')
  const manager = await directories.open({}, {}, assignmentsOf())
  const log = manager.get('t', 0)!
  await log.truncateTo(offset(1))
  for (const batch of [lostBatch(), batchOf(), inNextEpoch(1)]) await append(log, batch)
  await manager.abandon()
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test('a restore is rejected if the retry is in a second restored segment', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [lostBatch(), batchOf({ valueBytes: 1900 })])
  const path = join(directories.paths[0]!, 't-0', '00000000000000000002.log')
  const backup = readFileSync(path)
  rmSync(path)
  expect(await run(directories)).toEqual([0, 4])
  restore()
  writeFileSync(path, backup)
  await expect(run(directories)).rejects.toThrow('offsets 1 and 3')
})

test('a restore is rejected if the retry has regrouped the records', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [sequenced(1, 2, { seed: 1 })])
  restore()
  await expect(run(directories)).rejects.toThrow('offsets 1 and 3')
})

test.each([
  ['another timestamp', sequenced(1, 2, { seed: 5, timestamp: 1500 })],
  ['the next epoch', sequenced(0, 2, { seed: 5, producerEpoch: 1 })],
])('a restore is accepted after a larger batch with %s', thorough, async (_, batch) => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [batch])
  restore()
  expect(await run(directories)).toEqual([0, 1, 2, 3, 4])
})

test('a restored batch with a wrong CRC is no proof of a duplicate', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [lostBatch()])
  restore()
  const path = join(directories.paths[0]!, 't-0', SEGMENT)
  const crcPosition = 17
  writeFileSync(path, readFileSync(path).fill(0, crcPosition, crcPosition + 4))
  const manager = await directories.open({}, {}, assignmentsOf())
  expect(manager.get('t', 0)!.logEndOffset).toBe(4)
})

const withNewId = (count: number, options: TestBatch): Uint8Array =>
  sequenced(0, count, { producerId: 8, ...options })

test.each([
  ['a new producer ID', withNewId(2, { seed: 1 })],
  ['a new epoch and more records', sequenced(0, 3, { seed: 1, producerEpoch: 1 })],
  ['only the second record', withNewId(1, { seed: 2, timestamp: 1001 })],
  ['an earlier record first', withNewId(2, { seed: 0, timestamp: 999 })],
  [
    'a new epoch and new timestamps',
    sequenced(0, 2, { seed: 1, producerEpoch: 1, timestamp: 1500 }),
  ],
  ['another codec', sequenced(1, 2, { seed: 1, codec: CODEC_GZIP })],
  ['more records and new timestamps', sequenced(1, 3, { seed: 1, timestamp: 1500 })],
])('a restore is rejected after a retry with %s', async (_, retry) => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(
    directories,
    'a repair',
    batchOf(),
    sequenced(1, 2, { seed: 1 }),
  )
  await run(directories, [retry])
  restore()
  await expect(run(directories)).rejects.toThrow('offsets 1 and 4')
})

test.each([
  ['an equal value with another timestamp', withNewId(1, { seed: 1, timestamp: 1500 })],
  ['other values with the same sequence and timestamp', sequenced(1, 2, { seed: 5 })],
])('a restore is accepted after %s', thorough, async (_, batch) => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  await run(directories, [batch])
  restore()
  expect(await run(directories)).toContain(1)
})

test.each([0, 1])(
  'aborted records may be sent again in epoch %i',
  thorough,
  async (producerEpoch) => {
    await using directories = await Directories.make()
    const write = async (
      log: Parameters<typeof append>[0],
      batches: Uint8Array[],
    ): Promise<void> => {
      await log.roll()
      for (const batch of batches) await appendAsCoordinator(log, batch)
    }
    const first = await directories.open()
    const log = await directories.make(first)
    await append(log, batchOf())
    await write(log, [transactional(9, { baseSequence: 0 }), markerOf(9, 'abort')])
    await write(log, [batchOf()])
    await first.close()
    const path = join(log.path, SEGMENT)
    const backup = readFileSync(path)
    rmSync(path)
    await repair(directories)
    const second = await directories.open({}, {}, assignmentsOf())
    await write(second.get('t', 0)!, [
      transactional(9, { baseSequence: 0, producerEpoch }),
      markerOf(9, 'commit', { producerEpoch }),
    ])
    await second.close()
    writeFileSync(path, backup)
    expect(await run(directories)).toEqual([0, 3, 4])
  },
)

test('a retry cannot be restored after its original', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a repair')
  const large = (): Uint8Array => batchOf({ valueBytes: 1900 })
  await run(directories, [large(), lostBatch(), large()])
  const path = join(directories.paths[0]!, 't-0', '00000000000000000004.log')
  const backup = readFileSync(path)
  rmSync(path)
  restore()
  expect(await run(directories, [large(), large()])).toEqual([0, 1, 2, 3, 5, 6, 7])
  writeFileSync(path, backup)
  await expect(run(directories)).rejects.toThrow(/04\.log .* offsets 1 and 4/)
  rmSync(path)
  expect(await run(directories)).not.toContain(4)
})

test.each(['close', 'abandon'] as const)(
  'lost-records shows a restore if the manifest is missing (%s)',
  thorough,
  async (stop) => {
    await using directories = await Directories.make()
    const { restore, undo } = await loseSegment(directories, 'a deletion')
    await run(directories, [inNextEpoch(1)])
    restore()
    rmSync(join(directories.paths[0]!, 't-0', 'segment-manifest'))
    await expect(run(directories, [], stop)).rejects.toThrow('offsets 1 and 3')
    await expect(run(directories, [], stop)).rejects.toThrow('offsets 1 and 3')
    undo()
    expect(await run(directories)).toEqual([0, 2, 3])
  },
)

test('a restore is rejected if the retry follows many split batches', thorough, async () => {
  const count = 1100
  await using directories = await Directories.make()
  const manager = await directories.open()
  const log = await directories.make(manager)
  manager.updateConfig('t', { ...config, segmentBytes: 1 << 20 })
  for (const batch of [
    sequenced(0, count, { valueBytes: 1 }),
    sequenced(count, 1, { timestamp: 1 }),
    batchOf(),
  ]) {
    await log.roll()
    await append(log, batch)
  }
  await manager.close()
  const path = join(log.path, '00000000000000001100.log')
  const backup = readFileSync(path)
  rmSync(path)
  const split = Array.from({ length: count }, (_, at) => sequenced(at, 1, { producerId: 8 }))
  await run(directories, [...split, sequenced(count, 1, { timestamp: 1, producerId: 8 })])
  writeFileSync(path, backup)
  await expect(run(directories)).rejects.toThrow('offsets 1100 and 2202')
})

/** Starts, appends the batches at their own offsets without sequence checks, and stops. */
async function replicate(directories: Directories, batches: readonly Uint8Array[]): Promise<void> {
  const manager = await directories.open({}, {}, assignmentsOf())
  for (const batch of batches) {
    const { errorCode } = await append(manager.get('t', 0)!, batch, { origin: 'replication' })
    expect(errorCode).toBe(ErrorCode.NONE)
  }
  await manager.close()
}

/** Makes every gzip batch exceed the decompression limit. */
function limitDecompression(): Disposable {
  const decompress = tools.compression.decompress.bind(tools.compression)
  const limited = vi.spyOn(tools.compression, 'decompress')
  return limited.mockImplementation((codec, bytes, max) =>
    decompress(codec, bytes, codec === CODEC_GZIP ? 1 : max),
  )
}

test.each([
  ['original', { codec: CODEC_GZIP }, sequenced(1, 3)],
  ['retry', {}, sequenced(1, 3, { codec: CODEC_GZIP })],
  ['original of a retry with a new ID', { codec: CODEC_GZIP }, withNewId(3, {})],
  ['retry with a new ID', {}, withNewId(3, { codec: CODEC_GZIP })],
])(
  'a restore is rejected if the %s exceeds the decompression limit',
  thorough,
  async (_, lost, retry) => {
    await using directories = await Directories.make()
    const { restore } = await loseSegment(directories, 'a repair', batchOf(), sequenced(1, 2, lost))
    await run(directories, [retry])
    restore()
    using _limit = limitDecompression()
    await expect(directories.open({}, {}, assignmentsOf()).then(() => 'started')).rejects.toThrow(
      'offsets 1 and 4',
    )
  },
)

test.each([
  ['starts in the original', { baseSequence: 2 }, true],
  ['ends in the original', { baseSequence: 0, count: 2 }, true],
  ['precedes the original', { baseSequence: 0 }, false],
  ['follows the original', { baseSequence: 3 }, false],
  ['has another epoch', { baseSequence: 1, producerEpoch: 1 }, false],
  ['has another producer ID', { baseSequence: 1, producerId: 8 }, false],
])(
  'sequences decide a restore if an undecodable transactional batch %s',
  thorough,
  async (_, fields, isRetry) => {
    await using directories = await Directories.make()
    const lost = transactional(7, { baseSequence: 1, count: 2 })
    const { restore } = await loseSegment(directories, 'a deletion', batchOf(), lost)
    // Only batches from a reused sequence on are compared.
    const reset = { ...fields, baseSequence: 0, count: 1 }
    await replicate(
      directories,
      [
        { ...reset, baseOffset: 4 },
        { ...reset, baseOffset: 5 },
        { ...fields, baseOffset: 6, codec: CODEC_GZIP },
      ].map((it) => transactional(7, { ...it, leaderEpoch: 0 })),
    )
    restore()
    using _limit = limitDecompression()
    const outcome = await directories.open({}, {}, assignmentsOf()).then(() => 'started', String)
    expect(outcome).toContain(isRetry ? 'offsets 1 and 6' : 'started')
  },
)

test.each([
  ['ends a scan step', SCAN_STEP_OFFSETS - 2],
  ['spans two scan steps', SCAN_STEP_OFFSETS - 1],
  ['starts the scan step after its epoch bump', SCAN_STEP_OFFSETS],
  ['follows a scan step without retries', SCAN_STEP_OFFSETS + 1],
])('a restore is rejected if the retry %s', thorough, async (_, baseOffset) => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  const epochs = { producerEpoch: 1, leaderEpoch: 0 }
  await replicate(directories, [
    sequenced(0, 1, { ...epochs, seed: 5, baseOffset: baseOffset - 1 }),
    sequenced(1, 2, { ...epochs, seed: 1, baseOffset }),
  ])
  restore()
  await expect(run(directories)).rejects.toThrow(`offsets 1 and ${baseOffset}`)
})

test("another producer's equal record without a timestamp is no retry", thorough, async () => {
  await using directories = await Directories.make()
  const lost = sequenced(1, 1, { timestamp: -1 })
  const { restore } = await loseSegment(directories, 'a repair', batchOf(), lost)
  await run(directories, [withNewId(1, { timestamp: -1 })])
  restore()
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})

test('a follower that has fetched its gap again starts without a manifest', thorough, async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a deletion')
  const assignments = assignmentsOf({ isOnlyReplica: false })
  const manager = await directories.open({}, {}, assignments)
  const log = manager.get('t', 0)!
  await log.truncateTo(offset(1))
  for (const batch of [lostBatch(), batchOf(), inNextEpoch(1)]) await append(log, batch)
  await manager.close()
  rmSync(join(log.path, 'segment-manifest'))
  expect((await directories.open({}, {}, assignments)).get('t', 0)!.logEndOffset).toBe(4)
})

test('deleting the manifest and a stale lost-records keeps both copies', thorough, async () => {
  await using directories = await Directories.make()
  const { restore } = await loseSegment(directories, 'a deletion')
  await run(directories)
  restore()
  await run(directories, [inNextEpoch(1)])
  const manifestPath = join(directories.paths[0]!, 't-0', 'segment-manifest')
  rmSync(manifestPath)
  await expect(run(directories)).rejects.toThrow('offsets 1 and 3')
  rmSync(manifestPath, { force: true })
  rmSync(join(directories.paths[0]!, 'lost-records'))
  expect(await run(directories)).toEqual([0, 1, 2, 3])
})
