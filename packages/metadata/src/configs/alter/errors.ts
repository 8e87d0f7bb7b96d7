import { ErrorCode } from '@samsa/protocol'
import type { ApiError } from '../../controller/api-error.ts'

export const invalidRequest = (message: string): ApiError => ({
  errorCode: ErrorCode.INVALID_REQUEST,
  message,
})

export const invalidConfig = (message: string): ApiError => ({
  errorCode: ErrorCode.INVALID_CONFIG,
  message,
})

/** Apache Kafka's default message for INVALID_REQUEST, copied because administrators search for it. */
export const INVALID_REQUEST_MESSAGE: string =
  'This most likely occurs because of a request being malformed by the client library or the message ' +
  'was sent to an incompatible broker. See the broker logs for more details.'
