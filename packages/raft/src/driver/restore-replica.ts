import type { Disk, Logger } from '@samsa/base'
import {
  isEmptyLog,
  isKnownOnlyVoter,
  latestVoters,
  type RaftConfig,
  type StoredReplicaState,
} from '../core/index.ts'
import { RaftLogIncompleteError } from '../errors.ts'
import { isMarkedNew, markNew } from '../store/new-log.ts'
import { checkpointPathsOf, readQuorumCheckpoints } from '../store/quorum-checkpoint.ts'
import { readQuorumState } from '../store/quorum-state.ts'
import { findLosses, type Losses } from './find-losses.ts'
import type { LossTracker } from './loss-tracker.ts'

export interface RestoreOptions {
  readonly config: RaftConfig
  readonly disk: Disk
  readonly logger: Logger
  readonly log: { readonly path: string }
}

export interface RestoredReplica {
  readonly config: RaftConfig
  readonly stored: StoredReplicaState
  /** Whether this replica is certainly the only voter, so that all its records are committed. */
  readonly isLone: boolean
}

/**
 * Decides at startup how far a replica may trust its files. Rejects with `RaftLogIncompleteError`,
 * `RaftFileFormatError` or `DiskError`.
 *
 * | files | the only voter | one of several voters |
 * | --- | --- | --- |
 * | `quorum-state` is missing or outdated | leads a new epoch | votes as with a new disk (`core/new-log.ts`) |
 * | the directory was restored | leads, and reports the loss | votes as with a new disk |
 * | the log is damaged, or lists earlier voters | does not start | also never votes for a log without the lost records |
 */
export async function restoreReplica(
  options: RestoreOptions,
  { log, voters }: Pick<StoredReplicaState, 'log' | 'voters'>,
  tracker: LossTracker,
): Promise<RestoredReplica> {
  const { config, disk } = options
  const { path } = options.log
  const isMarked = await isMarkedNew(disk, path)
  const state = await readQuorumState(disk, path)
  const checkpoints = await readQuorumCheckpoints(disk, path, config.self.directoryId)
  const election = state && { ...state, epoch: state.leaderEpoch }
  const losses = findLosses(config, { election, log, voters }, checkpoints)
  const { hasLostElection, hasLostRecords, hasStaleVoters, isDamaged, lostCommitted } = losses
  const seemsLone = isKnownOnlyVoter(voters, config.self, isMarked)
  // The snapshot written by formatting shows only the initial voters, and others may have been added since. The only
  // initial voter has a `new-log` file only if an earlier start found that its log was lost.
  const wasLost = isMarked && seemsLone && latestVoters(voters).kraftVersion > 0
  const hasLostLog = config.hasLostLog === true || wasLost
  const isLone = seemsLone && !hasLostLog && !hasStaleVoters
  if (isLone && isDamaged) {
    const why = `the log ends at offset ${log.endOffset}, but the records below offset ${lostCommitted!.offset} were committed`
    throw new RaftLogIncompleteError(path, why, `delete ${checkpointPathsOf(path).inside}`)
  }
  const isNew = isMarked || (!isLone && (isEmptyLog(log) || hasLostRecords || hasLostElection))
  if (isNew && !isMarked) await markNew(disk, path)
  if (!isLone) logLosses(options, losses, log.endOffset)
  await tracker.load(losses, checkpoints)
  return {
    config: {
      ...config,
      hasLostLog,
      committedAtStart: losses.keptCommitted.offset,
      candidateEndMin: isDamaged || hasStaleVoters ? lostCommitted : undefined,
    },
    stored: { election: losses.election, log, isNew, voters },
    isLone,
  }
}

function logLosses(
  { config, log, logger }: RestoreOptions,
  losses: Losses,
  endOffset: number,
): void {
  const { path } = log
  if (losses.hasLostRecords) {
    const message = 'the metadata log has lost records; fetching them from the KRaft leader'
    const committedOffset = (losses.lostCommitted ?? losses.keptCommitted).offset
    logger.log('warn', message, { path, endOffset, committedOffset })
  } else if (losses.hasLostElection && config.endpoints.length > 0) {
    const message =
      'quorum-state is missing or outdated; this node votes again after contact with the KRaft leader or with all voters'
    logger.log('warn', message, { path })
  }
}
