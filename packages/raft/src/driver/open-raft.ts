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

/** Throws `RaftFileFormatError` if records are missing between the newest snapshot and the log start. */
export function checkContinuity(log: PartitionLog, newest: Offset | undefined): void {
  const start = log.logStartOffset
  if (newest === undefined) {
    if (start === 0) return
    const why = `the log starts at offset ${start}, and no snapshot covers the earlier records`
    throw new RaftFileFormatError(log.path, why)
  }
  if (newest >= start) return
  const why = `the log starts at offset ${start}, after the newest snapshot ends at ${newest}`
  throw new RaftFileFormatError(log.path, why)
}

export interface FoundVoters {
  readonly history: VoterHistory
  /**
   * End offset of the last batch. The log may report a higher one: after a power failure, a new segment file can
   * survive while the last batches of the previous segment are lost.
   */
  readonly endOffset: Offset
}

/** Reads all voter sets from the snapshot and the log. If neither has one, uses the configured static voters. */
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
  // The snapshot's voter set applies from the snapshot's last offset. For the snapshot that storage
  // formatting writes, that offset is −1, meaning that the voters are not in the log yet.
  return [{ offset: offset(id.offset - 1), voters: votersOf(voters), kraftVersion }]
}
