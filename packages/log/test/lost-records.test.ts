import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repairPartition } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { checkpointText } from './support/checkpoint-text.ts'
import { assignmentsOf, config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import {
  appendAsCoordinator,
  markerOf,
  readCommitted,
  transactional,
} from './support/transactions.ts'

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

test('a log directory that cannot record a loss goes offline, and the next start finds the loss', async () => {
  await using directories = await Directories.make()
  const path = await deleteFirstSegment(directories)
  const makeRoom = directories.failing.fail(['open'], /lost-records\./, 'DISK_FULL')
  const full = await directories.open({}, {}, assignmentsOf())
  expect(directories.lost).toEqual(['a LOG_OFFLINE'])
  await full.abandon()
  makeRoom()
  const manager = await directories.open({}, {}, assignmentsOf())
  expect(await manager.lostRecords.list(path)).toMatchObject([{ partition: 't-0', from: 0, to: 1 }])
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
  rmSync(join(directories.paths[1]!, 't-0', 'segment-manifest'))
  rmSync(join(directories.paths[0]!, 'lost-records'))
  const third = await directories.open({}, {}, assignmentsOf())
  expect(third.get('t', 0)!.lastStableOffset(log.logEndOffset)).toBe(0)
})

/** Writes `t-0` with a segment for each batch, stops, and deletes the segments at the given offsets. */
async function loseBatches(
  directories: Directories,
  batches: readonly Uint8Array[],
  ...lost: number[]
): Promise<string> {
  const manager = await directories.open()
  const log = await directories.make(manager)
  for (const batch of batches) {
    await log.roll()
    await appendAsCoordinator(log, batch)
  }
  await manager.close()
  for (const at of lost) rmSync(join(log.path, `${String(at).padStart(20, '0')}.log`))
  return directories.paths[0]!
}

/** Starts, appends the batches, and returns the offsets that a read_committed consumer gets. */
async function startAndRead(
  directories: Directories,
  batches: readonly Uint8Array[] = [],
  isOnlyReplica = true,
): Promise<number[]> {
  const manager = await directories.open({}, {}, assignmentsOf({ isOnlyReplica }))
  const log = manager.get('t', 0)!
  for (const batch of batches) await appendAsCoordinator(log, batch)
  const offsets = await readCommitted(log, 0, log.logEndOffset)
  await manager.close()
  return offsets
}

const abortedPair = (): Uint8Array[] => [transactional(7), markerOf(7, 'abort')]
const committedPair = (): Uint8Array[] => [transactional(7), markerOf(7, 'commit')]

test.each([
  ['t-0/segment-manifest lost-records', 'start'],
  ['t-0/segment-manifest lost-records', 'repair'],
  ['t-0/segment-manifest t-0/lost-markers', 'start'],
  ['t-0/segment-manifest t-0/lost-markers', 'repair'],
  ['t-0/lost-markers lost-records', 'start'],
])('a lost marker is still known if %s are deleted before a %s', async (files, next) => {
  await using directories = await Directories.make()
  const path = await loseBatches(directories, [...abortedPair(), ...committedPair()], 1)
  expect(await startAndRead(directories)).toEqual([])
  for (const file of files.split(' ')) rmSync(join(path, file), { force: true })
  if (next === 'start') expect(await startAndRead(directories)).toEqual([])
  const { transactions } = await repairPartition(directories.fixture.dependencies, path, 't-0')
  expect(transactions).toEqual([{ producerId: 7, firstOffset: 0, outcome: 'unknown' }])
  expect(await startAndRead(directories)).toEqual([2])
})

test('a repair after an edited checkpoint keeps a transaction that was open across the gap', async () => {
  await using directories = await Directories.make()
  const path = await loseBatches(directories, [transactional(7), batchOf(), ...committedPair()], 1)
  expect(await startAndRead(directories)).toEqual([0, 2])
  const highWatermarks = join(path, 'replication-offset-checkpoint')
  writeFileSync(highWatermarks, checkpointText(highWatermarks))
  await repairPartition(directories.fixture.dependencies, path, 't-0')
  expect(await startAndRead(directories)).toEqual([0, 2])
})

test('a marker in a lost end is still known after replicas are added and the manifest is lost', async () => {
  await using directories = await Directories.make()
  const path = await loseBatches(directories, abortedPair(), 1)
  expect(await startAndRead(directories, committedPair())).toEqual([])
  for (const file of ['segment-manifest', 'lost-markers'])
    rmSync(join(path, 't-0', file), { force: true })
  expect(await startAndRead(directories, [], false)).toEqual([])
})

test('a repair writes the marker of a lost end after the lost offsets', async () => {
  await using directories = await Directories.make()
  const path = await loseBatches(directories, [...abortedPair(), batchOf()], 1, 2)
  const repaired = await repairPartition(directories.fixture.dependencies, path, 't-0')
  expect(repaired).toMatchObject({ transactions: [{ outcome: 'abort' }], endOffset: 4 })
  expect(await startAndRead(directories, committedPair())).toEqual([4])
})

test.each([/\.cleaned$/, /lost-markers$/, /2\.snapshot/])(
  'a node does not start after a repair that failed at %s, until the repair is run again',
  async (file) => {
    await using directories = await Directories.make()
    const path = await loseBatches(directories, [...abortedPair(), ...committedPair()], 1)
    await startAndRead(directories)
    rmSync(join(path, 't-0', 'segment-manifest'))
    const repair = () => repairPartition(directories.fixture.dependencies, path, 't-0')
    const heal = directories.failing.fail(['writev', 'unlink'], file)
    await expect(repair()).rejects.toThrow('fault injected')
    heal()
    const refused = await directories.fixture.openManager({ directories: directories.paths })
    await expect(refused.load(() => config, assignmentsOf())).rejects.toThrow('did not finish')
    await refused.abandon()
    await repair()
    expect(await startAndRead(directories)).toEqual([2])
  },
)
