import { hash } from 'node:crypto'
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import type { HttpResponse } from '@samsa/base/node'
import { type AwsRequest, errorOfResponse, sendAwsRequest } from './aws-request.ts'
import { type CredentialsSource, hostOfService } from './credentials.ts'
import { download } from './download.ts'
import {
  type DeleteFailure,
  isStoreError,
  type ListQuery,
  type ObjectPage,
  type ObjectStore,
  ObjectStoreError,
  type ObjectWriter,
  type PageQuery,
  type Part,
  type ReadRange,
  requireKey,
  requireKeysToDelete,
  type Upload,
  type UploadId,
  type UploadPage,
} from './object-store.ts'
import { encodeForAws, signRequest } from './signature.ts'
import { readXmlElement, readXmlElements, xmlElement } from './xml.ts'

export interface S3Options {
  readonly bucket: string
  readonly region: string
  /** The URL of an S3-compatible service other than AWS, without the bucket. */
  readonly endpoint?: string | undefined
  /** Whether the bucket is in the path of a URL instead of its host name. */
  readonly isPathStyle: boolean
  readonly credentials: CredentialsSource
  /** HTTP headers, in lower case, to send when an S3 object is created, such as `x-amz-acl`. */
  readonly objectHeaders?: Readonly<Record<string, string>>
  readonly requestMsMax: number
  /** False accepts any TLS certificate. */
  readonly checksCertificate?: boolean
  /** Aborting this signal cancels all requests that have no signal of their own. */
  readonly signal?: AbortSignal
}

interface S3Request {
  readonly method: string
  /** Absent in a request about the bucket. */
  readonly key?: string
  readonly query?: Readonly<Record<string, string | number | undefined>>
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Uint8Array | string
  readonly signal: AbortSignal | undefined
}

const UNSIGNED = 'UNSIGNED-PAYLOAD'
const XMLNS = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"'
const XML_HEADERS = { 'content-type': 'application/xml' }
/** Closing idle connections before the server does avoids sending a request into one that is closing. */
const IDLE_MS_MAX = 4000

/** The requests are described at https://docs.aws.amazon.com/AmazonS3/latest/API/API_Operations.html. */
export class S3Store implements ObjectStore, ObjectWriter {
  readonly location: string
  readonly #options: S3Options
  readonly #url: URL
  readonly #agent: HttpAgent
  readonly #objectHeaders: Readonly<Record<string, string>>

  constructor(options: S3Options) {
    const { bucket, endpoint, region } = options
    const url = new URL(endpoint ?? `https://${hostOfService('s3', region)}`)
    if (!options.isPathStyle) url.hostname = `${bucket}.${url.hostname}`
    // A URL ignores the assignment for an IP address. The first directory of each key would then be taken as the bucket.
    if (options.isPathStyle || !url.hostname.startsWith(`${bucket.toLowerCase()}.`))
      url.pathname = `${url.pathname.replace(/\/$/, '')}/${bucket}`
    this.location = `s3://${bucket}`
    this.#options = options
    this.#url = url
    this.#objectHeaders = { 'content-type': 'application/octet-stream', ...options.objectHeaders }
    this.#agent = new (url.protocol === 'https:' ? HttpsAgent : HttpAgent)({
      keepAlive: true,
      timeout: IDLE_MS_MAX,
      ...(options.checksCertificate === false && { rejectUnauthorized: false }),
    })
  }

  async check(signal?: AbortSignal): Promise<void> {
    // HTTP 403 counts as success, because write-only credentials get that status.
    if ((await this.#send({ method: 'HEAD', signal }, [403, 404])).status !== 404) return
    const message = `Bucket ${this.#options.bucket} does not exist at ${this.#url.origin}. Create it first.`
    throw new ObjectStoreError('STORE_REFUSED', message)
  }

  async put(key: string, body: Uint8Array, signal?: AbortSignal): Promise<void> {
    await this.#send({ method: 'PUT', key, headers: this.#objectHeaders, body, signal })
  }

  /**
   * HTTP 412 means that the object exists, and 409 that a concurrent request must be waited for.
   * https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html
   */
  async putIfAbsent(key: string, body: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    const headers = { ...this.#objectHeaders, 'if-none-match': '*' }
    return (await this.#send({ method: 'PUT', key, headers, body, signal }, [412])).status !== 412
  }

  async read(key: string, range: ReadRange, signal?: AbortSignal): Promise<Uint8Array> {
    const headers = { range: `bytes=${range.position}-${range.position + range.sizeBytes - 1}` }
    return download(await this.#sign({ method: 'GET', key, headers, signal }), range)
  }

  /** ListObjectsV2 may return fewer keys than asked for, so only IsTruncated says whether more follow. */
  async list(listed: ListQuery, signal?: AbortSignal): Promise<ObjectPage> {
    const query = {
      'list-type': 2,
      prefix: listed.prefix,
      delimiter: listed.isShallow ? '/' : undefined,
      'continuation-token': listed.token,
      'max-keys': listed.countMax,
    }
    const xml = await this.#readResult({ method: 'GET', query, signal }, 'ListBucketResult')
    return {
      objects: readXmlElements(xml, 'Contents').map((object) => ({
        key: this.#require(object, 'Key'),
        sizeBytes: Number(this.#require(object, 'Size')),
        modifiedMs: Date.parse(this.#require(object, 'LastModified')),
      })),
      directories: readXmlElements(xml, 'CommonPrefixes').map((one) =>
        this.#require(one, 'Prefix'),
      ),
      next: isTruncated(xml) ? this.#require(xml, 'NextContinuationToken') : undefined,
    }
  }

  /** DeleteObjects responds with HTTP 200 even if keys fail. In quiet mode, it lists only those. */
  async delete(keys: readonly string[], signal?: AbortSignal): Promise<readonly DeleteFailure[]> {
    requireKeysToDelete(keys)
    if (keys.length === 0) return []
    const objects = keys.map((key) => `<Object>${xmlElement('Key', key)}</Object>`)
    const body = `<Delete ${XMLNS}><Quiet>true</Quiet>${objects.join('')}</Delete>`
    const request = { method: 'POST', query: { delete: '' }, headers: XML_HEADERS, body, signal }
    const xml = await this.#readResult(request, 'DeleteResult')
    return readXmlElements(xml, 'Error').flatMap((one) => {
      const key = readXmlElement(one, 'Key') ?? ''
      const error = errorOfResponse(`Deleting ${key} in ${this.location}`, 200, one)
      // An error that cannot be tied to a key must not let any key pass as deleted.
      if (!keys.includes(key)) throw error
      const { code, message, isRetriable } = error
      return code === 'STORE_NOT_FOUND' ? [] : [{ key, message, isRetriable }]
    })
  }

  async createUpload(key: string, signal?: AbortSignal): Promise<UploadId> {
    const headers = this.#objectHeaders
    const { text } = await this.#send({
      method: 'POST',
      key,
      query: { uploads: '' },
      headers,
      signal,
    })
    return { key, id: this.#require(text, 'UploadId') }
  }

  async putPart({ key, id }: UploadId, part: Part, signal?: AbortSignal): Promise<string> {
    const query = { partNumber: part.number, uploadId: id }
    const { headers } = await this.#send({ method: 'PUT', key, query, body: part.bytes, signal })
    return headers.etag ?? ''
  }

  async completeUpload(
    { key, id }: UploadId,
    tags: readonly string[],
    signal?: AbortSignal,
  ): Promise<void> {
    const parts = tags.map(
      (tag, index) =>
        `<Part>${xmlElement('PartNumber', index + 1)}${xmlElement('ETag', tag)}</Part>`,
    )
    const body = `<CompleteMultipartUpload ${XMLNS}>${parts.join('')}</CompleteMultipartUpload>`
    const request = {
      method: 'POST',
      key,
      query: { uploadId: id },
      headers: XML_HEADERS,
      body,
      signal,
    }
    await this.#readResult(request, 'CompleteMultipartUploadResult')
  }

  async abortUpload({ key, id }: UploadId, signal?: AbortSignal): Promise<void> {
    // Without an ID, the request could be taken as the deletion of the object.
    if (id === '') throw new ObjectStoreError('STORE_REFUSED', `An upload of ${key} has no ID.`)
    try {
      await this.#send({ method: 'DELETE', key, query: { uploadId: id }, signal })
    } catch (error) {
      if (!isStoreError(error, 'STORE_NOT_FOUND')) throw error
    }
  }

  /** ListMultipartUploads continues after a key and an upload ID, which the token holds as JSON. */
  async listUploads(listed: PageQuery, signal?: AbortSignal): Promise<UploadPage> {
    const [key, id] = JSON.parse(listed.token ?? '[]') as string[]
    const query = {
      uploads: '',
      prefix: listed.prefix,
      'key-marker': key || undefined,
      'upload-id-marker': id || undefined,
      'max-uploads': listed.countMax,
    }
    const xml = await this.#readResult(
      { method: 'GET', query, signal },
      'ListMultipartUploadsResult',
    )
    const markers = ['NextKeyMarker', 'NextUploadIdMarker'].map((name) => readXmlElement(xml, name))
    return {
      uploads: readXmlElements(xml, 'Upload').map((upload) => ({
        key: this.#require(upload, 'Key'),
        id: this.#require(upload, 'UploadId'),
      })),
      next: isTruncated(xml) ? JSON.stringify(markers) : undefined,
    }
  }

  async startUpload(key: string): Promise<Upload> {
    const upload = await this.createUpload(key)
    const tags: string[] = []
    let position = 0
    return {
      addPart: async (bytes) => {
        tags.push(await this.putPart(upload, { number: tags.length + 1, position, bytes }))
        position += bytes.length
      },
      complete: () => this.completeUpload(upload, tags),
      abort: () => this.abortUpload(upload),
    }
  }

  close(): void {
    this.#agent.destroy()
  }

  async #sign({ method, key, query = {}, headers, body, signal }: S3Request): Promise<AwsRequest> {
    if (key !== undefined) requireKey(key)
    const { credentials, region, requestMsMax } = this.#options
    const base = this.#url.origin + this.#url.pathname.replace(/\/$/, '')
    const path = key === undefined ? '' : `/${key.split('/').map(encodeForAws).join('/')}`
    const parameters = Object.keys(query)
      .filter((name) => query[name] !== undefined)
      .toSorted()
      .map((name) => `${name}=${encodeForAws(String(query[name]))}`)
    const url = base + path + (parameters.length > 0 ? `?${parameters.join('&')}` : '')
    // The signed Content-MD5 lets S3 detect a corrupt body, and costs one pass over it. DeleteObjects requires it.
    const own = {
      ...headers,
      ...(body !== undefined && { 'content-md5': hash('md5', body, 'base64') }),
      'x-amz-content-sha256': UNSIGNED,
    }
    const keys = await credentials()
    const scope = { region, service: 's3', timeMs: Date.now() }
    return {
      url,
      method,
      headers: signRequest({ method, url, headers: own, bodyHash: UNSIGNED }, keys, scope),
      body,
      agent: this.#agent,
      signal: signal ?? this.#options.signal,
      timeMsMax: requestMsMax,
    }
  }

  async #send(request: S3Request, acceptedStatuses?: readonly number[]): Promise<HttpResponse> {
    return sendAwsRequest(await this.#sign(request), acceptedStatuses)
  }

  /** A response that is cut short, or is not from S3, must not pass as an empty list or as a success. */
  async #readResult(request: S3Request, name: string): Promise<string> {
    const { text } = await this.#send(request)
    if (new RegExp(`</${name}>|<${name}[^<>]*/>`).test(text)) return text
    throw this.#missingError(name)
  }

  #require(xml: string, name: string): string {
    const text = readXmlElement(xml, name)
    if (text) return text
    throw this.#missingError(name)
  }

  #missingError(name: string): ObjectStoreError {
    const message = `A response of ${this.#url.origin} has no ${name}. Check that this is an S3 endpoint.`
    return new ObjectStoreError('STORE_UNAVAILABLE', message)
  }
}

const isTruncated = (xml: string): boolean => readXmlElement(xml, 'IsTruncated') === 'true'
