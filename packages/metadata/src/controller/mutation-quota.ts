import { ErrorCode } from '@samsa/protocol'
import type { ApiError } from './api-error.ts'

/** The client's `controller_mutation_rate` quota (KIP-599). Validate-only requests count against it too. */
export interface MutationQuota {
  /**
   * Counts one topic's partitions against the controller mutation quota. Returns false if the quota is exceeded and
   * the topic must be rejected.
   */
  takeMutations(partitionCount: number): boolean
}

export const quotaExceeded: ApiError = {
  errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  message: null,
}
