import { hash } from 'node:crypto'
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import { type AWSHeaders, S3mini, type UploadPart } from 's3mini'
import { sendAwsRequest } from './aws-request.ts'
import { type CredentialsSource, hostOfService } from './credentials.ts'
import { findKeyProblem, type ObjectWriter, ObjectStoreError, type Upload } from './object-store.ts'
import type { AccessKeys } from './signature.ts'

export interface S3Options {
  readonly bucket: string
  readonly region: string
  /** The URL of an S3-compatible service other than AWS, without the bucket. */
  readonly endpoint?: string | undefined
  /** Whether the bucket is in the path of a URL instead of its host name. */
  readonly isPathStyle: boolean
  readonly credentials: CredentialsSource
  /** HTTP headers to send when an S3 object is created, such as `x-amz-acl`. */
  readonly objectHeaders?: AWSHeaders
  readonly requestMsMax: number
  /** Aborting this signal cancels all requests to S3. */
  readonly signal?: AbortSignal
}

/** Builds the Content-MD5 header, with which S3 detects a corrupt upload. The AWS signature does not cover the body. */
const digestHeaderOf = (bytes: Uint8Array): object => ({
  'content-md5': hash('md5', bytes, 'base64'),
})

export class S3Store implements ObjectWriter {
  readonly #options: S3Options
  readonly #url: URL
  readonly #agent: HttpAgent
  readonly #clients = new WeakMap<AccessKeys, S3mini>()

  constructor(options: S3Options) {
    const { bucket, endpoint, region } = options
    const url = new URL(endpoint ?? `https://${hostOfService('s3', region)}`)
    if (options.isPathStyle) url.pathname = `${url.pathname.replace(/\/$/, '')}/${bucket}`
    else url.hostname = `${bucket}.${url.hostname}`
    this.#options = options
    this.#url = url
    this.#agent = new (url.protocol === 'https:' ? HttpsAgent : HttpAgent)({ keepAlive: true })
  }

  async check(): Promise<void> {
    if (await (await this.#client()).bucketExists()) return
    const message = `Bucket ${this.#options.bucket} does not exist at ${this.#url.origin}. Create it first.`
    throw new ObjectStoreError('STORE_REFUSED', message)
  }

  async put(key: string, bytes: Uint8Array): Promise<void> {
    requireKey(key)
    const headers = { ...this.#options.objectHeaders, ...digestHeaderOf(bytes) }
    await (await this.#client()).putObject(key, bytes, undefined, undefined, headers)
  }

  async startUpload(key: string): Promise<Upload> {
    requireKey(key)
    const { objectHeaders } = this.#options
    const first = await this.#client()
    const id = await first.getMultipartUploadId(key, undefined, undefined, objectHeaders)
    const parts: UploadPart[] = []
    return {
      addPart: async (bytes) => {
        const client = await this.#client()
        const headers = { ...digestHeaderOf(bytes) }
        parts.push(
          await client.uploadPart(key, id, bytes, parts.length + 1, {}, undefined, headers),
        )
      },
      complete: async () => {
        await (await this.#client()).completeMultipartUpload(key, id, parts)
      },
      abort: async () => {
        await (await this.#client()).abortMultipartUpload(key, id)
      },
    }
  }

  close(): void {
    this.#agent.destroy()
  }

  async #client(): Promise<S3mini> {
    const keys = await this.#options.credentials()
    let client = this.#clients.get(keys)
    if (client !== undefined) return client
    client = new S3mini({
      accessKeyId: keys.accessKeyId,
      secretAccessKey: keys.secretAccessKey,
      endpoint: this.#url.href,
      region: this.#options.region,
      fetch: (url, init) => this.#fetch(url as string, init!),
    })
    if (keys.sessionToken) signSessionToken(client, keys.sessionToken)
    this.#clients.set(keys, client)
    return client
  }

  /** Sends S3 requests in place of `fetch`, which would follow redirects and read responses of any size. */
  async #fetch(url: string, { method, headers, body }: RequestInit): Promise<Response> {
    const request = {
      url,
      method,
      headers: headers as Record<string, string>,
      body: body as Uint8Array | string | undefined,
      agent: this.#agent,
      signal: this.#options.signal,
      timeMsMax: this.#options.requestMsMax,
    }
    const response = await sendAwsRequest(request, method === 'HEAD' ? [403, 404] : [])
    // HTTP 403 counts as success when checking that the bucket exists, because write-only credentials get that status.
    const status = response.status === 404 ? 404 : 200
    return new Response(response.text, { status, headers: { etag: response.headers.etag ?? '' } })
  }
}

function requireKey(key: string): void {
  const problem = findKeyProblem(key)
  if (problem !== undefined)
    throw new ObjectStoreError('STORE_REFUSED', `The object key ${problem}.`)
}

type Sign = (method: string, path: string, query: object, headers: object) => Promise<unknown>

/**
 * Patches the s3mini library to sign and send the AWS session token. It has no option for temporary credentials, and
 * takes no headers for CompleteMultipartUpload.
 */
function signSessionToken(client: S3mini, token: string): void {
  const sign = Reflect.get(client, '_sign') as Sign
  const signWithToken: Sign = (method, path, query, headers) =>
    sign.call(client, method, path, query, { ...headers, 'x-amz-security-token': token })
  Reflect.set(client, '_sign', signWithToken)
}
