import type { LogEnvironment } from '../environment.ts'
import { writeCleanShutdown } from '../meta/clean-shutdown.ts'
import type { LogSources } from '../types.ts'
import type { DirectoryFiles } from './directory-files.ts'

/**
 * Writes a log directory's checkpoints and clean shutdown marker, and releases its lock. A directory that is offline
 * or has a log that was not loaded or closed cleanly gets no marker, so the next start recovers it.
 */
export async function closeDirectory(
  { disk, logger }: LogEnvironment,
  files: DirectoryFiles,
  sources: LogSources | undefined,
): Promise<void> {
  const { directory } = files
  try {
    if (!directory.isFullyLoaded || directory.isOffline) return
    await files.write('recoveryPoints')
    await files.write('logStartOffsets')
    if (sources !== undefined) await files.write('highWatermarks')
    const brokerEpoch = sources?.brokerEpoch() ?? -1
    await writeCleanShutdown(disk, directory.path, { brokerEpoch })
  } catch (error) {
    const { path } = directory
    logger.log('error', 'failed to record a clean shutdown', { path, error })
  } finally {
    await directory.unlock()
  }
}
