import { readFileSync, writeFileSync } from 'node:fs'
import type { LogManager } from '@samsa/log'
import { expect, test } from 'vitest'
import type { Log } from '../../src/partition/log.ts'
import { contentOf, logOf, openCompacted, write } from '../support/compacted.ts'
import { formatted } from '../support/formatted.ts'
import { read } from '../support/log-calls.ts'
import { appendAsCoordinator, markerOf, readCommitted } from '../support/transactions.ts'

/** With this test config, a tombstone is removed by the second cleaning that sees it. */
const config = { deleteRetentionMs: 0, segmentBytes: 1000 }

/** Flips a bit of the segment's last batch, or flips it back. */
function flip(log: Log, baseOffset: number): void {
  const path = `${log.path}/${String(baseOffset).padStart(20, '0')}.log`
  const bytes = readFileSync(path)
  bytes[bytes.length - 2]! ^= 1
  writeFileSync(path, bytes)
}

async function segments(log: Log, ...contents: readonly (readonly string[])[]): Promise<void> {
  for (const keys of contents) {
    await write(log, keys)
    await log.roll()
  }
}

/**
 * Runs the cleaner three times, because the run that finds a corrupt batch stops there, and only a later run skips
 * that segment.
 */
async function cleanThrice(manager: LogManager, log: Log): Promise<void> {
  for (let round = 0; round < 3; round += 1) {
    await segments(log, ['z'])
    await manager.runCleaner()
  }
}

async function keysOf(log: Log): Promise<string[]> {
  return (await contentOf(log)).flat().map((record) => record.split(' ')[1]!)
}

test('compaction skips a corrupt batch, and no deleted key reappears once the batch is readable again', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, config)
  await segments(log, ['a', 'b', 'c'], ['b!', 'd', 'e'], ['a', 'd!'], ['a'])
  flip(log, 3)
  await cleanThrice(manager, log)
  expect(fixture.logger.lines.join()).toContain('samsa log repair')
  flip(log, 3)
  expect(await keysOf(log)).toEqual(['b', 'c', 'b!', 'd', 'e', 'd!', 'a', 'z'])
  await manager.abandon()
  const again = await openCompacted(fixture, { config })
  const found = await logOf(again, config)
  await cleanThrice(again, found)
  expect(await keysOf(found)).toEqual(['c', 'e', 'a', 'z'])
})

const inTransaction = (producerId: number, baseSequence: number) =>
  ({ producerId, producerEpoch: 0, baseSequence, isTransactional: true }) as const

/**
 * Writes transactions that span segments. Producer 1 aborts one in the second segment and commits another later.
 * Producers 2 and 3 start theirs in the second segment and end them in a later one.
 */
async function transactions(log: Log): Promise<void> {
  await write(log, ['aborted'], inTransaction(1, 0))
  await log.roll()
  await appendAsCoordinator(log, markerOf(1, 'abort'))
  await write(log, ['aborted'], inTransaction(2, 0))
  await write(log, ['committed'], inTransaction(3, 0))
  await log.roll()
  await write(log, ['later'], inTransaction(1, 1))
  for (const [id, outcome] of [
    [1, 'commit'],
    [2, 'abort'],
    [3, 'commit'],
  ] as const) {
    await appendAsCoordinator(log, markerOf(id, outcome))
  }
}

test('transactions that overlap a damaged segment keep their outcomes', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, config)
  await transactions(log)
  flip(log, 1)
  await cleanThrice(manager, log)
  flip(log, 1)
  expect(await readCommitted(log, 0, log.logEndOffset)).toEqual([3, 4, 10])
  expect((await contentOf(log)).flat().map((record) => parseInt(record))).toEqual([
    1, 2, 3, 4, 5, 6, 7, 10,
  ])
})

async function repair(log: Log, from: Log): Promise<void> {
  expect(log.canBeRepaired(log.logEndOffset)).toBe(true)
  await log.repair(async (at) => (await read(from, at, { maxBytes: 200 })).bytes)
  expect([log.canBeRepaired(log.logEndOffset), log.corruptBatches]).toEqual([false, []])
}

test('a repaired log has no value whose tombstone the other replica has already dropped', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const [log, other] = [await logOf(manager, config), await logOf(manager, config, 1)]
  for (const one of [log, other]) await segments(one, ['a', 'b'], ['a!', 'c'])
  flip(log, 2)
  for (const one of [log, other]) await cleanThrice(manager, one)
  await repair(log, other)
  expect(await keysOf(log)).toEqual(['b', 'c', 'z'])
})

test('a log repaired from a replica that was never cleaned has the right aborted transactions', async () => {
  await using fixture = await formatted()
  const manager = await openCompacted(fixture)
  const log = await logOf(manager, config)
  const other = await logOf(manager, { ...config, isCompacted: false }, 1)
  for (const one of [log, other]) await transactions(one)
  flip(log, 1)
  for (const one of [log, other]) await cleanThrice(manager, one)
  await repair(log, other)
  expect(await contentOf(log)).toEqual(await contentOf(other))
  expect(await readCommitted(log, 0, log.logEndOffset)).toEqual([3, 4, 8, 9, 10])
})
