import { respondWith } from '@samsa/base'
import type { Handler } from '@samsa/network'
import { ErrorCode } from '@samsa/protocol'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'
import { hasForwardingTimedOut } from '../handler-support/remote-controller.ts'
import type { QuorumServices } from './quorum-handler.ts'
import type { SharedHandler } from './services.ts'

/** Wraps the AddRaftVoter or RemoveRaftVoter handler so that a broker forwards the request to the KRaft leader. */
export function voterChangeHandler<Request, Response>(
  ofQuorum: Handler<Request, Response, QuorumServices>,
): SharedHandler<Request, Response> {
  return {
    ...ofQuorum,
    isForController: () => true,

    admit(request, context) {
      if (hasForwardingTimedOut(context.services)) {
        const errorCode =
          checkClusterAccess(context, 'alter')?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT
        return respondWith(ofQuorum.api.errorResponse(errorCode, context.version))
      }
      return ofQuorum.admit(request, context)
    },
  }
}
