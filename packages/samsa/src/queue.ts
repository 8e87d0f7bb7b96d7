import {
  RejectError as InternalRejectError,
  RetryLaterError as InternalRetryLaterError,
} from '@samsa/client/queue'
import type * as api from '../types/queue.d.ts'
import { openQueue } from './queue/open-queue.ts'

const RejectError: typeof api.RejectError = InternalRejectError
const RetryLaterError: typeof api.RetryLaterError = InternalRetryLaterError

export { openQueue, RejectError, RetryLaterError }
export type { JobTotals } from '../types/queue.d.ts'
