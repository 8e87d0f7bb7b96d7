/**
 * Decides which leaders get a ShareFetch, for how many records, and how long each may wait.
 *
 * A ShareFetch cannot be cancelled, and blocks its share session. With `record_limit` it also reserves a part of the
 * poll's limit, which the other leaders cannot use until it returns. So a ShareFetch waits:
 *
 * | if | wait |
 * | --- | --- |
 * | leaders share the limit, and one of them has a backlog | none |
 * | it carries acknowledgements, whose result comes with its response | `ACKNOWLEDGING_WAIT_MS` |
 * | leaders share the limit, or records of its leader are held and may be acknowledged soon | `shortFetchWaitMsMax` |
 * | a partition is new to the session or backs off, so that its retry may be due soon | `shortFetchWaitMsMax` |
 * | otherwise | `fetchWaitMsMax` |
 *
 * Short waits mean many requests. So with `record_limit`, an idle leader that shares the limit or has held records gets
 * a ShareFetch only once a second, or when one of its logs has grown (`log-watch.ts`).
 */
import type { ShareConsumerSettings } from './options.ts'
import type { FetchLimits } from './share-session.ts'

/** In a steady flow the next record arrives within this time, which saves every second request. */
const ACKNOWLEDGING_WAIT_MS = 5

/** A broker that leads assigned partitions. */
export interface LeaderLoad {
  /** Whether a ShareFetch can be sent to the broker now, and no watch of its logs replaces it. */
  readonly isReady: boolean
  /** The record limit of the ShareFetch in flight; 0 if there is none. */
  readonly reservedRecords: number
  /** Whether the last ShareFetch acquired anything, or a watched log has grown since. */
  readonly hasBacklog: boolean
  readonly holdsRecords: boolean
  readonly mayRetryPartition: boolean
  readonly hasPendingAcknowledgements: boolean
  readonly lastFetchMs: number
}

/** What a waiting poll wants. */
export interface Demand {
  readonly recordsMax: number
  /** On the monotonic clock. */
  readonly deadlineMs: number
}

/** Returns the limits of each leader's next ShareFetch in input order, or undefined for a leader that gets none. */
export function planFetches(
  leaders: readonly LeaderLoad[],
  { recordsMax, deadlineMs }: Demand,
  nowMs: number,
  settings: Pick<ShareConsumerSettings, 'acquireMode' | 'fetchWaitMsMax' | 'shortFetchWaitMsMax'>,
): readonly (FetchLimits | undefined)[] {
  const { acquireMode, fetchWaitMsMax, shortFetchWaitMsMax } = settings
  const isLimitShared = acquireMode === 'record_limit' && leaders.length > 1
  const isDraining = isLimitShared && leaders.some(({ hasBacklog }) => hasBacklog)
  // While one leader has a backlog, the others are only checked now and then, so that it gets the whole limit.
  const chosen = leaders
    .filter(({ isReady }) => isReady)
    .filter((it) => !isDraining || it.hasBacklog || nowMs - it.lastFetchMs >= shortFetchWaitMsMax)
    .sort((one, other) => one.lastFetchMs - other.lastFetchMs)
  const freeRecords = leaders.reduce((free, it) => free - it.reservedRecords, recordsMax)
  const leftMs = Math.max(0, Math.ceil(deadlineMs - nowMs))
  return leaders.map((leader) => {
    const rank = chosen.indexOf(leader)
    const share = isLimitShared ? Math.ceil((freeRecords - rank) / chosen.length) : recordsMax
    if (rank < 0 || share <= 0) return undefined
    if (isDraining) return { recordsMax: share, waitMsMax: 0 }
    const isShort = isLimitShared || leader.holdsRecords || leader.mayRetryPartition
    const waitMs = isShort ? shortFetchWaitMsMax : fetchWaitMsMax
    const acknowledgeMs = leader.hasPendingAcknowledgements ? ACKNOWLEDGING_WAIT_MS : Infinity
    return { recordsMax: share, waitMsMax: Math.min(waitMs, acknowledgeMs, leftMs) }
  })
}
