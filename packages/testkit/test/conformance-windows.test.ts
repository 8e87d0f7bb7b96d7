/** Runs the disk conformance tests on real files, with the file system restrictions of Windows simulated. */
import fs from 'node:fs'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'

import { textOf, writeText } from '../src/conformance/disk-calls.ts'
import { defineConformanceTests, diskFileCases, diskNameCases } from '../src/conformance/index.ts'
import { realWorld } from './support/worlds.ts'

const real = { ...fs }
const { platform } = process
const systemError = (code: string): Error => Object.assign(new Error(code), { code })

/** The inode number of each open file, by file descriptor. */
const openFiles = new Map<number, number>()

function hasOpenFile(path: string): boolean {
  const stats = fs.statSync(path, { throwIfNoEntry: false })
  if (stats?.isDirectory() !== true) return [...openFiles.values()].includes(stats?.ino ?? -1)
  return fs.readdirSync(path).some((name) => hasOpenFile(`${path}/${name}`))
}

function opened(file: number): number {
  openFiles.set(file, fs.fstatSync(file).ino)
  return file
}

function renameSync(from: fs.PathLike, to: fs.PathLike): void {
  const isDirectory = fs.statSync(from).isDirectory()
  if (hasOpenFile(String(to)) || (isDirectory && hasOpenFile(String(from)))) {
    throw systemError('EPERM')
  }
  real.renameSync(from, to)
}

beforeEach(() => {
  Object.defineProperty(process, 'platform', { value: 'win32' })
  openFiles.clear()
  vi.spyOn(fs, 'openSync').mockImplementation((...args) => opened(real.openSync(...args)))
  vi.spyOn(fs, 'closeSync').mockImplementation((file) => {
    openFiles.delete(file)
    real.closeSync(file)
  })
  vi.spyOn(fs, 'renameSync').mockImplementation(renameSync)
  for (const name of ['open', 'close', 'rename'] as const) {
    vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      const done = args.pop() as (error: unknown, result?: unknown) => void
      try {
        const result: unknown = Reflect.apply(fs[`${name}Sync`], fs, args)
        setImmediate(() => done(null, result))
      } catch (error) {
        setImmediate(() => done(error))
      }
    })
  }
  vi.spyOn(fs, 'fsync').mockImplementation((_file, done) => done(systemError('EPERM')))
})

afterEach(() => {
  Object.defineProperty(process, 'platform', { value: platform })
  vi.restoreAllMocks()
})

defineConformanceTests('files on Windows', diskFileCases, () => realWorld())
defineConformanceTests('names on Windows', diskNameCases, () => realWorld())

test('a rename waits until another program has closed the target', async ({ onTestFinished }) => {
  const world = await realWorld()
  onTestFinished(() => world.close())
  const { doors, root } = world
  await writeText(doors.disk, `${root}/old`, 'old')
  await writeText(doors.disk, `${root}/new`, 'new')
  const scanner = fs.openSync(`${root}/old`, 'r')
  const renamed = doors.disk.rename(`${root}/new`, `${root}/old`)
  expect(vi.mocked(fs.renameSync).mock.results).toMatchObject([{ type: 'throw' }])
  fs.closeSync(scanner)
  await renamed
  expect(await textOf(doors.disk, `${root}/old`)).toBe('new')
})

test('a directory sync is skipped if the file system has none, and reports other failures', async () => {
  Object.defineProperty(process, 'platform', { value: 'linux' })
  const world = await realWorld()
  const { doors, root } = world
  vi.mocked(fs.fsync).mockImplementation((_file, done) => done(systemError('EINVAL')))
  await doors.disk.syncDirectory(root)
  vi.mocked(fs.fsync).mockImplementation((_file, done) => done(systemError('EIO')))
  await expect(doors.disk.syncDirectory(root)).rejects.toMatchObject({ code: 'DISK_IO' })
  await world.close()
})
