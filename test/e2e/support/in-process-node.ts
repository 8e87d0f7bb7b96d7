import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createMemoryPool, silentLogger, type Address, type PooledMemory } from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import { loneNodeConfig, startNode, type RunningNode } from '@samsa/broker'
import {
  createBatchTools,
  createRealDoors,
  formatStorage,
  loadNodeAccelerators,
} from '@samsa/broker/server'
import { testThreadsConfigs, testThreadsCount } from '../../support/network-threads.ts'

/** A node running in the test process, with real sockets and a temporary directory. */
export interface InProcessNode {
  readonly node: RunningNode
  readonly address: Address
  readonly controllerAddress: Address
  readonly folder: string
  readonly memory: PooledMemory
  dispose(): Promise<void>
}

/** Replaces the network with one that has network threads, if `SAMSA_TEST_NETWORK_THREADS` is set. */
export function withTestThreads(doors: NodeDoors): NodeDoors {
  return testThreadsCount === 0 ? doors : { ...doors, net: createRealDoors(silentLogger).net }
}

/** Starts a node. By default, released buffers are overwritten with garbage to expose any use after release. */
export async function startInProcessNode(
  overrides: readonly string[] = [],
  doors: NodeDoors = createNodeDoors(),
  memory: PooledMemory = createMemoryPool({ poison: true }),
): Promise<InProcessNode> {
  const folder = await mkdtemp(join(tmpdir(), 'samsa-node-'))
  try {
    return await startIn(
      folder,
      [...testThreadsConfigs, ...overrides],
      withTestThreads(doors),
      memory,
    )
  } catch (error) {
    // The node failed to start, so the caller cannot dispose of it. Remove its temporary directory here.
    await rm(folder, { recursive: true, force: true })
    throw error
  }
}

async function startIn(
  folder: string,
  overrides: readonly string[],
  doors: NodeDoors,
  memory: PooledMemory,
): Promise<InProcessNode> {
  const config = loneNodeConfig({ logDir: folder, overrides })
  await formatStorage({ config })
  const node = await startNode({
    config,
    doors,
    logger: silentLogger,
    tools: createBatchTools(loadNodeAccelerators()),
    memory,
    closeDoors: () => doors.compute.close(),
  })
  const addressOf = (name: string): Address => {
    const address = node.addresses.get(name)
    if (address === undefined) throw new Error(`${name} is not bound`)
    return address
  }
  return {
    node,
    address: addressOf('PLAINTEXT'),
    controllerAddress: addressOf('CONTROLLER'),
    folder,
    memory,
    dispose: async () => {
      await node.stop()
      await rm(folder, { recursive: true, force: true })
    },
  }
}
