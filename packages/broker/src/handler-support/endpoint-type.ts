import { ErrorCode } from '@samsa/protocol'
import type { ApiError } from '@samsa/metadata'

/** Endpoint types of DescribeCluster (KIP-919). */
export const BROKER_ENDPOINT = 1
export const CONTROLLER_ENDPOINT = 2

const names: Readonly<Record<number, string>> = {
  [BROKER_ENDPOINT]: 'BROKER',
  [CONTROLLER_ENDPOINT]: 'CONTROLLER',
}

/**
 * Returns the error for a DescribeCluster request whose endpoint type is not the listener's, or null if they match.
 * Version 0 has neither endpoint types nor their error codes, so it gets INVALID_REQUEST.
 */
export function checkEndpointType(
  actual: number,
  requested: number,
  version: number,
): ApiError | null {
  if (requested === actual) return null
  const isKnown = names[requested] !== undefined
  const errorCode = isKnown
    ? ErrorCode.MISMATCHED_ENDPOINT_TYPE
    : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE
  const message = isKnown
    ? `The request was sent to an endpoint of type ${names[actual]}, but we wanted an endpoint of ` +
      `type ${names[requested]}`
    : `Unsupported endpoint type ${requested}`
  return { errorCode: version === 0 ? ErrorCode.INVALID_REQUEST : errorCode, message }
}
