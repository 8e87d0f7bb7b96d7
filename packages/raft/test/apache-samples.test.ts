import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BatchWalker } from '@samsa/protocol'
import {
  buildControlRecordBatch,
  buildRecordBatch,
  type CommittedBatch,
  decodeBatch,
  decodeSnapshot,
  formatQuorumState,
  metadataRecordSchema,
  parseQuorumState,
  snapshotIdOf,
} from '@samsa/raft'
import { describe, expect, test } from 'vitest'
import { dumpedRecords, type SampleLog, sampleLogs } from './support/samples.ts'
import { tools } from './support/workshop.ts'

function batchesOf(path: string): CommittedBatch[] {
  const walker = new BatchWalker(readFileSync(path))
  const batches: CommittedBatch[] = []
  while (walker.next()) batches.push(decodeBatch(walker.batch, path, tools))
  return batches
}

function rebuilt(batch: CommittedBatch): Uint8Array {
  const { appendTimestampMs: nowMs, baseOffset, controlRecords, leaderEpoch, records } = batch
  const place = { baseOffset, leaderEpoch, nowMs }
  return records.length > 0
    ? buildRecordBatch(tools, place, records)
    : buildControlRecordBatch(tools, place, controlRecords)
}

/** Converts `TopicRecord` to `TOPIC_RECORD`. */
const constantOf = (name: string): string =>
  name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()

const kinds: Readonly<Record<string, string>> = {
  leaderChange: 'LeaderChange',
  snapshotHeader: 'SnapshotHeader',
  snapshotFooter: 'SnapshotFooter',
  kraftVersion: 'KRaftVersion',
  voters: 'KRaftVoters',
}

/** Lists each record's offset, type and version, for comparison with the output of kafka-dump-log. */
function listed(batches: readonly CommittedBatch[]) {
  return batches.flatMap(({ baseOffset, records, controlRecords }) => [
    ...records.map(({ type, version }, index) => {
      const { name } = metadataRecordSchema(type)!
      return { offset: baseOffset + index, type: constantOf(name), version }
    }),
    ...controlRecords.map(({ kind, message: { version } }, index) => ({
      offset: baseOffset + index,
      type: kinds[kind],
      version,
    })),
  ])
}

/** Checks that the fields in the dump match the message. The dump prints bytes as base64. */
function expectFields(data: Readonly<Record<string, unknown>>, message: object): void {
  for (const [key, value] of Object.entries(data)) {
    const ours = (message as Readonly<Record<string, unknown>>)[key]
    const seen = ours instanceof Uint8Array ? Buffer.from(ours).toString('base64') : ours
    if (typeof seen === 'bigint') expect([key, Number(seen)]).toEqual([key, value])
    else if (typeof value === 'object' && value !== null)
      expect([key, seen]).toMatchObject([key, value])
    else expect([key, seen]).toEqual([key, value])
  }
}

function expectAsDumped(log: SampleLog, file: string): void {
  const batches = batchesOf(join(log.directory, file))
  const dumped = dumpedRecords(join(log.dump, `${file}.txt`))
  expect(dumped.length).toBeGreaterThan(0)
  expect(listed(batches)).toEqual(dumped.map(({ data: _data, ...rest }) => rest))
  const messages = batches.flatMap((batch) =>
    [...batch.records, ...batch.controlRecords].map(({ message }) => message as object),
  )
  for (const [index, { data }] of dumped.entries()) expectFields(data, messages[index]!)
}

describe.each(sampleLogs())('the metadata log of $sample/$node, written by Apache Kafka', (log) => {
  test('has exactly the records that kafka-dump-log prints, field by field', () => {
    const segments = readdirSync(log.directory).filter((name) => name.endsWith('.log'))
    expect(segments.length).toBeGreaterThan(0)
    for (const segment of segments) expectAsDumped(log, segment)
  })

  test('has snapshots whose records are those that kafka-dump-log prints', () => {
    const snapshots = readdirSync(log.directory).filter((name) => name.endsWith('.checkpoint'))
    expect(snapshots.length).toBeGreaterThan(0)
    for (const name of snapshots) {
      expectAsDumped(log, name)
      const path = join(log.directory, name)
      const snapshot = decodeSnapshot(readFileSync(path), path, snapshotIdOf(name)!, tools)
      expect([snapshot.kraftVersion, snapshot.voters?.voters.length]).toEqual([
        1,
        log.sample.startsWith('quorum') ? 3 : 1,
      ])
    }
  })

  test('has batches and snapshots that re-encode to identical bytes', () => {
    const files = readdirSync(log.directory).filter((name) => /\.(log|checkpoint)$/.test(name))
    for (const name of files) {
      const bytes = readFileSync(join(log.directory, name))
      const written = batchesOf(join(log.directory, name)).map(rebuilt)
      expect(Buffer.concat(written).equals(bytes), name).toBe(true)
    }
  })

  test('has a quorum-state that round-trips to identical text', () => {
    const path = join(log.directory, 'quorum-state')
    const text = readFileSync(path, 'utf8')
    const state = parseQuorumState(text, path)
    expect(state.leaderEpoch).toBeGreaterThan(0)
    expect(formatQuorumState(state, 1, [])).toBe(text)
  })
})

test('the Apache Kafka sample logs are present', () => {
  expect(sampleLogs().length).toBeGreaterThanOrEqual(8)
})
