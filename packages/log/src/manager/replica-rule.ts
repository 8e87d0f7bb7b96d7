import type { Uuid } from '@samsa/base'
import { isReservedDirectory } from '../meta/meta-properties.ts'
import { commonEnd } from '../move/common-end.ts'
import type { PartitionLog } from '../types.ts'

type Candidate = Pick<
  PartitionLog,
  'directoryId' | 'isOffline' | 'latestLeaderEpoch' | 'logEndOffset' | 'endOffsetForEpoch'
>

/** What the disks and the metadata say about one partition that is assigned to this broker. */
export interface ReplicaFacts<Log> {
  /** Folders with the partition's name and topic id. */
  readonly logs: readonly Log[]
  /** Those of `logs` that an administrator put into their log directory while the node was stopped. */
  readonly imported: readonly Log[]
  /** `-future` folders of a move between log directories. */
  readonly futures: readonly Log[]
  /** A folder under any other name has the partition's topic id. */
  readonly hasStray: boolean
  /** The log directory that the metadata names; a reserved id if it names none. */
  readonly directoryId: Uuid
  /** Other brokers are in the ISR, and this one is in neither ISR nor ELR. */
  readonly isHeldElsewhere: boolean
  readonly isOnlyReplica: boolean
  /** The node's log directories. One that is in none of these was given up. */
  readonly directories: {
    readonly online: readonly Uuid[]
    /** In `log.dirs`, but offline. The id is zero if it could not be read. */
    readonly failed: readonly Uuid[]
    /** Named by the metadata for some partition, but not in `log.dirs`. */
    readonly missing: readonly Uuid[]
    /** In the broker's last registration, but not in `log.dirs`. */
    readonly dropped: readonly Uuid[]
  }
}

export type ReplicaDecision<Log> =
  | { readonly outcome: 'use' | 'promote'; readonly log: Log }
  | { readonly outcome: 'create' }
  /** Offline: several folders have the partition's name. */
  | { readonly outcome: 'rivals' }
  /** Offline: the partition has only a stray or a future log. */
  | { readonly outcome: 'leftover' }
  /** Offline: the records may be in a log directory that is away. */
  | { readonly outcome: 'away'; readonly directoryId: Uuid }

/**
 * The one rule for which folder is a partition's replica. The first row that matches applies.
 * docs/log-directories.md has the same table.
 *
 * | folders with the partition's name | condition | outcome |
 * | --- | --- | --- |
 * | one is in the named directory | it is the only replica, and another folder has records that it lacks | rivals |
 * | | otherwise | use it |
 * | one, in another directory | the named directory is away; not imported, not held elsewhere | away |
 * | | otherwise | use it |
 * | several, in other directories | held elsewhere | create |
 * | | otherwise | rivals |
 * | none | a log directory has failed | away |
 * | | held elsewhere | create |
 * | | it may be in a directory that is missing or was dropped | away |
 * | | the named directory has a future log | promote it |
 * | | it is the only replica, and there is a future log | leftover |
 * | | there is a stray or a future log, and the named directory was not given up | leftover |
 * | | otherwise | create |
 */
export function decideReplica<Log extends Candidate>(
  facts: ReplicaFacts<Log>,
): ReplicaDecision<Log> {
  const { directories, directoryId, isHeldElsewhere, logs } = facts
  const named = logs.find((log) => log.directoryId === directoryId)
  if (named !== undefined) {
    const isBehind = facts.isOnlyReplica && logs.some((other) => lacksRecordsOf(named, other))
    return isBehind ? { outcome: 'rivals' } : { outcome: 'use', log: named }
  }
  const [log] = logs
  if (log === undefined) return decideWithoutFolder(facts)
  if (logs.length > 1) return { outcome: isHeldElsewhere ? 'create' : 'rivals' }
  const isAway =
    !isReservedDirectory(directoryId) &&
    [...directories.failed, ...directories.missing].includes(directoryId)
  const mayBeStale = isAway && !isHeldElsewhere && !facts.imported.includes(log)
  return mayBeStale ? { outcome: 'away', directoryId } : { outcome: 'use', log }
}

function decideWithoutFolder<Log extends Candidate>(
  facts: ReplicaFacts<Log>,
): ReplicaDecision<Log> {
  const { directories, directoryId, futures } = facts
  const { dropped, failed, missing, online } = directories
  if (facts.isHeldElsewhere && failed.length === 0) return { outcome: 'create' }
  const isUnnamed = isReservedDirectory(directoryId)
  const isOnline = online.includes(directoryId)
  const away =
    failed.find((id) => id === directoryId) ??
    failed[0] ??
    missing.find((id) => isUnnamed || id === directoryId) ??
    // A move that did not end, or whose end the controller never learned of.
    (isOnline ? dropped[0] : undefined)
  if (away !== undefined) return { outcome: 'away', directoryId: away }
  const future = futures.find((log) => log.directoryId === directoryId)
  if (future !== undefined) return { outcome: 'promote', log: future }
  const isGivenUp = !isUnnamed && !isOnline && !(facts.isOnlyReplica && futures.length > 0)
  return { outcome: (facts.hasStray || futures.length > 0) && !isGivenUp ? 'leftover' : 'create' }
}

function lacksRecordsOf(log: Candidate, other: Candidate): boolean {
  if (other === log || other.isOffline || other.logEndOffset === 0) return false
  return commonEnd(log, other) < other.logEndOffset
}
