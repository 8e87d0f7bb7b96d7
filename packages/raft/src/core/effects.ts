import type { LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { Peer } from './config.ts'
import type { InboundId, OutboundId } from './events.ts'
import type { OffsetAndEpoch } from './log-view.ts'
import type { FetchResponse, FetchSnapshotResponse, RaftRequest, RaftResponse } from './messages.ts'
import type { VoterSet } from './voter-set.ts'

/** The election state that must survive a crash, stored in `quorum-state`. */
export interface Election {
  readonly epoch: LeaderEpoch
  /** The KRaft leader's node ID; −1 if it is unknown. */
  readonly leaderId: NodeId
  /** The ID of the candidate that this replica voted for in the epoch; −1 if it has not voted. */
  readonly votedId: NodeId
  readonly votedDirectoryId: Uuid
}

/**
 * An action that the Raft state machine asks the I/O code to perform. Actions run in the order in which they were
 * requested. Those marked with * change the log, and the state machine requests the next of these only after the
 * previous one has finished (the `settled` event).
 */
export type RaftEffect =
  /** Writes the election state. All later Raft actions wait until it is synced to disk. */
  | { readonly kind: 'persist'; readonly election: Election }
  | {
      readonly kind: 'send'
      readonly id: OutboundId
      readonly to: Peer
      readonly request: RaftRequest
    }
  | { readonly kind: 'reply'; readonly to: InboundId; readonly response: RaftResponse }
  /** Responds to a Fetch request with the log's records in the given offset range. */
  | {
      readonly kind: 'replyRecords'
      readonly to: InboundId
      readonly response: FetchResponse
      readonly from: Offset
      readonly upTo: Offset
      readonly bytesMax: number
    }
  /** Responds with a snapshot chunk, SNAPSHOT_NOT_FOUND or POSITION_OUT_OF_RANGE. */
  | {
      readonly kind: 'replySnapshot'
      readonly to: InboundId
      readonly response: FetchSnapshotResponse
      readonly bytesMax: number
    }
  /**
   * Starts a leader epoch by appending a LeaderChange record. If a voter set is given, the batch also records that
   * set and `kraft.version`.
   */
  | {
      readonly kind: 'lead'
      readonly epoch: LeaderEpoch
      readonly startOffset: Offset
      readonly voterIds: readonly NodeId[]
      readonly grantingIds: readonly NodeId[]
      readonly voters: VoterSet | null
      readonly kraftVersion: number
    }
  /** The leader appends a new voter set, and `kraft.version` if that changes. */
  | {
      readonly kind: 'appendVoters'
      readonly voters: VoterSet
      readonly kraftVersion: number | null
    }
  /** * Ends leadership. Drops unwritten batches and finishes the writes in flight. */
  | { readonly kind: 'stepDown' }
  /** * Validates, appends and syncs batches fetched from the leader. */
  | {
      readonly kind: 'appendFetched'
      readonly epoch: LeaderEpoch
      readonly records: Uint8Array
    }
  /** * Truncates the log to `endOffset`. */
  | { readonly kind: 'truncate'; readonly endOffset: Offset }
  /** * Stores a snapshot chunk. After the last chunk, the log restarts at the snapshot's end offset. */
  | {
      readonly kind: 'storeSnapshot'
      readonly snapshot: OffsetAndEpoch
      readonly position: number
      readonly bytes: Uint8Array
      readonly isLast: boolean
    }
  /** Records that this replica, which started with an empty metadata log, has caught up: removes the marker file. */
  | { readonly kind: 'caughtUp' }
  /** Reports that all records below `highWatermark` are committed. The high watermark never decreases. */
  | { readonly kind: 'commit'; readonly highWatermark: Offset }
  | {
      readonly kind: 'leaderChange'
      readonly leaderId: NodeId
      readonly epoch: LeaderEpoch
    }
  /** Stops this replica, because another replica's response is impossible in a healthy quorum. */
  | { readonly kind: 'fail'; readonly reason: string }
