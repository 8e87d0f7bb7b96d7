import { type Clock, type Offset, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { type BatchTools, BatchWalker } from '@samsa/protocol'
import {
  initialVoters,
  type VoterHistory,
  type VotersChange,
  type VoterSet,
  withChanges,
} from '../core/index.ts'
import { RaftFileFormatError } from '../errors.ts'
import { batchSteps } from '../record/batch-codec.ts'
import { votersChangesIn, votersOf } from '../record/voters-record.ts'
import type { SnapshotHead } from '../snapshot/snapshot.ts'
import { readSlices } from './log-replay.ts'

/** Throws `RaftFileFormatError` where records are missing between the newest snapshot and the log. */
export function checkContinuity(log: PartitionLog, newest: Offset | undefined): void {
  const start = log.logStartOffset
  if (newest === undefined) {
    if (start === 0) return
    const why = `it begins at offset ${start}, and there is no snapshot before it`
    throw new RaftFileFormatError(log.path, why)
  }
  if (newest >= start) return
  const why = `it begins at offset ${start}, after the newest snapshot ${newest}`
  throw new RaftFileFormatError(log.path, why)
}

export interface FoundVoters {
  readonly history: VoterHistory
  /**
   * Of the last batch. The log may say that it ends later: where the power fails after a segment was begun,
   * its name can outlive the last batches of the one before it.
   */
  readonly endOffset: Offset
}

/** Who votes as snapshot and log say, all of it read; `configured` where they say nothing. */
export async function readVoters(
  log: PartitionLog,
  snapshot: SnapshotHead | undefined,
  configured: VoterSet,
  clock: Clock,
  tools: BatchTools,
): Promise<FoundVoters> {
  const changes: VotersChange[] = []
  const start = snapshot?.id.offset ?? offset(0)
  let endOffset = start
  await readSlices(log, start, log.logEndOffset, clock, function* (bytes) {
    const walker = new BatchWalker(bytes)
    while (walker.next()) {
      const { batch } = walker
      endOffset = batch.nextOffset
      if (!batch.isControl) continue
      const { controlRecords } = yield* batchSteps(batch, log.path, tools)
      changes.push(...votersChangesIn(controlRecords, batch.baseOffset))
    }
    return bytes.length > 0
  })
  const history = withChanges(
    votersAsOf(snapshot, configured),
    changes.filter((change) => change.offset >= start),
  )
  return { history, endOffset }
}

function votersAsOf(snapshot: SnapshotHead | undefined, configured: VoterSet): VoterHistory {
  if (snapshot === undefined || snapshot.voters === null) return initialVoters(configured, 0)
  const { id, kraftVersion, voters } = snapshot
  // That of formatting stands for no part of the log: there the voters are still to be written.
  return [{ offset: offset(id.offset - 1), voters: votersOf(voters), kraftVersion }]
}
