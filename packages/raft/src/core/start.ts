import { type LeaderEpoch, leaderEpoch, NO_NODE_ID, NO_OFFSET } from '@samsa/base'
import type { RaftConfig } from './config.ts'
import type { Election } from './effects.ts'
import { lastEpochOf, type LogView } from './log-view.ts'
import { initialNewLog } from './new-log.ts'
import type { RaftState, RaftRole } from './state.ts'
import { latestVoters, type VoterHistory } from './voter-history.ts'
import { voterOf } from './voter-set.ts'

/** The persistent state that a replica loads at startup. */
export interface StoredReplicaState {
  /** The persisted epoch, leader and vote from the `quorum-state` file; undefined if the file does not exist. */
  readonly election: Election | undefined
  /** The metadata log as found at startup. All of it is synced to disk. */
  readonly log: LogView
  /** True if the metadata log started empty or has lost records or votes, and has not caught up with a KRaft leader yet. */
  readonly isNew: boolean
  readonly voters: VoterHistory
}

/**
 * Restores a replica's state after a restart. A former leader starts as resigned, because another may have been
 * elected since.
 */
export function initialState(
  config: RaftConfig,
  storedState: StoredReplicaState,
  nowMs: number,
  seed: number,
): RaftState {
  const { log, voters } = storedState
  const logEpoch = lastEpochOf(log)
  // Ignore the vote and leader in `quorum-state` if the log already has records from a later epoch.
  const stored = storedState.election?.epoch ?? leaderEpoch(0)
  const election = stored >= logEpoch ? storedState.election : undefined
  const epoch: LeaderEpoch = leaderEpoch(Math.max(stored, logEpoch))
  const leaderId = election?.leaderId ?? NO_NODE_ID
  const { votedDirectoryId: directoryId, votedId } = election ?? { votedId: NO_NODE_ID }
  const voted = directoryId === undefined || votedId < 0 ? null : { id: votedId, directoryId }
  const leader = voterOf(latestVoters(voters).voters, leaderId)
  const isOwn = leaderId === config.self.id
  return {
    epoch,
    leaderId,
    leaderEndpoints: isOwn ? config.endpoints : (leader?.endpoints ?? []),
    voted,
    role: initialRole(config, storedState, isOwn, (leader?.endpoints.length ?? 0) > 0, nowMs),
    log,
    newLog: storedState.isNew ? initialNewLog : null,
    isLogBusy: false,
    voters,
    // A snapshot contains only committed records, so the high watermark starts at its end offset.
    highWatermark: log.newestSnapshot?.offset ?? NO_OFFSET,
    links: [],
    isStopping: false,
    nextRequestId: 1,
    random: seed >>> 0 || 1,
  }
}

function initialRole(
  config: RaftConfig,
  { voters }: StoredReplicaState,
  wasLeader: boolean,
  isLeaderKnown: boolean,
  nowMs: number,
): RaftRole {
  const electionDeadlineMs = nowMs + config.electionTimeoutMs
  if (wasLeader) {
    const successors = latestVoters(voters).voters.flatMap(({ id, directoryId }) =>
      id === config.self.id ? [] : { id, directoryId },
    )
    const unacknowledged = successors.map(({ id }) => id)
    return { name: 'resigned', electionDeadlineMs, unacknowledged, successors }
  }
  if (!isLeaderKnown) return { name: 'unattached', electionDeadlineMs }
  return {
    name: 'follower',
    fetchDeadlineMs: nowMs + config.fetchTimeoutMs,
    hasFetchedFromLeader: false,
    leaderHighWatermark: NO_OFFSET,
    snapshot: null,
    updateDeadlineMs: nowMs + config.fetchTimeoutMs,
  }
}
