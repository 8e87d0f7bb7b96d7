import { hash } from 'node:crypto'
import {
  buildUrl,
  HttpClient,
  type HttpOptions,
  type HttpRequest,
  type HttpResponse,
  type Query,
} from '../http/client.ts'
import { sendWithCredentials } from '../http/credentials.ts'
import { type OptionalFeature, requireKey } from '../object-store.ts'
import { bucketRegionOf, hasStaleKeys, isUnsupported } from './errors.ts'
import { hostOfS3, readCaBundle } from './shared-config.ts'
import { type AccessKeys, type SigningKeyCache, signRequest } from './signature.ts'
import type { CredentialsSource } from './sts.ts'

export interface S3ClientOptions extends HttpOptions {
  readonly bucket: string
  readonly region: string
  /** The URL of an S3-compatible service other than AWS, without the bucket. */
  readonly endpoint?: string | undefined
  /** Whether the bucket is in the path of a URL instead of its host name. */
  readonly isPathStyle: boolean
  readonly credentials: CredentialsSource
  /** Called when the store turns out to lack a feature. */
  readonly onFallback?: ((lacking: OptionalFeature) => void) | undefined
}

export interface S3Request extends Pick<HttpRequest, 'method' | 'headers' | 'range' | 'signal'> {
  /** Absent in a request about the bucket. */
  readonly key?: string
  readonly query?: Query
  readonly body?: Uint8Array | string
  /** The body's CRC-32 in Base64, which replaces the other checksums. Some stores ignore it. */
  readonly crc32?: string | undefined
}

/** How S3 detects a corrupt body. DeleteObjects requires MD5, and Object Lock requires MD5 or CRC-32. */
type Checksum = 'crc32' | 'md5' | 'sha256'

/** Addresses and signs requests, and adapts to the bucket's region, the server's clock and the checksum that it takes. */
export class S3Client {
  readonly #options: S3ClientOptions
  readonly #http: HttpClient
  readonly #signingKeys: SigningKeyCache = new WeakMap()
  #region: string
  /** Undefined until a PUT has succeeded. */
  #checksum: Checksum | undefined

  constructor(options: S3ClientOptions) {
    this.#options = options
    this.#http = new HttpClient({ ...options, readCas: readCaBundle })
    this.#region = options.region
  }

  get origin(): string {
    return new URL(this.#bucketUrlIn(this.#region)).origin
  }

  /** Resolves with a response of any status. */
  async send(request: S3Request): Promise<HttpResponse> {
    if (request.key !== undefined) requireKey(request.key)
    const known = request.crc32 === undefined ? this.#checksum : 'crc32'
    const response = await this.#sendToBucket(request, known ?? 'md5')
    if (known !== undefined || request.method !== 'PUT') return response
    if (response.status < 300) this.#checksum = 'md5'
    if (!isUnsupported(response)) return response
    const second = await this.#sendToBucket(request, 'sha256')
    if (isUnsupported(second)) return response
    if (second.status < 300) {
      this.#checksum = 'sha256'
      this.#options.onFallback?.('md5')
    }
    return second
  }

  close(): void {
    this.#http.close()
  }

  /** Takes only the region from a redirect, so that a response cannot send credentials to another host. */
  async #sendToBucket(request: S3Request, checksum: Checksum): Promise<HttpResponse> {
    const used = this.#region
    const response = await this.#sendTo(used, request, checksum)
    const region = bucketRegionOf(response)
    if (region === undefined || region === used) return response
    const second = await this.#sendTo(region, request, checksum)
    // A configured endpoint may serve only its own region. The first response then says what is wrong.
    if ((bucketRegionOf(second) ?? region) !== region) return response
    this.#region = region
    return second
  }

  #sendTo(region: string, request: S3Request, checksum: Checksum): Promise<HttpResponse> {
    const { method, key, query, body, crc32 } = request
    const url = buildUrl(this.#bucketUrlIn(region), key, query)
    const hasMd5 = body !== undefined && checksum === 'md5'
    const isUnsigned = checksum === 'crc32' || (hasMd5 && method === 'PUT')
    const bodyHash = isUnsigned ? 'UNSIGNED-PAYLOAD' : hash('sha256', body ?? '')
    const headers = {
      ...request.headers,
      ...(hasMd5 && { 'content-md5': hash('md5', body, 'base64') }),
      ...(crc32 !== undefined && { 'x-amz-checksum-crc32': crc32 }),
      'x-amz-content-sha256': bodyHash,
    }
    const send = (keys: AccessKeys): Promise<HttpResponse> =>
      this.#http.sendSigned((timeMs) => ({
        ...request,
        url,
        headers: signRequest(
          { method, url, headers, bodyHash },
          keys,
          { region, service: 's3', timeMs },
          this.#signingKeys,
        ),
        secrets: [keys.sessionToken],
      }))
    return sendWithCredentials(this.#options.credentials, send, hasStaleKeys)
  }

  #bucketUrlIn(region: string): string {
    const { bucket, endpoint, isPathStyle } = this.#options
    const url = new URL(endpoint ?? `https://${hostOfS3(region)}`)
    if (!isPathStyle) url.hostname = `${bucket}.${url.hostname}`
    const base = url.origin + url.pathname.replace(/\/$/, '')
    // A URL ignores the assignment for an IP address. The first directory of each key would then be taken as the bucket.
    return isPathStyle || !url.hostname.startsWith(`${bucket.toLowerCase()}.`)
      ? `${base}/${bucket}`
      : base
  }
}
