import {
  openSync,
  closeSync,
  existsSync,
  readFileSync,
  readSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { leaderEpoch, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { type Finding, repairPartition, segmentParts, verifyDirectory } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from './support/batches.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'
import { tools, LogFixture } from './support/log-fixture.ts'

const BATCHES = 40
const SEGMENT = '00000000000000000000'

function append(log: PartitionLog, bytes: Uint8Array): Promise<unknown> {
  const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes } as const
  return new Promise((resolve) => log.append(entry, resolve))
}

/** Writes a cleanly closed partition with several segments, a producer and an aborted transaction. */
async function written(fixture: LogFixture): Promise<void> {
  const log = await fixture.open()
  await append(log, sequenced(0))
  await appendAsCoordinator(log, transactional(9))
  await appendAsCoordinator(log, markerOf(9, 'abort'))
  for (let seed = 0; seed < BATCHES; seed += 1) {
    await append(log, batchOf({ seed, valueBytes: 100, timestamp: 2000 + seed }))
  }
  await log.close()
}

const fixtureOptions = { config: { segmentBytes: 3000, indexIntervalBytes: 300 } }

async function verify(fixture: LogFixture): Promise<Finding[]> {
  const found: Finding[] = []
  const partitions = { directory: fixture.directory, names: ['t-0'], isAll: false }
  await verifyDirectory(fixture.disk, tools, partitions, (finding) => found.push(finding))
  return found
}

/** Returns the base offsets of all readable batches. */
async function batchesOf(fixture: LogFixture): Promise<number[]> {
  const found: number[] = []
  for (const name of await fixture.disk.list(`${fixture.directory}/t-0`)) {
    if (!name.endsWith('.log')) continue
    const file = await fixture.disk.open(fixture.path(name), 'read')
    const sizeBytes = await fixture.disk.sizeOf(file)
    for (const part of segmentParts(
      fixture.disk,
      file,
      sizeBytes,
      parseInt(name, 10),
      tools.checksum,
    )) {
      if (part.fault === undefined) found.push(part.batch.baseOffset)
    }
    await fixture.disk.close(file)
  }
  return found
}

function invert(path: string, position: number): void {
  const file = openSync(path, 'r+')
  const byte = new Uint8Array(1)
  readSync(file, byte, 0, 1, position)
  byte[0] = ~byte[0]! & 0xff
  writeSync(file, byte, 0, 1, position)
  closeSync(file)
}

test('an undamaged partition passes verification, and a repair changes none of its batches', async () => {
  await using fixture = new LogFixture(fixtureOptions)
  await written(fixture)
  expect(await verify(fixture)).toEqual([])
  const before = await batchesOf(fixture)
  expect(before).toHaveLength(BATCHES + 3)
  const repaired = await repairPartition(fixture.dependencies, fixture.directory, 't-0')
  expect(repaired).toEqual({
    faults: 0,
    lostBytes: 0,
    lostOffsets: [],
    transactions: [],
    endOffset: BATCHES + 3,
  })
  expect(await batchesOf(fixture)).toEqual(before)
  expect(await verify(fixture)).toEqual([])
})

/**
 * Each test case gives the position of the byte to corrupt and the number of batches that the repair is expected to
 * drop.
 */
test.each<[what: string, file: string, position: number, lost: number]>([
  ['a record', `${SEGMENT}.log`, 700, 1],
  ['the length of a batch', `${SEGMENT}.log`, 8, 1],
  ['the magic of a batch', `${SEGMENT}.log`, 16, 1],
  ['an offset in the index', `${SEGMENT}.index`, 3, 0],
  ['a position in the index', `${SEGMENT}.index`, 7, 0],
  ['a timestamp in the time index', `${SEGMENT}.timeindex`, 6, 0],
  ['a producer in the transaction index', `${SEGMENT}.txnindex`, 9, 0],
  ['an epoch', 'leader-epoch-checkpoint', 4, 0],
])('damage to %s is found and repaired', async (_, name, position, lost) => {
  await using fixture = new LogFixture(fixtureOptions)
  await written(fixture)
  const before = await batchesOf(fixture)
  invert(fixture.path(name), position)
  const found = await verify(fixture)
  expect(found.map(({ path, remedy }) => [path, remedy])).toContainEqual([
    fixture.path(name),
    'repair',
  ])

  const marker = `${fixture.directory}/.kafka_cleanshutdown`
  writeFileSync(marker, '')
  await repairPartition(fixture.dependencies, fixture.directory, 't-0')
  // If repairing the partition dropped any records, it must also have removed the clean shutdown marker.
  expect(existsSync(marker)).toBe(lost === 0)
  expect(await verify(fixture)).toEqual([])
  const after = await batchesOf(fixture)
  expect(after.filter((base) => !before.includes(base))).toEqual([])
  expect(after).toHaveLength(before.length - lost)
  const log = await fixture.open({ isCleanStop: true })
  expect(log.logEndOffset).toBe(BATCHES + 3)
  expect(await log.abortedTransactions(offset(0), log.logEndOffset)).toHaveLength(1)
})

test('a missing entry for an aborted transaction is found', async () => {
  await using fixture = new LogFixture(fixtureOptions)
  await written(fixture)
  truncateSync(fixture.path(`${SEGMENT}.txnindex`), 0)
  expect((await verify(fixture)).map(({ what }) => what)).toEqual([
    'the transaction aborted at offset 2 is missing',
  ])
})

test('a torn tail is left for the next start after a crash, but is damage after a clean shutdown', async () => {
  await using fixture = new LogFixture(fixtureOptions)
  await written(fixture)
  const last = (await fixture.disk.list(`${fixture.directory}/t-0`)).findLast((it) =>
    it.endsWith('.log'),
  )!
  truncateSync(fixture.path(last), readFileSync(fixture.path(last)).length - 5)
  expect((await verify(fixture)).map(({ remedy }) => remedy)).toContain('start')
  closeSync(openSync(`${fixture.directory}/.kafka_cleanshutdown`, 'w'))
  expect((await verify(fixture)).map(({ remedy }) => remedy)).not.toContain('start')
})

test.each([
  ['abort', 'commit', [[0, 1]]],
  ['commit', 'abort', [[2, 3]]],
] as const)('a repair keeps the outcome of a corrupt %s marker', async (first, second, aborted) => {
  await using fixture = new LogFixture(fixtureOptions)
  const log = await fixture.open()
  const batches = [transactional(9), markerOf(9, first), transactional(9), markerOf(9, second)]
  for (const batch of batches) await appendAsCoordinator(log, batch)
  await log.close()
  writeFileSync(`${fixture.directory}/.kafka_cleanshutdown`, '')
  invert(fixture.path(`${SEGMENT}.log`), batches[0]!.length + batches[1]!.length - 3)
  await repairPartition(fixture.dependencies, fixture.directory, 't-0')
  const repaired = await fixture.open()
  const found = await repaired.abortedTransactions(offset(0), repaired.logEndOffset)
  expect(found.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset])).toEqual(aborted)
})
