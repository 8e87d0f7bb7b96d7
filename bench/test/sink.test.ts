// @module-tag slow
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LoadStats } from '../saturate/load-stats.ts'
import { produceFrame, ProduceLoad } from '../saturate/produce-load.ts'
import { findShape } from '../loads/named-loads.ts'
import { openSendfileLoad, startSink } from '../sink/sink-load.ts'

const WAIT = { timeout: 60_000 }
const batches = [Buffer.alloc(70_001, 'first'), Buffer.alloc(30_001, 'second')]

/** Sends the requests to a new sink, and returns its directory once all are acknowledged. */
async function produce(requests: number, inFlight: number, segmentBytes: number): Promise<string> {
  const { directory, options, remove } = await startSink(batches.length, segmentBytes)
  onTestFinished(remove)
  const failure = Promise.withResolvers<never>()
  const frame = produceFrame('sink', batches.entries(), 1)
  const load = new ProduceLoad(options.address, frame, 0, new LoadStats(), failure.reject)
  load.startCounted(requests, inFlight)
  await Promise.race([vi.waitUntil(() => load.accepted === requests, WAIT), failure.promise])
  await load.stop()
  return directory
}

test(
  'the bare sink has written every acknowledged batch, also after it reuses its buffer',
  WAIT,
  async () => {
    const directory = await produce(60, 30, 2 ** 30)
    for (const [partition, batch] of batches.entries()) {
      const stored = readFileSync(join(directory, `${partition}-0.log`))
      expect(stored.equals(Buffer.alloc(60 * batch.length, batch))).toBe(true)
    }
  },
)

test('the bare sink keeps four full segments of a partition', WAIT, async () => {
  const directory = await produce(6, 1, batches[0]!.length)
  const list = () =>
    readdirSync(directory)
      .filter((name) => name.startsWith('0-'))
      .toSorted()
  await expect.poll(list, WAIT).toEqual([2, 3, 4, 5, 6].map((segment) => `0-${segment}.log`))
})

test('the bare sendfile server returns the batch at each fetch offset', WAIT, async () => {
  const bytes = 30e6
  const side = await openSendfileLoad(findShape('consume 1KiB p12'), bytes)
  onTestFinished(() => side.close())
  // The load checks every base offset, and its connections read more than the files hold.
  const read = async (): Promise<number> => (await side.run(0.5, 0)).payloadBytes
  await expect.poll(read, WAIT).toBeGreaterThan(4 * bytes)
})
