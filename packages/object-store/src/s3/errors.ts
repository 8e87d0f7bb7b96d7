import type { HttpResponse } from '../http/client.ts'
import { errorOfStatus } from '../http/errors.ts'
import { readXmlElement } from '../http/xml.ts'
import type { ObjectStoreError, StoreFailure } from '../object-store.ts'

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
  ['NotImplemented', 'STORE_REFUSED'],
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
  ['XAmzContentChecksumMismatch', 'STORE_UNAVAILABLE'],
])
const STALE_KEYS =
  /^(ExpiredToken|InvalidToken|TokenRefreshRequired|InvalidAccessKeyId|InvalidClientTokenId)/

const codeOf = ({ text }: HttpResponse): string => readXmlElement(text, 'Code') ?? ''

export function errorOfAws(response: HttpResponse, advice?: string): ObjectStoreError {
  const code = codeOf(response)
  return errorOfStatus(response, {
    details: [code, readXmlElement(response.text, 'Message')],
    failure: FAILURES.get(code),
    advice: adviceFor(response) ?? advice,
  })
}

function adviceFor(response: HttpResponse): string | undefined {
  if (codeOf(response) === 'RequestTimeTooSkewed') return "Correct this machine's clock."
  const isMisdirected = response.status < 400 || codeOf(response) === 'AuthorizationHeaderMalformed'
  const region = isMisdirected && bucketRegionOf(response)
  if (region) return `The bucket is in the region ${region}. Correct the region and the endpoint.`
  return response.status === 301 ? 'Check the region.' : undefined
}

/** The region that a redirect, or the rejection of a signature, names. */
export function bucketRegionOf({ status, headers, text }: HttpResponse): string | undefined {
  if (![301, 307, 400].includes(status)) return undefined
  const region = headers['x-amz-bucket-region'] ?? readXmlElement(text, 'Region')
  return typeof region === 'string' && /^[\w-]{1,63}$/.test(region) ? region : undefined
}

/** The first code is that of AWS, and the second that of MinIO. */
export function isChecksumMismatch(response: HttpResponse): boolean {
  return ['BadDigest', 'XAmzContentChecksumMismatch'].includes(codeOf(response))
}

export function hasStaleKeys(response: HttpResponse): boolean {
  return response.status >= 400 && STALE_KEYS.test(codeOf(response))
}

/**
 * Whether the store may lack the request or one of its headers. There is no common code for that: Google alone has
 * sent NotImplemented and InvalidArgument, both with HTTP 400.
 */
export function isUnsupported(response: HttpResponse): boolean {
  const code = codeOf(response)
  if (code === 'NotImplemented') return true
  return [400, 405, 501].includes(response.status) && !FAILURES.has(code) && !hasStaleKeys(response)
}
