import type { TlsSettings } from './tls.ts'

export interface HttpsRequest {
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** With one it is a POST. */
  readonly body?: string
  readonly tls: TlsSettings
  /** For all of it, from looking up the host to the last byte. */
  readonly timeMsMax: number
  readonly responseBytesMax: number
}

export interface HttpsResponse {
  readonly status: number
  readonly text: string
}

/** Follows no redirect and dials no link-local address. Rejects where no whole response comes. */
export type FetchHttps = (request: HttpsRequest) => Promise<HttpsResponse>
