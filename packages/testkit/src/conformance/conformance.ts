import { assert, type Doors } from '@samsa/base'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'

/** The real or simulated environment in which door conformance cases run. */
export interface DoorWorld {
  /** Doors of the node under test. */
  readonly doors: Doors
  /** Doors of the node's network peer; the same as `doors` if both run in one process. */
  readonly peer: Doors
  /** Host name under which the peer reaches the node. */
  readonly host: string
  /** An empty directory of the node. */
  readonly root: string
  /** Runs `work` to completion, advancing virtual time in a simulation. */
  run(work: () => Promise<void>): Promise<void>
  /** Blocks the node's event loop for `ms` while the network keeps running. */
  stall(ms: number): void
  close(): Promise<void>
}

/** One guarantee that every implementation of a door must meet. */
export interface DoorCase {
  readonly promise: string
  check(world: DoorWorld): Promise<void>
}

/** Defines a test for each case, each with a new `DoorWorld`. */
export function defineConformanceTests(
  title: string,
  cases: readonly DoorCase[],
  createWorld: (index: number) => Promise<DoorWorld>,
): void {
  describe(`${title}`, () => {
    const current: { world?: DoorWorld } = {}
    let createdCount = 0
    beforeEach(async () => {
      current.world = await createWorld(createdCount++)
    })
    afterEach(async () => {
      await current.world?.close()
    })
    test.each(cases)('$promise', async (entry) => {
      const { world } = current
      assert(world !== undefined, 'beforeEach must have created a world for this case')
      await expect(world.run(() => entry.check(world))).resolves.toBeUndefined()
    })
  })
}
