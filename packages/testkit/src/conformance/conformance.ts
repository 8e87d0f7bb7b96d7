import { assert, type Doors } from '@samsa/base'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'

/** The real or simulated environment in which the conformance tests for the I/O interfaces run. */
export interface DoorWorld {
  /** The I/O interfaces of the node under test. */
  readonly doors: Doors
  /**
   * The I/O interfaces for the other end of the test's network connections. If both ends run in one process, they
   * share the same interfaces.
   */
  readonly peer: Doors
  /** The host name at which the test's network peer reaches the node under test. */
  readonly host: string
  /** An empty directory on the node's disk, for the test's files. */
  readonly root: string
  /** Runs an async function to completion, advancing virtual time in a simulation. */
  run(work: () => Promise<void>): Promise<void>
  /** Blocks the node's event loop for `ms` while the network keeps running. */
  stall(ms: number): void
  close(): Promise<void>
}

/**
 * A conformance test: one guarantee that both the real and the simulated implementation of an I/O interface must
 * meet.
 */
export interface DoorCase {
  readonly promise: string
  check(world: DoorWorld): Promise<void>
}

/** Registers each conformance case as a test that runs in a new environment. */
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
