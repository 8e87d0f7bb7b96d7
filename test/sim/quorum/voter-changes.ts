import { nodeId } from '@samsa/base'
import { latestVoters } from '@samsa/raft/core'
import type { ChangeVotersResponse, RaftRequest } from '@samsa/raft/core'
import { LISTENER } from './links.ts'
import type { QuorumNode } from './quorum-node.ts'
import type { QuorumWorld } from './quorum-world.ts'

/** Requests a voter change, as `kafka-metadata-quorum add-controller` does. */

export function addVoter(world: QuorumWorld, node: QuorumNode): void {
  requestChange(world, {
    api: 'AddRaftVoter',
    voter: { id: nodeId(node.id), directoryId: node.directoryId },
    endpoints: [{ name: LISTENER, host: node.name, port: node.port }],
    timeoutMs: 5000,
    ackWhenCommitted: true,
  })
}

export function removeVoter(world: QuorumWorld, node: QuorumNode): void {
  const voter = { id: nodeId(node.id), directoryId: node.directoryId }
  requestChange(world, { api: 'RemoveRaftVoter', voter })
}

function requestChange(world: QuorumWorld, request: RaftRequest): void {
  const raft = world.leader?.raft
  raft?.handle(request, (response) => {
    if ((response as ChangeVotersResponse).error !== 'NONE') return
    world.coverage.countEvent('a voter change request succeeds')
    const { highWatermark, voters } = raft.state
    if (latestVoters(voters).offset < highWatermark) return
    throw new Error('a voter change was acknowledged before it was committed')
  })
}
