import {
  abortTransactionRecordSchema,
  beginTransactionRecordSchema,
  configRecordSchema,
  endTransactionRecordSchema,
  ErrorCode,
} from '@samsa/protocol'
import { type MetadataRecord, RaftBatchTooLargeError } from '@samsa/raft'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import type { ControllerOperation } from '../../src/controller/controller.ts'
import { ControllerBench } from '../support/controller-bench.ts'
import { config, partition, topic } from '../support/records.ts'

const [BEGIN, END, ABORT] = [
  beginTransactionRecordSchema.type,
  endTransactionRecordSchema.type,
  abortTransactionRecordSchema.type,
]

/**
 * Creates a test controller whose log rejects as too large any batch with more than `partitionsMax` records or with
 * a config record.
 */
function withSmallBatches(partitionsMax: number, metadataVersion: number): ControllerBench {
  const bench = new ControllerBench(metadataVersion)
  const append = bench.raft.append.bind(bench.raft)
  const isConfig = ({ type }: MetadataRecord): boolean => type === configRecordSchema.type
  bench.raft.append = (epoch, records) => {
    if (records.length > partitionsMax || records.some(isConfig)) {
      throw new RaftBatchTooLargeError(records.length, partitionsMax)
    }
    return append(epoch, records)
  }
  return bench
}

const id = testUuid(1)
const creation: readonly MetadataRecord[] = [
  topic('a', id),
  ...Array.from({ length: 20 }, (_, number) => partition(id, number)),
]

/** Builds a controller operation for tests that writes the given metadata records and responds with 0. */
function creating(records: readonly MetadataRecord[] = creation): ControllerOperation<number> {
  return { name: 'create', decide: () => ({ records, response: 0 }) }
}

function run(bench: ControllerBench, operation: ControllerOperation<number>): unknown {
  const { response } = bench.controller.submit(operation, (errorCode) => errorCode)
  if (typeof response === 'number') return response
  bench.commit()
  return response.toPromise()
}

test('an atomic decision larger than a batch becomes a transaction that readers see all at once', async () => {
  const bench = withSmallBatches(8, 30)
  const before = bench.raft.batches.length
  const seen: number[] = []
  bench.loader.subscribe({
    name: 'partitions',
    publish: (_delta, image) => seen.push(image.topics.byId(id)?.partitions.length ?? 0),
  })
  expect(await run(bench, creating())).toBe(0)
  const batches = bench.raft.batches.slice(before).map(({ records }) => records)
  expect(batches.at(0)?.map(({ type }) => type)).toEqual([BEGIN])
  expect(batches.at(-1)?.map(({ type }) => type)).toEqual([END])
  expect(batches.slice(1, -1).flat()).toEqual(creation)
  expect(seen).toEqual([0, 20])
  bench.expectReplayed()
})

test('below metadata.version 13, which has no transactions, an oversized decision is rejected', async () => {
  const bench = withSmallBatches(8, 12)
  const before = bench.raft.batches.length
  expect(await run(bench, creating())).toBe(ErrorCode.POLICY_VIOLATION)
  expect(bench.raft.batches).toHaveLength(before)
})

test('a transaction with a single oversized record is aborted', async () => {
  const bench = withSmallBatches(8, 30)
  const endless = config(2, 'a', 'cleanup.policy', 'delete')
  expect(await run(bench, creating([...creation, endless]))).toBe(ErrorCode.POLICY_VIOLATION)
  expect(bench.raft.batches.at(-1)?.records.map(({ type }) => type)).toEqual([ABORT])
  bench.commit()
  expect([bench.loader.isInTransaction, bench.image.topics.size]).toEqual([false, 0])
  expect(await run(bench, creating())).toBe(0)
  bench.expectReplayed()
})
