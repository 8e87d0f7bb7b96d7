import { type Disk, leaderEpoch, offset } from '@samsa/base'
import { type BatchTools, featureLevelRecord, featureLevelRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord, readSnapshotFile, writeSnapshot } from '@samsa/raft'
import { METADATA_VERSION } from './features.ts'
import { METADATA_VERSION_MAX } from './metadata-version.ts'

/** The file that formatting writes to a log directory. Its records initialize an empty metadata log. */
const BOOTSTRAP_FILE = 'bootstrap.checkpoint'

const BOOTSTRAP_ID = { offset: offset(0), epoch: leaderEpoch(0) }

/** Builds the feature level records: `metadata.version` first, then the others by name. Level 0 needs no record. */
export function featureRecords(
  metadataVersion: number,
  features: ReadonlyMap<string, number>,
): MetadataRecord[] {
  const others = [...features].filter(([, level]) => level > 0).sort(([a], [b]) => (a < b ? -1 : 1))
  return [[METADATA_VERSION, metadataVersion] as const, ...others].map(([name, featureLevel]) =>
    metadataRecord(featureLevelRecordSchema, featureLevelRecord({ name, featureLevel })),
  )
}

/**
 * Reads the records of `bootstrap.checkpoint`. Without the file, returns this release's latest `metadata.version`.
 * Rejects with `RaftFileFormatError`, `MetadataBatchError` or `DiskError`.
 */
export async function readBootstrap(
  disk: Disk,
  directory: string,
  tools: BatchTools,
): Promise<readonly MetadataRecord[]> {
  const path = `${directory}/${BOOTSTRAP_FILE}`
  const snapshot = await readSnapshotFile(disk, path, BOOTSTRAP_ID, tools)
  return snapshot?.records ?? featureRecords(METADATA_VERSION_MAX, new Map())
}

/** Writes `bootstrap.checkpoint`. The file is synced to disk when the promise resolves. */
export function writeBootstrap(
  disk: Disk,
  directory: string,
  records: readonly MetadataRecord[],
  tools: BatchTools,
  nowMs: number,
): Promise<void> {
  const snapshot = {
    id: BOOTSTRAP_ID,
    lastContainedLogTimestampMs: 0,
    kraftVersion: 0,
    voters: null,
    records,
  }
  return writeSnapshot(disk, directory, snapshot, tools, nowMs, BOOTSTRAP_FILE)
}
