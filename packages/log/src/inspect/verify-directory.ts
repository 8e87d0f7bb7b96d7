import type { Disk } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import { type OffsetsByPartition, parseOffsetCheckpoint } from '../checkpoint/offset-checkpoint.ts'
import {
  CLEAN_SHUTDOWN_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_OFFSET_FILE,
  META_PROPERTIES_FILE,
  RECOVERY_POINT_FILE,
} from '../files/names.ts'
import { parseMetaProperties } from '../meta/meta-properties.ts'
import type { Report } from './finding.ts'
import type { FoundPartitions } from './partitions-in.ts'
import { readAndParseFile } from './read-and-parse-file.ts'
import { verifyPartition } from './verify-partition.ts'

export interface VerifiedDirectory {
  readonly partitions: number
  readonly batches: number
  readonly sizeBytes: number
}

/**
 * Verifies the given partitions and the log directory's own files, and reports the problems found. Writes nothing.
 * Rejects with `DiskError`.
 */
export async function verifyDirectory(
  disk: Disk,
  tools: BatchTools,
  { directory, names, isAll }: FoundPartitions,
  report: Report,
): Promise<VerifiedDirectory> {
  const small = { disk, directory, report }
  if (isAll) {
    await readAndParseFile(small, META_PROPERTIES_FILE, 'restore', parseMetaProperties)
    for (const name of [LOG_START_OFFSET_FILE, HIGH_WATERMARK_FILE]) {
      await readAndParseFile(small, name, 'start', parseOffsetCheckpoint)
    }
  }
  const recoveryPoints =
    (await readAndParseFile(small, RECOVERY_POINT_FILE, 'start', parseOffsetCheckpoint)) ??
    (new Map() as OffsetsByPartition)
  const isCleanStop = (await disk.status(`${directory}/${CLEAN_SHUTDOWN_FILE}`)) !== undefined
  let [batches, sizeBytes] = [0, 0]
  for (const name of names) {
    const path = `${directory}/${name}`
    const found = await verifyPartition(disk, tools, path, isCleanStop, report)
    batches += found.batches
    sizeBytes += found.sizeBytes
    const recoveryPoint = recoveryPoints.get(name) ?? 0
    if (recoveryPoint <= found.endOffset) continue
    const what = `the log ends at offset ${found.endOffset}, but was synced up to ${recoveryPoint}`
    report({ path, position: null, what, remedy: 'fetch' })
  }
  return { partitions: names.length, batches, sizeBytes }
}
