import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CONSUMER_OFFSETS, ErrorCode } from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
import { batchOf, sequenced } from './support/batches.ts'
import { assignmentsOf, Directories } from './support/directories.ts'
import { append, readAll } from './support/log-calls.ts'
import { LogFixture } from './support/log-fixture.ts'
import { inNextEpoch, loseSegment, lostBatch, run } from './support/lost-segment.ts'

const thorough = { tags: 'thorough' }

test('a retry after a power failure waits until the loss is accepted', async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a power failure')
  const send = async (batch: Uint8Array): Promise<number> => {
    const manager = await directories.open({}, {}, assignmentsOf())
    const { errorCode } = await append(manager.get('t', 0)!, batch)
    await manager.abandon()
    return errorCode
  }
  expect(await send(lostBatch())).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
  // The producer must still learn of the loss, or it would commit an incomplete transaction.
  expect(await send(sequenced(2))).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
  expect(await send(sequenced(0, 1, { producerId: 8 }))).toBe(ErrorCode.NONE)
  expect(await send(lostBatch())).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
  rmSync(join(directories.paths[0]!, 'lost-records'))
  expect(await send(lostBatch())).toBe(ErrorCode.NONE)
})

test.each([
  ['with regrouped records', 'a deletion', batchOf(), sequenced(1, 2)],
  ['before a surviving batch', 'the loss of the snapshots', sequenced(2), lostBatch()],
])('a retry %s gets KAFKA_STORAGE_ERROR', thorough, async (_, cause, last, retry) => {
  await using directories = await Directories.make()
  await loseSegment(directories, cause, last)
  const log = (await directories.open({}, {}, assignmentsOf())).get('t', 0)!
  expect((await append(log, retry)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
})

test.each([
  ['a retry', lostBatch(), 1],
  ['a retry in the next epoch', inNextEpoch(1), 1],
  ['a new batch in the next epoch', sequenced(0, 1, { producerEpoch: 1, timestamp: 1500 }), 0],
])('a follower that kept the lost batch reports only duplicates: %s', async (_, batch, count) => {
  await using directories = await Directories.make()
  await using fixture = new LogFixture()
  const logged = vi.spyOn(fixture.logger, 'log')
  const follower = await fixture.open()
  for (const kept of [sequenced(0), lostBatch(), batchOf()]) await append(follower, kept)
  await loseSegment(directories, 'the loss of the snapshots')
  const leader = (await directories.open({}, {}, assignmentsOf())).get('t', 0)!
  await append(leader, batch)
  await append(follower, await readAll(leader, 3), { origin: 'replication' })
  expect(follower.logEndOffset).toBe(4)
  expect(logged.mock.calls.filter(([level]) => level === 'warn').map((it) => it[2])).toEqual(
    Array(count).fill({ partition: 't-0', producerId: 7, originalOffset: 1, retryOffset: 3 }),
  )
})

/** Starts as one of several replicas, appends the batches, crashes, and returns their error codes. */
async function sendToReplicated(
  directories: Directories,
  ...batches: Uint8Array[]
): Promise<number[]> {
  const manager = await directories.open({}, {}, assignmentsOf({ isOnlyReplica: false }))
  const codes: number[] = []
  for (const batch of batches) codes.push((await append(manager.get('t', 0)!, batch)).errorCode)
  await manager.abandon()
  return codes
}

test.each(['the loss of the snapshots', 'a power failure'])(
  'after %s, a leader rejects every batch that its followers may have kept',
  async (cause) => {
    await using directories = await Directories.make()
    await loseSegment(directories, cause, sequenced(0, 1, { producerId: 9 }))
    const possible = [lostBatch(), inNextEpoch(1), sequenced(0, 1, { producerId: 8 })]
    const rejections = possible.map(() => ErrorCode.KAFKA_STORAGE_ERROR)
    expect(await sendToReplicated(directories, ...possible)).toEqual(rejections)
    const safe = [batchOf(), sequenced(1, 1, { producerId: 9 })]
    expect(await sendToReplicated(directories, ...safe)).toEqual([0, 0])
    expect(await sendToReplicated(directories, ...possible)).toEqual(rejections)
    rmSync(join(directories.paths[0]!, 't-0', 'segment-manifest'))
    expect(await sendToReplicated(directories, ...possible)).toEqual(rejections)
    rmSync(join(directories.paths[0]!, 'lost-records'))
    expect(await sendToReplicated(directories, lostBatch())).toEqual([0])
  },
)

test('a leader whose snapshot has the lost sequences rejects only their retries', async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a deletion')
  for (const producerId of [8, 9]) {
    const codes = await sendToReplicated(directories, lostBatch(), sequenced(0, 1, { producerId }))
    expect(codes).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NONE])
  }
})

test.each([
  ['a deletion', false, 1],
  ['the loss of the snapshots', false, 1],
  ['a deletion', true, 0],
])(
  'a gap after %s (only replica: %s) stops replication %i times',
  async (cause, isOnlyReplica, count) => {
    await using directories = await Directories.make()
    await loseSegment(directories, cause)
    const manager = await directories.open({}, {}, assignmentsOf({ isOnlyReplica }))
    expect(manager.get('t', 0)!.gapsWithRetries).toHaveLength(count)
  },
)

test('a snapshot long after a gap does not count as having its sequences', thorough, async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a deletion', sequenced(2))
  const base = join(directories.paths[0]!, 't-0', '00000000000000000002')
  rmSync(`${base}.snapshot`)
  writeFileSync(`${base}.log`, readFileSync(`${base}.log`).subarray(0, -5))
  expect(await sendToReplicated(directories, lostBatch())).toEqual([ErrorCode.KAFKA_STORAGE_ERROR])
})

test(
  'a restored gap that is lost again does not trust its rebuilt snapshot',
  thorough,
  async () => {
    await using directories = await Directories.make()
    const { restore, undo } = await loseSegment(directories, 'a power failure')
    await run(directories)
    restore()
    rmSync(join(directories.paths[0]!, 'lost-records'))
    await run(directories)
    undo()
    expect(await sendToReplicated(directories, lostBatch())).toEqual([
      ErrorCode.KAFKA_STORAGE_ERROR,
    ])
  },
)

test.each([
  ['t', 1],
  [CONSUMER_OFFSETS, 0],
])('a follower of %s logs %i warnings for a repeated sequence 0', async (topic, count) => {
  await using fixture = new LogFixture()
  const follower = await fixture.open({ topic })
  for (const baseOffset of [0, 1]) {
    const batch = sequenced(0, 1, { baseOffset, leaderEpoch: 0, isTransactional: true })
    await append(follower, batch, { origin: 'replication' })
  }
  expect(follower.logEndOffset).toBe(2)
  expect(fixture.logger.lines.filter((it) => it.includes('duplicate batch'))).toHaveLength(count)
})

test('deleting lost-records lets a retry through while the node runs', async () => {
  await using directories = await Directories.make()
  await loseSegment(directories, 'a power failure')
  const intervals = { highWatermarkCheckpointMs: 5 }
  const log = (await directories.open({ intervals }, {}, assignmentsOf())).get('t', 0)!
  const retry = async (): Promise<number> => (await append(log, lostBatch())).errorCode
  expect(await retry()).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
  rmSync(join(directories.paths[0]!, 'lost-records'))
  await expect.poll(retry).toBe(ErrorCode.NONE)
})

/** Restores offset 1 and rolls at offset 4. The snapshot at offset 2 was rebuilt without the restored batch. */
async function restoreAndRoll(directories: Directories) {
  const { restore, undo } = await loseSegment(directories, 'a power failure')
  await run(directories)
  restore()
  rmSync(join(directories.paths[0]!, 'lost-records'))
  const manager = await directories.open({}, {}, assignmentsOf())
  const log = manager.get('t', 0)!
  await append(log, batchOf())
  await log.roll()
  await manager.close()
  const loseLastSnapshot = (): void => rmSync(join(log.path, '00000000000000000004.snapshot'))
  return { loseAgain: undo, loseLastSnapshot }
}

test('a retry gets KAFKA_STORAGE_ERROR if its restored segment is lost again after a roll', async () => {
  await using directories = await Directories.make()
  const { loseAgain, loseLastSnapshot } = await restoreAndRoll(directories)
  loseAgain()
  loseLastSnapshot()
  for (let start = 0; start < 2; start++)
    expect(await sendToReplicated(directories, lostBatch())).toEqual([
      ErrorCode.KAFKA_STORAGE_ERROR,
    ])
})

test('a restored segment that is lost again after a roll stops replication', thorough, async () => {
  await using directories = await Directories.make()
  const { loseAgain } = await restoreAndRoll(directories)
  loseAgain()
  const manager = await directories.open({}, {}, assignmentsOf({ isOnlyReplica: false }))
  expect(manager.get('t', 0)!.gapsWithRetries).toMatchObject([{ from: 1, to: 2 }])
})

test(
  'a restored batch is not appended again if the later snapshots are lost',
  thorough,
  async () => {
    await using directories = await Directories.make()
    const { loseLastSnapshot } = await restoreAndRoll(directories)
    loseLastSnapshot()
    expect(await run(directories, [lostBatch()])).toEqual([0, 1, 2, 3])
  },
)

test(
  'after a loss is accepted, a known retry is appended only in a new epoch',
  thorough,
  async () => {
    await using directories = await Directories.make()
    await loseSegment(directories, 'a deletion')
    await sendToReplicated(directories)
    rmSync(join(directories.paths[0]!, 'lost-records'))
    const codes = await sendToReplicated(directories, lostBatch(), inNextEpoch(1))
    expect(codes).toEqual([ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode.NONE])
  },
)
