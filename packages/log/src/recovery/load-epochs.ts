import { readLeaderEpochs } from '../checkpoint/leader-epoch-checkpoint.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { type EpochEntry, LeaderEpochCache } from '../epoch/leader-epoch-cache.ts'
import { LogFileFormatError } from '../errors.ts'
import type { HeaderCursor } from '../segment/header-cursor.ts'
import { cursorFrom } from '../segment/locate.ts'
import type { Segment } from '../segment/segment.ts'

/** Reads a partition's `leader-epoch-checkpoint`; undefined if it is malformed. Rejects with `DiskError`. */
export async function readStoredEpochs(
  { disk, logger }: LogEnvironment,
  path: string,
): Promise<readonly EpochEntry[] | undefined> {
  try {
    return await readLeaderEpochs(disk, path)
  } catch (error) {
    if (!(error instanceof LogFileFormatError)) throw error
    const message = 'leader epoch checkpoint is malformed; rebuilding it from the log'
    logger.log('warn', message, { error })
    return undefined
  }
}

/**
 * Rebuilds the leader epochs from the batch headers. Without them, a log cannot be compared with other replicas,
 * and a leader cannot find where followers diverge. A segment that starts in the same epoch as the next one has
 * no other epoch, and is skipped.
 */
export async function rebuildEpochs(
  environment: LogEnvironment,
  all: readonly Segment[],
  { indexIntervalBytes }: LogConfig,
): Promise<LeaderEpochCache> {
  const epochs = new LeaderEpochCache()
  const segments = all.filter(({ sizeBytes }) => sizeBytes > 0)
  const cursorOf = async (segment: Segment): Promise<HeaderCursor> => {
    await environment.files.open(segment.log, 'write')
    return cursorFrom(environment, segment, 0, indexIntervalBytes)
  }
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1] && (await cursorOf(segments[index + 1]!))
    const nextEpoch = next?.next() === true ? next.batch.leaderEpoch : undefined
    for (const cursor = await cursorOf(segment); cursor.next();) {
      const { leaderEpoch, baseOffset } = cursor.batch
      if (leaderEpoch > epochs.latestEpoch) epochs.assign(leaderEpoch, baseOffset)
      if (leaderEpoch === nextEpoch) break
    }
  }
  return epochs
}
