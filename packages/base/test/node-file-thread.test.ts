import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import type { Worker } from 'node:worker_threads'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'

import { writeFully } from '../src/index.ts'
import { NodeDisk } from '../src/node.ts'

const WORKER_URL = new URL('./support/disk-worker.ts', import.meta.url)
const WAIT = { timeout: 30_000 }
const EVERY_BYTE = Buffer.from(Array.from({ length: 256 }, (_, at) => at))

afterEach(() => void vi.restoreAllMocks())

/** The clock stands still unless a test moves it, so that a busy machine does not count as a slow disk. */
async function openLogDirectory(workerUrl = WORKER_URL) {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const root = fs.mkdtempSync(join(tmpdir(), 'samsa-files-'))
  const failures: Error[] = []
  const workers: Worker[] = []
  const onWorker = (worker: Worker): void => void workers.push(worker)
  process.on('worker', onWorker)
  const onFailure = (error: Error): void => void failures.push(error)
  const disk = new NodeDisk(undefined, { workerUrl, onFailure, onFileThreadFailure: onFailure })
  const lock = await disk.lockDirectory(root)
  let released: Promise<void> | undefined
  const release = (): Promise<void> => (released ??= lock.release())
  onTestFinished(async () => {
    process.off('worker', onWorker)
    await release()
    fs.rmSync(root, { recursive: true })
  })
  const burst = () => Promise.all(Array.from({ length: 1100 }, () => disk.status(root)))
  const poolStats = vi.spyOn(fs, 'stat')
  const usesThread = async (): Promise<boolean> => {
    poolStats.mockClear()
    await disk.status(root)
    return poolStats.mock.calls.length === 0
  }
  const startThread = async (): Promise<void> => {
    await burst()
    await vi.waitFor(async () => expect(await usesThread()).toBe(true), WAIT)
  }
  return { root, disk, failures, workers, now, release, burst, usesThread, startThread }
}

describe('the file thread', () => {
  beforeEach(({ skip }) => skip(process.platform === 'win32', 'Windows has no file thread'))

  test('does not start for calls that come one at a time', async () => {
    const { disk, root, workers } = await openLogDirectory()
    for (let call = 0; call < 1500; call++) await disk.status(root)
    expect(workers).toEqual([])
  })

  test('returns the results and errors that the thread pool does', async () => {
    const { disk, root, startThread } = await openLogDirectory()
    const run = async (path: string): Promise<readonly unknown[]> => {
      const results: unknown[] = []
      const record = async (call: Promise<unknown>): Promise<void> => {
        const result = await call.catch((error: { code: string }) => error.code)
        results.push(result instanceof Uint8Array ? [...result] : result)
      }
      await disk.makeDirectory(path)
      const file = await disk.open(`${path}/a`, 'exclusive')
      await writeFully(disk, file, EVERY_BYTE.subarray(1), 3)
      await record(disk.sizeOf(file))
      await disk.close(file)
      await disk.rename(`${path}/a`, `${path}/b`)
      fs.writeFileSync(`${path}/large`, Buffer.alloc(8193, EVERY_BYTE))
      await record(disk.list(path))
      for (const name of ['a', 'b', 'b/c', 'large']) {
        await record(disk.readFile(`${path}/${name}`, 10_000))
        await record(disk.readFile(`${path}/${name}`, 257))
        await record(disk.status(`${path}/${name}`).then((status) => status?.isDirectory))
      }
      await record(disk.open(`${path}/b`, 'exclusive'))
      await record(disk.makeDirectory(path))
      await record(disk.rename(`${path}/a`, `${path}/c`))
      await record(disk.list(`${path}/b`))
      await record(disk.readFile(path, 1_000_000))
      return results
    }
    const expected = await run(`${root}/pool`)
    await startThread()
    const poolRenames = vi.spyOn(fs, 'rename')
    expect(await run(`${root}/thread`)).toEqual(expected)
    expect(poolRenames).not.toHaveBeenCalled()
  })

  test('exits when its directory is unlocked, and leaves its files open', async () => {
    const { disk, root, workers, failures, release, startThread } = await openLogDirectory()
    await startThread()
    const file = await disk.open(`${root}/a`, 'create')
    await Promise.all([once(workers[0]!, 'exit'), release()])
    await writeFully(disk, file, EVERY_BYTE, 0)
    await disk.close(file)
    expect(fs.readFileSync(`${root}/a`)).toEqual(EVERY_BYTE)
    expect(failures).toEqual([])
  })

  test(
    'exits when it is idle, and starts again at the next burst',
    { tags: ['slow'], timeout: 60_000 },
    async () => {
      const { workers, failures, usesThread, startThread } = await openLogDirectory()
      await startThread()
      await once(workers[0]!, 'exit')
      expect(await usesThread()).toBe(false)
      await startThread()
      expect(failures).toEqual([])
    },
  )

  test('leaves later calls to the thread pool while one of its own hangs', async () => {
    const { disk, root, now, usesThread, startThread } = await openLogDirectory()
    await startThread()
    const blocked = disk.makeDirectory(`${root}/block`)
    await new Promise((resolve) => setImmediate(resolve))
    now.mockReturnValue(100)
    expect(await usesThread()).toBe(false)
    fs.writeFileSync(`${root}/resume`, '')
    await blocked
    expect(await usesThread()).toBe(true)
  })

  test('fails its unfinished calls if it dies, and the thread pool takes over', async () => {
    const { disk, root, failures, usesThread, startThread } = await openLogDirectory()
    await startThread()
    await expect(disk.makeDirectory(`${root}/exit`)).rejects.toMatchObject({ code: 'DISK_IO' })
    expect(failures).toHaveLength(1)
    expect(await usesThread()).toBe(false)
  })

  test('fails no call if its script is missing', async () => {
    const { burst, failures } = await openLogDirectory(new URL('missing.ts', WORKER_URL))
    await burst()
    await vi.waitFor(() => expect(failures).toHaveLength(1), WAIT)
    expect(await burst()).not.toContain(undefined)
  })
})
