import { readFileSync, readdirSync, truncateSync } from 'node:fs'
import { offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { append } from './support/log-calls.ts'
import { Workshop } from './support/workshop.ts'

const BATCHES = 40
/** Seven batches fill a segment. */
const ACTIVE_BASE = 35
const small = { config: { segmentBytes: 600, indexIntervalBytes: 1 } }

const timeOf = (index: number): number => 1000 + index * 10

/** Every batch is synced before the next one, so each roll finds the recovery point at the log end. */
async function fill(log: PartitionLog): Promise<void> {
  for (let index = 0; index < BATCHES; index += 1) {
    await append(log, batchOf({ timestamp: timeOf(index) }))
    await log.flush('flush')
    expect(log.recoveryPoint).toBe(index + 1)
  }
  expect(log.segmentCount).toBeGreaterThan(3)
}

function indexesOf(workshop: Workshop): Record<string, string> {
  const files: Record<string, string> = {}
  for (const name of readdirSync(workshop.path('.'))) {
    if (name.endsWith('index')) files[name] = readFileSync(workshop.path(name)).toString('hex')
  }
  return files
}

/** Returns the indexes as rebuilt by a full recovery. */
async function madeAgain(workshop: Workshop): Promise<Record<string, string>> {
  await (await workshop.open()).close()
  return indexesOf(workshop)
}

test('segments that were synced batch by batch have complete indexes after a clean shutdown', async () => {
  await using workshop = new Workshop(small)
  const log = await workshop.open()
  await fill(log)
  await log.close()
  const left = indexesOf(workshop)
  expect(left).toEqual(await madeAgain(workshop))
})

test('a flush writes the indexes of a closed segment without waiting for shutdown', async () => {
  await using workshop = new Workshop(small)
  const log = await workshop.open()
  await append(log, batchOf({ timestamp: 5 }))
  await append(log, batchOf({ timestamp: 6 }))
  await log.flush('flush')
  await log.roll()
  await log.flush('flush')
  const sizes = ['.index', '.timeindex'].map(
    (suffix) => readFileSync(workshop.path(`${'0'.repeat(20)}${suffix}`)).length,
  )
  expect(sizes).toEqual([8, 12])
})

test('indexes that lost their last entries are rebuilt before a timestamp lookup', async () => {
  await using workshop = new Workshop(small)
  const written = await workshop.open()
  await fill(written)
  await written.close()
  const whole = indexesOf(workshop)
  const closed = Object.keys(whole).filter((name) => parseInt(name, 10) < ACTIVE_BASE)
  for (const name of closed) {
    truncateSync(workshop.path(name), name.endsWith('.index') ? 16 : 24)
  }
  const log = await workshop.open({ isCleanStop: true, recoveryPoint: offset(BATCHES) })
  for (let index = 0; index < BATCHES; index += 1) {
    const found = await log.offsetForTimestamp(timeOf(index) - 5, log.logEndOffset)
    expect(found).toMatchObject({ offset: index, timestamp: timeOf(index) })
  }
  await log.close()
  expect(indexesOf(workshop)).toEqual(whole)
})
