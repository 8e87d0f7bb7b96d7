import type { StatsFs } from 'node:fs'
import process from 'node:process'

import type { VolumeStatus } from './disk.ts'

/** The result of `statfs`. `frsize` exists only since libuv 1.52, which Node 22 does not have. */
export type VolumeCounts = Pick<StatsFs, 'blocks' | 'bavail' | 'bsize'> & Partial<StatsFs>

const STAT_TIMEOUT_MS = 5000

/**
 * Converts `statfs` block counts to bytes. Blocks are counted in units of `frsize`; `bsize` is the preferred I/O
 * size, which is larger on network volumes and FUSE.
 */
export async function volumeStatusOf(path: string, counts: VolumeCounts): Promise<VolumeStatus> {
  const { blocks, bavail, bsize } = counts
  const unitBytes = (counts.frsize ?? (await readBlockSize(path))) || bsize
  return { totalBytes: blocks * unitBytes, usableBytes: bavail * unitBytes }
}

/**
 * Reads the fundamental block size with `stat -f`. Returns 0 if that fails, or outside Linux (on macOS it equals
 * `bsize`).
 */
function readBlockSize(path: string): Promise<number> {
  if (process.platform !== 'linux') return Promise.resolve(0)
  return new Promise((resolve) => {
    const options = { timeout: STAT_TIMEOUT_MS }
    const { execFile } = process.getBuiltinModule('node:child_process')
    execFile('stat', ['-f', '-c', '%S', '--', path], options, (error, output) =>
      resolve(error === null ? Number.parseInt(output, 10) || 0 : 0),
    )
  })
}
