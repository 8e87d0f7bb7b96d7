import { answer } from '@samsa/base'
import {
  alterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
  type AlterPartitionReassignmentsResponse,
  ErrorCode,
} from '@samsa/protocol'
import { alterPartitionReassignments, reassignmentsRefusal } from '@samsa/metadata'
import type { SharedHandler } from './services.ts'
import { clusterRefusal } from '../answers/authorized-operations.ts'

/**
 * AlterPartitionReassignments, v0-1 (KIP-455, KIP-860). Decided by the controller. A move to a broker
 * that is registered and down begins, and goes on until it is cancelled or the broker is back.
 */
export const alterPartitionReassignmentsHandler: SharedHandler<
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse
> = {
  api: alterPartitionReassignmentsApi,
  versions: [0, 1],
  isForController: () => true,

  admit(request, context) {
    const refused = (errorCode: number): AlterPartitionReassignmentsResponse =>
      reassignmentsRefusal(request, { errorCode, message: null })
    const refusal = clusterRefusal(context, 'alter')
    if (refusal !== null) return answer(reassignmentsRefusal(request, refusal))
    if (request.topics.length === 0) {
      return answer(alterPartitionReassignmentsResponse({ errorMessage: '' }))
    }
    if (request.timeoutMs <= 0) return answer(refused(ErrorCode.REQUEST_TIMED_OUT))
    return context.services.controller.submit(alterPartitionReassignments(request), refused)
  },
}
