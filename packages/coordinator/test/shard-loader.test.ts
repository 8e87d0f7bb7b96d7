import { buildBatch, buildEndMarker, createChecksum, createCompression } from '@samsa/protocol'
import type { BatchFields, BatchTools } from '@samsa/protocol'
import { expect, test } from 'vitest'
import type { CoordinatorRecordPosition } from '../src/runtime/operation.ts'
import { ShardLoader, type LoadOutcome } from '../src/runtime/shard-loader.ts'
import { ManualClock } from '@samsa/testkit/by-hand'
import { MemoryPartition } from './support/memory-partition.ts'
import { textOf } from './support/scripted-log.ts'

const tools: BatchTools = { checksum: createChecksum(), compression: createCompression() }

function batchOf(keys: readonly string[], fields: BatchFields = {}, valueBytes: number = 4) {
  const value = new Uint8Array(valueBytes)
  return buildBatch(
    tools,
    fields,
    keys.map((key) => ({ key: Buffer.from(key), value, timestamp: 1 })),
  )
}

interface Load {
  readonly outcome: LoadOutcome
  readonly keys: readonly string[]
  readonly places: readonly CoordinatorRecordPosition[]
  readonly markers: readonly (readonly [number, boolean])[]
  readonly skipped: readonly (readonly [number, number])[]
  readonly turns: number
}

class CountingClock extends ManualClock {
  turns = 0

  override afterIo(callback: () => void): void {
    this.turns++
    super.afterIo(callback)
  }
}

function load(
  partition: MemoryPartition,
  options: { readonly readBytesMax?: number; readonly isWanted?: () => boolean } = {},
): Promise<Load> {
  const keys: string[] = []
  const places: CoordinatorRecordPosition[] = []
  const markers: [number, boolean][] = []
  const skipped: [number, number][] = []
  const clock = new CountingClock()
  const loader = new ShardLoader(partition, {
    tools,
    clock,
    readBytesMax: options.readBytesMax ?? 1_000_000,
    isWanted: options.isWanted ?? (() => true),
    onBatch: () => {},
    replay: (record, place) => {
      keys.push(textOf(record).key)
      places.push({ ...place })
    },
    replayMarker: (producerId, isCommitted) => markers.push([producerId, isCommitted]),
    onSkipped: (from, to) => skipped.push([from, to]),
  })
  return new Promise((resolve) => {
    loader.run((outcome) =>
      resolve({ outcome, keys, places, markers, skipped, turns: clock.turns }),
    )
  })
}

test('every record from log start to log end is replayed, in order, with its offset', async () => {
  const partition = new MemoryPartition()
  partition.append(batchOf(['a', 'b']))
  partition.append(batchOf(['c'], { codec: 4 }))
  const { outcome, keys, places } = await load(partition)
  expect(outcome).toEqual({ kind: 'loaded', recordsCount: 3, endOffset: 3 })
  expect(keys).toEqual(['a', 'b', 'c'])
  expect(places.map(({ offset }) => offset)).toEqual([0, 1, 2])
  expect(partition.openReads).toBe(0)
})

test('an empty partition is loaded at once', async () => {
  const { outcome } = await load(new MemoryPartition())
  expect(outcome).toEqual({ kind: 'loaded', recordsCount: 0, endOffset: 0 })
})

test('a batch larger than the read size is still loaded', async () => {
  const partition = new MemoryPartition()
  partition.append(batchOf(['big'], {}, 100_000))
  partition.append(batchOf(['small']))
  const { keys } = await load(partition, { readBytesMax: 1000 })
  expect(keys).toEqual(['big', 'small'])
  expect(partition.readsCount).toBe(2)
})

test('many records are replayed over several event loop turns', async () => {
  const partition = new MemoryPartition()
  const many = Array.from({ length: 5000 }, (_, index) => `k${index}`)
  partition.append(batchOf(many))
  const { keys, turns } = await load(partition)
  expect(keys).toEqual(many)
  expect(turns).toBeGreaterThanOrEqual(10)
})

test('transactional records report their producer id, and markers their outcome', async () => {
  const partition = new MemoryPartition()
  const producer = { producerId: 7, producerEpoch: 0 }
  partition.append(batchOf(['t'], { ...producer, isTransactional: true }))
  partition.append(batchOf(['plain']))
  partition.append(buildEndMarker(tools, 'commit', 0, 1, producer))
  partition.append(buildEndMarker(tools, 'abort', 0, 1, { ...producer, producerId: 8 }))
  const { keys, places, markers } = await load(partition)
  expect(keys).toEqual(['t', 'plain'])
  expect(places.map(({ producerId }) => producerId)).toEqual([7, -1])
  expect(markers).toEqual([
    [7, true],
    [8, false],
  ])
})

test('a load stops when its shard is closed', async () => {
  const partition = new MemoryPartition()
  for (let count = 0; count < 5; count++) partition.append(batchOf(['k']))
  let left = 3
  const { outcome, keys } = await load(partition, {
    readBytesMax: 10,
    isWanted: () => left-- > 0,
  })
  expect(outcome).toEqual({ kind: 'abandoned' })
  expect(keys.length).toBeLessThan(5)
  expect(partition.openReads).toBe(0)
})

test('an unreadable log fails the load with an error that names the offset', async () => {
  const partition = new MemoryPartition()
  partition.append(batchOf(['k']))
  partition.readError = 56
  const { outcome } = await load(partition)
  expect(outcome.kind === 'failed' && outcome.error.message).toBe(
    'reading partition __consumer_offsets-0 at offset 0 failed with error code 56',
  )
  expect(partition.openReads).toBe(0)
})

test('a corrupt batch is skipped, and later batches are loaded', async () => {
  const partition = new MemoryPartition()
  for (const keys of [['a'], ['b', 'c'], ['d']]) partition.append(batchOf(keys))
  partition.corruptOffset = 1
  const { outcome, keys, skipped } = await load(partition)
  expect([outcome.kind, keys, skipped]).toEqual(['loaded', ['a', 'd'], [[1, 3]]])
  expect(partition.openReads).toBe(0)
})

test('a record that cannot be replayed fails the load and releases the read buffer', async () => {
  const partition = new MemoryPartition()
  const batch = batchOf(['k'], { codec: 1 })
  batch.fill(0, batch.length - 10)
  partition.append(batch)
  const { outcome } = await load(partition)
  expect(outcome.kind).toBe('failed')
  expect(partition.openReads).toBe(0)
})
