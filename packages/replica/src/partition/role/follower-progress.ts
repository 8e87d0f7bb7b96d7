import { type NodeId, NO_OFFSET, type Offset, offset } from '@samsa/base'
import type { BrokerRegistrationImage } from '@samsa/metadata'

/** Brokers as the metadata has them. */
export type Brokers = ReadonlyMap<NodeId, BrokerRegistrationImage>

/** A follower that does not tell its broker epoch (Fetch before v15): it is not checked. */
export const UNTOLD_BROKER_EPOCH = -1

/** What a leader knows of a replica on another node: by what it fetches. Times are monotonic. */
export interface FollowerProgress {
  readonly id: NodeId
  /** It has everything below; −1 until it has fetched. */
  readonly logEndOffset: Offset
  readonly logStartOffset: Offset
  /** Where the leader's log ended at that fetch. */
  readonly leaderEndOffset: Offset
  readonly fetchedMs: number
  /** The latest time at which it had all that the leader had. */
  readonly caughtUpMs: number
  /** Of the life in which it fetched last; null until it has. */
  readonly brokerEpoch: number | null
}

export function unheard(id: NodeId): FollowerProgress {
  return {
    id,
    logEndOffset: NO_OFFSET,
    logStartOffset: NO_OFFSET,
    leaderEndOffset: NO_OFFSET,
    fetchedMs: -Infinity,
    caughtUpMs: -Infinity,
    brokerEpoch: null,
  }
}

/** Who fetches, in which of its lives. */
export interface FollowerIdentity {
  readonly id: NodeId
  /** −1 when it is not told. */
  readonly brokerEpoch: number
}

/** What a fetch of a follower tells. */
export interface FollowerFetch {
  readonly brokerEpoch: number
  /** First offset that it wants. */
  readonly at: Offset
  readonly logStartOffset: Offset
  /** Where the leader's log ends meanwhile. */
  readonly logEndOffset: Offset
  readonly nowMs: number
}

export function fetched(known: FollowerProgress, fetch: FollowerFetch): FollowerProgress {
  const { brokerEpoch, at, logStartOffset, logEndOffset, nowMs } = fetch
  return {
    id: known.id,
    logEndOffset: at,
    logStartOffset,
    leaderEndOffset: offset(Math.max(logEndOffset, known.leaderEndOffset)),
    fetchedMs: nowMs,
    caughtUpMs: caughtUpMs(known, fetch),
    brokerEpoch,
  }
}

/**
 * One that fetches what there was at its fetch before was caught up then: else a follower of a busy partition,
 * which always finds something new, would never be in sync.
 */
function caughtUpMs(known: FollowerProgress, fetch: FollowerFetch): number {
  const { at, brokerEpoch, logEndOffset, nowMs } = fetch
  if (at >= logEndOffset) return nowMs
  // Commits wait for a follower that has lately caught up: not for all that a restarted one has missed.
  if (known.brokerEpoch !== null && known.brokerEpoch !== brokerEpoch) return -Infinity
  const hadAll = at >= known.leaderEndOffset
  return hadAll ? Math.max(known.caughtUpMs, known.fetchedMs) : known.caughtUpMs
}

/** It had everything, and went on asking until `untilMs`. */
export function rested(known: FollowerProgress, untilMs: number): FollowerProgress {
  if (untilMs <= known.fetchedMs) return known
  return { ...known, fetchedMs: untilMs, caughtUpMs: untilMs }
}

/** It has all, or had all that there was at `sinceMs` or later. */
export function isCaughtUp(
  follower: FollowerProgress,
  leaderEndOffset: Offset,
  sinceMs: number,
): boolean {
  return follower.logEndOffset === leaderEndOffset || follower.caughtUpMs >= sinceMs
}

/** Epoch of a broker that is not fenced. */
function liveEpochOf(brokers: Brokers, id: NodeId): number | undefined {
  const broker = brokers.get(id)
  return broker === undefined || broker.isFenced ? undefined : broker.epoch
}

/** Registered, and not fenced. */
export function isLive(brokers: Brokers, id: NodeId): boolean {
  return liveEpochOf(brokers, id) !== undefined
}

/** What it says was said before its node began anew. */
export function isStaleLife({ id, brokerEpoch }: FollowerIdentity, brokers: Brokers): boolean {
  if (brokerEpoch === UNTOLD_BROKER_EPOCH) return false
  const epoch = liveEpochOf(brokers, id)
  return epoch !== undefined && epoch > brokerEpoch
}

/**
 * Whether it may be in sync (KIP-841, KIP-903): neither fenced nor shutting down, and in the life in which it
 * fetched: a broker that came back after a power cut may have lost what it had.
 */
export function isEligible({ id, brokerEpoch }: FollowerProgress, brokers: Brokers): boolean {
  const epoch = liveEpochOf(brokers, id)
  if (epoch === undefined || brokers.get(id)!.inControlledShutdown) return false
  return brokerEpoch === UNTOLD_BROKER_EPOCH || brokerEpoch === epoch
}
