import { createHmac, hash, randomUUID } from 'node:crypto'
import {
  buildUrl,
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
  hasXmlElement,
  readXmlElement,
  readXmlElements,
  requireXmlElement,
  xmlElement,
} from '../http/xml.ts'
import {
  type DeleteFailure,
  KEYS_PER_REQUEST_MAX,
  type ListQuery,
  type ObjectPage,
  type ObjectStore,
  type ObjectStoreError,
  type Part,
  type ReadRange,
  requireKey,
  type StoreFailure,
  type UploadId,
  type UploadPage,
} from '../object-store.ts'

export type AzureAccess =
  | { readonly kind: 'key'; readonly account: string; readonly key: string }
  | { readonly kind: 'sas'; readonly token: string }
  | { readonly kind: 'identity'; readonly tokens: Supplier<string> }

export interface AzureOptions extends HttpOptions {
  readonly container: string
  /** The account's URL, without a final slash. */
  readonly endpoint: string
  readonly access: AzureAccess
}

interface BlobRequest extends Pick<HttpRequest, 'method' | 'headers' | 'range' | 'signal'> {
  /** Absent in a request about the container. */
  readonly key?: string
  readonly query?: Query
  readonly body?: Uint8Array
}

const API_VERSION = '2021-12-02'
const BLOB_HEADERS = { 'x-ms-blob-type': 'BlockBlob' }
const LISTING = { restype: 'container', comp: 'list' }
/** The standard headers of a Shared Key signature, in its order. */
const SIGNED_HEADERS = [
  'content-encoding',
  'content-language',
  'content-length',
  'content-md5',
  'content-type',
  'date',
  'if-modified-since',
  'if-match',
  'if-none-match',
  'if-unmodified-since',
  'range',
]
const FAILURES: ReadonlyMap<string, StoreFailure> = new Map([
  ['BlobNotFound', 'STORE_NOT_FOUND'],
  ['Md5Mismatch', 'STORE_UNAVAILABLE'],
  ['ServerBusy', 'STORE_THROTTLED'],
])

/**
 * A container of block blobs in Azure Blob Storage. An upload is only a set of uncommitted blocks, which cannot be
 * aborted, and which Azure deletes after a week.
 */
export class AzureStore implements ObjectStore {
  readonly location: string
  readonly #options: AzureOptions
  readonly #http: HttpClient

  constructor(options: AzureOptions) {
    this.location = `az://${options.container}`
    this.#options = options
    this.#http = new HttpClient(options)
  }

  /** Lists blobs, because a container's SAS does not allow reading the container's own properties. */
  async check(signal?: AbortSignal): Promise<void> {
    const response = await this.#send({
      method: 'GET',
      query: { ...LISTING, maxresults: 1 },
      signal,
    })
    if (response.status !== 403) this.#requireListing(response)
  }

  async put(key: string, body: Uint8Array, signal?: AbortSignal): Promise<void> {
    requireStatus(
      201,
      await this.#send({ method: 'PUT', key, headers: BLOB_HEADERS, body, signal }),
    )
  }

  async putIfAbsent(key: string, body: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    const headers = { ...BLOB_HEADERS, 'if-none-match': '*' }
    const response = await this.#send({ method: 'PUT', key, headers, body, signal })
    if (response.status === 412 || codeOf(response) === 'BlobAlreadyExists') return false
    requireStatus(201, response)
    return true
  }

  async read(key: string, range: ReadRange, signal?: AbortSignal): Promise<Uint8Array> {
    const headers = { range: rangeHeaderOf(range) }
    const response = await this.#send({ method: 'GET', key, headers, range, signal })
    if (response.bytes === undefined) throw errorOfAzure(response)
    return response.bytes
  }

  async list(listed: ListQuery, signal?: AbortSignal): Promise<ObjectPage> {
    const query = {
      ...LISTING,
      prefix: listed.prefix || undefined,
      delimiter: listed.isShallow ? '/' : undefined,
      marker: listed.token,
      maxresults: listed.countMax ?? KEYS_PER_REQUEST_MAX,
    }
    const response = await this.#send({ method: 'GET', query, signal })
    this.#requireListing(response)
    const xml = response.text
    if (!hasXmlElement(xml, 'EnumerationResults')) rejectIncomplete(response, 'EnumerationResults')
    return {
      objects: readXmlElements(xml, 'Blob')
        // An account with a hierarchical namespace lists its directories as blobs.
        .filter((blob) => readXmlElement(blob, 'ResourceType') !== 'directory')
        .map((blob) => ({
          key: requireXmlElement(response, blob, 'Name'),
          sizeBytes: Number(requireXmlElement(response, blob, 'Content-Length')),
          modifiedMs: Date.parse(requireXmlElement(response, blob, 'Last-Modified')),
        })),
      directories: readXmlElements(xml, 'BlobPrefix').map((one) =>
        requireXmlElement(response, one, 'Name'),
      ),
      next: readXmlElement(xml, 'NextMarker') || undefined,
    }
  }

  delete(keys: readonly string[], signal?: AbortSignal): Promise<readonly DeleteFailure[]> {
    return deleteEach(keys, async (key) =>
      requireStatus(202, await this.#send({ method: 'DELETE', key, signal })),
    )
  }

  createUpload(key: string): Promise<UploadId> {
    return Promise.resolve({ key, id: randomUUID() })
  }

  async putPart({ key, id }: UploadId, part: Part, signal?: AbortSignal): Promise<string> {
    // All block IDs of a blob must have the same length.
    const query = { comp: 'block', blockid: btoa(id + String(part.number).padStart(6, '0')) }
    requireStatus(201, await this.#send({ method: 'PUT', key, query, body: part.bytes, signal }))
    return query.blockid
  }

  async completeUpload(
    { key }: UploadId,
    tags: readonly string[],
    signal?: AbortSignal,
  ): Promise<void> {
    const blocks = tags.map((tag) => xmlElement('Latest', tag)).join('')
    const body = Buffer.from(
      `<?xml version="1.0" encoding="utf-8"?><BlockList>${blocks}</BlockList>`,
    )
    requireStatus(
      201,
      await this.#send({ method: 'PUT', key, query: { comp: 'blocklist' }, body, signal }),
    )
  }

  abortUpload(): Promise<void> {
    return Promise.resolve()
  }

  listUploads(): Promise<UploadPage> {
    return Promise.resolve({ uploads: [], next: undefined })
  }

  close(): void {
    this.#http.close()
  }

  #requireListing(response: HttpResponse): void {
    const { container, endpoint } = this.#options
    if (response.status === 404 && codeOf(response) !== 'ContainerNotFound')
      throw errorOfMissingBucket(`Container ${container}`, endpoint, `/${container}`)
    requireStatus(200, response)
  }

  #send(request: BlobRequest): Promise<HttpResponse> {
    const { key, query, body } = request
    if (key !== undefined) requireKey(key)
    const { endpoint, container, access } = this.#options
    const url = buildUrl(`${endpoint}/${container}`, key, query)
    const common = {
      ...request.headers,
      ...(body?.length
        ? { 'content-length': String(body.length), 'content-md5': hash('md5', body, 'base64') }
        : {}),
      'x-ms-version': API_VERSION,
    }
    if (access.kind === 'sas') {
      const secrets = [new URLSearchParams(access.token).get('sig') ?? undefined]
      return this.#http.send({
        ...request,
        url: `${url}${query ? '&' : '?'}${access.token}`,
        headers: common,
        secrets,
      })
    }
    const send = (token?: string): Promise<HttpResponse> =>
      this.#http.sendSigned((timeMs) => {
        const headers = { ...common, 'x-ms-date': new Date(timeMs).toUTCString() }
        const authorization =
          access.kind === 'key'
            ? signWithKey({ ...request, url, headers }, access)
            : `Bearer ${token}`
        return { ...request, url, headers: { ...headers, authorization }, secrets: [token] }
      })
    return access.kind === 'key' ? send() : sendWithCredentials(access.tokens, send)
  }
}

/** Returns the Authorization header of Shared Key. The URL's parameters must be sorted, with lower-case names. */
function signWithKey(
  { method, url, headers = {} }: HttpRequest,
  { account, key }: Extract<AzureAccess, { kind: 'key' }>,
): string {
  const { pathname, searchParams } = new URL(url)
  const ownHeaders = Object.keys(headers).filter((name) => name.startsWith('x-ms-'))
  const lines = [
    method,
    ...SIGNED_HEADERS.map((name) => headers[name] ?? ''),
    ...ownHeaders.toSorted().map((name) => `${name}:${headers[name]}`),
    `/${account}${pathname}`,
    ...[...searchParams].map(([name, value]) => `${name}:${value}`),
  ]
  const hmac = createHmac('sha256', Buffer.from(key, 'base64')).update(lines.join('\n'))
  return `SharedKey ${account}:${hmac.digest('base64')}`
}

function codeOf({ headers, text }: HttpResponse): string {
  return readXmlElement(text, 'Code') ?? String(headers['x-ms-error-code'] ?? '')
}

function requireStatus(status: number, response: HttpResponse): void {
  if (response.status !== status) throw errorOfAzure(response)
}

function errorOfAzure(response: HttpResponse): ObjectStoreError {
  const code = codeOf(response)
  return errorOfStatus(response, {
    details: [code, readXmlElement(response.text, 'Message')],
    failure: FAILURES.get(code),
    advice: code === 'ContainerNotFound' ? 'Create it first.' : undefined,
  })
}
