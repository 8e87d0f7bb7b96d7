import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repairPartition } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from './support/batches.ts'
import { assignmentsOf, config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import {
  appendAsCoordinator,
  markerOf,
  readCommitted,
  transactional,
} from './support/transactions.ts'

const thorough = { tags: 'thorough' }
const SEGMENT = '00000000000000000001.log'
const lostBatch = (): Uint8Array => sequenced(1, 1, { seed: 1 })
const inNextEpoch = (seed: number): Uint8Array => sequenced(0, 1, { seed, producerEpoch: 1 })

const repair = ({ fixture, paths }: Directories): Promise<unknown> =>
  repairPartition(fixture.dependencies, paths[0]!, 't-0')

/** Writes the offsets 0 to 2 and loses offset 1. Returns functions that restore its segment and undo that. */
async function loseSegment(directories: Directories, cause: string) {
  const manager = await directories.open()
  const log = await directories.make(manager)
  await append(log, sequenced(0))
  await log.flush('flush')
  const manifestPath = join(log.path, 'segment-manifest')
  const manifest = readFileSync(manifestPath)
  for (const batch of [lostBatch(), batchOf()]) {
    await log.roll()
    await append(log, batch)
  }
  await (cause === 'a power failure' ? manager.abandon() : manager.close())
  const path = join(log.path, SEGMENT)
  const backup = readFileSync(path)
  rmSync(path)
  if (cause === 'a power failure') writeFileSync(manifestPath, manifest)
  if (cause === 'a repair') await repair(directories)
  if (cause === 'the loss of the snapshots') {
    for (const name of readdirSync(log.path))
      if (name.endsWith('.snapshot')) rmSync(join(log.path, name))
  }
  return { restore: () => writeFileSync(path, backup), undo: () => rmSync(path) }
}

/** Starts, appends the batches, stops, and returns the offsets in the log. */
async function run(
  { fixture, paths }: Directories,
  batches: readonly Uint8Array[] = [],
  stop: 'close' | 'abandon' = 'close',
): Promise<number[]> {
  const manager = await fixture.openManager({ directories: paths })
  try {
    await manager.load(() => config, assignmentsOf())
    const log = manager.get('t', 0)!
    for (const batch of batches) await append(log, batch)
    return await readCommitted(log, 0, log.logEndOffset)
  } finally {
    await manager[stop]()
  }
}

test.each([
  ['a power failure', 'abandon'],
  ['a repair', 'close'],
  ['the loss of the snapshots', 'close'],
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
