import { commonEnd } from '../move/common-end.ts'
import type { PartitionLog } from '../types.ts'

type Candidate = Pick<
  PartitionLog,
  'isOffline' | 'latestLeaderEpoch' | 'logEndOffset' | 'recoveryPoint' | 'endOffsetForEpoch'
>

/** Of several logs of one partition. */
export interface LogChoice<Log> {
  /** It has all that the others have; undefined where there is none such. */
  readonly kept: Log | undefined
  /** They have nothing that is not in the one that is kept, or nothing at all. */
  readonly behind: readonly Log[]
  /** Each has records that the others lack: which of them count a person has to say. */
  readonly rivals: readonly Log[]
}

/**
 * A crash in the last step of a move leaves two whole logs, and who copies folders has two as well: the one
 * that is ahead has it all. A log that began anew while a disk was away has not what is on that disk, however
 * late it was written to. A replica that was moved away and back leaves logs that differ, too: where the
 * partition `isHeldElsewhere` its leader says what counts, and no person has to.
 */
export function chooseLog<Log extends Candidate>(
  logs: readonly Log[],
  isHeldElsewhere: boolean = false,
): LogChoice<Log> {
  const written = logs.filter(({ logEndOffset }) => logEndOffset > 0)
  const candidates = written.length > 0 ? written : logs
  const best = candidates.reduce((one, other) => (isAhead(other, one) ? other : one))
  if (isHeldElsewhere || candidates.every((log) => log === best || hasAllOf(best, log))) {
    return { kept: best, behind: logs.filter((log) => log !== best), rivals: [] }
  }
  const behind = logs.filter((log) => !candidates.includes(log))
  return { kept: undefined, behind, rivals: candidates }
}

/** The one that was written to last, or is known to be whole. */
function isAhead(one: Candidate, other: Candidate): boolean {
  if (one.isOffline !== other.isOffline) return other.isOffline
  if (one.latestLeaderEpoch !== other.latestLeaderEpoch) {
    return one.latestLeaderEpoch > other.latestLeaderEpoch
  }
  if (one.logEndOffset !== other.logEndOffset) return one.logEndOffset > other.logEndOffset
  return one.recoveryPoint > other.recoveryPoint
}

/** What is on a disk that has failed stays there, whatever it is. */
export function hasAllOf(one: Candidate, other: Candidate): boolean {
  return other.isOffline || commonEnd(one, other) >= other.logEndOffset
}
