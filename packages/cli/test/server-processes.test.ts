import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { listFromPs } from '../src/kafka-tools/tools/server-processes.ts'

// The archive's tests cover Linux, where the command lines come from /proc.
test('ps finds a node in a path with spaces, but not a program that names its command', async ({
  skip,
}) => {
  skip(spawnSync('ps').status !== 0, 'ps is not installed')
  const folder = mkdtempSync(join(tmpdir(), 'samsa ps '))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const script = join(folder, 'samsa.mjs')
  writeFileSync(script, "console.log('up'); process.stdin.resume()")
  const argv = [script, 'kafka-server-start', 'server.properties', '--override', 'node.id=2']
  const node = spawn(process.execPath, argv)
  const shell = spawn('sh', ['-c', 'echo up; read line', process.execPath, ...argv])
  onTestFinished(() => [node, shell].forEach((child) => child.stdin.end()))
  await Promise.all([once(node.stdout, 'data'), once(shell.stdout, 'data')])
  expect(listFromPs().filter(({ pid }) => pid === node.pid || pid === shell.pid)).toEqual([
    { pid: node.pid, script, argv: argv.slice(2), directory: '.' },
  ])
})
