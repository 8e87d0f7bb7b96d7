import { gunzipSync } from 'node:zlib'
import { RetriableError } from '@samsa/connect/api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { MemoryStore, readAvroObject, runS3Sink } from './sinks/memory-store.ts'
import { of, struct } from './sinks/schemas.ts'
import { place } from './sinks/sink-run.ts'

const BY_FIELD = {
  'flush.size': '3',
  'partitioner.class': 'io.confluent.connect.storage.partitioner.FieldPartitioner',
  'partition.field.name': 'odd',
}

test('every record is stored once, whenever uploads fail and the task restarts at its committed offset', async () => {
  const records = place(Array.from({ length: 30 }, (_, id) => ({ value: { id, odd: id % 2 } })))
  const step = fc.record({
    count: fc.integer({ min: 1, max: 7 }),
    commits: fc.boolean(),
    crashes: fc.boolean(),
  })
  await fc.assert(
    fc.asyncProperty(fc.array(step), fc.array(fc.boolean()), async (steps, outages) => {
      const store = new MemoryStore()
      let requestCount = 0
      store.isDown = () => outages[requestCount++] === true
      const listIds = () =>
        (
          store
            .list()
            .join('')
            .match(/(?<="id":)\d+/g) ?? []
        )
          .map(Number)
          .toSorted((a, b) => a - b)
      let sink = await runS3Sink(store, 'Json', BY_FIELD)
      let [written, committed] = [0, 0]
      for (const { count, commits, crashes } of [
        ...steps,
        { count: 30, commits: true, crashes: false },
      ]) {
        const batch = records.slice(written, written + count)
        for (let isWritten = false; !isWritten;) {
          const failure = await sink.write(batch).catch((error: unknown) => error)
          isWritten = failure === undefined
          if (isWritten) written += batch.length
          else expect(failure).toBeInstanceOf(RetriableError)
          if (commits) committed = await sink.committable(written)
          expect(listIds().filter((id) => id < committed)).toHaveLength(committed)
          if (crashes) break
        }
        if (crashes) [sink, written] = [await runS3Sink(store, 'Json', BY_FIELD), committed]
      }
      expect([committed, listIds()]).toEqual([30, [...records.keys()]])
    }),
  )
})

test('an object of several parts is complete after a failure at each request', async () => {
  const store = new MemoryStore()
  let requestCount = 0
  store.isDown = () => requestCount++ % 2 === 0
  const sink = await runS3Sink(store, 'ByteArray', {
    'flush.size': '2',
    's3.part.size': '5242880',
    's3.compression.type': 'gzip',
    's3.compression.level': '0',
  })
  const large = 'a'.repeat(5_242_880)
  for (const record of place([large, 'b'].map((text) => ({ value: Buffer.from(text) })))) {
    await expect(sink.write([record])).rejects.toThrow(RetriableError)
    await expect(sink.write([record])).rejects.toThrow(RetriableError)
    await sink.write([record])
  }
  expect(store.list().map((bytes) => String(gunzipSync(bytes)) === `${large}\nb\n`)).toEqual([true])
})

test('AvroFormat takes a namespace with a hyphen, and an invalid field name with scrub.invalid.names', async () => {
  const store = new MemoryStore()
  const records = place(
    ['größe', 'a-b'].map((name) => ({
      value: { [name]: 1 },
      valueSchema: struct({ [name]: of('int32') }, 'my-db.t.Value'),
    })),
  )
  const sink = await runS3Sink(store, 'Avro', { 'flush.size': '1' })
  await sink.write(records)
  expect(sink.rejected).toEqual([expect.stringMatching(/'a-b'.*scrub.invalid.names=true/)])
  await (
    await runS3Sink(store, 'Avro', { 'flush.size': '1', 'scrub.invalid.names': 'true' })
  ).write(records.slice(1))
  expect(store.list().map(readAvroObject)).toEqual([{ größe: 1 }, { a_b: 1 }])
})
