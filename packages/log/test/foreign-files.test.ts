import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import { findingsIn } from './support/findings.ts'
import { TOPIC_ID } from './support/log-fixture.ts'

/**
 * Foreign files that systems and people leave in a directory. A name that ends in `/` is a directory with one file
 * in it.
 */
const strange: readonly string[] = [
  '._t-0',
  '._t1-0',
  '.DS_Store',
  'Thumbs.db',
  'backup-1',
  'old-2-delete',
  'spare-0.85cc5a91b79d492a8e476051dcb51702-future',
  '.Trash-1000/',
  'lost+found/',
  '@eaDir/',
  'photos-2024/',
  'my data-3/',
  'to-delete/',
]

function putStrange(directory: string): void {
  for (const name of strange) {
    const path = join(directory, name)
    if (name.endsWith('/')) mkdirSync(path)
    writeFileSync(name.endsWith('/') ? join(path, 'notes') : path, 'mine')
  }
}

function readStrange(directory: string): string[] {
  return strange.map((name) =>
    readFileSync(join(directory, name, name.endsWith('/') ? 'notes' : ''), 'utf8'),
  )
}

test('foreign files and directories are left alone, whatever their names', async () => {
  await using directories = await Directories.make()
  const [path] = directories.paths as [string]
  const first = await directories.open()
  await append(await directories.make(first), batchOf())
  await first.close()
  putStrange(path)
  putStrange(join(path, 't-0'))
  mkdirSync(join(path, 't-0', '00000000000000000005.log'))
  for (const name of ['notes.swap', 'notes.cleaned', 'notes.deleted']) {
    writeFileSync(join(path, 't-0', name), 'mine')
  }
  const manager = await directories.open()
  expect([...manager.all()].map(({ name }) => name)).toEqual(['t-0'])
  expect(manager.get('t', 0)!.logEndOffset).toBe(1)
  await manager.close()
  expect(directories.lost).toEqual([])
  expect(new Set([...readStrange(path), ...readStrange(join(path, 't-0'))])).toEqual(
    new Set(['mine']),
  )
  expect(readdirSync(join(path, 't-0')).filter((name) => name.startsWith('notes')).length).toBe(3)
  expect(await findingsIn({ disk: directories.fixture.disk, directory: path })).toEqual([])
})

test('a partition whose path is occupied by something else is postponed, and other partitions are not', async () => {
  await using directories = await Directories.make()
  const [path] = directories.paths as [string]
  writeFileSync(join(path, 't-0'), 'mine')
  mkdirSync(join(path, 't-1'))
  writeFileSync(join(path, 't-1', 'notes'), 'mine')
  const manager = await directories.open({ directories: [path] })
  for (const partition of [0, 1]) {
    await expect(directories.make(manager, partition)).rejects.toMatchObject({
      code: 'LOG_PLACE_TAKEN',
      message: expect.stringContaining(join(path, `t-${partition}`)),
    })
  }
  await append(await directories.make(manager, 2), batchOf())
  expect([manager.directories[0]!.isOffline, directories.lost]).toEqual([false, []])
  expect(readFileSync(join(path, 't-1', 'notes'), 'utf8')).toBe('mine')
})

test('a deleted partition is removed with any foreign files in it, and links are not followed', async () => {
  await using directories = await Directories.make()
  const [path, elsewhere] = directories.paths as [string, string]
  const manager = await directories.open()
  const log = await manager.getOrCreate('t', TOPIC_ID, 0, config)
  await append(log, batchOf())
  mkdirSync(join(log.path, '@eaDir', 'thumbs'), { recursive: true })
  writeFileSync(join(log.path, '@eaDir', 'thumbs', 'a.jpg'), 'a thumbnail')
  writeFileSync(join(elsewhere, 'kept'), 'mine')
  symlinkSync(elsewhere, join(log.path, 'link'))
  symlinkSync(join(path, 'nowhere'), join(log.path, 'broken'))
  await manager.delete('t', 0)
  await expect.poll(() => directories.folders()).toEqual([])
  expect(readFileSync(join(elsewhere, 'kept'), 'utf8')).toBe('mine')
  expect(existsSync(join(elsewhere, 'meta.properties'))).toBe(true)
})
