import { BrokerError, type Disk, DiskError, leaderEpoch, offset } from '@samsa/base'
import { readMetaProperties } from '@samsa/log'
import type { FoundPartitions, Report } from '@samsa/log/inspect'
import { type BatchTools, CLUSTER_METADATA } from '@samsa/protocol'
import { checkNothingLost } from './store/data-lost.ts'
import { METADATA_LOST_FILE, readMetadataLoss } from './store/metadata-lost.ts'
import { readQuorumCheckpoints } from './store/quorum-checkpoint.ts'
import { readQuorumState } from './store/quorum-state.ts'
import { scanSegments } from './store/scan-segments.ts'
import { latestSnapshotIn, readSnapshotFile, readSnapshotHead } from './store/snapshot-files.ts'

const METADATA_LOG = `${CLUSTER_METADATA}-0`

/**
 * Reports lost metadata in a stopped log directory, which `verifyDirectory` cannot see because it checks each file
 * alone. Writes nothing. Rejects with `DiskError`.
 */
export async function verifyMetadata(
  disk: Disk,
  tools: BatchTools,
  { directory, isAll, names }: FoundPartitions,
  report: Report,
): Promise<void> {
  const hasLog = names.includes(METADATA_LOG)
  if (!isAll && !hasLog) return
  const path = `${directory}/${METADATA_LOG}`
  const reportLoss = (at: string, what: string): void =>
    report({ path: at, position: null, what, remedy: 'restore' })
  const check = (at: string, reading: Promise<unknown>): Promise<unknown> =>
    reading.catch((error: unknown) => reportLoss(at, toProblem(error)))

  const loss = await readMetadataLoss(disk, path)
  if (loss !== undefined) reportLoss(`${directory}/${METADATA_LOST_FILE}`, loss)
  const bootstrap = `${directory}/bootstrap.checkpoint`
  const bootstrapId = { offset: offset(0), epoch: leaderEpoch(0) }
  await check(bootstrap, readSnapshotFile(disk, bootstrap, bootstrapId, tools))
  await check(path, checkNothingLost(disk, path))
  await check(path, readQuorumState(disk, path))
  const snapshot = hasLog ? await latestSnapshotIn(disk, path) : undefined
  if (snapshot !== undefined) await check(path, readSnapshotHead({ disk, tools }, path, snapshot))

  const scan = hasLog ? await scanSegments(disk, path, snapshot, tools.checksum) : undefined
  const endOffset = scan?.endOffset ?? 0
  // `verifyDirectory` reports a malformed meta.properties.
  const meta = await readMetaProperties(disk, directory).catch(() => undefined)
  const { inside, outside } = await readQuorumCheckpoints(disk, path, meta?.directoryId)
  const committed = Math.max(inside?.committed.offset ?? 0, outside?.committed.offset ?? 0)
  if (committed > endOffset) {
    const what = `the metadata log is readable only below offset ${endOffset}, but the records below offset ${committed} were committed`
    reportLoss(path, what)
  } else if (scan?.gap !== undefined && (inside?.end.offset ?? 0) > endOffset) {
    reportLoss(scan.gap.path, `the batch at offset ${endOffset} is missing or corrupt`)
  }
}

/** Returns the first sentence of an error about a file's content, without the advice that follows. */
function toProblem(error: unknown): string {
  if (!(error instanceof BrokerError) || error instanceof DiskError) throw error
  return error.message.split('. ')[0]!
}
