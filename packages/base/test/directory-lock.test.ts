import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

import { afterEach, beforeEach, expect, test } from 'vitest'

import type { DiskError } from '../src/index.ts'
import { NodeDisk } from '../src/node.ts'

const holderEntry = fileURLToPath(new URL('./support/lock-holder.ts', import.meta.url))
const hasPython = spawnSync('python3', ['-c', 'import fcntl']).status === 0

let directory = ''
const children: ChildProcess[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'samsa-lock-'))
})

afterEach(async () => {
  for (const child of children.splice(0)) await kill(child)
  await rm(directory, { recursive: true })
})

async function kill(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const exited = once(child, 'exit')
  child.kill('SIGKILL')
  await exited
}

/** Starts a child process and waits for its first output, which signals that it holds the directory lock. */
async function start(command: string, parameters: readonly string[]): Promise<ChildProcess> {
  const child = spawn(command, parameters, { stdio: ['ignore', 'pipe', 'inherit'] })
  children.push(child)
  await once(child.stdout, 'data')
  return child
}

async function tryLockDirectory(): Promise<DiskError | 'locked'> {
  try {
    const lock = await new NodeDisk().lockDirectory(directory)
    await lock.release()
    return 'locked'
  } catch (error) {
    return error as DiskError
  }
}

test("locking a directory that another process holds fails with DISK_LOCKED and that process's pid", async () => {
  const child = await start(process.execPath, [holderEntry, directory])
  const error = await tryLockDirectory()
  expect(error).toMatchObject({ code: 'DISK_LOCKED' })
  expect(String(error)).toContain(`process ${child.pid} is using this directory`)
})

test('a directory can be locked after its holder was killed', async () => {
  const child = await start(process.execPath, [holderEntry, directory])
  await kill(child)
  expect(await tryLockDirectory()).toBe('locked')
})

test('two nodes of one process cannot hold the same directory', async () => {
  const lock = await new NodeDisk().lockDirectory(directory)
  expect(String(await tryLockDirectory())).toContain('another node in this process')
  await lock.release()
  expect(await tryLockDirectory()).toBe('locked')
})

test("the lock file is always empty, like Java Kafka's", async () => {
  const lock = await new NodeDisk().lockDirectory(directory)
  expect(await readdir(directory)).toEqual(['.lock'])
  await lock.release()
  expect(await readdir(directory)).toEqual(['.lock'])
  expect(await readFile(join(directory, '.lock'), 'utf8')).toBe('')
})

test.each(['', '{', '[]', 'null', '{"pid":"1"}', 'x'.repeat(10_000)])(
  'a lock file containing %j is treated as unlocked',
  async (content) => {
    await writeFile(join(directory, '.lock'), content)
    expect(await tryLockDirectory()).toBe('locked')
  },
)

test("locking a directory that a JVM has locked fails with the JVM's pid", async ({ skip }) => {
  skip(!hasPython, 'python3, which locks as a JVM does, is not here')
  // The script imitates a JVM with `lockf`, because Java's FileChannel lock is the same POSIX lock on the whole
  // file.
  const script =
    'import fcntl, sys, time; f = open(sys.argv[1], "w"); fcntl.lockf(f, fcntl.LOCK_EX); ' +
    'print("locked", flush=True); time.sleep(600)'
  const child = await start('python3', ['-c', script, join(directory, '.lock')])
  expect(String(await tryLockDirectory())).toContain(`process ${child.pid} is using this directory`)
  await kill(child)
  expect(await tryLockDirectory()).toBe('locked')
})

test('a JVM cannot lock a held directory, even after a second node in this process has tried', async ({
  skip,
}) => {
  skip(!hasPython, 'python3, which locks as a JVM does, is not here')
  const script =
    'import fcntl, sys; f = open(sys.argv[1], "w"); fcntl.lockf(f, fcntl.LOCK_EX | fcntl.LOCK_NB)'
  const tryLock = (): string =>
    spawnSync('python3', ['-c', script, join(directory, '.lock')]).stderr.toString()
  const lock = await new NodeDisk().lockDirectory(directory)
  expect(await tryLockDirectory()).toMatchObject({ code: 'DISK_LOCKED' })
  expect(tryLock()).toContain('BlockingIOError')
  await lock.release()
  expect(tryLock()).toBe('')
})

test('a lock can be released after its directory was deleted', async () => {
  const lock = await new NodeDisk().lockDirectory(directory)
  await rm(directory, { recursive: true })
  await lock.release()
  directory = await mkdtemp(join(tmpdir(), 'samsa-lock-'))
  expect(await tryLockDirectory()).toBe('locked')
})
