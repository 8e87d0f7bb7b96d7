import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defaultLogConfig } from '@samsa/log'
import { expect, test } from 'vitest'
import { formatted } from './support/formatted.ts'
import { type LogFixture, TOPIC_ID } from './support/log-fixture.ts'

const tiered = { ...defaultLogConfig, isTiered: true }

const readVersion = ({ directory }: LogFixture): string =>
  /^version=(.*)/m.exec(readFileSync(join(directory, 'meta.properties'), 'utf8'))![1]!

test('a directory is marked while tiering is enabled, and unmarked by a shutdown without tiered logs', async () => {
  await using fixture = await formatted()
  const manager = await fixture.openManager({ isTieringEnabled: true })
  await manager.load(() => defaultLogConfig)
  expect(readVersion(fixture)).toBe('01')
  await manager.close()
  expect(readVersion(fixture)).toBe('1')
})

test('a directory with a tiered log stays marked after a shutdown, and after a start that loads no logs', async () => {
  await using fixture = await formatted()
  const manager = await fixture.openManager({ isTieringEnabled: true })
  await manager.load(() => tiered)
  await manager.getOrCreate('t', TOPIC_ID, 0, tiered)
  await manager.close()
  await (await fixture.openManager()).close()
  expect(readVersion(fixture)).toBe('01')
})
