import { nodeId, uuid, ZERO_UUID } from '@samsa/base'
import { defaultTimeouts, type RaftConfig, type Voter } from '../../../src/core/index.ts'
import type { Formatted } from './memory-replica.ts'

/** Builds a test node's Raft config from its ID, its disk number and the IDs of its bootstrap servers. */
export function configOf(id: number, disk = 0, peers: readonly number[] = []): RaftConfig {
  const directory = `${String(id).padStart(10, 'd')}${String(disk).padStart(11, 'l')}A`
  return {
    self: { id: nodeId(id), directoryId: uuid(directory) },
    endpoints: [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }],
    listenerName: 'CONTROLLER',
    kraftVersionMax: 1,
    bootstrap: peers.map((peer, index) => ({
      id: nodeId(-2 - index),
      host: `n${peer}`,
      port: 9093,
    })),
    isJoining: false,
    ...defaultTimeouts,
  }
}

/** Returns the initial voters with which a test disk is formatted. Static voters have no directory IDs. */
export function formattedFor(ids: readonly number[], kraftVersion: number): Formatted {
  const voters = ids.map((id): Voter => {
    const { endpoints, self } = configOf(id)
    const key = kraftVersion === 0 ? { ...self, directoryId: ZERO_UUID } : self
    return { ...key, endpoints, kraftVersionMin: 0, kraftVersionMax: 1 }
  })
  return { voters, kraftVersion }
}

/** The initial state of a disk formatted without voters. Its replica learns the voters from the other replicas. */
export const unvoiced: Formatted = { voters: [], kraftVersion: 0 }
