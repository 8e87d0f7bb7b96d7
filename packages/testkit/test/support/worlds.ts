import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { createNodeDoors, type NodeDoorsOptions } from '@samsa/base/node'

import type { DoorWorld } from '../../src/conformance/conformance.ts'
import { Simulation } from '../../src/doors/simulation.ts'
import { MemoryDisk, MemoryVolume } from '../../src/memory/index.ts'

/** Creates a conformance test environment on the real machine, with loopback and a temporary directory. */
export async function realWorld(options: NodeDoorsOptions = {}): Promise<DoorWorld> {
  const root = await mkdtemp(join(tmpdir(), 'samsa-doors-'))
  const doors = createNodeDoors(options)
  return {
    doors,
    peer: doors,
    host: 'localhost',
    root,
    run: (work) => work(),
    stall(ms) {
      const endMs = performance.now() + ms
      while (performance.now() < endMs);
    },
    async close() {
      await doors.compute.close()
      await rm(root, { recursive: true })
    },
  }
}

/** Creates a conformance test environment with two simulated hosts: the node under test and its network peer. */
export async function simulatedWorld(seed: number): Promise<DoorWorld> {
  const simulation = new Simulation({ seed })
  const node = simulation.host('node')
  const peer = simulation.host('peer')
  node.volume.makeDirectories('/data')
  return {
    doors: node.doors,
    peer: peer.doors,
    host: 'node',
    root: '/data',
    run: (work) => simulation.complete(work),
    stall: (ms) => node.freeze(ms),
    close: async () => {},
  }
}

/** Creates a conformance test environment on the real machine, with an in-memory disk. */
export async function worldInMemory(): Promise<DoorWorld> {
  const doors = createNodeDoors()
  const volume = new MemoryVolume({ bytesMax: 2 ** 26, wallMs: () => doors.clock.wallMs() })
  volume.makeDirectory('/data')
  const disk = new MemoryDisk(volume)
  const world = await realWorld()
  return { ...world, doors: { ...doors, disk }, peer: { ...doors, disk }, root: '/data' }
}
