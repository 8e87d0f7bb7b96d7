import type { EndQuorumEpochRequest, EndQuorumEpochResponse } from '@samsa/protocol'
import { endQuorumEpochWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/** EndQuorumEpoch, v0-1 (KIP-595). The leader of the metadata quorum resigns and lists its preferred successors. */
export const endQuorumEpochHandler: Handler<
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  QuorumServices
> = quorumHandler(endQuorumEpochWire, {
  versions: [0, 1],
  operation: 'clusterAction',
})
