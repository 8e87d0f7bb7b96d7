import type { Address, LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { VoterEndpoint } from './core/index.ts'
import type { ControlRecord } from './record/control-record.ts'
import type { MetadataRecord } from './record/metadata-record.ts'
import type { SnapshotStream } from './snapshot/snapshot.ts'

/** Who leads the quorum, in which epoch. */
export interface LeaderAndEpoch {
  /** −1 when there is no leader (known). */
  readonly leaderId: NodeId
  readonly epoch: LeaderEpoch
}

/** One batch of the metadata log: either records or control records. All of it commits, or none. */
export interface CommittedBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly leaderEpoch: LeaderEpoch
  /** When the leader appended it, milliseconds since the Unix epoch. */
  readonly appendTimestampMs: number
  readonly sizeBytes: number
  /** Record i has offset `baseOffset + i`. Empty in a control batch. */
  readonly records: readonly MetadataRecord[]
  /** LeaderChange, KRaftVersion, Voters, …; empty in a batch of records. */
  readonly controlRecords: readonly ControlRecord[]
}

/** A replica as the leader knows it. */
export interface ReplicaState {
  readonly id: NodeId
  /** Zero where voters are static: they are known by their ids alone. */
  readonly directoryId: Uuid
  /** Everything below it is on the replica's disk; −1 when not known. */
  readonly logEndOffset: Offset
  /** When it last fetched, milliseconds since the Unix epoch; −1 when it has not. The leader itself: now. */
  readonly lastFetchMs: number
  /** When it last had all that the leader had; likewise. */
  readonly lastCaughtUpMs: number
}

/**
 * Follows the committed metadata log. Everything committed is told exactly once, in order, beginning
 * with the newest snapshot where there is one. Calls are synchronous, on the node's event loop.
 */
export interface RaftListener {
  /** Batches in order; the first one begins where the last call ended. */
  handleCommit(batches: readonly CommittedBatch[]): void
  /**
   * Drop all state, and take it from the snapshot; commits go on after its last offset. Its records are read
   * from their file: during the call, or until the promise that it answers has settled.
   */
  handleLoadSnapshot(snapshot: SnapshotStream): Promise<void> | void
  /**
   * The leader has changed. The node that became leader is told only after it was handed every
   * batch of earlier epochs, so it may decide on what it has replayed.
   */
  handleLeaderChange(leader: LeaderAndEpoch): void
}

/** How a replica stands in the quorum. */
export interface Standing {
  readonly role: 'candidate' | 'follower' | 'leader' | 'prospective' | 'resigned' | 'unattached'
  /** Whom it gave its vote in this epoch; −1 for nobody. */
  readonly votedId: NodeId
}

/**
 * A node's part in the metadata quorum, whatever it is made of. Kafka's RaftClient in shape: the
 * controller appends through it, and every node follows the committed log through a listener.
 */
export interface RaftClient {
  readonly nodeId: NodeId
  leaderAndEpoch(): LeaderAndEpoch
  /** Where the leader is reached; undefined while that is not known. */
  leaderAddress(): Address | undefined
  standing(): Standing
  /** Everything below it is committed: on disk at a majority of voters. */
  highWatermark(): Offset
  /** Offset that the next appended record gets, appends that wait included. */
  nextOffset(): Offset
  /** Finalized `kraft.version`: 0 for static voters, 1 for KIP-853. */
  kraftVersion(): number
  /** Ids of the voters, ascending. */
  voters(): readonly NodeId[]
  /** The same, and how far each has got; none while this node does not lead. */
  voterStates(): readonly ReplicaState[]
  /** Replicas without a vote that have fetched in the last minutes. */
  observerStates(): readonly ReplicaState[]

  /** The listener is first told all that is committed. */
  register(listener: RaftListener): void

  /**
   * Queues the records as one batch and answers the offset of the last one; `handleCommit` tells when
   * they are committed. Asserts that there are records. Throws, and then nothing was queued:
   * `RaftNotLeaderError` when this node does not lead `epoch` (any more), `RaftBatchTooLargeError` when
   * they do not fit one batch, `RaftLogFailedError` when the log can no longer be written.
   */
  append(epoch: LeaderEpoch, records: readonly MetadataRecord[]): Offset

  /** Whether this node leads static voters that have all described themselves. */
  canFinalizeVoters(): boolean

  /**
   * Raises `kraft.version` from 0 to 1: from then on the log says who votes, beginning with this node
   * at these addresses (KIP-853). Answers the offset of the last record that says so. Asserts that the
   * version is 0 and that all voters have described themselves (`canFinalizeVoters`). Throws
   * `RaftNotLeaderError` and `RaftLogFailedError` as `append` does.
   */
  finalizeVoters(epoch: LeaderEpoch, endpoints: readonly VoterEndpoint[]): Offset

  /** Waits for what is in flight; afterwards nothing is appended. Does not close the log. */
  close(): Promise<void>
}
