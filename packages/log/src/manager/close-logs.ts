import { forEachLimited, TimeSlice } from '@samsa/base'
import { hasUnsyncedFiles, type SharedClose } from '../core/close-log.ts'
import type { LogEnvironment } from '../environment.ts'
import type { DirectoryState } from '../files/directory-state.ts'
import { failDirectory } from '../files/disk-faults.ts'
import { SharedSyncs } from '../files/shared-syncs.ts'
import type { Log } from '../partition/log.ts'

/** Closes a log, and never rejects. */
type CloseLog = (log: Log, shared?: SharedClose) => Promise<void>

/** Closes logs cleanly. The logs of a directory share their syncs if its disk offers that. */
export async function closeLogs(
  environment: LogEnvironment,
  logs: readonly Log[],
  close: CloseLog,
): Promise<void> {
  const unsynced = logs.filter(({ core }) => !core.isOffline && hasUnsyncedFiles(core))
  const byDirectory = Map.groupBy(unsynced, ({ core }) => core.identity.directory)
  const closing = [...byDirectory].map(([directory, own]) =>
    closeTogether(environment, directory, own, close),
  )
  const closed = new Set((await Promise.all(closing)).flat())
  const rest = logs.filter((log) => !closed.has(log))
  await forEachLimited(rest, environment.limits.loadConcurrencyMax, close)
}

/** Returns the logs that it has closed. */
async function closeTogether(
  environment: LogEnvironment,
  directory: DirectoryState,
  logs: readonly Log[],
  close: CloseLog,
): Promise<readonly Log[]> {
  const { clock, disk, limits } = environment
  const sync = async (): Promise<boolean> =>
    (await disk.syncFileSystem?.(directory.path, logs.length)) === true
  const covered: Log[] = []
  try {
    if (!(await sync())) return []
    // A partition directory can be a link to another file system.
    const device = (await disk.status(directory.path))?.device
    await forEachLimited(logs, limits.loadConcurrencyMax, async (log) => {
      const status = await disk.status(log.path)
      if (status !== undefined && status.device === device) covered.push(log)
    })
  } catch (error) {
    failDirectory(directory, 'failed to sync its logs', error)
    return []
  }
  const syncAll = async (): Promise<void> => {
    if (!(await sync())) throw new Error('the file system can no longer be synced')
  }
  const syncs = new SharedSyncs(disk, clock, syncAll, limits.loadConcurrencyMax)
  const shared = { syncs, environment: { ...environment, disk: syncs.disk } }
  const closing: Promise<void>[] = []
  const slice = new TimeSlice(clock)
  for (const log of covered) {
    closing.push(close(log, shared))
    if (slice.isOver()) await slice.next()
  }
  await Promise.all(closing)
  return covered
}
