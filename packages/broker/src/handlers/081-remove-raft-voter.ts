import type { RemoveRaftVoterRequest, RemoveRaftVoterResponse } from '@samsa/protocol'
import { removeRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'
import type { SharedHandler } from './services.ts'
import { voterChangeHandler } from './voter-change-handler.ts'

/** RemoveRaftVoter, v0 (KIP-853). Removes a controller from the voters and responds once the change is committed. */
export const quorumRemoveRaftVoterHandler: Handler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
  QuorumServices
> = quorumHandler(removeRaftVoterWire, {
  versions: [0, 0],
  operation: 'alter',
})

/** The RemoveRaftVoter handler. On a broker, the request is forwarded to the KRaft leader. */
export const removeRaftVoterHandler: SharedHandler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse
> = voterChangeHandler(quorumRemoveRaftVoterHandler)
