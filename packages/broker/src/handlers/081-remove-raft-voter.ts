import { answer } from '@samsa/base'
import {
  ErrorCode,
  type RemoveRaftVoterRequest,
  removeRaftVoterResponse,
  type RemoveRaftVoterResponse,
} from '@samsa/protocol'
import { removeRaftVoterWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'
import type { ControllerHandler } from './services.ts'
import { clusterRefusal } from '../answers/authorized-operations.ts'

/**
 * RemoveRaftVoter, v0 (KIP-853): a controller loses its vote. Answered once that is committed.
 */
export const removeRaftVoterHandler: Handler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
  QuorumServices
> = quorumHandler(removeRaftVoterWire, {
  versions: [0, 0],
  operation: 'alter',
})

/**
 * RemoveRaftVoter on a whole node, which serves no AddRaftVoter: a removal could never be undone, so the
 * leader of several voters answers UNSUPPORTED_VERSION, as Kafka does where voters are static. In all other
 * cases the quorum refuses by itself.
 */
export const fixedVotersHandler: ControllerHandler<
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse
> = {
  ...removeRaftVoterHandler,

  admit(request, context) {
    const leadsOthers = context.services.quorum.voterStates().length > 1
    if (!leadsOthers || clusterRefusal(context, 'alter') !== null)
      return removeRaftVoterHandler.admit(request, context)
    const errorMessage = 'Changing the voters of the metadata quorum is not supported yet.'
    return answer(
      removeRaftVoterResponse({ errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage }),
    )
  },
}
