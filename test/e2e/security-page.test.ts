import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { freePorts } from '@samsa/broker/server'
import { expect, test } from 'vitest'
import { fencesOf } from '../support/documents/fences.ts'
import { endProcess } from '../support/end-process.ts'
import { programs } from '../support/samsa-server.ts'

const page = fencesOf(new URL('../../docs/security.md', import.meta.url))
  .filter(({ language }) => language === 'sh')
  .map((fence) => fence.text)
  .join('')
const PORT = /(?<=localhost:)\d+/g

test('the commands of docs/security.md make a cluster with TLS, users and ACLs', async ({
  onTestFinished,
  skip,
}) => {
  skip(spawnSync('openssl', ['version']).status !== 0, 'openssl is not installed')
  const documented = [...new Set(page.match(PORT))]
  const ports = await freePorts('localhost', documented.length)
  const typed = page
    .replaceAll(PORT, (port) => String(ports[documented.indexOf(port)]))
    .replaceAll('npx samsa', `"${process.execPath}" "${programs.bundle}"`)
  const cwd = mkdtempSync(join(tmpdir(), 'samsa-security-page-'))
  const shell = spawn('bash', ['-ec', `trap 'kill -9 $(jobs -p); wait' EXIT\n${typed}`], { cwd })
  onTestFinished(async () => {
    await endProcess(shell, 'SIGTERM')
    rmSync(cwd, { recursive: true, force: true })
  })
  const [stdout, stderr] = await Promise.all([
    text(shell.stdout),
    text(shell.stderr),
    once(shell, 'exit'),
  ])
  expect(stderr).toMatch(/salaries.*TOPIC_AUTHORIZATION_FAILED/)
  expect(stdout).toMatch(/^hello$/m)
})
