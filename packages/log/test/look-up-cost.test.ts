import { mkdirSync, writeFileSync } from 'node:fs'
import { offset } from '@samsa/base'
import { expect, test } from 'vitest'
import { encodeProducerSnapshot } from '../src/producer/snapshot-format.ts'
import { HugeSegmentDisk } from './support/huge-segment.ts'
import { batchRanges, read } from './support/log-calls.ts'
import { LogFixture, tools } from './support/log-fixture.ts'

const GIBIBYTE = 1_073_741_824
const INTERVAL_BYTES = 4096

/** Opens a cleanly closed log whose only segment has 1 GiB of equal batches. */
async function openHuge(fixture: LogFixture) {
  const disk = fixture.disk as HugeSegmentDisk
  mkdirSync(fixture.path('.'))
  writeFileSync(fixture.path('00000000000000000000.log'), '')
  writeFileSync(fixture.path('00000000000000000000.index'), disk.indexBytes())
  const last = Buffer.alloc(12)
  last.writeBigInt64BE(1000n)
  writeFileSync(fixture.path('00000000000000000000.timeindex'), last)
  writeFileSync(fixture.path('leader-epoch-checkpoint'), '0\n1\n0 0\n')
  const snapshot = `${String(disk.batchCount).padStart(20, '0')}.snapshot`
  writeFileSync(fixture.path(snapshot), encodeProducerSnapshot([], tools.checksum))
  disk.reset()
  const log = await fixture.open({ isCleanStop: true })
  return { log, disk }
}

const hugeDisk = (valueBytes: number) => ({
  diskOn: (below: ConstructorParameters<typeof HugeSegmentDisk>[0]) =>
    new HugeSegmentDisk(below, valueBytes, GIBIBYTE),
})

test.each([50, 1000, 20_000])(
  'a clean start reads only the tail of a 1 GiB log (values of %i bytes)',
  async (valueBytes) => {
    await using fixture = new LogFixture(hugeDisk(valueBytes))
    const { log, disk } = await openHuge(fixture)
    expect(log.logEndOffset).toBe(disk.batchCount)
    expect(disk.count('.log').bytes).toBeLessThanOrEqual(INTERVAL_BYTES * 2 + disk.batchBytes)
  },
)

test.each([50, 1000, 20_000])(
  'a lookup in a 1 GiB segment reads at most two index intervals and a batch (values of %i bytes)',
  async (valueBytes) => {
    await using fixture = new LogFixture(hugeDisk(valueBytes))
    const { log, disk } = await openHuge(fixture)
    const allowed = INTERVAL_BYTES * 2 + disk.batchBytes
    for (let step = 1; step <= 100; step += 1) {
      const at = Math.floor((log.logEndOffset * step) / 101)
      disk.reset()
      const got = await read(log, at, { maxBytes: 1 })
      expect(batchRanges(got.bytes)).toEqual([[at, at]])
      expect(disk.count('.log').bytes).toBeLessThanOrEqual(allowed)
    }
    expect(disk.count('.index').bytes).toBeLessThanOrEqual(20 * 4096)
  },
)

test('a timestamp lookup reads one index interval and the batch that has the record', async () => {
  await using fixture = new LogFixture(hugeDisk(1000))
  const { log, disk } = await openHuge(fixture)
  const found = await log.offsetForTimestamp(1000, log.logEndOffset)
  expect(found).toEqual({ timestamp: 1000, offset: offset(0), leaderEpoch: 0 })
  disk.reset()
  await log.offsetForTimestamp(999, log.logEndOffset)
  expect(disk.count('.log').bytes).toBeLessThanOrEqual(INTERVAL_BYTES * 2 + disk.batchBytes)
})
