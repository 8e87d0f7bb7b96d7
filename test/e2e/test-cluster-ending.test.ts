/** However a test ends, `samsa test-cluster` leaves no process and no temporary files. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { endProcess } from '../support/end-process.ts'
import { ControlProcess, type ControlProcessOptions } from './support/control-process.ts'

const endlessWait = { groupId: 'none', timeoutMs: 1e9 }
const cleanEnd = { exitCode: 0, files: [] }

function newProcess(options?: ControlProcessOptions): ControlProcess {
  const control = new ControlProcess(options)
  onTestFinished(() => control.close())
  return control
}

/** Closes all three pipes, as the death of a test process does. */
function closePipes({ child }: ControlProcess): void {
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy()
}

async function waitForEnd(control: ControlProcess): Promise<object> {
  return { exitCode: await control.exited, files: control.listFiles() }
}

test.for(['stdin', 'SIGTERM', 'SIGINT', 'SIGHUP'] as const)(
  'the process ends by %s, and fails the calls in flight',
  async (cause) => {
    const control = newProcess()
    await control.startKafka()
    const waiting = control.request('waitForGroup', endlessWait)
    await control.call('activeController')
    expect(control.listFiles()).toHaveLength(1)
    if (cause === 'stdin') control.child.stdin.end()
    else control.child.kill(cause)
    expect((await waiting).error).toEqual({
      code: 'TESTING_STOPPED',
      message: expect.stringContaining(cause),
    })
    expect(await waitForEnd(control)).toEqual(cleanEnd)
    expect(control.stderr).toBe('')
  },
)

test('the process ends if its stdout is closed', async () => {
  const control = newProcess()
  await control.startKafka()
  control.child.stdout.destroy()
  control.child.stdin.write('{"id": 1, "method": "activeController"}\n')
  expect(await waitForEnd(control)).toEqual(cleanEnd)
  expect(control.stderr).toBe('')
})

test('the process ends if stdin closes behind requests whose responses are never read', async () => {
  const control = newProcess()
  await control.startKafka({ topics: { large: 1 } })
  await control.call('produce', { topic: 'large', messages: Array(8).fill('a'.repeat(500_000)) })
  const { stdin, stdout } = control.child
  const line = '{"id": 1, "method": "read", "params": {"topic": "large"}}\n'
  stdout.pause()
  stdin.write(line)
  await expect.poll(() => stdout.readableLength).toBeGreaterThan(0)
  stdin.end(line.repeat(10_000))
  // Node.js resumes the stream when the process exits.
  stdout.removeAllListeners('data')
  expect(await waitForEnd(control)).toEqual(cleanEnd)
})

test('a test that dies during the start leaves nothing', async () => {
  const control = newProcess()
  control.child.stdin.write('{"id": 1, "method": "startKafka", "params": {"brokers": 3}}\n')
  await expect.poll(() => control.listFiles(), { interval: 1 }).not.toEqual([])
  closePipes(control)
  expect(await waitForEnd(control)).toEqual(cleanEnd)
})

test('a test that dies with services, a log and a restart in flight leaves nothing', async () => {
  const control = newProcess()
  await control.startKafka({ brokers: 3, with: ['bridge', 'connect'], logger: 'debug' })
  await control.call('kill', { node: 2 })
  control.child.stdin.write('{"id": 1, "method": "start", "params": {"node": 2}}\n')
  await control.call('clientConfig')
  closePipes(control)
  expect(await waitForEnd(control)).toEqual(cleanEnd)
})

test('the process ends with its parent, although another process holds its stdin', async () => {
  const holder = ['sh', '-c', '"$@"; exec sleep 600 >&- 2>&-', 'holder']
  const parent = ['sh', '-c', 'echo $$ >&2; "$@"; exit', 'parent']
  const control = newProcess({ wrapper: [...holder, ...parent] })
  await control.startKafka()
  const waiting = control.call('waitForGroup', endlessWait)
  await control.call('activeController')
  const closed = once(control.child.stdout, 'close')
  process.kill(Number(/^\d+/.exec(control.stderr)![0]), 'SIGKILL')
  await expect(waiting).rejects.toThrow('its parent has ended')
  await closed
  expect(control.listFiles()).toEqual([])
})

test('the process ends with the one that --parent names, also if that has ended before', async () => {
  const parent = spawn('sleep', ['600'])
  onTestFinished(async () => void (await endProcess(parent, 'SIGKILL')))
  const args = ['--parent', String(parent.pid)]
  const control = newProcess({ args })
  await control.startKafka()
  await endProcess(parent, 'SIGKILL')
  expect(await waitForEnd(control)).toEqual(cleanEnd)
  expect(await waitForEnd(newProcess({ args }))).toEqual(cleanEnd)
})

test.for(['after', 'during'])(
  "a test's own directory is kept, and is shut down cleanly if the test dies %s the start",
  async (when) => {
    const first = newProcess()
    const directory = join(first.temporary, 'data')
    const params = { directory, topics: { orders: 1 }, timeoutMs: 60_000 }
    if (when === 'after') await first.startKafka(params)
    else first.child.stdin.write(`${JSON.stringify({ id: 1, method: 'startKafka', params })}\n`)
    await expect.poll(() => existsSync(directory), { interval: 1 }).toBe(true)
    closePipes(first)
    expect(await waitForEnd(first)).toEqual(cleanEnd)
    expect(existsSync(join(directory, '.kafka_cleanshutdown'))).toBe(true)

    const second = newProcess()
    await second.startKafka({ directory })
    expect(await second.call('read', { topic: 'orders' })).toEqual([])
  },
)

test('a later process deletes the files of one that SIGKILL hit', async () => {
  const killed = newProcess()
  await killed.startKafka()
  await endProcess(killed.child, 'SIGKILL')
  const left = join(killed.temporary, killed.listFiles()[0]!)
  // A directory must be a minute old.
  utimesSync(left, 0, 0)
  await newProcess({ temporary: killed.temporary }).startKafka()
  await expect.poll(() => existsSync(left)).toBe(false)
})
