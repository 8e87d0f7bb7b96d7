import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset, uuid } from '@samsa/base'
import { defaultLogConfig, writeMetaProperties } from '@samsa/log'
import type { LogManager, PartitionLog } from '@samsa/log'
import { expect, test } from 'vitest'
import { checkpointText } from './support/checkpoint-text.ts'
import { batchOf, sequenced } from './support/batches.ts'
import { append, batchRanges, readAll } from './support/log-calls.ts'
import { CLUSTER_ID, DIRECTORY_ID, TOPIC_ID, LogFixture } from './support/log-fixture.ts'

const NEXT_ID = uuid('vZkpshDwT8WYDQSkk0Bg5A')
const RECOVERY_POINTS = 'recovery-point-offset-checkpoint'
const LOG_STARTS = 'log-start-offset-checkpoint'
const config = defaultLogConfig
const sources = { brokerEpoch: () => 42, highWatermark: () => undefined }

async function start(fixture: LogFixture): Promise<LogManager> {
  const manager = await fixture.openManager()
  await manager.load(() => config)
  manager.start(sources)
  return manager
}

/** Formats a directory and starts a log manager in it. */
async function begin(fixture: LogFixture): Promise<LogManager> {
  fixture.clock.setWallMs(2000)
  const meta = { clusterId: CLUSTER_ID, nodeId: 1, directoryId: DIRECTORY_ID }
  await writeMetaProperties(fixture.disk, fixture.directory, meta)
  return start(fixture)
}

async function fill(log: PartitionLog, count: number): Promise<void> {
  for (let index = 0; index < count; index += 1) await append(log, batchOf())
}

function entriesOf(fixture: LogFixture, name: string): string[] {
  const text = checkpointText(join(fixture.directory, name))
  return text.trim().split('\n').slice(2)
}

function claim(fixture: LogFixture, name: string, entry: string): void {
  writeFileSync(join(fixture.directory, name), `0\n1\n${entry}\n`)
}

test('checkpoints of a deleted topic do not remove records from a new topic with the same name', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  const old = await manager.getOrCreate('t', TOPIC_ID, 0, config)
  await fill(old, 5)
  await old.deleteRecordsBefore(offset(4))
  await manager.delete('t', 0)
  const next = await manager.getOrCreate('t', NEXT_ID, 0, config)
  await fill(next, 2)
  await manager.abandon()

  const found = (await start(fixture)).get('t', 0)!
  expect([found.logStartOffset, found.logEndOffset, found.topicId]).toEqual([0, 2, NEXT_ID])
  expect(batchRanges(await readAll(found, 0))).toEqual([
    [0, 0],
    [1, 1],
  ])
})

test('no checkpoint lists a partition once its deletion has completed', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  for (const partition of [0, 1]) {
    const log = await manager.getOrCreate('t', TOPIC_ID, partition, config)
    await fill(log, 3)
    await log.deleteRecordsBefore(offset(2))
  }
  await manager.writeCheckpoints()
  await manager.delete('t', 0)
  expect(entriesOf(fixture, RECOVERY_POINTS)).toEqual(['t 1 3'])
  expect(entriesOf(fixture, LOG_STARTS)).toEqual(['t 1 2'])
})

test('a partition name is reused only after the previous partition is gone', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  await fill(await manager.getOrCreate('t', TOPIC_ID, 0, config), 3)
  const deletion = manager.delete('t', 0)
  const next = await manager.getOrCreate('t', NEXT_ID, 0, config)
  expect([next.topicId, next.logEndOffset]).toEqual([NEXT_ID, 0])
  await deletion
})

test('startup removes checkpoint entries of partitions that do not exist', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  await fill(await manager.getOrCreate('u', TOPIC_ID, 0, config), 3)
  await manager.abandon()
  for (const name of [RECOVERY_POINTS, LOG_STARTS]) claim(fixture, name, 't 0 4')
  const again = await start(fixture)
  expect([RECOVERY_POINTS, LOG_STARTS].map((name) => entriesOf(fixture, name))).toEqual([
    ['u 0 0'],
    [],
  ])
  await fill(await again.getOrCreate('t', NEXT_ID, 0, config), 2)
  await again.abandon()
  const found = (await start(fixture)).get('t', 0)!
  expect([found.logStartOffset, found.logEndOffset]).toEqual([0, 2])
})

test('a checkpointed log start offset beyond the log end removes no records', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  await fill(await manager.getOrCreate('t', TOPIC_ID, 0, config), 2)
  await manager.abandon()
  claim(fixture, LOG_STARTS, 't 0 4')
  const found = (await start(fixture)).get('t', 0)!
  expect([found.logStartOffset, found.logEndOffset]).toEqual([0, 2])
  expect(fixture.logger.lines.join()).toMatch(
    /before its checkpointed start offset; ignoring the checkpoint/,
  )
})

test('an empty log starts at its checkpointed log start offset', async () => {
  await using fixture = new LogFixture()
  const log = await fixture.open({ logStartOffset: offset(50) })
  expect([log.logStartOffset, log.logEndOffset, log.sizeBytes]).toEqual([50, 50, 0])
  expect((await append(log, batchOf())).baseOffset).toBe(50)
})

test('the log start offset is checkpointed only up to the recovery point', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  const log = await manager.getOrCreate('t', TOPIC_ID, 0, config)
  await fill(log, 3)
  expect(log.recoveryPoint).toBe(0)
  await log.deleteRecordsBefore(offset(2))
  expect(log.recoveryPoint).toBe(3)
  expect(entriesOf(fixture, LOG_STARTS)).toEqual(['t 0 2'])
  await log.truncateTo(offset(1))
  expect(entriesOf(fixture, LOG_STARTS)).toEqual(['t 0 1'])
})

test('a log that ends before its recovery point is recovered from its start', async () => {
  await using fixture = new LogFixture({ config: { segmentBytes: 600, indexIntervalBytes: 100 } })
  fixture.clock.setWallMs(2000)
  const log = await fixture.open()
  for (let index = 0; index < 20; index += 1) {
    await append(log, sequenced(index, 1, { valueBytes: 40 }))
  }
  await log.abandon()
  const names = readdirSync(fixture.path('.')).filter((name) => name.endsWith('.log'))
  const second = fixture.path(names.sort()[1]!)
  const bytes = readFileSync(second)
  const [lastGood] = batchRanges(bytes).at(-2)!
  bytes[bytes.length - 3] = bytes[bytes.length - 3]! ^ 1
  writeFileSync(second, bytes)
  const found = await fixture.open({ recoveryPoint: offset(100) })
  expect(found.logEndOffset).toBe(lastGood + 1)
  expect(found.activeProducers()).toMatchObject([{ lastSequence: lastGood }])
  expect((await append(found, sequenced(lastGood + 1))).baseOffset).toBe(lastGood + 1)
})

test('a stray partition is renamed and kept, its name is free, and restarts do not touch it', async () => {
  await using fixture = new LogFixture()
  const manager = await begin(fixture)
  const stray = await manager.getOrCreate('t', TOPIC_ID, 0, { ...config, fileDeleteDelayMs: 0 })
  await fill(stray, 5)
  await stray.deleteRecordsBefore(offset(4))
  await manager.moveStrayAside('t', 0)
  const strays = (): string[] =>
    readdirSync(fixture.directory).filter((name) => /^t-0\.[0-9a-f]{32}-stray$/.test(name))
  const kept = strays()
  expect(kept.length).toBe(1)
  expect(entriesOf(fixture, LOG_STARTS)).toEqual([])
  const next = await manager.getOrCreate('t', NEXT_ID, 0, config)
  await fill(next, 2)
  await manager.abandon()
  const again = await start(fixture)
  expect([...again.all()].map(({ name, logEndOffset }) => [name, logEndOffset])).toEqual([
    ['t-0', 2],
  ])
  expect(strays()).toEqual(kept)
  expect(readdirSync(join(fixture.directory, kept[0]!))).toContain(`${'0'.repeat(20)}.log`)
  const said = fixture.logger.lines.filter((line) => /stray/.test(line))
  expect(said).toEqual([
    'warn renamed a stray partition directory; its data is kept',
    'info found stray partition directories; they are kept but not used',
  ])
})
