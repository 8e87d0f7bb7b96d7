/** Tests that crash recovery treats an offset gap between segments as lost records, unless compaction left the gap. */
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import { defaultCleanerConfig, defaultLogConfig, type LogConfig, type LogManager } from '@samsa/log'
import { expect, test } from 'vitest'
import type { Log } from '../src/partition/log.ts'
import { batchOf } from './support/batches.ts'
import { compactedConfig, contentOf, write } from './support/compacted.ts'
import { Directories, assignmentsOf } from './support/directories.ts'
import { append, read } from './support/log-calls.ts'
import { TOPIC_ID } from './support/log-fixture.ts'

const RECOVERY_POINTS = 'recovery-point-offset-checkpoint'
const FIRST_DIRTY_OFFSETS = 'cleaner-offset-checkpoint'

const logOf = (manager: LogManager): Log => manager.get('t', 0) as Log

async function start(directories: Directories, config: LogConfig): Promise<LogManager> {
  const cleaner = { ...defaultCleanerConfig, isEnabled: false }
  const options = { directories: directories.paths, cleaner: () => cleaner }
  const manager = await directories.fixture.openManager(options)
  const places = assignmentsOf({ isOnlyReplica: false, directoryId: directories.idOf(0) })
  await manager.load(() => config, places)
  manager.start({ brokerEpoch: () => 1, highWatermark: (log) => log.logEndOffset })
  return manager
}

async function startWithLog(directories: Directories): Promise<LogManager> {
  const manager = await start(directories, compactedConfig)
  const placement = { isNew: true, directoryId: directories.idOf(0) }
  await manager.getOrCreate('t', TOPIC_ID, 0, compactedConfig, placement)
  const log = logOf(manager)
  for (let index = 0; index < 40; index++) await write(log, [index % 4 === 0 ? `u${index}` : 'hot'])
  return manager
}

const changes: Record<string, (paths: readonly string[]) => void> = {
  'its directory was moved to another log directory': ([from, to]) =>
    renameSync(join(from!, 't-0'), join(to!, 't-0')),
  'its checkpoints were deleted': ([path]) => {
    for (const name of [RECOVERY_POINTS, FIRST_DIRTY_OFFSETS]) rmSync(join(path!, name))
  },
  'another program crashed while it cleaned the log': ([path]) => {
    for (const name of ['.kafka_cleanshutdown', FIRST_DIRTY_OFFSETS]) rmSync(join(path!, name))
    writeFileSync(join(path!, RECOVERY_POINTS), '0\n1\nt 0 0\n')
  },
}

test.for(Object.keys(changes))(
  'a log that was compacted keeps its records over two crashes after %s',
  async (change) => {
    await using directories = await Directories.make()
    const first = await startWithLog(directories)
    await first.runCleaner()
    const records = await contentOf(logOf(first))
    await first.close()
    changes[change]!(directories.paths)
    for (const isCompacted of [false, true, false]) {
      const manager = await start(directories, { ...compactedConfig, isCompacted })
      expect(await contentOf(logOf(manager))).toEqual(records)
      await manager.writeCheckpoints()
      await manager.abandon()
    }
  },
)

test('a restored backup is compacted from its start, whatever the replaced log had reached', async () => {
  await using directories = await Directories.make()
  const folder = join(directories.paths[0]!, 't-0')
  const backup = join(directories.fixture.directory, 'backup')
  await (await startWithLog(directories)).close()
  cpSync(folder, backup, { recursive: true })
  const live = await start(directories, compactedConfig)
  await live.runCleaner()
  const cleaned = await contentOf(logOf(live))
  await write(logOf(live), ['later'])
  await live.close()
  rmSync(folder, { recursive: true })
  renameSync(backup, folder)
  const restored = await start(directories, compactedConfig)
  await restored.runCleaner()
  expect(await contentOf(logOf(restored))).toEqual(cleaned)
})

test('a crash keeps the records after a gap that the truncation of a sent batch left', async () => {
  await using directories = await Directories.make()
  const manager = await start(directories, defaultLogConfig)
  const placement = { isNew: true, directoryId: directories.idOf(0) }
  await manager.getOrCreate('t', TOPIC_ID, 0, defaultLogConfig, placement)
  const log = logOf(manager)
  await append(log, batchOf({ count: 1 }))
  await log.checkpointFlushedUpTo(log.logEndOffset)
  await append(log, batchOf({ count: 2, valueBytes: 50_000 }))
  await read(log, 0, { isToBeSent: true, isForFollower: true })
  await log.truncateTo(offset(2))
  await append(log, batchOf({ count: 1 }))
  expect(log.segmentCount).toBe(2)
  await manager.abandon()
  expect(logOf(await start(directories, defaultLogConfig)).logEndOffset).toBe(3)
})
