import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from '@samsa/protocol'
import { beginQuorumEpochWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/** BeginQuorumEpoch, v0-1 (KIP-595). A new leader of the metadata quorum announces itself. */
export const beginQuorumEpochHandler: Handler<
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  QuorumServices
> = quorumHandler(beginQuorumEpochWire, {
  versions: [0, 1],
  operation: 'clusterAction',
})
