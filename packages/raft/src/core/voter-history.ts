import { type Offset, offset } from '@samsa/base'
import type { ReplicaKey } from './replica-key.ts'
import { isVoter, type VoterSet } from './voter-set.ts'

/** The voter set that applies from a log offset onward. */
export interface VotersAt {
  /** Offset of the VotersRecord; −1 if the voter set comes from the config or from storage formatting. */
  readonly offset: Offset
  readonly voters: VoterSet
  /** `kraft.version`: 0 for static voters, 1 if the log defines the voters (KIP-853). */
  readonly kraftVersion: number
}

/**
 * All voter sets in the log, in offset order. The last one applies as soon as it is appended, even before it is
 * committed. Truncation restores the previous one.
 */
export type VoterHistory = readonly [VotersAt, ...(readonly VotersAt[])]

/** A control record's change to the voter set or `kraft.version`. Null means unchanged. */
export interface VotersChange {
  readonly offset: Offset
  readonly voters: VoterSet | null
  readonly kraftVersion: number | null
}

/** Creates the voter set history from initial voters that are not recorded in the log yet. */
export function initialVoters(voters: VoterSet, kraftVersion: number): VoterHistory {
  return [{ offset: offset(-1), voters, kraftVersion }]
}

export function latestVoters(history: VoterHistory): VotersAt {
  return history[history.length - 1]!
}

/** Returns the voter set that applies after all records below `endOffset`. */
export function votersBelow(history: VoterHistory, endOffset: Offset): VotersAt {
  return history.findLast((entry) => entry.offset < endOffset) ?? history[0]
}

/**
 * Whether a replica may be elected: it is a voter, or its removal from the voters is not known to be committed.
 * Such a removed voter may have the only log that can win a majority (Raft, 4.2.2).
 */
export function isElectable(
  history: VoterHistory,
  highWatermark: Offset,
  replica: ReplicaKey,
): boolean {
  const committed = history.findLastIndex((entry) => entry.offset < highWatermark)
  return history.slice(Math.max(committed, 0)).some(({ voters }) => isVoter(voters, replica))
}

export function withChanges(history: VoterHistory, changes: readonly VotersChange[]): VoterHistory {
  let changed = history
  for (const change of changes) {
    const { voters, kraftVersion } = latestVoters(changed)
    const entry: VotersAt = {
      offset: change.offset,
      voters: change.voters ?? voters,
      kraftVersion: change.kraftVersion ?? kraftVersion,
    }
    changed = [...changed, entry]
  }
  return changed
}

/** Drops the voter sets at or above `endOffset` after a log truncation. */
export function truncatedVoters(history: VoterHistory, endOffset: Offset): VoterHistory {
  const [first, ...others] = history
  const kept = others.filter((entry) => entry.offset < endOffset)
  return kept.length === others.length ? history : [first, ...kept]
}

/** Drops the voter sets older than the one that applies at `startOffset`. */
export function trimmedVoters(history: VoterHistory, startOffset: Offset): VoterHistory {
  const first = history.findLastIndex((entry) => entry.offset < startOffset)
  if (first <= 0) return history
  return [history[first]!, ...history.slice(first + 1)]
}
