import type { RemoveRaftVoterRequest, RemoveRaftVoterResponse } from '@samsa/protocol'
import { removeRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'
import type { SharedHandler } from './services.ts'
import { voterChangeHandler } from './voter-change-handler.ts'

/**
 * RemoveRaftVoter, v0 (KIP-853): a controller loses its vote. Answered once that is committed.
 */
export const quorumRemoveRaftVoterHandler: Handler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
  QuorumServices
> = quorumHandler(removeRaftVoterWire, {
  versions: [0, 0],
  operation: 'alter',
})

/** The same on a whole node. */
export const removeRaftVoterHandler: SharedHandler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse
> = voterChangeHandler(quorumRemoveRaftVoterHandler)
