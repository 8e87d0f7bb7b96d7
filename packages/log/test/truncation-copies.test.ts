/** Tests what happens around the copy that replaces a segment if a truncation removes bytes that a consumer fetched. */
import { existsSync, statSync } from 'node:fs'
import { offset } from '@samsa/base'
import type { LogManager, LogPostponedError, PartitionLog } from '@samsa/log'
import { beforeEach, describe, expect, test } from 'vitest'
import { Directories } from './support/directories.ts'
import { read } from './support/log-calls.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'

const limits = { tailCacheBytesMax: 0, spanBytesMin: 1 }
const COPIES = /\.log\.cleaned$/

/** Creates a log with an open transaction at offsets 0 and 1, which a consumer has fetched. */
async function createFetchedLog(directories: Directories, manager: LogManager, partition = 0) {
  const log = await directories.make(manager, partition)
  for (const seed of [1, 2]) await appendAsCoordinator(log, transactional(7, { seed }))
  await read(log, 0, { isToBeSent: true })
  return log
}

const inodeOf = (log: PartitionLog): number => statSync(`${log.path}/00000000000000000000.log`).ino

beforeEach((context) => context.skip(process.platform === 'win32', 'Windows truncates in place'))

describe('a truncation that copies its segment', () => {
  test('gives read_committed no records whose abort marker it has removed', async () => {
    await using directories = await Directories.make({ limits })
    const log = await createFetchedLog(directories, await directories.open())
    await log.roll()
    await appendAsCoordinator(log, markerOf(7, 'abort'))
    const held = directories.failing.hold(['rename'], COPIES)
    const truncated = log.truncateTo(offset(1))
    await expect.poll(() => held.paths.size).toBe(1)
    const got = await read(log, 0, { isCommitted: true, upTo: log.lastStableOffset(offset(3)) })
    held.release()
    await truncated
    expect([got.errorCode, got.bytes.length, got.nextOffset]).toEqual([0, 0, 0])
  })

  test('syncs the rename, so that a power failure cannot bring the records back', async () => {
    await using directories = await Directories.make({ limits })
    const log = await createFetchedLog(directories, await directories.open())
    const { disk } = directories.fixture
    const { syncDirectory } = disk
    let durableInode = 0
    disk.syncDirectory = (path) => {
      if (path === log.path) durableInode = inodeOf(log)
      return syncDirectory(path)
    }
    await log.truncateTo(offset(1))
    expect(durableInode).toBe(inodeOf(log))
  })

  test('succeeds if the free space is unknown', async () => {
    await using directories = await Directories.make({ limits })
    const log = await createFetchedLog(directories, await directories.open())
    const before = inodeOf(log)
    directories.failing.fail(['volume'], /t-0$/)
    await log.truncateTo(offset(1))
    expect(inodeOf(log)).not.toBe(before)
  })

  test('waits for another copy in the log directory, which needs the same free space', async () => {
    await using directories = await Directories.make({ limits })
    const manager = await directories.open()
    const logs = await Promise.all([0, 1].map((at) => createFetchedLog(directories, manager, at)))
    const { disk } = directories.fixture
    const { volume } = disk
    const inodes = logs.map(inodeOf)
    const isCopied = (log: PartitionLog, index: number): boolean =>
      existsSync(`${log.path}/00000000000000000000.log.cleaned`) || inodeOf(log) !== inodes[index]
    const copiesAtCheck: number[] = []
    disk.volume = (path) => {
      copiesAtCheck.push(logs.filter(isCopied).length)
      return volume(path)
    }
    await Promise.all(logs.map((log) => log.truncateTo(offset(1))))
    expect(copiesAtCheck).toEqual([0, 1])
  })

  test.for([0, 1, 2])(
    'leaves the log as it was if it is cancelled after %i checks',
    async (count) => {
      await using directories = await Directories.make({ limits })
      const log = await createFetchedLog(directories, await directories.open())
      let checks = 0
      await log.truncateTo(offset(1), () => checks++ >= count)
      expect([
        log.logEndOffset,
        existsSync(`${log.path}/00000000000000000000.log.cleaned`),
      ]).toEqual([2, false])
      await log.truncateTo(offset(1))
      expect(log.logEndOffset).toBe(1)
    },
  )

  test('can tell when the disk has room again', async () => {
    await using directories = await Directories.make({ limits })
    const log = await createFetchedLog(directories, await directories.open())
    let usableBytes = 1
    directories.fixture.disk.volume = async () => ({ totalBytes: 1e9, usableBytes })
    const error = await log.truncateTo(offset(1)).catch((it: unknown) => it as LogPostponedError)
    expect(await error?.hasRoom?.()).toBe(false)
    usableBytes = 1e9
    expect(await error?.hasRoom?.()).toBe(true)
  })

  test('restarts the log if there is no room and it would keep only deleted records', async () => {
    await using directories = await Directories.make({ limits })
    const log = await createFetchedLog(directories, await directories.open())
    await log.deleteRecordsBefore(offset(1))
    directories.fixture.disk.volume = async () => ({ totalBytes: 9000, usableBytes: 1 })
    await log.truncateTo(offset(1))
    expect([log.logStartOffset, log.logEndOffset, log.sizeBytes]).toEqual([1, 1, 0])
  })
})
