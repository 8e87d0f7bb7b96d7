import { type Disk, DiskError, type Uuid } from '@samsa/base'
import { QUORUM_CHECKPOINT_FILE, readTextFile } from '@samsa/log'
import { createChecksum } from '@samsa/protocol'
import type { Election, OffsetAndEpoch } from '../core/index.ts'

/** One disk sector, so that overwriting the file changes neither its size nor its blocks. */
const FILE_BYTES = 512
/** A copy with other bytes after its end is still read. */
const READ_BYTES_MAX = 4096
const VERSION = 0

/** What a node has had in its metadata log and `quorum-state`. All of it was on disk before it was recorded. */
export interface QuorumCheckpoint {
  readonly directoryId: Uuid
  readonly end: OffsetAndEpoch
  /** The end of the last committed batch that changed the metadata or the voters. */
  readonly committed: OffsetAndEpoch
  readonly election: Omit<Election, 'votedDirectoryId'>
  /** CRC-32C of the node IDs of a dynamic quorum's voters; 0 for a static quorum. */
  readonly votersCrc: number
  /** The highest leader epoch that any partition has had. */
  readonly partitionLeaderEpochMax: number
  /** Set if the node stopped with RAFT_DATA_LOST: the quorum may have other records at the same offsets and epochs. */
  readonly hasDiverged: boolean
}

/**
 * The two copies of the checkpoint. The copy inside `__cluster_metadata-0` is backed up and restored with the log,
 * so a log that is behind that copy is damaged. The copy outside also reveals that the whole directory was deleted
 * or restored.
 */
export interface QuorumCheckpoints {
  readonly inside: QuorumCheckpoint | undefined
  readonly outside: QuorumCheckpoint | undefined
}

/** Returns the log directory that contains the given `__cluster_metadata-0`. */
export function logDirectoryOf(logPath: string): string {
  return logPath.slice(0, logPath.lastIndexOf('/'))
}

export function checkpointPathsOf(logPath: string): Record<keyof QuorumCheckpoints, string> {
  return {
    inside: `${logPath}/${QUORUM_CHECKPOINT_FILE}`,
    outside: `${logDirectoryOf(logPath)}/${QUORUM_CHECKPOINT_FILE}`,
  }
}

export function checksumText(text: string): number {
  const bytes = Buffer.from(text)
  return createChecksum({ wasm: false }).crc32c(bytes, 0, bytes.length)
}

export function encodeQuorumCheckpoint(checkpoint: QuorumCheckpoint): Uint8Array {
  const json = JSON.stringify({ version: VERSION, ...checkpoint })
  return Buffer.from(`${`${json}\n${checksumText(json)}`.padEnd(FILE_BYTES - 1)}\n`)
}

/** Reads both copies, but ignores an outside copy from before the directory was reformatted. Rejects with `DiskError`. */
export async function readQuorumCheckpoints(
  disk: Disk,
  logPath: string,
  directoryId: Uuid | undefined,
): Promise<QuorumCheckpoints> {
  const paths = checkpointPathsOf(logPath)
  const outside = await readCopy(disk, paths.outside)
  return {
    inside: await readCopy(disk, paths.inside),
    outside: outside?.directoryId === directoryId ? outside : undefined,
  }
}

/** A malformed copy counts as missing, because the file is not synced and a power failure can leave it empty. */
async function readCopy(disk: Disk, path: string): Promise<QuorumCheckpoint | undefined> {
  const text = await readTextFile(disk, path, READ_BYTES_MAX).catch((error: unknown) => {
    if (error instanceof DiskError && error.code === 'DISK_TOO_LARGE') return undefined
    throw error
  })
  const [json = '', crc] = text?.split('\n') ?? []
  if (json === '' || Number(crc) !== checksumText(json)) return undefined
  const { version, ...checkpoint } = JSON.parse(json) as QuorumCheckpoint & { version: number }
  return version === VERSION ? checkpoint : undefined
}
