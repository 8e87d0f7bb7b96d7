import { chmodSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readCommandProperties } from '../src/connection/command-config.ts'
import { findCommand, loadCommand } from '../src/find-command.ts'
import { parseCommandLine } from '../src/frame/parse.ts'
import { type CommandNode, startCommandNode } from './support/command-node.ts'
import { run } from './support/run.ts'

let node: CommandNode
const pathOf = (name: string) => join(node.folder, '.config/samsa/profiles', `${name}.properties`)
const samsa = (line: string, environment = {}) =>
  run(line.split(' '), { HOME: node.folder, ...environment })

async function parse(line: string, environment: Record<string, string>): Promise<object> {
  const { entry, rest } = findCommand(line.split(' '))!
  return parseCommandLine(await loadCommand(entry), rest, { HOME: node.folder, ...environment })
    .options
}

beforeAll(async () => {
  node = await startCommandNode([])
  await samsa(`profile save local -b ${node.environment['SAMSA_BOOTSTRAP_SERVERS']}`)
})
afterAll(() => node.stop())

test('a command connects with the profile of --profile or SAMSA_PROFILE', async () => {
  expect(await samsa('topic create orders --profile local')).toMatchObject({ code: 0 })
  expect((await samsa('topic list', { SAMSA_PROFILE: 'local' })).stdout).toContain('orders')
})

test('a profile is private, works from any directory, and its secrets are never printed', async () => {
  const file = join(node.folder, 'client.properties')
  const jaas = 'sasl.jaas.config=Module required password="hunter2\\\\ü";'
  writeFileSync(
    file,
    `${jaas}\nssl.truststore.location=ca.pem\nssl.keystore.key=-----BEGIN\nhunter2\n`,
  )
  const save = `profile save prod -b kafka:1 --command-config ${file} --set schema.registry.url=http://a:hunter2@b`
  const results = [await samsa(save), await samsa(save)]
  chmodSync(pathOf('prod'), 0o644)
  const lines = [
    `${save} --force`,
    `${save} --set hunter2`,
    'profile list',
    'profile describe prod -o json',
  ]
  for (const line of [...lines, 'profile describe prod']) results.push(await samsa(line))
  expect(results.map(({ code }) => code)).toEqual([0, 1, 0, 2, 0, 0, 0])
  expect(JSON.stringify(results)).not.toContain('hunter2')
  expect(results.at(-1)!.stdout).toContain(resolve('ca.pem'))
  expect(statSync(pathOf('prod')).mode & 0o777).toBe(0o600)
  expect(statSync(join(pathOf('prod'), '..')).mode & 0o777).toBe(0o700)
  expect((await readCommandProperties(pathOf('prod'))).get('sasl.jaas.config')).toBe(
    'Module required password="hunter2\\ü";',
  )
  await samsa('profile delete prod')
  expect((await samsa('profile list')).stdout).not.toContain('prod')
})

test("a profile's login goes to no address that was set for another cluster", async () => {
  const variables = {
    SAMSA_BOOTSTRAP_SERVERS: 'other:1',
    SAMSA_COMMAND_CONFIG: 'f',
    SAMSA_CONNECT_URL: 'u',
  }
  expect(await parse('connector list --profile local', variables)).toMatchObject({
    'bootstrap-server': undefined,
    'command-config': pathOf('local'),
    connect: undefined,
  })
  expect(await parse('topic list -b other:1', { SAMSA_PROFILE: 'local' })).toMatchObject({
    'command-config': undefined,
  })
})

test.for([
  ['topic list --profile lokal', {}, 'The saved profiles are local'],
  ['topic list --profile=', {}, 'a profile name has'],
  ['profile delete ../local', {}, 'a profile name has'],
  ['profile save empty', {}, 'specify -b'],
  ['topic list --profile local --command-config f', {}, 'cannot be used together'],
  ['topic list', { SAMSA_PROFILE: 'local', SAMSA_BOOTSTRAP_SERVERS: 'other:1' }, 'both set'],
  ['connector list --connect u', { SAMSA_PROFILE: 'local' }, 'both set'],
] as const)('samsa %s with %j is a usage error', async ([line, environment, message]) => {
  expect(await samsa(line, environment)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  })
})
