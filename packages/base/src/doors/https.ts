import type { TlsSettings } from './tls.ts'

export interface HttpsRequest {
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** Request body. The method is POST if it is set, otherwise GET. */
  readonly body?: string
  readonly tls: TlsSettings
  /** Timeout for the whole request, from the DNS lookup to the last byte of the response. */
  readonly timeMsMax: number
  readonly responseBytesMax: number
}

export interface HttpsResponse {
  readonly status: number
  readonly text: string
}

/**
 * Sends one HTTPS request. Does not follow redirects or connect to link-local addresses. Rejects unless a complete
 * response arrives.
 */
export type FetchHttps = (request: HttpsRequest) => Promise<HttpsResponse>
