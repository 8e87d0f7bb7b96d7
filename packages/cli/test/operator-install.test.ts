import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readManifests } from '@samsa/operator/install'
import { expect, test } from 'vitest'
import { run } from './support/run.ts'

const topic = (spec: string): string =>
  `apiVersion: kafka.strimzi.io/v1\r\nkind: KafkaTopic\r\nmetadata: {name: a}\r\nspec: ${spec}\r\n`

test('install prints the CRDs first and the Deployment last', async () => {
  const { code, stdout } = await run(['operator', 'install', '-n', 'ops', '--watch', '*'])
  const [last] = readManifests(stdout.slice(stdout.lastIndexOf('---')), 'stdout')
  expect(code).toBe(0)
  expect(stdout.slice(0, 200)).toContain('name: kafkas.kafka.strimzi.io')
  expect(last).toMatchObject({ kind: 'Deployment', metadata: { namespace: 'ops' } })
})

test.for([
  [['install', '--watch', 'a,*'], '--watch expects a namespace'],
  [['install', '--context', 'prod'], 'require --apply'],
  [['render', 'no-such-file.yaml'], 'no such file'],
] as const)('operator %j is a usage error', async ([words, message]) => {
  const { code, stdout, stderr } = await run(['operator', ...words])
  expect([code, stdout]).toEqual([2, ''])
  expect(stderr).toContain(message)
})

test("render reads stdin, including PowerShell's UTF-16, and fails on an invalid resource", async () => {
  const render = (text: string): ReturnType<typeof run> =>
    run(['operator', 'render', '-'], {}, undefined, [Buffer.from(`\uFEFF${text}`, 'utf16le')])
  expect(await render(topic('{partitions: 1}'))).toMatchObject({ code: 0, stdout: '' })
  expect(await render(topic('{partitions: 0}'))).toEqual({
    code: 1,
    stdout: '',
    stderr:
      'samsa operator render: stdin:4: KafkaTopic a: spec.partitions must be at least 1, not 0.\n',
  })
})

test("in a container, the script paths of Strimzi's Deployments map to operator commands", ({
  onTestFinished,
}) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-container-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const path of [
    'bin',
    'src/services.table.ts',
    'src/container/choose-command.ts',
    'package.json',
  ]) {
    cpSync(new URL(`../${path}`, import.meta.url), join(folder, path), { recursive: true })
  }
  writeFileSync(join(folder, 'bin/samsa.cjs'), "console.log(process.argv.slice(2).join(' '))")
  const meant = ['cluster', 'topic', 'user'].map((name) => {
    const words = [join(folder, 'bin/container.mjs'), `/opt/strimzi/bin/${name}_operator_run.sh`]
    return execFileSync(process.execPath, words, { encoding: 'utf8' }).trim()
  })
  expect(meant).toEqual(['operator run', 'operator topics', 'operator users'])
})
