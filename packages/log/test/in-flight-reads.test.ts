import { offset } from '@samsa/base'
import type { LogRead, PartitionLog } from '@samsa/log'
import { expect, test } from 'vitest'
import { sequenced } from './support/batches.ts'
import { compactedConfig, logOf, openCompacted, write } from './support/compacted.ts'
import { config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'

/** Limits that make every log read asynchronous: no synchronous reads and no tail cache. */
const limits = { readNowBytesMax: 0, tailCacheBytesMax: 0 }
const LOGS = /\.log$/

function read(log: PartitionLog, from: number): Promise<LogRead> {
  const options = { maxBytes: 1_000_000, upTo: log.logEndOffset, minOneBatch: true }
  return new Promise((resolve) => log.read(offset(from), options, resolve))
}

test('an in-flight read continues in the new directory when its partition moves', async () => {
  await using directories = await Directories.make({ limits })
  const manager = await directories.open()
  const log = await directories.make(manager)
  for (let index = 0; index < 30; index += 1) await append(log, sequenced(index))
  manager.updateConfig('t', { ...config, fileDeleteDelayMs: 60_000 })
  const held = directories.failing.hold(['read'], LOGS)
  const reading = read(log, 0)
  await expect.poll(() => held.paths.size).toBe(1)
  held.close()
  await manager.move('t', 0, manager.directories[1]!)
  await expect.poll(() => log.path).toMatch(/\/b\/t-0$/)
  held.release()
  const found = await reading
  expect([found.errorCode, found.baseOffset, found.sizeBytes > 0]).toEqual([0, 0, true])
  found.release()
})

test('a reader of segments that compaction replaces finds the records after them', async () => {
  await using directories = await Directories.make({ limits })
  const { fixture, failing, paths } = directories
  const manager = await openCompacted(fixture, { directories: paths.slice(0, 1) })
  const log = await logOf(manager)
  while (log.segmentCount < 5) await write(log, ['a', `${log.logEndOffset}`])
  // Let compaction merge all segments into one.
  manager.updateConfig('t', { ...compactedConfig, segmentBytes: 10_000 })
  const [, second, third] = log.core.segments.baseOffsets
  const held = failing.hold(['read'], LOGS)
  const reading = read(log, second!)
  await expect.poll(() => held.paths.size).toBe(1)
  held.close()
  const renaming = failing.hold(['rename'], /\/0{20}\.log$/)
  const cleaning = manager.runCleaner()
  await expect.poll(() => renaming.paths.size).toBe(1)
  held.release()
  const found = await reading
  expect([found.sizeBytes > 0, found.nextOffset]).toEqual([true, third])
  found.release()
  const behind = await read(log, found.nextOffset)
  expect([behind.sizeBytes > 0, behind.baseOffset]).toEqual([true, third])
  behind.release()
  renaming.release()
  await cleaning
})
