import { type HttpResponse, sendHttp } from '@samsa/base/node'
import { cancelledError, ObjectStoreError, type StoreFailure } from './object-store.ts'
import { readXmlElement } from './xml.ts'

export type AwsRequest = Omit<Parameters<typeof sendHttp>[0], 'responseBytesMax'>

/** A page of 1,000 keys of 1,024 bytes fits, even if every character is escaped. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024
/**
 * https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html
 * The codes for throttling are those that AWS's SDKs retry, because STS and other stores send some with HTTP 400.
 */
const FAILURES: ReadonlyMap<string, StoreFailure> = new Map([
  ['BadDigest', 'STORE_UNAVAILABLE'],
  ['ConditionalRequestConflict', 'STORE_UNAVAILABLE'],
  ['ExpiredTokenException', 'STORE_UNAVAILABLE'],
  ['IDPCommunicationError', 'STORE_UNAVAILABLE'],
  ['IncompleteBody', 'STORE_UNAVAILABLE'],
  ['InternalError', 'STORE_UNAVAILABLE'],
  ['NoSuchKey', 'STORE_NOT_FOUND'],
  ['NoSuchUpload', 'STORE_NOT_FOUND'],
  ['OperationAborted', 'STORE_UNAVAILABLE'],
  ['PriorRequestNotComplete', 'STORE_THROTTLED'],
  ['RequestLimitExceeded', 'STORE_THROTTLED'],
  ['RequestThrottled', 'STORE_THROTTLED'],
  ['RequestTimeout', 'STORE_UNAVAILABLE'],
  ['ServiceUnavailable', 'STORE_UNAVAILABLE'],
  ['SlowDown', 'STORE_THROTTLED'],
  ['Throttling', 'STORE_THROTTLED'],
  ['ThrottlingException', 'STORE_THROTTLED'],
  ['TooManyRequestsException', 'STORE_THROTTLED'],
])
/** By error code, or else by HTTP status. */
const ADVICE: ReadonlyMap<string | number, string> = new Map<string | number, string>([
  ['RequestTimeTooSkewed', " Correct this machine's clock."],
  [301, ' Check the region.'],
  [403, ' Check the credentials and their permissions.'],
])

export function subjectOf({ method, url }: AwsRequest): string {
  const { origin, pathname } = new URL(url)
  return `${method} ${origin}${pathname}`
}

export function errorOfNetwork(request: AwsRequest, error: unknown): ObjectStoreError {
  if (request.signal?.aborted) return cancelledError(new URL(request.url).origin)
  const { message, code = '' } = error as NodeJS.ErrnoException
  const isFatal = /CERT|SIGNATURE|NET_PERMISSION|ERR_INVALID|EPROTO/.test(code)
  const isPlainHttp =
    code === 'EPROTO' && /wrong version number|packet length too long/.test(message)
  const reason = isPlainHttp
    ? 'the server does not use TLS. The endpoint may need http:// instead'
    : message.trim() || code
  return new ObjectStoreError(
    isFatal ? 'STORE_REFUSED' : 'STORE_UNAVAILABLE',
    `${subjectOf(request)} failed: ${reason}.`,
  )
}

/** Only S3's own code says that an object is missing, because a proxy or a wrong endpoint also responds with 404. */
export function errorOfResponse(subject: string, status: number, xml: string): ObjectStoreError {
  const code = readXmlElement(xml, 'Code') ?? ''
  const reason = [`HTTP ${status}`, code, readXmlElement(xml, 'Message')?.slice(0, 300)]
  const isBusy = status === 408 || (status >= 500 && status !== 501)
  const usual = status === 429 ? 'STORE_THROTTLED' : isBusy ? 'STORE_UNAVAILABLE' : 'STORE_REFUSED'
  return new ObjectStoreError(
    FAILURES.get(code) ?? usual,
    `${subject} failed: ${reason.filter(Boolean).join(', ').replace(/\.$/, '')}.${ADVICE.get(code) ?? ADVICE.get(status) ?? ''}`,
  )
}

/**
 * Sends a request to S3 or STS. Rejects with `ObjectStoreError` on a network error, or on an error response whose HTTP
 * status is not listed in `acceptedStatuses`.
 */
export async function sendAwsRequest(
  request: AwsRequest,
  acceptedStatuses: readonly number[] = [],
): Promise<HttpResponse> {
  let response
  try {
    response = await sendHttp({ ...request, responseBytesMax: RESPONSE_BYTES_MAX })
  } catch (error) {
    throw errorOfNetwork(request, error)
  }
  const { status, text } = response
  // The body is checked for an error too, because S3 sends HTTP 200 for CompleteMultipartUpload before it has finished.
  // Only in the result of DeleteObjects is an error about a single key.
  const hasError = /<Error[ >]/.test(text) && !text.includes('<DeleteResult')
  if (acceptedStatuses.includes(status) || (status < 300 && !hasError)) return response
  throw errorOfResponse(subjectOf(request), status, text)
}
