import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { offset } from '@samsa/base'
import type { LogManager, PartitionLog } from '@samsa/log'
import { expect, test } from 'vitest'
import { sequenced } from './support/batches.ts'
import { assignmentsOf, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'

async function fillTo(log: PartitionLog, endOffset: number): Promise<void> {
  while (log.logEndOffset < endOffset)
    expect((await append(log, sequenced(log.logEndOffset))).errorCode).toBe(0)
}

async function moveToSecond(manager: LogManager): Promise<void> {
  await manager.move('t', 0, manager.directories[1]!)
  await expect.poll(() => [...manager.futures()].length).toBe(0)
}

/** Moves offsets 30 to 59 out of a full log directory, whose checkpoints therefore still list the partition. */
async function moveFromFullDisk(directories: Directories) {
  const manager = await directories.open()
  const log = await directories.make(manager)
  await fillTo(log, 60)
  await log.deleteRecordsBefore(offset(30))
  await manager.writeCheckpoints()
  const { failing } = directories
  const freeSpace = failing.fail(['writev', 'writevNow'], /\/a\/[^/]*checkpoint/, 'DISK_FULL')
  await moveToSecond(manager)
  freeSpace()
  return { manager, log }
}

function restart(directories: Directories, assignedIndex: number): Promise<LogManager> {
  return directories.open({}, {}, assignmentsOf({ directoryId: directories.idOf(assignedIndex) }))
}

test('a truncation after a move is no loss, although the old directory has a higher checkpoint', async () => {
  await using directories = await Directories.make()
  const { log, manager } = await moveFromFullDisk(directories)
  await log.truncateTo(offset(40))
  await manager.abandon()
  const again = await restart(directories, 1)
  expect([again.lossesAtLoad, again.get('t', 0)!.logEndOffset]).toEqual([[], 40])
})

test('a recreated topic does not inherit the checkpoints that a move left in the old directory', async () => {
  await using directories = await Directories.make()
  const { manager } = await moveFromFullDisk(directories)
  await manager.delete('t', 0)
  await fillTo(await directories.make(manager), 40)
  await manager.abandon()
  const again = await restart(directories, 0)
  expect([again.lossesAtLoad, again.get('t', 0)!.logStartOffset]).toEqual([[], 0])
})

test('a backup from before a move is reported as too short by the checkpoints of the new directory', async () => {
  await using directories = await Directories.make()
  const backup = join(directories.fixture.directory, 'backup')
  const first = await directories.open()
  await fillTo(await directories.make(first), 20)
  await first.close()
  cpSync(directories.paths[0]!, backup, { recursive: true })
  const second = await directories.open()
  await moveToSecond(second)
  await fillTo(second.get('t', 0)!, 60)
  await second.close()
  rmSync(join(directories.paths[1]!, 't-0'), { recursive: true })
  cpSync(backup, directories.paths[0]!, { recursive: true })
  const again = await restart(directories, 1)
  expect(again.lossesAtLoad).toMatchObject([{ expectedEndOffset: 60, logEndOffset: 20 }])
})
