import type { VoteRequest, VoteResponse } from '@samsa/protocol'
import { voteWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/** Vote, v0-2 (KIP-595, KIP-853). A candidate requests this replica's vote or, from v2, a pre-vote (KIP-996). */
export const voteHandler: Handler<VoteRequest, VoteResponse, QuorumServices> = quorumHandler(
  voteWire,
  {
    versions: [0, 2],
    operation: 'clusterAction',
  },
)
