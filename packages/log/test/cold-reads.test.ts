import type { FileDescriptor, TransferDone } from '@samsa/base'
import { offset } from '@samsa/base'
import { expect, test } from 'vitest'
import { defaultCheckConfig } from '../src/config.ts'
import type { LogRead, PartitionLog, ReadOptions } from '../src/types.ts'
import { batchOf } from './support/batches.ts'
import { CountingDisk } from './support/counting-disk.ts'
import { append, read } from './support/log-calls.ts'
import { LogFixture } from './support/log-fixture.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'

/** A disk whose page cache holds only the ranges that the thread pool has read. */
class ColdDisk extends CountingDisk {
  readonly #cached = new Set<string>()
  onBlocked = (): void => {}

  isCached(file: FileDescriptor, position: number, sizeBytes: number): boolean {
    return this.#cached.has(`${file} ${position} ${sizeBytes}`)
  }

  readCached(file: FileDescriptor, into: Uint8Array, position: number): boolean {
    if (!this.isCached(file, position, into.length)) return false
    return super.readNow(file, into, position) === into.length
  }

  override read(
    file: FileDescriptor,
    into: Uint8Array,
    position: number,
    done: TransferDone,
  ): void {
    this.#cached.add(`${file} ${position} ${into.length}`)
    super.read(file, into, position, done)
  }

  override readNow(file: FileDescriptor, into: Uint8Array, position: number): number {
    if (!this.isCached(file, position, into.length)) this.onBlocked()
    return super.readNow(file, into, position)
  }
}

async function inspectRead(
  log: PartitionLog,
  more: Partial<ReadOptions>,
  inspect: (read: LogRead) => unknown,
): Promise<unknown> {
  const options = { maxBytes: 100_000, upTo: log.logEndOffset, minOneBatch: true, ...more }
  const found = await new Promise<LogRead>((resolve) => log.read(offset(0), options, resolve))
  const result = inspect(found)
  found.release()
  return result
}

const lookups: readonly (readonly [string, (log: PartitionLog) => Promise<unknown>, unknown])[] = [
  ['a read by offset', async (log) => (await read(log, 7)).baseOffset, 7],
  [
    'a file range',
    (log) => inspectRead(log, { isToBeSent: true }, ({ span }) => span!.offer(0, () => 1)),
    -1,
  ],
  [
    'a read of aborted transactions',
    (log) => inspectRead(log, { isCommitted: true }, (it) => it.abortedTransactions.length),
    1,
  ],
  [
    'a timestamp lookup',
    async (log) => (await log.offsetForTimestamp(2e12 + 5, log.logEndOffset))?.offset,
    5,
  ],
  ['the largest timestamp', async (log) => (await log.maxTimestampOffset())?.offset, 19],
]

test.for(lookups)('%s waits for the disk off the event loop', async ([, lookup, expected]) => {
  const config = { segmentBytes: 250_000, segmentMs: Number.MAX_SAFE_INTEGER }
  await using fixture = new LogFixture({ diskOn: (below) => new ColdDisk(below), config })
  const written = await fixture.open()
  await append(written, transactional(1, { baseSequence: 0 }))
  await appendAsCoordinator(written, markerOf(1, 'abort'))
  for (let at = 2; at < 20; at++)
    await append(written, batchOf({ valueBytes: 20_000, timestamp: 2e12 + at }))
  await written.close()
  let blockedCount = 0
  const disk = fixture.disk as ColdDisk
  disk.onBlocked = () => {
    blockedCount++
    fixture.clock.skip(10)
  }
  const log = await fixture.open({
    isCleanStop: true,
    checks: () => ({ ...defaultCheckConfig, isOnRead: false }),
  })
  blockedCount = 0
  expect(await lookup(log)).toBe(expected)
  expect(blockedCount).toBe(0)
})
