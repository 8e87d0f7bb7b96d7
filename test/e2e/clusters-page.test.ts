import { spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { commandsOf, fencesOf } from '../support/documents/fences.ts'
import { endProcess } from '../support/end-process.ts'
import { eventually } from '../support/eventually.ts'
import { programs } from '../support/samsa-server.ts'
import { freePorts } from '../support/free-ports.ts'

const fences = fencesOf(new URL('../../docs/clusters.md', import.meta.url))
const START_MS_MAX = 60_000

test('the commands in docs/clusters.md start a three-node cluster', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-terminals-'))
  const documented = [9092, 9093, 9094, 9192, 9193, 9194]
  const ports = await freePorts(documented.length)
  const here = (text: string): string =>
    text.replaceAll(/(?<=localhost:)\d+/g, (port) =>
      String(ports[documented.indexOf(Number(port))]),
    )
  const common = fences.find(({ language }) => language === 'properties')!
  writeFileSync(join(folder, 'cluster.properties'), here(common.text))
  const starts = fences
    .filter(({ language }) => language === 'sh')
    .flatMap(commandsOf)
    .filter(({ text }) => text.startsWith('npx samsa broker start'))
  expect(starts).toHaveLength(3)
  const nodes = starts.map(({ text }, at) => {
    const words = here(text).split(' ').slice(2)
    const options = [`--ready-file`, `${at}.json`, '-o', 'samsa.http.address=']
    return spawn(process.execPath, [programs.bundle, ...words, ...options], {
      cwd: folder,
      stdio: 'ignore',
    })
  })
  try {
    const isReady = (_: unknown, at: number): boolean => existsSync(join(folder, `${at}.json`))
    await eventually('all nodes are ready', () => starts.every(isReady) || undefined, START_MS_MAX)
    const asked = ['status', '-b', `localhost:${ports[0]}`]
    const { stdout } = spawnSync(process.execPath, [programs.bundle, ...asked], {
      encoding: 'utf8',
    })
    expect(stdout).toMatch(/^status +healthy$/m)
    expect(stdout).toContain(`3 at localhost:${ports[2]}`)
  } finally {
    await Promise.all(nodes.map((node) => endProcess(node, 'SIGTERM')))
    rmSync(folder, { recursive: true, force: true })
  }
})
