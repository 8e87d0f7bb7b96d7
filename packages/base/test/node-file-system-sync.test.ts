import fs from 'node:fs'
import { release, tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'

import type { SystemCalls } from '../src/doors/node-file-sending.ts'
import { isSyncfsReliable } from '../src/doors/node-file-system-sync.ts'
import { NodeDisk } from '../src/node.ts'

const EXT4 = 0xef53
const XFS = 0x58465342
const FUSE = 0x65735546
const NFS = 0x6969

const hasSyncfs =
  process.platform === 'linux' && isSyncfsReliable(release(), fs.statfsSync(tmpdir()).type)

async function lockDirectory(calls: Partial<SystemCalls> | undefined) {
  const root = fs.mkdtempSync(join(tmpdir(), 'samsa-syncfs-'))
  const disk = new NodeDisk(() => calls as SystemCalls | undefined)
  const lock = await disk.lockDirectory(root)
  onTestFinished(async () => {
    await lock.release()
    fs.rmSync(root, { recursive: true })
  })
  return { disk, root, lock }
}

test.each([
  ['6.1.0-18-amd64', EXT4, true],
  ['5.17.0', XFS, true],
  ['5.15.0-91-generic', EXT4, false],
  ['4.18.0-513.el8.x86_64', XFS, false],
  ['6.8.0', FUSE, false],
  ['6.8.0', NFS, false],
  ['unknown', EXT4, false],
])('syncfs of Linux %s on file system type %i is trusted: %s', (kernel, type, isTrusted) => {
  expect(isSyncfsReliable(kernel, type)).toBe(isTrusted)
})

test('without native code, a file system is not synced', async () => {
  const { disk, root } = await lockDirectory(undefined)
  expect(await disk.syncFileSystem(root, 4000)).toBe(false)
})

test('a file system is synced only for many partitions', async ({ skip }) => {
  skip(!hasSyncfs, 'needs Linux 5.17 with ext4 or XFS')
  const synced: number[] = []
  const { disk, root } = await lockDirectory({
    syncFileSystem: async (file) => synced.push(fs.fstatSync(file).ino) > 0,
  })
  expect(await disk.syncFileSystem(root, 199)).toBe(false)
  expect(await disk.syncFileSystem(`${root}/unlocked`, 200)).toBe(false)
  expect(await disk.syncFileSystem(root, 200)).toBe(true)
  expect(synced).toEqual([fs.statSync(root).ino])
})

test('a failed syncfs rejects with DISK_IO', async ({ skip }) => {
  skip(!hasSyncfs, 'needs Linux 5.17 with ext4 or XFS')
  const { disk, root } = await lockDirectory({ syncFileSystem: () => Promise.resolve(false) })
  await expect(disk.syncFileSystem(root, 200)).rejects.toMatchObject({ code: 'DISK_IO' })
})

test("releasing a lock again does not close the file that has reused the directory's descriptor", async () => {
  const { root, lock } = await lockDirectory(undefined)
  await lock.release()
  const files = Array.from({ length: 16 }, () => fs.openSync(`${root}/other`, 'a'))
  await lock.release()
  for (const file of files) expect(() => fs.closeSync(file)).not.toThrow()
})
