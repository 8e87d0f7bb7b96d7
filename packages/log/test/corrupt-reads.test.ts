import { closeSync, openSync, writeSync } from 'node:fs'
import { leaderEpoch, offset } from '@samsa/base'
import { defaultCheckConfig, type LogRead, type PartitionLog } from '@samsa/log'
import { BatchView } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { LogFixture } from './support/log-fixture.ts'

const BATCHES = 6
const VALUE_BYTES = 100_000
const LAST_OFFSET_DELTA_AT = 23
const LOG = '00000000000000000000.log'

/** Creates a closed log whose batch at offset 3 has one corrupt byte. */
async function damaged(fixture: LogFixture, at: number = VALUE_BYTES / 2): Promise<void> {
  const log = await fixture.open()
  let position = 0
  for (let seed = 0; seed < BATCHES; seed += 1) {
    const bytes = batchOf({ seed, valueBytes: VALUE_BYTES })
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes } as const
    await new Promise((resolve) => log.append(entry, resolve))
    if (seed < 3) position += bytes.length
  }
  await log.close()
  const file = openSync(fixture.path(LOG), 'r+')
  writeSync(file, new Uint8Array([127]), 0, 1, position + at)
  closeSync(file)
}

function read(log: PartitionLog, from: number, isToBeSent: boolean): Promise<LogRead> {
  const options = { maxBytes: 10_000_000, upTo: log.logEndOffset, minOneBatch: true, isToBeSent }
  return new Promise((resolve) => log.read(offset(from), options, resolve))
}

function offsetsIn({ pieces }: LogRead): number[] {
  const [piece] = pieces
  const found: number[] = []
  const batch = new BatchView(piece ?? new Uint8Array(0))
  for (; piece !== undefined && batch.position < piece.length; batch.position = batch.endPosition) {
    found.push(batch.baseOffset)
  }
  return found
}

test.each([true, false])(
  'readers get the records before a corrupt batch, then CORRUPT_MESSAGE, and the log stays online (isToBeSent: %s)',
  async (isToBeSent) => {
    await using fixture = new LogFixture()
    await damaged(fixture)
    const log = await fixture.open({ isCleanStop: true })
    const first = await read(log, 0, isToBeSent)
    expect([first.errorCode, offsetsIn(first), first.nextOffset]).toEqual([0, [0, 1, 2], 3])
    first.release()
    for (let again = 0; again < 2; again += 1) {
      const second = await read(log, 3, isToBeSent)
      expect([second.errorCode, second.sizeBytes, second.nextOffset]).toEqual([2, 0, 4])
      second.release()
    }
    const behind = await read(log, 4, isToBeSent)
    expect(offsetsIn(behind)).toEqual([4, 5])
    behind.release()

    expect(log.corruptBatches.map((batch) => [batch.offset, batch.path])).toEqual([
      [3, fixture.path(LOG)],
    ])
    expect(
      fixture.logger.lines.filter((line) => line === 'error found a corrupt batch'),
    ).toHaveLength(1)
    expect(log.isOffline).toBe(false)
  },
)

test('a batch that claims to end beyond the log end is corrupt, and readers do not wait for it', async () => {
  await using fixture = new LogFixture()
  await damaged(fixture, LAST_OFFSET_DELTA_AT)
  const log = await fixture.open({ isCleanStop: true })
  const found = await read(log, 3, false)
  expect([found.errorCode, found.sizeBytes, found.nextOffset]).toEqual([2, 0, 4])
  found.release()
})

test('data that was checked once or just written is sent straight from the file', async () => {
  await using fixture = new LogFixture({ limits: { tailCacheBytesMax: 0 } })
  await damaged(fixture)
  const log = await fixture.open({ isCleanStop: true })
  const kinds: boolean[] = []
  for (let again = 0; again < 2; again += 1) {
    const found = await read(log, 4, true)
    kinds.push(found.span !== undefined)
    found.release()
  }
  const bytes = batchOf({ valueBytes: VALUE_BYTES })
  const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes } as const
  await new Promise((resolve) => log.append(entry, resolve))
  const written = await read(log, BATCHES, true)
  kinds.push(written.span !== undefined)
  written.release()
  expect(kinds).toEqual([false, true, true])
})

test('with CRC checks disabled, reads return corrupt bytes unchanged', async () => {
  await using fixture = new LogFixture()
  await damaged(fixture)
  const checks = (): typeof defaultCheckConfig => ({ ...defaultCheckConfig, isOnRead: false })
  const log = await fixture.open({ isCleanStop: true, checks })
  const all = await read(log, 0, false)
  expect(offsetsIn(all)).toEqual([0, 1, 2, 3, 4, 5])
  all.release()
})
