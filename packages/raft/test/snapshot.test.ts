import { existsSync, truncateSync, writeFileSync } from 'node:fs'
import { BrokerError, leaderEpoch, nodeId, offset, uuid } from '@samsa/base'
import {
  featureLevelRecord,
  featureLevelRecordSchema,
  topicRecord,
  topicRecordSchema,
} from '@samsa/protocol'
import {
  buildSnapshot,
  decodeSnapshot,
  latestSnapshotIn,
  MetadataBatchError,
  metadataRecord,
  RaftFileFormatError,
  readSnapshotFile,
  type Snapshot,
  snapshotFileName,
  snapshotIdOf,
  standaloneVoters,
  writeSnapshot,
} from '@samsa/raft'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SnapshotReader } from '../src/snapshot/snapshot-reader.ts'
import { tools, Workshop } from './support/workshop.ts'

const id = { offset: offset(0), epoch: leaderEpoch(0) }

const voters = standaloneVoters(nodeId(1), uuid('7WJ-YhEzT66Lqf3izY_5PQ'), [
  { name: 'CONTROLLER', host: '127.0.0.1', port: 29_093 },
])

function snapshotOf(names: readonly string[]): Snapshot {
  return {
    id: { offset: offset(138), epoch: leaderEpoch(1) },
    lastContainedLogTimestampMs: 1_795_404_044_990,
    kraftVersion: 1,
    voters,
    records: [
      metadataRecord(
        featureLevelRecordSchema,
        featureLevelRecord({ name: 'metadata.version', featureLevel: 30 }),
      ),
      ...names.map((name) => metadataRecord(topicRecordSchema, topicRecord({ name }))),
    ],
  }
}

test('a snapshot file that is truncated, has data after its footer or has a wrong length is rejected', async () => {
  await using workshop = new Workshop()
  const path = `${workshop.directory}/snapshot`
  const whole = Buffer.from(buildSnapshot(tools, snapshotOf(['a']), 5))
  const tooLong = Buffer.from(whole)
  tooLong.writeInt32BE(0x7fffff00, 8)
  const cut = [0, 5, 100, whole.length - 1].map((length) => whole.subarray(0, length))
  for (const bytes of [...cut, tooLong, Buffer.concat([whole, whole])]) {
    writeFileSync(path, bytes)
    const read = readSnapshotFile(workshop.doors.disk, path, id, tools)
    await expect(read).rejects.toThrow(RaftFileFormatError)
  }
})

test('a snapshot truncated after its check is not mistaken for a smaller one', async () => {
  await using workshop = new Workshop()
  const path = `${workshop.directory}/snapshot`
  const whole = buildSnapshot(tools, snapshotOf(['a']), 5)
  writeFileSync(path, whole)
  const read = SnapshotReader.use({ disk: workshop.doors.disk, tools }, path, async (reader) => {
    await reader.check(id, 'checksums')
    const records = await reader.records()
    truncateSync(path, whole.length - 100)
    return [...records]
  })
  await expect(read).rejects.toThrow(RaftFileFormatError)
})

test('a snapshot round-trips with its id, time, voters and records', () => {
  const topicNames = fc.array(fc.string({ minLength: 1, maxLength: 20 }), { maxLength: 50 })
  fc.assert(
    fc.property(topicNames, (names) => {
      const snapshot = snapshotOf(names)
      const bytes = buildSnapshot(tools, snapshot, 1_795_404_045_000)
      expect(decodeSnapshot(bytes, 'x', snapshot.id, tools)).toEqual(snapshot)
    }),
    { numRuns: 30 },
  )
})

test('a snapshot of more records than a batch holds has several batches', () => {
  const snapshot = snapshotOf(Array.from({ length: 20_000 }, (_, index) => `topic-${index}`))
  const bytes = buildSnapshot(tools, snapshot, 0)
  expect(decodeSnapshot(bytes, 'x', snapshot.id, tools).records).toHaveLength(20_001)
})

test('without voters, the header and footer are the only control records', () => {
  const snapshot = { ...snapshotOf([]), id, kraftVersion: 0, voters: null, records: [] }
  const bytes = buildSnapshot(tools, snapshot, 5)
  expect(bytes).toHaveLength(83 + 75)
  expect(decodeSnapshot(bytes, 'x', id, tools)).toEqual(snapshot)
})

test('a snapshot truncated at any position throws RaftFileFormatError', () => {
  const bytes = buildSnapshot(tools, snapshotOf(['a', 'b']), 5)
  for (let length = 0; length < bytes.length; length++) {
    expect(() => decodeSnapshot(bytes.subarray(0, length), 'x', id, tools)).toThrow(
      RaftFileFormatError,
    )
  }
})

test('a flipped bit is either rejected or does not change the result', () => {
  const snapshot = snapshotOf(['a', 'b'])
  const bytes = buildSnapshot(tools, snapshot, 5)
  fc.assert(
    fc.property(fc.nat(bytes.length * 8 - 1), (bit) => {
      const flipped = Buffer.from(bytes)
      flipped[bit >> 3]! ^= 1 << (bit & 7)
      try {
        expect(decodeSnapshot(flipped, 'x', snapshot.id, tools)).toEqual(snapshot)
      } catch (error) {
        const isKnown = error instanceof RaftFileFormatError || error instanceof MetadataBatchError
        if (!isKnown) throw error
      }
    }),
    { numRuns: 500 },
  )
})

test('data after the footer is rejected', () => {
  const bytes = buildSnapshot(tools, snapshotOf([]), 5)
  expect(() => decodeSnapshot(Buffer.concat([bytes, bytes]), 'x', id, tools)).toThrow(BrokerError)
  expect(() => decodeSnapshot(Buffer.concat([bytes, Buffer.alloc(40)]), 'x', id, tools)).toThrow(
    BrokerError,
  )
})

test('snapshot names have 20 and 10 digits, and .part and .deleted files are not snapshots', () => {
  const given = { offset: offset(138), epoch: leaderEpoch(1) }
  const name = '00000000000000000138-0000000001.checkpoint'
  expect(snapshotFileName(given)).toBe(name)
  expect(snapshotIdOf(name)).toEqual(given)
  for (const other of [`${name}.part`, `${name}.deleted`, '138-1.checkpoint', '0'.repeat(20)]) {
    expect(snapshotIdOf(other)).toBeUndefined()
  }
})

test('the newest snapshot of a directory is found among leftover files', async () => {
  await using workshop = new Workshop()
  const { directory, doors } = workshop
  expect(await latestSnapshotIn(doors.disk, directory)).toBeUndefined()
  for (const [end, epoch] of [
    [0, 0],
    [138, 1],
    [90, 7],
  ] as const) {
    const older = { ...snapshotOf([]), id: { offset: offset(end), epoch: leaderEpoch(epoch) } }
    await writeSnapshot(doors.disk, directory, older, tools, 5)
  }
  writeFileSync(`${directory}/00000000000000000999-0000000009.checkpoint.part`, '')
  const latest = await latestSnapshotIn(doors.disk, directory)
  expect(latest).toEqual({ offset: 138, epoch: 1 })
  expect(existsSync(`${directory}/${snapshotFileName(latest!)}.part`)).toBe(false)
  const read = await readSnapshotFile(
    doors.disk,
    `${directory}/${snapshotFileName(latest!)}`,
    latest!,
    tools,
  )
  expect(read).toEqual(snapshotOf([]))
})
