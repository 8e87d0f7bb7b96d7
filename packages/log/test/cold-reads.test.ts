import type { FileDescriptor, FileSend, FileSpan, TransferDone } from '@samsa/base'
import { offset, SENDFILE_BYTES_MAX } from '@samsa/base'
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

/** Probes the two ends of a range, and loads a byte that it misses, like the real disk. Its cache ends at `cachedTo`. */
class ProbedDisk extends CountingDisk {
  cachedTo = Infinity
  probeCount = 0
  readonly #loaded = new Set<number>()

  isCached(_file: FileDescriptor, position: number, sizeBytes: number): boolean {
    this.probeCount += Math.min(sizeBytes, 2)
    const missed = [position, position + sizeBytes - 1].find(
      (at) => at >= this.cachedTo && !this.#loaded.has(at),
    )
    if (missed !== undefined) this.#loaded.add(missed)
    return missed === undefined
  }
}

/** Calls `use` with the span of a log of 1 MB, on a node that has used up its unchecked reads. */
async function withSpan(
  use: (span: FileSpan, disk: ProbedDisk, fixture: LogFixture) => void,
): Promise<void> {
  await using fixture = new LogFixture({ diskOn: (below) => new ProbedDisk(below) })
  const written = await fixture.open()
  for (let at = 0; at < 50; at++) await append(written, batchOf({ valueBytes: 20_000 }))
  await written.close()
  const log = await fixture.open({
    isCleanStop: true,
    checks: () => ({ ...defaultCheckConfig, isOnRead: false }),
  })
  const options = { isToBeSent: true, maxBytes: 2 ** 20 }
  for (let count = 0; count < 1000; count++) await inspectRead(log, options, () => {})
  const disk = fixture.disk as ProbedDisk
  await inspectRead(log, options, ({ span }) => {
    disk.probeCount = 0
    use(span!, disk, fixture)
  })
}

test('a span that a socket takes in small parts is probed once for each 256 KiB', async () => {
  await withSpan((span, disk) => {
    for (let at = 0; at < span.byteLength; at += 50_000) expect(span.offer(at, () => 1)).toBe(1)
    expect(disk.probeCount).toBe(Math.ceil(span.byteLength / SENDFILE_BYTES_MAX))
  })
})

test('a span whose start is cached does not offer its uncached rest', async () => {
  await withSpan((span, disk) => {
    disk.cachedTo = 600_000
    const ends: number[] = []
    const send: FileSend = (_file, position, sizeBytes) => ends.push(position + sizeBytes)
    for (let at = 0; at < span.byteLength; at += 50_000) span.offer(at, send)
    expect(ends.length).toBeGreaterThan(1)
    expect(Math.max(...ends)).toBeLessThanOrEqual(disk.cachedTo)
  })
})

test('a span is probed again after its consumer has paused', async () => {
  await withSpan((span, disk, { clock }) => {
    expect(span.offer(0, () => 0)).toBe(0)
    disk.cachedTo = 0
    clock.skip(1000)
    expect(span.offer(0, () => 0)).toBe(-1)
  })
})
