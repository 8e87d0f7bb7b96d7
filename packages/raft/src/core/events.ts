import type { Offset } from '@samsa/base'
import type { LogBeginning, LogView } from './log-view.ts'
import type { RaftRequest, RaftResponse } from './messages.ts'
import type { VotersChange } from './voter-history.ts'

/** Identifies an inbound request until it gets a response. */
export type InboundId = number
/** Identifies an outbound request until it completes or fails. */
export type OutboundId = number

/** Why a request failed. `refused` means that the connection was refused, so the replica's process is not running. */
export type SendFailure = 'refused' | 'unreachable' | 'unsupported'

/** An input event for the Raft core. */
export type RaftEvent =
  /** A timer event that makes the Raft core check all its deadlines. It may arrive before any has passed. */
  | { readonly kind: 'tick' }
  /**
   * Reports that this process was stalled for at least the given time. The lack of messages during a stall does not
   * mean that other replicas are down.
   */
  | { readonly kind: 'stalled'; readonly forMs: number }
  | { readonly kind: 'request'; readonly from: InboundId; readonly request: RaftRequest }
  | { readonly kind: 'response'; readonly to: OutboundId; readonly response: RaftResponse }
  | { readonly kind: 'failed'; readonly to: OutboundId; readonly failure: SendFailure }
  /**
   * Reports that records appended by this replica as KRaft leader are now readable in its log, up to the given
   * offset. If the replica is stepping down, this event arrives before the step-down completes.
   */
  | {
      readonly kind: 'written'
      readonly endOffset: Offset
      readonly voters: readonly VotersChange[]
    }
  /** Reports that the leader's log is synced to disk up to the given offset. */
  | { readonly kind: 'flushed'; readonly offset: Offset }
  /** A change to the log has finished and is synced to disk. No other log change is in flight. */
  | {
      readonly kind: 'settled'
      readonly log: LogView
      /** Voter set changes found in the newly appended records. */
      readonly voters: readonly VotersChange[]
      /** True if a snapshot replaced the log, and with it the voter history. */
      readonly isReplaced: boolean
      /** True if the data from the leader was rejected as corrupt or as not continuing the log. */
      readonly isRejected: boolean
    }
  /**
   * A local snapshot was written or deleted, which may move the log start offset. This event may arrive while an
   * append or truncation is still in flight.
   */
  | { readonly kind: 'trimmed'; readonly log: LogBeginning }
  /** Makes the leader resign. Ignored in other roles. */
  | { readonly kind: 'resign' }
  /** The node is shutting down. A leader resigns, and the replica starts no more elections. */
  | { readonly kind: 'stop' }
  /** Upgrades `kraft.version` from 0 to 1, after which the log defines the voter set. */
  | { readonly kind: 'finalizeVoters' }
