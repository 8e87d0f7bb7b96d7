import type { LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { Peer } from './config.ts'
import type { InboundId, OutboundId } from './events.ts'
import type { OffsetAndEpoch } from './log-view.ts'
import type { FetchResponse, FetchSnapshotResponse, RaftRequest, RaftResponse } from './messages.ts'
import type { VoterSet } from './voter-set.ts'

/** What must be remembered over a crash (`quorum-state`). */
export interface Election {
  readonly epoch: LeaderEpoch
  /** −1 when not known. */
  readonly leaderId: NodeId
  /** −1 when this replica has not voted in the epoch. */
  readonly votedId: NodeId
  readonly votedDirectoryId: Uuid
}

/**
 * What is to be done about an event, in this order. Effects of later events come after them. Those
 * marked with * leave the log busy until `settled`: until then no other one of them is asked for.
 */
export type RaftEffect =
  /** All that follows waits until it is on the platter. */
  | { readonly kind: 'persist'; readonly election: Election }
  | {
      readonly kind: 'send'
      readonly id: OutboundId
      readonly to: Peer
      readonly request: RaftRequest
    }
  | { readonly kind: 'reply'; readonly to: InboundId; readonly response: RaftResponse }
  /** Answers a fetch with what the log has from `from` up to `upTo`. */
  | {
      readonly kind: 'replyRecords'
      readonly to: InboundId
      readonly response: FetchResponse
      readonly from: Offset
      readonly upTo: Offset
      readonly bytesMax: number
    }
  /** Answers with a piece of a snapshot, or SNAPSHOT_NOT_FOUND, or POSITION_OUT_OF_RANGE. */
  | {
      readonly kind: 'replySnapshot'
      readonly to: InboundId
      readonly response: FetchSnapshotResponse
      readonly bytesMax: number
    }
  /**
   * This replica leads from now on: its first batch says so, and who votes (with `kraft.version`) where
   * `voters` is set.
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
  /** The leader appends who votes; with `kraft.version` where that changes. */
  | {
      readonly kind: 'appendVoters'
      readonly voters: VoterSet
      readonly kraftVersion: number | null
    }
  /** * It leads no more: what was not written yet is dropped, the rest is brought to an end. */
  | { readonly kind: 'stepDown' }
  /** * Checks and appends what the leader sent, and syncs it. */
  | {
      readonly kind: 'appendFetched'
      readonly epoch: LeaderEpoch
      readonly records: Uint8Array
    }
  /** * */
  | { readonly kind: 'truncate'; readonly endOffset: Offset }
  /** * Keeps a piece of a snapshot; with the last one the log begins anew behind it. */
  | {
      readonly kind: 'storeSnapshot'
      readonly snapshot: OffsetAndEpoch
      readonly position: number
      readonly bytes: Uint8Array
      readonly isLast: boolean
    }
  /** The log does not count as new any more, after a restart either. */
  | { readonly kind: 'caughtUp' }
  /** Everything below it is committed. It never falls. */
  | { readonly kind: 'commit'; readonly highWatermark: Offset }
  | {
      readonly kind: 'leaderChange'
      readonly leaderId: NodeId
      readonly epoch: LeaderEpoch
    }
  /** What others say cannot be true of a sound quorum: this replica must not go on. */
  | { readonly kind: 'fail'; readonly reason: string }
