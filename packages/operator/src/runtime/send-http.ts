import type { Labels } from '../kube/objects.ts'

export interface HttpOptions {
  readonly headers?: Labels
  /** The PEM certificates of the CAs to trust, for an `https` URL. */
  readonly trusted?: string
  readonly responseBytesMax?: number
}

export interface HttpResponse {
  readonly status: number
  /** By lower-case name. */
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly text: string
}

/** Sends a request with an optional JSON body. Rejects if there is no complete response in time. */
export type SendHttp = (
  method: string,
  url: string,
  body?: string,
  options?: HttpOptions,
) => Promise<HttpResponse>
