import { type LeaderEpoch, leaderEpoch, NO_NODE_ID, offset, ZERO_UUID } from '@samsa/base'
import {
  type Election,
  endOf,
  isAtLeast,
  isEmptyLog,
  isVoter,
  lastEpochOf,
  latestVoters,
  type LogView,
  type OffsetAndEpoch,
  type RaftConfig,
  type StoredReplicaState,
  type VoterHistory,
} from '../core/index.ts'
import {
  checksumText,
  type QuorumCheckpoint,
  type QuorumCheckpoints,
} from '../store/quorum-checkpoint.ts'

export const LOG_BEGINNING: OffsetAndEpoch = { offset: offset(0), epoch: leaderEpoch(0) }

/** The result of comparing a replica's files with its checkpoints at startup. */
export interface Losses {
  /** The log lacks records that this replica had flushed, and so may have acknowledged. */
  readonly hasLostRecords: boolean
  /** `quorum-state` is missing or outdated, so this replica may have forgotten a vote. */
  readonly hasLostElection: boolean
  /** The log lists other voters than it did before it lost records. */
  readonly hasStaleVoters: boolean
  /** The log lacks committed records, and not because its directory was deleted or restored as a whole. */
  readonly isDamaged: boolean
  /** The end of the committed records that the log lacks; undefined if it has them all. */
  readonly lostCommitted: OffsetAndEpoch | undefined
  /** The end of the log's records that are known to be committed. */
  readonly keptCommitted: OffsetAndEpoch
  /** The election state to start with. */
  readonly election: Election | undefined
}

export function findLosses(
  config: RaftConfig,
  stored: Omit<StoredReplicaState, 'isNew'>,
  { inside, outside }: QuorumCheckpoints,
): Losses {
  const { log, voters } = stored
  const copies = [outside, inside].filter((copy) => copy !== undefined)
  const ahead = copies.filter((copy) => isAhead(copy, log))
  const commits = copies
    .map(({ committed }) => committed)
    .sort((one, other) => (isAtLeast(one, other) ? -1 : 1))
  // A directory that was copied from another node brings that node's checkpoint, with that node's votes.
  const own = copies.find(({ directoryId }) => directoryId === config.self.directoryId)
  const hasLostElection = isElectionLost(config, stored, own?.election)
  return {
    hasLostRecords: ahead.length > 0,
    hasLostElection,
    hasStaleVoters: ahead.some(({ votersCrc }) => votersCrc !== checksumVoters(voters)),
    isDamaged: inside !== undefined && !hasRecordsUpTo(log, inside.committed),
    lostCommitted: commits.find((end) => !hasRecordsUpTo(log, end)),
    keptCommitted: commits.find((end) => hasRecordsUpTo(log, end)) ?? LOG_BEGINNING,
    election: hasLostElection ? replaceElection(config, stored, own?.election) : stored.election,
  }
}

/** Whether the log has the record before `end`. A record that a snapshot has replaced counts as present. */
export function hasRecordsUpTo(log: LogView, end: OffsetAndEpoch): boolean {
  if (end.offset > log.endOffset) return false
  if (end.offset <= log.startOffset) return true
  return epochBefore(log, end.offset) === end.epoch
}

/** Returns the epoch of the record before an offset. Records that continue a fetched snapshot's epoch have no entry. */
export function epochBefore({ epochs, oldestSnapshot }: LogView, endOffset: number): LeaderEpoch {
  const entry = epochs.findLast(({ startOffset }) => startOffset < endOffset)
  return (entry ?? oldestSnapshot ?? LOG_BEGINNING).epoch
}

export function checksumVoters(history: VoterHistory): number {
  const { kraftVersion, voters } = latestVoters(history)
  if (kraftVersion === 0) return 0
  const ids = voters.map(({ id }) => id).sort((one, other) => one - other)
  return checksumText(ids.join(','))
}

function isAhead({ committed, end }: QuorumCheckpoint, log: LogView): boolean {
  // A shorter log in a later epoch is no loss: Apache Kafka or an older release, which do not update the checkpoint,
  // may have truncated uncommitted records.
  const isShorter = log.endOffset < end.offset && !isAtLeast(endOf(log), end)
  return isShorter || !hasRecordsUpTo(log, committed)
}

function isElectionLost(
  { endpoints, self }: RaftConfig,
  { election, log, voters }: Omit<StoredReplicaState, 'isNew'>,
  recorded: QuorumCheckpoint['election'] | undefined,
): boolean {
  if (election === undefined) return (recorded?.epoch ?? 0) > 0 || !isEmptyLog(log)
  if (election.epoch < Math.max(lastEpochOf(log), recorded?.epoch ?? 0)) return true
  if (recorded === undefined) return false
  // An epoch above the checkpoint's is normal after a crash, but may also be corrupt. A voter must keep it. A broker
  // drops it, because no leader serves a fetch from a future epoch.
  if (election.epoch > recorded.epoch) {
    return endpoints.length === 0 && !isVoter(latestVoters(voters).voters, self)
  }
  if (election.leaderId >= 0) return ![NO_NODE_ID, election.leaderId].includes(recorded.leaderId)
  const votedId = recorded.leaderId === self.id ? self.id : recorded.votedId
  return votedId >= 0 && election.votedId !== votedId
}

/** A voter resumes in its latest epoch, so that no epoch is used twice. An observer adopts the epoch of any leader. */
function replaceElection(
  { self }: RaftConfig,
  { voters }: Pick<StoredReplicaState, 'voters'>,
  recorded: QuorumCheckpoint['election'] | undefined,
): Election | undefined {
  if (recorded === undefined || !isVoter(latestVoters(voters).voters, self)) return undefined
  const { epoch } = recorded
  return { epoch, leaderId: NO_NODE_ID, votedId: NO_NODE_ID, votedDirectoryId: ZERO_UUID }
}
