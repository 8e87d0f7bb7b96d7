import { answer, nodeId } from '@samsa/base'
import { hasControllerRegistration, type MetadataImage } from '@samsa/metadata'
import {
  type AddRaftVoterRequest,
  addRaftVoterResponse,
  type AddRaftVoterResponse,
  ErrorCode,
} from '@samsa/protocol'
import { addRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { clusterRefusal } from '../answers/authorized-operations.ts'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'
import type { SharedHandler } from './services.ts'
import { voterChangeHandler } from './voter-change-handler.ts'

/**
 * AddRaftVoter, v0-1 (KIP-853): a controller that has caught up gets a vote. Answered once that is
 * committed; from v1 on, where it is asked so, once it is written (KIP-1186).
 */
export const quorumAddRaftVoterHandler: Handler<
  AddRaftVoterRequest,
  AddRaftVoterResponse,
  QuorumServices
> = quorumHandler(addRaftVoterWire, {
  versions: [0, 1],
  operation: 'alter',
})

const forwarded = voterChangeHandler(quorumAddRaftVoterHandler)

/**
 * The same on a whole node. To the quorum a broker looks like any observer, but it has no listener on which to
 * vote or lead: it is refused with INVALID_REQUEST.
 */
export const addRaftVoterHandler: SharedHandler<AddRaftVoterRequest, AddRaftVoterResponse> = {
  ...forwarded,

  admit(request, context) {
    const { metadata, quorum } = context.services
    const isRefused =
      quorum.leaderAndEpoch().leaderId === quorum.nodeId &&
      isBrokerOnly(metadata.image(), request.voterId) &&
      clusterRefusal(context, 'alter') === null
    if (!isRefused) return forwarded.admit(request, context)
    const errorMessage = `Node ${request.voterId} is a broker and no controller: only controllers can vote.`
    return answer(addRaftVoterResponse({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage }))
  },
}

function isBrokerOnly({ cluster, features }: MetadataImage, voterId: number): boolean {
  if (voterId < 0 || !hasControllerRegistration(features.metadataVersion)) return false
  return cluster.brokers.has(nodeId(voterId)) && !cluster.controllers.has(nodeId(voterId))
}
