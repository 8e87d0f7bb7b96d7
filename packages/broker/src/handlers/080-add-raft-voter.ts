import { respondWith, nodeId } from '@samsa/base'
import { hasControllerRegistration, type MetadataImage } from '@samsa/metadata'
import {
  type AddRaftVoterRequest,
  addRaftVoterResponse,
  type AddRaftVoterResponse,
  ErrorCode,
} from '@samsa/protocol'
import { addRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'
import type { SharedHandler } from './services.ts'
import { voterChangeHandler } from './voter-change-handler.ts'

/**
 * AddRaftVoter, v0-1 (KIP-853). Adds a caught-up controller to the voters. Responds once the change is committed
 * or, if a v1 request says so, once it is written (KIP-1186).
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
 * The AddRaftVoter handler, which also rejects a broker-only node with INVALID_REQUEST. Such a node has no
 * controller listener on which to vote or lead. The check is here because the Raft layer cannot distinguish a
 * broker from other observers.
 */
export const addRaftVoterHandler: SharedHandler<AddRaftVoterRequest, AddRaftVoterResponse> = {
  ...forwarded,

  admit(request, context) {
    const { metadata, quorum } = context.services
    const isRejected =
      quorum.leaderAndEpoch().leaderId === quorum.nodeId &&
      isBrokerOnly(metadata.image(), request.voterId) &&
      checkClusterAccess(context, 'alter') === null
    if (!isRejected) return forwarded.admit(request, context)
    const errorMessage = `Node ${request.voterId} is a broker, not a controller. Only controllers can be voters.`
    return respondWith(addRaftVoterResponse({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage }))
  },
}

function isBrokerOnly({ cluster, features }: MetadataImage, voterId: number): boolean {
  if (voterId < 0 || !hasControllerRegistration(features.metadataVersion)) return false
  return cluster.brokers.has(nodeId(voterId)) && !cluster.controllers.has(nodeId(voterId))
}
