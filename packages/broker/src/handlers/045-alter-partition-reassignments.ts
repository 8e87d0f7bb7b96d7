import { respondWith } from '@samsa/base'
import {
  alterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
  type AlterPartitionReassignmentsResponse,
  ErrorCode,
} from '@samsa/protocol'
import { alterPartitionReassignments, reassignmentsErrorResponse } from '@samsa/metadata'
import type { SharedHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/**
 * AlterPartitionReassignments, v0-1 (KIP-455, KIP-860). Handled by the controller. A reassignment to a registered
 * but offline broker is accepted, and stays in progress until it is cancelled or the broker returns.
 */
export const alterPartitionReassignmentsHandler: SharedHandler<
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse
> = {
  api: alterPartitionReassignmentsApi,
  versions: [0, 1],
  isForController: () => true,

  admit(request, context) {
    const errorResponse = (errorCode: number): AlterPartitionReassignmentsResponse =>
      reassignmentsErrorResponse(request, { errorCode, message: null })
    const apiError = checkClusterAccess(context, 'alter')
    if (apiError !== null) return respondWith(reassignmentsErrorResponse(request, apiError))
    if (request.topics.length === 0) {
      return respondWith(alterPartitionReassignmentsResponse({ errorMessage: '' }))
    }
    if (request.timeoutMs <= 0) return respondWith(errorResponse(ErrorCode.REQUEST_TIMED_OUT))
    return context.services.controller.submit(alterPartitionReassignments(request), errorResponse)
  },
}
