import { expect, test } from 'vitest'
import { commands } from '../src/commands.table.ts'
import { loadCommand, loadTool } from '../src/find-command.ts'
import { importModule } from '../src/import-module.ts'
import { scriptFor } from '../src/scripts/script-for.ts'
import { localServiceNames, services } from '../src/services.table.ts'
import { tools } from '../src/tools.table.ts'
import { run } from './support/run.ts'

test.each([
  [[], 'client'],
  [['topic', 'list'], 'client'],
  [['operator'], 'client'],
  [['operator', 'run'], 'operator'],
  [['operator', 'start-node'], 'node'],
  [['bridge', '--help'], 'bridge'],
  [['help', '-h', 'exporter'], 'exporter'],
  [['__complete', 'zsh', 'dev', '--w'], 'node'],
  [['__complete', 'bash', '=:', 'samsa exporter --top'], 'exporter'],
])('the arguments %j load the %s script', (argv, script) => {
  expect(scriptFor(argv)).toBe(script)
})

test.each([
  [
    'dev --with brigde',
    '--with expects bridge or exporter or balancer or connect or registry or console, got "brigde". Did you mean bridge?',
  ],
  ['dev -o bridge:http.port=1', '-o bridge:… needs --with bridge.'],
  ['exporter --topic.fitler=a', 'Did you mean --topic.filter?'],
  ['exporter --sasl.enabled --no-sasl.handshake', 'SASL without a handshake is not supported'],
  ['exporter --kafka.server=localhost:1 -b localhost:2', 'or --bootstrap-server, not both'],
  [
    'exporter --sasl.password -hunter2',
    'missing. If it starts with a dash, write --sasl.password=PASSWORD.',
  ],
  ['exporter --tls.enabled=false --tls.ca-file ca.pem', 'needs --tls.enabled'],
])('samsa %s is a usage error', async (line, message) => {
  const { code, stderr } = await run(line.split(' '))
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
})

test('the module of every command, tool and local service exports it under its name', async () => {
  for (const entry of commands) expect(await loadCommand(entry), entry.module).toHaveProperty('run')
  for (const entry of tools) expect(await loadTool(entry), entry.module).toHaveProperty('run')
  for (const name of localServiceNames) {
    expect(await importModule(services[name].local.module)).toHaveProperty([name, 'name'], name)
  }
})
