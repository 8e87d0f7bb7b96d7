import { readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { leaderEpoch, type Offset, offset } from '@samsa/base'
import { defaultLogConfig } from '@samsa/log'
import { topicRecord, topicRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord, type SnapshotRetention } from '@samsa/raft'
import { expect, test } from 'vitest'
import { endOf } from '../src/core/index.ts'
import { MetadataLog } from '../src/log/metadata-log.ts'
import { type Started, tools, Workshop } from './support/workshop.ts'

/** A segment size that holds about ten of the test's batches. */
const SEGMENT_BYTES = 4096
const NEVER: SnapshotRetention = { bytesMax: -1, msMax: -1 }

const config = { ...defaultLogConfig, segmentBytes: SEGMENT_BYTES, isDeleted: false }

const records = (text: string): MetadataRecord[] => [
  metadataRecord(topicRecordSchema, topicRecord({ name: text.padEnd(249, 'x') })),
]

async function lead(workshop: Workshop, retention: SnapshotRetention): Promise<Started> {
  return workshop.lead(workshop.doors.disk, { retention }, config)
}

async function append({ raft, listener }: Started, count: number): Promise<void> {
  const { epoch } = raft.leaderAndEpoch()
  for (let index = 0; index < count; index++) raft.append(epoch, records(`t-${index}`))
  const end = raft.nextOffset()
  while (raft.highWatermark() < end) await new Promise((resolve) => setImmediate(resolve))
  expect(listener.records.length).toBeGreaterThanOrEqual(count)
}

/** Creates a snapshot at the high watermark. */
async function createSnapshot({ raft }: Started, state: MetadataRecord[] = []): Promise<void> {
  await raft.createSnapshot({
    id: { offset: raft.highWatermark(), epoch: raft.leaderAndEpoch().epoch },
    lastContainedLogTimestampMs: 7,
    records: state,
  })
}

const filesOf = (workshop: Workshop, suffix: string): string[] =>
  readdirSync(workshop.logDirectory).filter((name) => name.endsWith(suffix))

const snapshotsOf = (workshop: Workshop): number[] =>
  filesOf(workshop, '.checkpoint').map((name) => Number(name.slice(0, 20)))

test('startup loads the newest snapshot and the log after it', async () => {
  await using workshop = new Workshop()
  const first = await lead(workshop, NEVER)
  await append(first, 5)
  await createSnapshot(first, records('state'))
  const end = first.raft.highWatermark()
  await append(first, 2)
  await workshop.stop(first)

  const { listener, raft, log } = await workshop.load(workshop.doors.disk, {}, config)
  expect(listener.snapshots).toMatchObject([
    { id: { offset: end, epoch: leaderEpoch(1) }, lastContainedLogTimestampMs: 7 },
  ])
  expect(listener.snapshots[0]!.records).toEqual(records('state'))
  expect(listener.records).toHaveLength(2)
  expect(listener.batches[0]!.baseOffset).toBe(end)
  expect(raft.nextOffset()).toBe(log.logEndOffset)
})

test('within retention, no snapshots or segments are deleted', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, { bytesMax: 10_000_000, msMax: 3_600_000 })
  for (let round = 0; round < 3; round++) {
    await append(started, 40)
    await createSnapshot(started)
  }
  expect(snapshotsOf(workshop)).toEqual([41, 81, 121])
  expect(started.log.logStartOffset).toBe(0)
  await workshop.stop(started)
})

test('above the size limit, the oldest snapshots are deleted with the segments that only they need', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, { bytesMax: 3 * SEGMENT_BYTES, msMax: -1 })
  const { log } = started
  await append(started, 40)
  await createSnapshot(started)
  // The retention size limit is already exceeded, but the newest snapshot is always kept.
  expect([snapshotsOf(workshop), log.logStartOffset]).toEqual([[41], 0])
  await append(started, 40)
  await createSnapshot(started)
  expect([snapshotsOf(workshop), log.logStartOffset]).toEqual([[81], 81])
  expect(log.sizeBytes).toBeLessThanOrEqual(SEGMENT_BYTES)
  await append(started, 3)
  await workshop.stop(started)

  const again = await workshop.load(workshop.doors.disk, {}, config)
  expect(again.log.logStartOffset).toBeGreaterThan(0)
  expect(again.listener.snapshots.map(({ id }) => id.offset)).toEqual([81])
  expect(again.listener.records).toHaveLength(3)
  await workshop.stop(again)
  const next = await lead(workshop, NEVER)
  expect(next.raft.leaderAndEpoch().epoch).toBe(2)
})

test('an expired snapshot is deleted once there is a newer one', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, { bytesMax: -1, msMax: 60_000 })
  await append(started, 40)
  await createSnapshot(started)
  const [old] = filesOf(workshop, '.checkpoint')
  const hourAgo = new Date(Date.now() - 3_600_000)
  utimesSync(`${workshop.logDirectory}/${old!}`, hourAgo, hourAgo)
  await append(started, 1)
  await createSnapshot(started)
  expect(snapshotsOf(workshop)).toEqual([42])
  expect(started.log.logStartOffset).toBe(42)
  await workshop.stop(started)
})

test('partial files from a crash are deleted with the next snapshot', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, NEVER)
  for (const suffix of ['part', 'deleted']) {
    const name = `00000000000000000001-0000000001.checkpoint.${suffix}`
    writeFileSync(`${workshop.logDirectory}/${name}`, 'x')
  }
  writeFileSync(`${workshop.logDirectory}/mine.checkpoint.part`, 'x')
  await append(started, 1)
  await createSnapshot(started)
  expect(snapshotsOf(workshop)).toEqual([2])
  expect(filesOf(workshop, '.part')).toEqual(['mine.checkpoint.part'])
  expect(filesOf(workshop, '.deleted')).toEqual([])
  await workshop.stop(started)
})

test('a snapshot download in progress is kept when a local snapshot is written', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, NEVER)
  const arriving = '00000000000000000900-0000000004.checkpoint.part'
  writeFileSync(`${workshop.logDirectory}/${arriving}`, 'its first piece')
  await append(started, 1)
  await createSnapshot(started)
  expect(filesOf(workshop, '.part')).toEqual([arriving])
  await workshop.stop(started)
})

test('a snapshot fetched while older ones were being listed still determines the log end', async () => {
  await using workshop = new Workshop()
  const log = new MetadataLog(await workshop.openLog(), [], tools)
  const older = { offset: offset(10), epoch: leaderEpoch(1) }
  const fetched = { offset: offset(900), epoch: leaderEpoch(4) }
  await log.beginAfter(fetched)
  log.setSnapshots([older])
  expect(endOf(log.view)).toEqual(fetched)
})

test('a snapshot cannot include uncommitted records', async () => {
  await using workshop = new Workshop()
  const started = await lead(workshop, NEVER)
  const { raft } = started
  const beyond: Offset = offset(raft.highWatermark() + 1)
  const id = { offset: beyond, epoch: raft.leaderAndEpoch().epoch }
  const snapshot = raft.createSnapshot({ id, lastContainedLogTimestampMs: 0, records: [] })
  await expect(snapshot).rejects.toThrow('committed')
  await workshop.stop(started)
})
