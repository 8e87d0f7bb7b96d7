import type { VolumeStatus } from '@samsa/base'
import type { LogDirectory, LogManager } from '@samsa/log'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { VolumeWatch } from '../../src/metrics/volume-watch.ts'

test('a hung disk does not block a scrape, and is reported once it responds', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { clock } = simulation.host('node').doors
  const hanging = Promise.withResolvers<VolumeStatus>()
  const room = { totalBytes: 100, usableBytes: 40 }
  const volumes = new Map<string, Promise<VolumeStatus>>([
    ['/quick', Promise.resolve(room)],
    ['/hanging', hanging.promise],
  ])
  const logs = {
    directories: [...volumes.keys()].map((path) => ({ path, isOffline: false }) as LogDirectory),
    volumeOf: ({ path }: LogDirectory) => volumes.get(path)!,
  } as unknown as LogManager
  const watch = new VolumeWatch(clock)
  const tookMs = await simulation.complete(async () => {
    const fromMs = clock.monotonicMs()
    await watch.refresh(logs)
    return clock.monotonicMs() - fromMs
  })
  expect(tookMs).toBeLessThan(100)
  expect([...watch.known]).toEqual([['/quick', room]])
  hanging.resolve(room)
  await simulation.complete(() => watch.refresh(logs))
  expect(watch.known.get('/hanging')).toEqual(room)
})

test('an offline directory has no volume metrics', async () => {
  const simulation = new Simulation({ seed: 1 })
  const watch = new VolumeWatch(simulation.host('node').doors.clock)
  const directory = { path: '/one', isOffline: false }
  const logs = {
    directories: [directory],
    volumeOf: () => Promise.resolve({ totalBytes: 100, usableBytes: 40 }),
  } as unknown as LogManager
  await simulation.complete(() => watch.refresh(logs))
  expect(watch.known.size).toBe(1)
  directory.isOffline = true
  await simulation.complete(() => watch.refresh(logs))
  expect(watch.known.size).toBe(0)
})
