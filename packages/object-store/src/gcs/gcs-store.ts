import { createHash, type Hash, hash, randomUUID } from 'node:crypto'
import { isObject, tryParseObject } from '@samsa/base'
import {
  buildUrl,
  encodeStrictly,
  HttpClient,
  type HttpOptions,
  type HttpRequest,
  type HttpResponse,
  type Query,
} from '../http/client.ts'
import { sendWithCredentials, type Supplier } from '../http/credentials.ts'
import { deleteEach } from '../http/delete-each.ts'
import { errorOfMissingBucket, errorOfStatus, rejectIncomplete } from '../http/errors.ts'
import { rangeHeaderOf } from '../http/read-range.ts'
import {
  type DeleteFailure,
  type ListQuery,
  type ObjectPage,
  type ObjectStore,
  ObjectStoreError,
  type Part,
  type ReadRange,
  requireKey,
  type StoreFailure,
  type UploadId,
  type UploadPage,
} from '../object-store.ts'

export interface GcsOptions extends HttpOptions {
  readonly bucket: string
  /** Without a final slash. */
  readonly endpoint: string
  readonly tokens: Supplier<string>
}

/**
 * A resumable upload takes its bytes in order and in multiples of `CHUNK_BYTES`, and the last request creates the
 * object. So the end of each part is held back until the next part or the completion.
 */
interface ResumableUpload {
  /** Secret: it allows writing the object without credentials. */
  readonly url: string
  /** The hash of the sent and the held bytes. */
  readonly md5: Hash
  sentBytes: number
  held: Uint8Array
}

interface Listing {
  readonly kind?: string
  readonly items?: readonly {
    readonly name: string
    readonly size?: string
    readonly updated: string
  }[]
  readonly prefixes?: readonly string[]
  readonly nextPageToken?: string
}

const CHUNK_BYTES = 256 * 1024
const CONTENT_TYPE = 'application/octet-stream'

/** Google Cloud Storage, through its JSON API. */
export class GcsStore implements ObjectStore {
  readonly location: string
  readonly #tokens: Supplier<string>
  readonly #http: HttpClient
  readonly #endpoint: string
  readonly #objectsUrl: string
  readonly #uploadUrl: string
  readonly #uploads = new Map<string, ResumableUpload>()

  constructor(options: GcsOptions) {
    const { endpoint, bucket } = options
    this.location = `gs://${bucket}`
    this.#tokens = options.tokens
    this.#http = new HttpClient(options)
    this.#endpoint = endpoint
    this.#objectsUrl = `${endpoint}/storage/v1/b/${bucket}/o`
    this.#uploadUrl = `${endpoint}/upload/storage/v1/b/${bucket}/o`
  }

  /** Lists objects, because the roles for objects do not allow reading the bucket's own metadata. */
  async check(signal?: AbortSignal): Promise<void> {
    const response = await this.#send({
      method: 'GET',
      url: `${this.#objectsUrl}?maxResults=1`,
      signal,
    })
    if (response.status !== 403) this.#readListing(response)
  }

  async put(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
    requireObject(await this.#insert(key, bytes, {}, signal), bytes.length)
  }

  async putIfAbsent(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    const response = await this.#insert(key, bytes, { ifGenerationMatch: 0 }, signal)
    if (response.status === 412) return false
    requireObject(response, bytes.length)
    return true
  }

  async read(key: string, range: ReadRange, signal?: AbortSignal): Promise<Uint8Array> {
    const url = `${this.#urlOf(key)}?alt=media`
    const headers = { range: rangeHeaderOf(range) }
    const response = await this.#send({ method: 'GET', url, headers, range, signal })
    return response.bytes ?? this.#rejectObject(key, response, signal)
  }

  async list(listed: ListQuery, signal?: AbortSignal): Promise<ObjectPage> {
    const url = buildUrl(this.#objectsUrl, undefined, {
      prefix: listed.prefix,
      delimiter: listed.isShallow ? '/' : undefined,
      pageToken: listed.token,
      maxResults: listed.countMax,
      fields: 'kind,nextPageToken,prefixes,items(name,size,updated)',
    })
    const { items, prefixes, nextPageToken } = this.#readListing(
      await this.#send({ method: 'GET', url, signal }),
    )
    return {
      objects: (items ?? []).map(({ name, size, updated }) => ({
        key: name,
        sizeBytes: Number(size ?? 0),
        modifiedMs: Date.parse(updated),
      })),
      directories: prefixes ?? [],
      next: nextPageToken || undefined,
    }
  }

  delete(keys: readonly string[], signal?: AbortSignal): Promise<readonly DeleteFailure[]> {
    return deleteEach(keys, async (key) => {
      const response = await this.#send({ method: 'DELETE', url: this.#urlOf(key), signal })
      if (response.status >= 300) await this.#rejectObject(key, response, signal)
      // Emulators respond with HTTP 200 and the JSON value null.
      if (!/^(null)?\s*$/.test(response.text)) rejectIncomplete(response, 'status 204')
    })
  }

  async createUpload(key: string, signal?: AbortSignal): Promise<UploadId> {
    requireKey(key)
    const response = await this.#send({
      method: 'POST',
      url: buildUrl(this.#uploadUrl, undefined, { uploadType: 'resumable', name: key }),
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name: key, contentType: CONTENT_TYPE }),
      signal,
    })
    if (response.status >= 300) throw errorOfGoogle(response)
    // Only the query is taken, so that a response cannot send data or credentials to another host.
    const query = URL.parse(response.headers.location ?? '', this.#uploadUrl)?.search
    const url = this.#uploadUrl + (query || rejectIncomplete(response, 'Location'))
    const id = randomUUID()
    this.#uploads.set(id, {
      url,
      md5: createHash('md5'),
      sentBytes: 0,
      held: new Uint8Array(0),
    })
    return { key, id }
  }

  async putPart(
    id: UploadId,
    { number, position, bytes }: Part,
    signal?: AbortSignal,
  ): Promise<string> {
    const upload = this.#uploadOf(id)
    const { url, sentBytes, held } = upload
    const end = position + bytes.length
    if (end === sentBytes + held.length) return String(number)
    if (position !== sentBytes + held.length)
      throw new ObjectStoreError('STORE_REFUSED', `The parts of ${id.key} are out of order.`)
    const chunksEnd = Math.floor((end - 1) / CHUNK_BYTES) * CHUNK_BYTES
    if (chunksEnd === sentBytes) upload.held = Buffer.concat([held, bytes])
    else {
      const body = [held, bytes.subarray(0, chunksEnd - position)]
      const headers = { 'content-range': `bytes ${sentBytes}-${chunksEnd - 1}/*` }
      const response = await this.#send({ method: 'PUT', url, headers, body, signal })
      if (response.status !== 308) throw errorOfGoogle(response)
      // Google may keep only the start of a request. It skips those bytes when the request is repeated.
      if (!response.headers.range?.endsWith(`-${chunksEnd - 1}`))
        throw new ObjectStoreError(
          'STORE_UNAVAILABLE',
          `${this.location} did not store a whole part of ${id.key}.`,
        )
      upload.held = Buffer.from(bytes.subarray(chunksEnd - position))
      upload.sentBytes = chunksEnd
    }
    upload.md5.update(bytes)
    return String(number)
  }

  async completeUpload(
    id: UploadId,
    _tags: readonly string[],
    signal?: AbortSignal,
  ): Promise<void> {
    const { url, sentBytes, held, md5 } = this.#uploadOf(id)
    const sizeBytes = sentBytes + held.length
    const headers = {
      'content-range': `bytes ${sentBytes}-${sizeBytes - 1}/${sizeBytes}`,
      'x-goog-hash': `md5=${md5.copy().digest('base64')}`,
    }
    const response = await this.#send({ method: 'PUT', url, headers, body: held, signal })
    if (response.status === 308) throw errorOfGoogle(response, 'STORE_UNAVAILABLE')
    requireObject(response, sizeBytes)
    this.#uploads.delete(id.id)
  }

  /** The response does not matter, because an upload that remains expires. */
  async abortUpload({ id }: UploadId, signal?: AbortSignal): Promise<void> {
    const url = this.#uploads.get(id)?.url
    this.#uploads.delete(id)
    if (url !== undefined)
      await this.#send({ method: 'DELETE', url, headers: { 'content-length': '0' }, signal })
  }

  /** Google cannot list unfinished uploads, and deletes them after a week. */
  listUploads(): Promise<UploadPage> {
    return Promise.resolve({ uploads: [], next: undefined })
  }

  close(): void {
    this.#http.close()
  }

  #urlOf(key: string): string {
    requireKey(key)
    return `${this.#objectsUrl}/${encodeStrictly(key)}`
  }

  #uploadOf({ key, id }: UploadId): ResumableUpload {
    const upload = this.#uploads.get(id)
    if (upload !== undefined) return upload
    throw new ObjectStoreError(
      'STORE_NOT_FOUND',
      `The upload of ${key} to ${this.location} has ended.`,
    )
  }

  /** The multipart form carries the MD5, with which Google rejects a corrupt body. */
  #insert(
    key: string,
    bytes: Uint8Array,
    query: Query,
    signal: AbortSignal | undefined,
  ): Promise<HttpResponse> {
    requireKey(key)
    const boundary = randomUUID()
    const open = (type: string): string => `--${boundary}\r\nContent-Type: ${type}\r\n\r\n`
    const metadata = JSON.stringify({ name: key, md5Hash: hash('md5', bytes, 'base64') })
    return this.#send({
      method: 'POST',
      url: buildUrl(this.#uploadUrl, undefined, { ...query, uploadType: 'multipart' }),
      headers: { 'content-type': `multipart/related; boundary=${boundary}` },
      body: [
        Buffer.from(
          `${open('application/json; charset=UTF-8')}${metadata}\r\n${open(CONTENT_TYPE)}`,
        ),
        bytes,
        Buffer.from(`\r\n--${boundary}--`),
      ],
      signal,
    })
  }

  #send(request: HttpRequest): Promise<HttpResponse> {
    return sendWithCredentials(this.#tokens, (token) => {
      const headers = {
        ...request.headers,
        ...(token !== '' && { authorization: `Bearer ${token}` }),
      }
      return this.#http.send({ ...request, headers, secrets: [token] })
    })
  }

  /** A missing bucket and a wrong endpoint also cause HTTP 404. Unless Google's words rule them out, a listing must. */
  async #rejectObject(
    key: string,
    response: HttpResponse,
    signal: AbortSignal | undefined,
  ): Promise<never> {
    if (response.status !== 404) throw errorOfGoogle(response)
    const isMissing =
      response.text.includes('No such object') ||
      (await this.list({ prefix: key, countMax: 1 }, signal)).objects[0]?.key !== key
    throw errorOfGoogle(response, isMissing ? 'STORE_NOT_FOUND' : 'STORE_UNAVAILABLE')
  }

  #readListing(response: HttpResponse): Listing {
    if (response.status === 404)
      throw errorOfMissingBucket(`Bucket ${this.location}`, this.#endpoint, '/storage/v1')
    if (response.status !== 200) throw errorOfGoogle(response)
    const listing: Listing = tryParseObject(response.text) ?? {}
    return listing.kind === 'storage#objects'
      ? listing
      : rejectIncomplete(response, 'list of objects')
  }
}

function requireObject(response: HttpResponse, sizeBytes: number): void {
  if (response.status >= 300) throw errorOfGoogle(response)
  const { name, size = 0 } = tryParseObject(response.text) ?? {}
  if (name === undefined || Number(size) !== sizeBytes)
    rejectIncomplete(response, `object of ${sizeBytes} bytes`)
}

/** The errors of downloads are plain text, and the others JSON. */
function errorOfGoogle(response: HttpResponse, failure?: StoreFailure): ObjectStoreError {
  const error = tryParseObject(response.text)?.['error']
  return errorOfStatus(response, {
    details: [isObject(error) ? error['message'] : response.text],
    failure,
  })
}
