import type { Disk } from '@samsa/base'
import type { Checksum } from '@samsa/protocol'
import { LogFileFormatError } from '../errors.ts'
import {
  INDEX_SUFFIX,
  offsetFileName,
  offsetOfFileName,
  SNAPSHOT_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/names.ts'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { checksumOfEntries } from '../index/transaction-index.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import { decodeProducerSnapshot } from '../producer/snapshot-format.ts'
import { transactionIndexEntries } from './index-entries.ts'
import type { MarkerEvidence } from './lost-markers.ts'
import { smallFileBytes } from './read-and-parse-file.ts'
import type { PartitionSurvey } from './survey.ts'

/** Reads what a partition's transaction indexes and producer snapshots say about a gap. Rejects with `DiskError`. */
export async function readMarkerEvidence(
  disk: Disk,
  checksum: Checksum,
  survey: PartitionSurvey,
  gap: OffsetRange,
): Promise<MarkerEvidence> {
  const { manifest, names, path, recoveryPoint, sizes } = survey
  // A node that has run since the loss may have rebuilt the indexes and snapshots without the lost batches.
  if (survey.earlierGaps.some(({ from, to }) => from < gap.to && gap.from < to)) {
    return { aborted: [], completeUpTo: 0, snapshot: undefined }
  }
  const listed = new Map(manifest?.segments.map((segment) => [segment.baseOffset, segment]))
  const bases = [...new Set([...sizes.keys(), ...listed.keys()])].sort((one, other) => one - other)
  const aborted: AbortedTransaction[] = []
  let completeUpTo = manifest?.logEndOffset ?? recoveryPoint
  for (const [index, base] of bases.entries()) {
    if ((bases[index + 1] ?? Infinity) <= gap.from) continue
    const file = `${path}/${offsetFileName(base, TRANSACTION_INDEX_SUFFIX)}`
    const bytes = (await smallFileBytes(disk, file)) ?? new Uint8Array(0)
    const isTrusted = listed.has(base)
      ? listed.get(base)!.abortsChecksum === checksumOfEntries(bytes)
      : names.includes(offsetFileName(base, INDEX_SUFFIX))
    if (isTrusted) for (const entry of transactionIndexEntries(bytes)) aborted.push(entry)
    else completeUpTo = Math.min(completeUpTo, base)
  }
  return {
    aborted,
    completeUpTo,
    snapshot: await readSnapshotAfter(disk, checksum, survey, gap.to),
  }
}

/** Reads the first producer snapshot at or after `from`; undefined if there is none or it is corrupt. */
export async function readSnapshotAfter(
  disk: Disk,
  checksum: Checksum,
  { names, path }: PartitionSurvey,
  from: number,
): Promise<MarkerEvidence['snapshot']> {
  const name = names.toSorted().find((it) => offsetOfFileName(it, SNAPSHOT_SUFFIX) >= from)
  if (name === undefined) return undefined
  const at = offsetOfFileName(name, SNAPSHOT_SUFFIX)
  const bytes = await smallFileBytes(disk, `${path}/${name}`)
  try {
    return bytes && { at, producers: decodeProducerSnapshot(bytes, checksum, `${path}/${name}`) }
  } catch (error) {
    if (error instanceof LogFileFormatError) return undefined
    throw error
  }
}
