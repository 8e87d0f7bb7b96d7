import { type NodeId, NO_OFFSET, type Offset, offset } from '@samsa/base'
import type { BrokerRegistrationImage } from '@samsa/metadata'

/** Broker registrations from the metadata. */
export type Brokers = ReadonlyMap<NodeId, BrokerRegistrationImage>

/** Broker epoch of a follower that does not send one (Fetch before v15). It is not checked. */
export const UNKNOWN_BROKER_EPOCH = -1

/** What a leader knows about a follower from its fetches. Times are monotonic. */
export interface FollowerProgress {
  readonly id: NodeId
  /** The follower has everything below this offset; −1 until its first fetch. */
  readonly logEndOffset: Offset
  readonly logStartOffset: Offset
  /** The leader's log end offset at the follower's last fetch. */
  readonly leaderEndOffset: Offset
  readonly fetchedMs: number
  /** The latest time at which the follower had everything the leader had. */
  readonly caughtUpMs: number
  /** Broker epoch of the follower's last fetch; null until its first fetch. */
  readonly brokerEpoch: number | null
}

export function initialProgress(id: NodeId): FollowerProgress {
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

/** The node ID and broker epoch of a fetching follower. */
export interface FollowerIdentity {
  readonly id: NodeId
  /** The follower's broker epoch; −1 if the request does not include it. */
  readonly brokerEpoch: number
}

/** The facts that a leader learns from one follower fetch. */
export interface FollowerFetch {
  readonly brokerEpoch: number
  /** The follower's fetch offset. */
  readonly at: Offset
  readonly logStartOffset: Offset
  /** The leader's log end offset at the time of the fetch. */
  readonly logEndOffset: Offset
  readonly nowMs: number
}

export function progressAfterFetch(
  known: FollowerProgress,
  fetch: FollowerFetch,
): FollowerProgress {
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
 * Returns when a follower was last caught up. If it has now reached the offset at which the leader's log ended
 * during its previous fetch, it counts as caught up at the time of that fetch. Otherwise a follower of a busy
 * partition, which always has new records, would never be in sync.
 */
function caughtUpMs(known: FollowerProgress, fetch: FollowerFetch): number {
  const { at, brokerEpoch, logEndOffset, nowMs } = fetch
  if (at >= logEndOffset) return nowMs
  // A follower whose broker has restarted no longer counts as recently caught up. Otherwise commits would wait for
  // it to fetch everything that it missed.
  if (known.brokerEpoch !== null && known.brokerEpoch !== brokerEpoch) return -Infinity
  const hadAll = at >= known.leaderEndOffset
  return hadAll ? Math.max(known.caughtUpMs, known.fetchedMs) : known.caughtUpMs
}

/** Records that a follower stayed caught up and kept fetching until `untilMs`. */
export function caughtUpUntil(known: FollowerProgress, untilMs: number): FollowerProgress {
  if (untilMs <= known.fetchedMs) return known
  return { ...known, fetchedMs: untilMs, caughtUpMs: untilMs }
}

/** Whether the follower has everything now, or had everything at some time since `sinceMs`. */
export function isCaughtUp(
  follower: FollowerProgress,
  leaderEndOffset: Offset,
  sinceMs: number,
): boolean {
  return follower.logEndOffset === leaderEndOffset || follower.caughtUpMs >= sinceMs
}

/** Returns a broker's epoch, or undefined if it is unregistered or fenced. */
function liveEpochOf(brokers: Brokers, id: NodeId): number | undefined {
  const broker = brokers.get(id)
  return broker === undefined || broker.isFenced ? undefined : broker.epoch
}

/** Whether the broker is registered and not fenced. */
export function isLive(brokers: Brokers, id: NodeId): boolean {
  return liveEpochOf(brokers, id) !== undefined
}

/** Whether the request comes from an earlier incarnation of the follower's broker. */
export function hasStaleBrokerEpoch(
  { id, brokerEpoch }: FollowerIdentity,
  brokers: Brokers,
): boolean {
  if (brokerEpoch === UNKNOWN_BROKER_EPOCH) return false
  const epoch = liveEpochOf(brokers, id)
  return epoch !== undefined && epoch > brokerEpoch
}

/**
 * Whether a follower may join the ISR (KIP-841, KIP-903). It must be neither fenced nor shutting down, and must
 * have fetched with its current broker epoch, because a broker that restarted after a power failure may have lost
 * records.
 */
export function isEligible({ id, brokerEpoch }: FollowerProgress, brokers: Brokers): boolean {
  const epoch = liveEpochOf(brokers, id)
  if (epoch === undefined || brokers.get(id)!.inControlledShutdown) return false
  return brokerEpoch === UNKNOWN_BROKER_EPOCH || brokerEpoch === epoch
}
