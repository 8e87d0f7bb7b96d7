import { type HttpResponse, sendHttp } from '@samsa/base/node'
import { ObjectStoreError } from './object-store.ts'

const RESPONSE_BYTES_MAX = 1024 * 1024
const RETRIABLE_CODES = new Set([
  'BadDigest',
  'ExpiredTokenException',
  'IDPCommunicationError',
  'IncompleteBody',
  'InternalError',
  'OperationAborted',
  'RequestTimeout',
  'ServiceUnavailable',
  'SlowDown',
  'Throttling',
])
const ADVICE: Readonly<Record<number, string>> = {
  301: ' Check the region.',
  403: ' Check the credentials and their permissions.',
}

export function readXmlElement(xml: string, name: string): string | undefined {
  return new RegExp(`<${name}>([^<]*)</${name}>`).exec(xml)?.[1]
}

/**
 * Sends a request to S3 or STS. Rejects with `ObjectStoreError` on a network error, or on an error response whose HTTP
 * status is not listed in `acceptedStatuses`.
 */
export async function sendAwsRequest(
  request: Omit<Parameters<typeof sendHttp>[0], 'responseBytesMax'>,
  acceptedStatuses: readonly number[] = [],
): Promise<HttpResponse> {
  const { origin, pathname } = new URL(request.url)
  const subject = `${request.method} ${origin}${pathname}`
  let response
  try {
    response = await sendHttp({ ...request, responseBytesMax: RESPONSE_BYTES_MAX })
  } catch (error) {
    const { message, code = '' } = error as NodeJS.ErrnoException
    const isFatal = /CERT|SIGNATURE|NET_PERMISSION|ERR_INVALID|EPROTO/.test(code)
    throw new ObjectStoreError(
      isFatal ? 'STORE_REFUSED' : 'STORE_UNAVAILABLE',
      `${subject} failed: ${message || code}.`,
    )
  }
  const { status, text } = response
  // The body is checked for an error too, because S3 sends HTTP 200 for CompleteMultipartUpload before it has finished.
  if (acceptedStatuses.includes(status) || (status < 300 && !text.includes('<Error>')))
    return response
  const code = readXmlElement(text, 'Code') ?? ''
  const reason = [`HTTP ${status}`, code, readXmlElement(text, 'Message')?.slice(0, 300)]
  const isBusy = status === 408 || status === 429 || (status >= 500 && status !== 501)
  throw new ObjectStoreError(
    isBusy || RETRIABLE_CODES.has(code) ? 'STORE_UNAVAILABLE' : 'STORE_REFUSED',
    `${subject} failed: ${reason.filter(Boolean).join(', ').replace(/\.$/, '')}.${ADVICE[status] ?? ''}`,
  )
}
