import { readFileSync, readdirSync, truncateSync } from 'node:fs'
import { offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { append } from './support/log-calls.ts'
import { LogFixture } from './support/log-fixture.ts'

const BATCHES = 40
/** Base offset of the active segment in these tests, where seven batches fill a segment. */
const ACTIVE_BASE = 35
const small = { config: { segmentBytes: 600, indexIntervalBytes: 1 } }

const timeOf = (index: number): number => 1000 + index * 10

/**
 * Fills the test log, syncing after every batch, so that the recovery point is at the log end whenever a segment
 * rolls.
 */
async function fill(log: PartitionLog): Promise<void> {
  for (let index = 0; index < BATCHES; index += 1) {
    await append(log, batchOf({ timestamp: timeOf(index) }))
    await log.flush('flush')
    expect(log.recoveryPoint).toBe(index + 1)
  }
  expect(log.segmentCount).toBeGreaterThan(3)
}

function indexesOf(fixture: LogFixture): Record<string, string> {
  const files: Record<string, string> = {}
  for (const name of readdirSync(fixture.path('.'))) {
    if (name.endsWith('index')) files[name] = readFileSync(fixture.path(name)).toString('hex')
  }
  return files
}

/** Rebuilds the log's indexes with a full recovery, and returns their contents. */
async function madeAgain(fixture: LogFixture): Promise<Record<string, string>> {
  await (await fixture.open()).close()
  return indexesOf(fixture)
}

test('segments that were synced batch by batch have complete indexes after a clean shutdown', async () => {
  await using fixture = new LogFixture(small)
  const log = await fixture.open()
  await fill(log)
  await log.close()
  const left = indexesOf(fixture)
  expect(left).toEqual(await madeAgain(fixture))
})

test('a flush writes the indexes of a closed segment without waiting for shutdown', async () => {
  await using fixture = new LogFixture(small)
  const log = await fixture.open()
  await append(log, batchOf({ timestamp: 5 }))
  await append(log, batchOf({ timestamp: 6 }))
  await log.flush('flush')
  await log.roll()
  await log.flush('flush')
  const sizes = ['.index', '.timeindex'].map(
    (suffix) => readFileSync(fixture.path(`${'0'.repeat(20)}${suffix}`)).length,
  )
  expect(sizes).toEqual([8, 12])
})

test('indexes that lost their last entries are rebuilt before a timestamp lookup', async () => {
  await using fixture = new LogFixture(small)
  const written = await fixture.open()
  await fill(written)
  await written.close()
  const whole = indexesOf(fixture)
  const closed = Object.keys(whole).filter((name) => parseInt(name, 10) < ACTIVE_BASE)
  for (const name of closed) {
    truncateSync(fixture.path(name), name.endsWith('.index') ? 16 : 24)
  }
  const log = await fixture.open({ isCleanStop: true, recoveryPoint: offset(BATCHES) })
  for (let index = 0; index < BATCHES; index += 1) {
    const found = await log.offsetForTimestamp(timeOf(index) - 5, log.logEndOffset)
    expect(found).toMatchObject({ offset: index, timestamp: timeOf(index) })
  }
  await log.close()
  expect(indexesOf(fixture)).toEqual(whole)
})
