import type { Disk } from '@samsa/base'
import { xxh32 } from '@samsa/protocol'
import type { EpochEntry } from '../epoch/leader-epoch-cache.ts'
import { LogFileFormatError } from '../errors.ts'
import { readTextFile, unlinkIfThere } from '../files/small-files.ts'
import { MANIFEST_FILE } from '../files/names.ts'
import type { ListedGap, UndecidedGap } from './offset-range.ts'

export interface ListedSegment {
  readonly baseOffset: number
  /** The next segment's base offset; null for the active segment, which may have grown since it was listed. */
  readonly endOffset: number | null
  readonly sizeBytes: number
  /** The `checksum` of the segment's transaction index. */
  readonly abortsChecksum: number
}

/**
 * What a partition directory is known to contain. A manifest lists only what is durable, and a segment is removed
 * from it before the segment is deleted, truncated or replaced. No crash can therefore leave the directory with less
 * than its manifest lists. See docs/formats/segment-manifest.md.
 */
export interface SegmentManifest {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly isCompacted: boolean
  /** Set if the offsets below the first segment may be in remote storage. */
  readonly isTiered?: true
  readonly segments: readonly ListedSegment[]
  readonly epochs: readonly EpochEntry[]
  readonly snapshots: readonly (readonly [offset: number, checksum: number])[]
  readonly undecided: readonly UndecidedGap[]
  readonly gaps?: readonly ListedGap[]
}

const VERSION = 0
const MANIFEST_BYTES_MAX = 268_435_456

const headOf = (json: string): string => `${VERSION} ${xxh32(Buffer.from(json))}`

export function formatManifest(
  content: SegmentManifest | SegmentManifest['undecided'],
): Uint8Array {
  const json = JSON.stringify(content)
  return Buffer.from(`${headOf(json)}\n${json}\n`)
}

/** Parses the output of `formatManifest`. Returns undefined if the version or checksum is wrong. */
export function parseChecksummed(text: string): unknown {
  const [head, json = ''] = text.split('\n', 2)
  return head === headOf(json) ? JSON.parse(json) : undefined
}

/** Throws `LogFileFormatError`. */
export function parseManifest(text: string, path: string): SegmentManifest {
  const manifest = parseChecksummed(text)
  if (manifest === undefined) throw new LogFileFormatError(path, 'the version or checksum is wrong')
  return manifest as SegmentManifest
}

/** Reads a partition's manifest; undefined if it is missing or malformed. Rejects with `DiskError`. */
export async function readManifest(
  disk: Disk,
  directory: string,
  onMalformed: (error: LogFileFormatError) => void,
): Promise<SegmentManifest | undefined> {
  const path = `${directory}/${MANIFEST_FILE}`
  const text = await readTextFile(disk, path, MANIFEST_BYTES_MAX)
  try {
    return text === undefined ? undefined : parseManifest(text, path)
  } catch (error) {
    if (!(error instanceof LogFileFormatError)) throw error
    onMalformed(error)
    return undefined
  }
}

/** Returns the base offset of a tiered log's first listed segment, if earlier records are only in remote storage. */
export function listedLocalStart(
  manifest: SegmentManifest | undefined,
  logStartOffset: number,
): number | undefined {
  const baseOffset = manifest?.isTiered === true ? (manifest.segments[0]?.baseOffset ?? 0) : 0
  return baseOffset > logStartOffset ? baseOffset : undefined
}

/** Durably deletes a partition's manifest. Rejects with `DiskError`. */
export async function removeManifest(disk: Disk, directory: string): Promise<void> {
  await unlinkIfThere(disk, `${directory}/${MANIFEST_FILE}`)
  await disk.syncDirectory(directory)
}
