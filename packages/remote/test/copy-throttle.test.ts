import { sleep } from '@samsa/base'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { CopyThrottle } from '../src/work/copy-throttle.ts'
import { Slots } from '../src/work/limits.ts'

const MIB = 2 ** 20

test.for([
  { what: 'twice the rate of the appends', appended: 64, seconds: 8 },
  { what: 'a minimum rate if little is appended', appended: 1, seconds: 16 },
  { what: 'a rate that ends them within a minute', appended: 1, segments: 32, seconds: 60 },
  { what: 'full speed if nothing is appended', appended: 0, seconds: 1 },
  { what: 'full speed once a waiting one is behind', appended: 1, behindMs: 2500, seconds: 3 },
  { what: 'all that a slow store takes', appended: 64, partMs: 500, seconds: 32 },
])('copies that are due together get $what', async (shape) => {
  const { appended, seconds, segments = 4, behindMs = Infinity, partMs = 0 } = shape
  const simulation = new Simulation({ seed: 1 })
  const { clock } = simulation.host('h').doors
  const { signal } = new AbortController()
  const log = {
    get sizeBytes() {
      return (appended * MIB * simulation.nowMs) / 1000
    },
  }
  const copies = new CopyThrottle(clock, () => [log])
  const slots = new Slots(() => 2)
  const copy = (_: unknown, index: number): Promise<void> => {
    const isBehind = () => index === segments - 1 && simulation.nowMs >= behindMs
    return copies.run({ sizeBytes: 256 * MIB, isBehind }, (throttle) =>
      slots.run(signal, async () => {
        for (let part = 0; part < 32; part++) {
          for (const bytes of [MIB, 7 * MIB]) await throttle(bytes, signal)
          await sleep(clock, partMs)
        }
      }),
    )
  }
  await simulation.complete(() => Promise.all(Array.from({ length: segments }, copy)))
  expect(Math.round(simulation.nowMs / 1000)).toBe(seconds)
})
