import type { UpdateRaftVoterRequest, UpdateRaftVoterResponse } from '@samsa/protocol'
import { updateRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/** UpdateRaftVoter, v0 (KIP-853). A voter reports its listeners and its supported `kraft.version` range. */
export const updateRaftVoterHandler: Handler<
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
  QuorumServices
> = quorumHandler(updateRaftVoterWire, {
  versions: [0, 0],
  operation: 'clusterAction',
})
