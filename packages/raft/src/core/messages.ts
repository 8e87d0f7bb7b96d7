import type { LeaderEpoch, NodeId, Offset } from '@samsa/base'
import type { OffsetAndEpoch } from './log-view.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { VoterEndpoint } from './voter-set.ts'

/**
 * The Raft messages between replicas of the metadata log (KIP-595, KIP-630, KIP-853, KIP-996). Cluster id, topic
 * and partition are omitted here; the wire layer adds and checks them.
 */

/** Raft errors, named after Kafka's error codes. */
export type RaftError =
  | 'NONE'
  | 'BROKER_NOT_AVAILABLE'
  | 'DUPLICATE_VOTER'
  | 'FENCED_LEADER_EPOCH'
  | 'INVALID_REQUEST'
  | 'INVALID_VOTER_KEY'
  | 'NOT_LEADER_OR_FOLLOWER'
  | 'POSITION_OUT_OF_RANGE'
  | 'REQUEST_TIMED_OUT'
  | 'SNAPSHOT_NOT_FOUND'
  | 'UNKNOWN_LEADER_EPOCH'
  /** Stands for any error code that is not in this list. The other fields of a response with this error are ignored. */
  | 'UNKNOWN_SERVER_ERROR'
  | 'UNSUPPORTED_VERSION'
  | 'VOTER_NOT_FOUND'

export interface VoteRequest {
  readonly api: 'Vote'
  readonly epoch: LeaderEpoch
  readonly candidate: ReplicaKey
  /** The voter that the request is meant for, so that any other replica can reject it; null if not specified. */
  readonly voter: ReplicaKey | null
  /** The offset and epoch at which the candidate's log ends. */
  readonly logEnd: OffsetAndEpoch
  /**
   * A pre-vote only checks whether the vote would be granted. It carries the candidate's current epoch, not the
   * next one.
   */
  readonly isPreVote: boolean
}

export interface BeginQuorumEpochRequest {
  readonly api: 'BeginQuorumEpoch'
  readonly epoch: LeaderEpoch
  readonly leaderId: NodeId
  readonly leaderEndpoints: readonly VoterEndpoint[]
  readonly voter: ReplicaKey | null
}

export interface EndQuorumEpochRequest {
  readonly api: 'EndQuorumEpoch'
  readonly epoch: LeaderEpoch
  readonly leaderId: NodeId
  readonly leaderEndpoints: readonly VoterEndpoint[]
  /**
   * The resigning leader's preferred successors: voters by log end offset, highest first. They start elections in
   * this order.
   */
  readonly successors: readonly ReplicaKey[]
}

export interface FetchRequest {
  readonly api: 'Fetch'
  readonly epoch: LeaderEpoch
  /**
   * The fetching replica. A negative ID marks a client that is not a replica: it gets a response, but its progress
   * is not tracked.
   */
  readonly replica: ReplicaKey
  /** The offset and epoch at which the follower's log ends. */
  readonly logEnd: OffsetAndEpoch
  /**
   * The follower's high watermark, so that the leader can send a newer one immediately (KIP-1166). Infinite before
   * Fetch v18.
   */
  readonly highWatermark: number
  readonly waitMsMax: number
  readonly bytesMax: number
}

export interface FetchSnapshotRequest {
  readonly api: 'FetchSnapshot'
  readonly epoch: LeaderEpoch
  readonly replica: ReplicaKey
  readonly snapshot: OffsetAndEpoch
  /** Byte position in the snapshot file from which to continue. */
  readonly position: number
  readonly bytesMax: number
}

export interface AddRaftVoterRequest {
  readonly api: 'AddRaftVoter'
  readonly voter: ReplicaKey
  readonly endpoints: readonly VoterEndpoint[]
  readonly timeoutMs: number
  /**
   * If false, the KRaft leader responds once the voter change is in its log, without waiting for the commit
   * (KIP-1186).
   */
  readonly ackWhenCommitted: boolean
}

export interface RemoveRaftVoterRequest {
  readonly api: 'RemoveRaftVoter'
  readonly voter: ReplicaKey
}

export interface UpdateRaftVoterRequest {
  readonly api: 'UpdateRaftVoter'
  readonly epoch: LeaderEpoch
  readonly voter: ReplicaKey
  readonly endpoints: readonly VoterEndpoint[]
  readonly kraftVersionMin: number
  readonly kraftVersionMax: number
}

/** Requests the `kraft.version` range that a node supports. */
export interface ApiVersionsRequest {
  readonly api: 'ApiVersions'
}

export type RaftRequest =
  | AddRaftVoterRequest
  | ApiVersionsRequest
  | BeginQuorumEpochRequest
  | EndQuorumEpochRequest
  | FetchRequest
  | FetchSnapshotRequest
  | RemoveRaftVoterRequest
  | UpdateRaftVoterRequest
  | VoteRequest

/** The responding replica's current epoch and the leader that it knows. */
export interface LeaderInfo {
  readonly error: RaftError
  readonly epoch: LeaderEpoch
  /** The KRaft leader's node ID; −1 if it is unknown. */
  readonly leaderId: NodeId
  readonly leaderEndpoints: readonly VoterEndpoint[]
}

export interface VoteResponse extends LeaderInfo {
  readonly api: 'Vote'
  readonly isGranted: boolean
}

export interface BeginQuorumEpochResponse extends LeaderInfo {
  readonly api: 'BeginQuorumEpoch'
}

export interface EndQuorumEpochResponse extends LeaderInfo {
  readonly api: 'EndQuorumEpoch'
}

export interface FetchResponse extends LeaderInfo {
  readonly api: 'Fetch'
  /** The leader's high watermark; −1 if it is unknown. */
  readonly highWatermark: Offset
  readonly logStartOffset: Offset
  /**
   * Set if the follower's log diverges from the leader's: the highest offset and epoch at which they may still
   * match. The response then has no records.
   */
  readonly diverging: OffsetAndEpoch | null
  /** Set if the follower must load a snapshot. The response then has no records. */
  readonly snapshot: OffsetAndEpoch | null
  /** Whole batches starting at the fetch offset, not yet validated. */
  readonly records: Uint8Array
}

export interface FetchSnapshotResponse extends LeaderInfo {
  readonly api: 'FetchSnapshot'
  readonly snapshot: OffsetAndEpoch
  /** Size of the whole snapshot file. */
  readonly sizeBytes: number
  readonly position: number
  readonly bytes: Uint8Array
}

/** Response to AddRaftVoter and RemoveRaftVoter, which admin tools also send. */
export interface ChangeVotersResponse {
  readonly api: 'AddRaftVoter' | 'RemoveRaftVoter'
  readonly error: RaftError
  readonly message: string | null
}

export interface UpdateRaftVoterResponse extends LeaderInfo {
  readonly api: 'UpdateRaftVoter'
}

export interface ApiVersionsResponse {
  readonly api: 'ApiVersions'
  readonly error: RaftError
  readonly kraftVersionMin: number
  readonly kraftVersionMax: number
}

export type RaftResponse =
  | ApiVersionsResponse
  | BeginQuorumEpochResponse
  | ChangeVotersResponse
  | EndQuorumEpochResponse
  | FetchResponse
  | FetchSnapshotResponse
  | UpdateRaftVoterResponse
  | VoteResponse
