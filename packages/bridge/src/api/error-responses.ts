import { ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { fieldOf, HttpError, type HttpResponse, type SchemaViolation } from '@samsa/service/http'
import { LoginError } from '@samsa/service/login'
import { BridgeError, type BridgeErrorKind } from '../bridge-error.ts'
import { jsonResponse } from './route-parts.ts'

/** The error body of Strimzi's bridge, plus `field`. Messages that clients may match on keep Strimzi's wording. */
export interface ErrorBody {
  readonly error_code: number
  readonly message: string
  readonly validation_errors?: readonly string[]
  readonly field?: string | undefined
}

const statusByKind: Readonly<Record<BridgeErrorKind | LoginError['kind'], number>> = {
  invalid: 422,
  notFound: 404,
  conflict: 409,
  unauthenticated: 401,
  notAcceptable: 406,
  corrupt: 500,
  tooMany: 429,
  unavailable: 503,
}

const kafkaErrorsByStatus: Readonly<Record<number, readonly number[]>> = {
  403: [
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    ErrorCode.GROUP_AUTHORIZATION_FAILED,
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ],
  404: [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID],
  409: [
    ErrorCode.OFFSET_OUT_OF_RANGE,
    ErrorCode.REBALANCE_IN_PROGRESS,
    ErrorCode.UNKNOWN_MEMBER_ID,
    ErrorCode.ILLEGAL_GENERATION,
    ErrorCode.STALE_MEMBER_EPOCH,
    ErrorCode.FENCED_MEMBER_EPOCH,
    ErrorCode.FENCED_INSTANCE_ID,
    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
    ErrorCode.GROUP_ID_NOT_FOUND,
    ErrorCode.GROUP_MAX_SIZE_REACHED,
  ],
  413: [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE],
  422: [
    ErrorCode.INVALID_TOPIC_EXCEPTION,
    ErrorCode.INVALID_PARTITIONS,
    ErrorCode.INVALID_REPLICATION_FACTOR,
    ErrorCode.INVALID_REQUEST,
    ErrorCode.INVALID_RECORD,
    ErrorCode.INVALID_TIMESTAMP,
    ErrorCode.INVALID_GROUP_ID,
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    ErrorCode.INVALID_COMMIT_OFFSET_SIZE,
    ErrorCode.OFFSET_METADATA_TOO_LARGE,
    ErrorCode.POLICY_VIOLATION,
  ],
  429: [ErrorCode.THROTTLING_QUOTA_EXCEEDED],
}

/** Whether an error was caused by the HTTP request or by Kafka. Any other error is a bug in the bridge. */
export function isExpected(error: unknown): boolean {
  return (
    error instanceof BridgeError ||
    error instanceof LoginError ||
    error instanceof HttpError ||
    error instanceof ClientError
  )
}

export function errorResponse(error: unknown): HttpResponse {
  const body = errorBodyOf(error)
  return jsonResponse(body, body.error_code)
}

export function errorBodyOf(error: unknown): ErrorBody {
  if (error instanceof BridgeError) {
    return { error_code: statusByKind[error.kind], message: error.message, field: error.field }
  }
  if (error instanceof LoginError)
    return { error_code: statusByKind[error.kind], message: error.message }
  if (error instanceof HttpError) return httpErrorBody(error)
  if (error instanceof ClientError) return { error_code: statusOf(error), message: error.message }
  return { error_code: 500, message: 'Internal Server Error' }
}

function statusOf({ code, errorCode }: ClientError): number {
  for (const [status, codes] of Object.entries(kafkaErrorsByStatus)) {
    if (codes.includes(errorCode)) return Number(status)
  }
  if (code === 'CLIENT_NO_OFFSET') return 409
  return ['CLIENT_TIMED_OUT', 'CLIENT_DISCONNECTED', 'CLIENT_CLOSED'].includes(code) ? 503 : 500
}

function httpErrorBody({ kind, status, message, violation }: HttpError): ErrorBody {
  const invalid = (what: string): ErrorBody => ({
    error_code: 400,
    message: `Validation error on: ${what}`,
  })
  if (violation !== undefined) {
    const details = { validation_errors: describeViolation(violation), field: fieldOf(violation) }
    return { ...invalid('Schema validation error'), ...details }
  }
  if (kind === 'badBody') return invalid(`The request body can't be decoded: ${message}`)
  if (kind === 'mediaType') {
    return invalid(`The format of the request body is not supported: ${message}`)
  }
  // Strimzi's bridge returns 500 if a proxy's forwarding headers name an invalid protocol, so this bridge does too.
  return { error_code: kind === 'forwardedProto' ? 500 : status, message }
}

function describeViolation({ in: location, path, problem }: SchemaViolation): readonly string[] {
  const steps = (location === 'body' ? path : []).map((step) =>
    typeof step === 'number'
      ? 'Items did not match schema'
      : `Property "${step}" does not match schema`,
  )
  switch (problem.kind) {
    case 'missing':
      return [...steps, `Instance does not have required property "${problem.property}"`]
    case 'unknown':
      return [
        ...steps,
        `Property "${problem.property}" does not match additional properties schema`,
      ]
    case 'type':
      return [...steps, `Instance type ${problem.actual} is invalid. Expected ${problem.expected}`]
    case 'other':
      return [...steps, `Instance ${problem.text}`]
  }
}
