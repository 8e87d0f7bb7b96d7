import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DiskError } from '@samsa/base'
import { defaultLogConfig } from '@samsa/log'
import { expect, test, vi } from 'vitest'
import { verifyMetaProperties } from '../src/meta/meta-properties.ts'
import { append } from './support/log-calls.ts'
import { batchOf } from './support/batches.ts'
import { formatted } from './support/formatted.ts'
import { DIRECTORY_ID, type LogFixture, TOPIC_ID } from './support/log-fixture.ts'

const tiered = { ...defaultLogConfig, isTiered: true }

const readVersion = ({ directory }: LogFixture): string =>
  /^version=(.*)/m.exec(readFileSync(join(directory, 'meta.properties'), 'utf8'))![1]!

async function startAndStop(fixture: LogFixture): Promise<void> {
  const manager = await fixture.openManager({ isTieringEnabled: true })
  await manager.load(() => defaultLogConfig)
  await manager.close()
}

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

test('a directory stays marked until its stray tiered log is removed', async () => {
  await using fixture = await formatted()
  const manager = await fixture.openManager({ isTieringEnabled: true })
  await manager.load(() => tiered)
  await append(await manager.getOrCreate('t', TOPIC_ID, 0, tiered), batchOf({ valueBytes: 1 }))
  await manager.close()
  const stray = join(fixture.directory, `t-0.${'0'.repeat(32)}-stray`)
  renameSync(fixture.path(''), stray)
  await startAndStop(fixture)
  expect(readVersion(fixture)).toBe('01')
  rmSync(stray, { recursive: true })
  await startAndStop(fixture)
  expect(readVersion(fixture)).toBe('1')
})

test('a corrupt ID still fails its checksum after the directory is marked and unmarked', async () => {
  await using fixture = await formatted()
  const path = join(fixture.directory, 'meta.properties')
  writeFileSync(path, readFileSync(path, 'utf8').replace(DIRECTORY_ID, TOPIC_ID))
  await startAndStop(fixture)
  expect(() => verifyMetaProperties(readFileSync(path, 'utf8'), path)).toThrow('checksum')
})

test('a full disk does not prevent a start, and is marked once it has space', async () => {
  await using fixture = await formatted()
  const open = fixture.disk.open.bind(fixture.disk)
  fixture.disk.open = (path, mode) =>
    path.endsWith('meta.properties.tmp')
      ? Promise.reject(new DiskError('DISK_FULL', 'open', path, 'ENOSPC'))
      : open(path, mode)
  const intervals = { startOffsetCheckpointMs: 10 }
  const manager = await fixture.openManager({ isTieringEnabled: true, intervals })
  await manager.load(() => defaultLogConfig)
  expect(readVersion(fixture)).toBe('1')
  expect(fixture.logger.lines.join()).toContain('warn failed to record in meta.properties')
  fixture.disk.open = open
  manager.start({ brokerEpoch: () => 1, highWatermark: (log) => log.logEndOffset })
  await vi.waitUntil(() => readVersion(fixture) === '01', { timeout: 5000 })
})
