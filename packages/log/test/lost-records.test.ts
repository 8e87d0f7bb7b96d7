import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repairPartition } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { checkpointText } from './support/checkpoint-text.ts'
import { assignmentsOf, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'

/** Writes `t-0` with the offsets 0 and 1 in a segment each, stops, and deletes the first segment. */
async function deleteFirstSegment(directories: Directories): Promise<string> {
  const manager = await directories.open()
  const log = await directories.make(manager)
  await append(log, batchOf())
  await log.roll()
  await append(log, batchOf())
  await manager.close()
  rmSync(join(log.path, `${'0'.repeat(20)}.log`))
  return directories.paths[0]!
}

test('a loss is listed over restarts until its file is deleted, and does not raise the log start offset', async () => {
  await using directories = await Directories.make()
  const path = await deleteFirstSegment(directories)
  await (await directories.open({}, {}, assignmentsOf())).close()
  const manager = await directories.open({}, {}, assignmentsOf())
  expect(await manager.lostRecords.list(path)).toMatchObject([{ partition: 't-0', from: 0, to: 1 }])
  expect(manager.get('t', 0)!.logStartOffset).toBe(0)
  rmSync(join(path, 'lost-records'))
  expect(await manager.lostRecords.list(path)).toEqual([])
})

test('a segment that Apache Kafka has deleted is no loss, at this start or the next', async () => {
  await using directories = await Directories.make()
  const path = await deleteFirstSegment(directories)
  const highWatermarks = join(path, 'replication-offset-checkpoint')
  writeFileSync(highWatermarks, checkpointText(highWatermarks))
  await (await directories.open({}, {}, assignmentsOf())).abandon()
  const manager = await directories.open({}, {}, assignmentsOf())
  expect(manager.get('t', 0)!.logStartOffset).toBe(1)
  expect(readdirSync(path)).not.toContain('lost-records')
})

test('a transaction without its marker stays held back after a move to another log directory and a kill', async () => {
  await using directories = await Directories.make()
  const first = await directories.open()
  const log = await directories.make(first)
  for (const batch of [transactional(7), markerOf(7, 'abort'), markerOf(7, 'commit')]) {
    await appendAsCoordinator(log, batch)
    await log.roll()
  }
  await first.close()
  rmSync(join(log.path, `${'1'.padStart(20, '0')}.log`))
  const moved = Promise.withResolvers<unknown>()
  const second = await directories.open({}, { onMoveEnded: moved.resolve }, assignmentsOf())
  expect(second.get('t', 0)!.lastStableOffset(log.logEndOffset)).toBe(0)
  await second.move('t', 0, second.directories[1]!)
  await moved.promise
  await second.abandon()
  const third = await directories.open({}, {}, assignmentsOf())
  expect(third.get('t', 0)!.lastStableOffset(log.logEndOffset)).toBe(0)
})

test.each([
  ['deleted', 'start'],
  ['deleted', 'repair'],
  ['outdated', 'start'],
  ['outdated', 'repair'],
])('a lost marker is still known if the manifest is %s before a %s', async (manifest, next) => {
  await using directories = await Directories.make()
  const path = directories.paths[0]!
  const first = await directories.open()
  const log = await directories.make(first)
  for (const batch of [transactional(7), markerOf(7, 'abort'), markerOf(7, 'commit')]) {
    await appendAsCoordinator(log, batch)
    await log.roll()
  }
  await first.close()
  const stableOffsetAtStart = async (): Promise<number> => {
    const manager = await directories.open({}, {}, assignmentsOf())
    const stableOffset = manager.get('t', 0)!.lastStableOffset(log.logEndOffset)
    await manager.close()
    return stableOffset
  }
  rmSync(join(log.path, `${'1'.padStart(20, '0')}.log`))
  expect(await stableOffsetAtStart()).toBe(0)

  const highWatermarks = join(path, 'replication-offset-checkpoint')
  if (manifest === 'deleted') rmSync(join(log.path, 'segment-manifest'))
  else writeFileSync(highWatermarks, checkpointText(highWatermarks))
  if (next === 'start') expect(await stableOffsetAtStart()).toBe(0)
  const { transactions } = await repairPartition(directories.fixture.dependencies, path, 't-0')
  expect(transactions).toEqual([{ producerId: 7, firstOffset: 0, outcome: 'unknown' }])
  expect(await stableOffsetAtStart()).toBe(3)
})
