import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'

import { expect, test, vi } from 'vitest'

import { createNodeDoors } from '../src/node.ts'

/**
 * `statfs` results like those of a FUSE or network volume, where the preferred I/O size is larger than the block
 * size.
 */
const counts = { type: 0, bsize: 1_048_576, blocks: 2_560_000, bfree: 0, bavail: 1_000_000 }

/** Returns a volume's total and usable bytes, with `statfs` mocked to report the given block counts. */
async function volumeBytes(path: string, stats: object): Promise<number[]> {
  const statfs = vi.spyOn(fs, 'statfs')
  statfs.mockImplementationOnce(((_path: string, done: (error: null, stats: object) => void) =>
    done(null, stats)) as never)
  const { totalBytes, usableBytes } = await createNodeDoors().disk.volume(path)
  statfs.mockRestore()
  return [totalBytes, usableBytes]
}

test('volume sizes are computed from the block size, not the preferred I/O size', async () => {
  const sizes = await volumeBytes('/', { ...counts, frsize: 4096 })
  expect(sizes).toEqual([10_485_760_000, 4_096_000_000])
})

test('if Node does not report the block size, it is read with stat', async ({ skip }) => {
  skip(process.platform !== 'linux', 'only Linux has two sizes')
  const options = { encoding: 'utf8' } as const
  const blockBytes = Number(execFileSync('stat', ['-f', '-c', '%S', tmpdir()], options))
  const sizes = await volumeBytes(tmpdir(), counts)
  expect(sizes).toEqual([counts.blocks * blockBytes, counts.bavail * blockBytes])
})
