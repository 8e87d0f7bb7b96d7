import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { crashEverywhere } from './storage/crash-campaign.ts'
import { record } from './storage/crash-points.ts'
import { crashScripts } from './storage/scripts.ts'

/** This test tries about one in 83 crashes. `pnpm crash:log` tries them all. */
const STRIDE = 83
const OPERATIONS_MIN = 100

test.each(crashScripts)(
  'a crash before any disk operation loses no guaranteed data: $name',
  async (script) => {
    const { operations, tried, failures } = await crashEverywhere(script, {
      seed: 1,
      stride: STRIDE,
    })
    expect(failures).toEqual([])
    expect(operations).toBeGreaterThanOrEqual(OPERATIONS_MIN)
    expect(tried).toBeGreaterThan(0)
  },
)

test('every operation of the disk door occurs in the scripts', async () => {
  const { disk } = new Simulation({ seed: 1 }).host('node').doors
  const door = Object.getOwnPropertyNames(Object.getPrototypeOf(disk))
  const calls = new Set<string>()
  for (const script of crashScripts) {
    for (const call of (await record(script, 1)).calls) calls.add(call)
  }
  expect(door.length).toBeGreaterThan(15)
  expect(door.filter((name) => name !== 'constructor' && !calls.has(name))).toEqual([])
})
