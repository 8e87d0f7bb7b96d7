import type { IncomingMessage } from 'node:http'
import { rootCertificates } from 'node:tls'
import { type Clock, NetError, sleep, type Timer } from '@samsa/base'
import { HttpTransport, timedOut } from '@samsa/base/node'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { Credentials, KubeAccess } from './kube-access.ts'

export interface KubeRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** The URL path, including the query string. */
  readonly path: string
  readonly body?: { readonly type: string; readonly text: string } | undefined
}

export interface KubeResponse {
  readonly status: number
  readonly text: string
}

/** Receives a successful response incrementally, instead of through `KubeResponse.text`. */
export interface ResponseStream {
  /** Aborts the request, whose promise then rejects. */
  readonly signal: AbortSignal
  readonly silenceMsMax: number
  onText(text: string): void
}

const REQUEST_MS_MAX = 30_000
const RESPONSE_CHARACTERS_MAX = 128 * 1024 * 1024
/** Idle connections are closed after this time, which is shorter than typical load balancer idle timeouts. */
const IDLE_MS_MAX = 30_000
/** Limits on retrying a request to the Kubernetes API server, the same as in client-go. */
const RETRIES_MAX = 10
const RETRY_AFTER_SECONDS_MAX = 10
const UNAUTHORIZED = 401
const TOO_MANY_REQUESTS = 429
const SERVER_ERROR_MIN = 500

interface Response extends KubeResponse {
  readonly retryAfter: string | undefined
}

/**
 * Returns the delay before a retry; undefined if the server did not request one. Such a request was not processed,
 * so any method is safe to retry.
 */
function retryDelayMsOf({ status, retryAfter = '' }: Response): number | undefined {
  const seconds = /^\d+$/.test(retryAfter) ? Number(retryAfter) : undefined
  const isRetried =
    status === TOO_MANY_REQUESTS || (status >= SERVER_ERROR_MIN && seconds !== undefined)
  return isRetried ? Math.min(seconds ?? 1, RETRY_AFTER_SECONDS_MAX) * 1000 : undefined
}

/** Sends requests to one API server over keep-alive connections. */
export class KubeTransport {
  readonly #access: KubeAccess
  readonly #clock: Clock
  readonly #transport: HttpTransport
  /** One `AbortController` for each request or retry delay in progress. */
  readonly #pending = new Set<AbortController>()
  #isClosed = false

  constructor(access: KubeAccess, clock: Clock) {
    this.#access = access
    this.#clock = clock
    const { proxy = 'none', trusted, skipsVerification } = access
    this.#transport = new HttpTransport({
      proxy,
      // As in kubectl, the cluster's CA may also have issued the proxy's certificate.
      proxyTls: {
        ca: trusted && [trusted, ...rootCertificates],
        rejectUnauthorized: skipsVerification !== true,
      },
      allowsLinkLocal: true,
      agentOptions: () => ({ keepAlive: true, maxFreeSockets: 4, timeout: IDLE_MS_MAX }),
    })
  }

  /**
   * Resolves with the response, whatever its status. Rejects with a `KubeError` of status 0 if there is no
   * response.
   */
  async send(kubeRequest: KubeRequest, stream?: ResponseStream): Promise<KubeResponse> {
    try {
      return await this.#sendWithRetries(kubeRequest, stream)
    } catch (cause) {
      if (cause instanceof KubeError) throw cause
      const { message, code } = cause as NodeJS.ErrnoException
      const what = `${kubeRequest.method} ${this.#access.server.origin}${kubeRequest.path.split('?')[0]}`
      throw new KubeError(httpStatus.none, `${what} failed: ${message || code}`, { cause })
    }
  }

  /** Fails all requests in flight, and all later ones. */
  close(): void {
    this.#isClosed = true
    for (const one of this.#pending) one.abort(new Error('the client is closed'))
    this.#transport.close()
  }

  async #sendWithRetries(
    kubeRequest: KubeRequest,
    stream: ResponseStream | undefined,
  ): Promise<KubeResponse> {
    let hasNewCredentials = false
    for (let retries = 0; ; retries++) {
      const response = await this.#abortable(stream, (ending) =>
        this.#exchange(kubeRequest, stream, ending),
      )
      const pauseMs = retryDelayMsOf(response)
      if (pauseMs !== undefined && retries < RETRIES_MAX) {
        await this.#abortable(stream, ({ signal }) => sleep(this.#clock, pauseMs, signal))
      } else if (response.status === UNAUTHORIZED && !hasNewCredentials) {
        hasNewCredentials = true
        this.#access.credentials.forget?.()
      } else {
        return response
      }
    }
  }

  async #abortable<Result>(
    stream: ResponseStream | undefined,
    work: (ending: AbortController) => Promise<Result>,
  ): Promise<Result> {
    if (this.#isClosed) throw new Error('the client is closed')
    stream?.signal.throwIfAborted()
    const ending = new AbortController()
    const abort = (): void => ending.abort()
    stream?.signal.addEventListener('abort', abort)
    this.#pending.add(ending)
    try {
      return await work(ending)
    } catch (error) {
      // At a time limit, the transport's error also says whether the proxy was the slow party.
      const { aborted, reason } = ending.signal
      throw aborted && !(reason instanceof NetError) ? reason : error
    } finally {
      this.#pending.delete(ending)
      stream?.signal.removeEventListener('abort', abort)
    }
  }

  async #exchange(
    kubeRequest: KubeRequest,
    stream: ResponseStream | undefined,
    ending: AbortController,
  ): Promise<Response> {
    const credentials = await this.#access.credentials.current()
    const limit = (ms: number): Timer => this.#clock.setTimer(ms, () => ending.abort(timedOut(ms)))
    let timer = limit(REQUEST_MS_MAX)
    try {
      const response = await this.#open(kubeRequest, credentials, ending.signal)
      const status = response.statusCode ?? httpStatus.none
      const reader = status === 200 ? stream : undefined
      const resetTimeout = (): void => {
        if (reader === undefined) return
        timer.cancel()
        timer = limit(reader.silenceMsMax)
      }
      resetTimeout()
      let text = ''
      // Let the stream decode UTF-8, so that a multi-byte character that is split across chunks stays intact.
      for await (const piece of response.setEncoding('utf8') as AsyncIterable<string>) {
        resetTimeout()
        if (reader === undefined) text += piece
        else reader.onText(piece)
        if (text.length > RESPONSE_CHARACTERS_MAX) throw new Error('the response is too large')
      }
      return { status, text, retryAfter: response.headers['retry-after'] }
    } finally {
      timer.cancel()
    }
  }

  #open(
    kubeRequest: KubeRequest,
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const { server, trusted, serverName, skipsVerification } = this.#access
    const { method, path, body } = kubeRequest
    const { token, cert, key } = credentials
    const { outgoing, response } = this.#transport.open(new URL(server.origin), {
      method,
      path: server.pathname.replace(/\/$/, '') + path,
      headers: {
        accept: 'application/json',
        'user-agent': 'samsa-operator',
        ...(token && { authorization: `Bearer ${token}` }),
        ...(body && { 'content-type': body.type, 'content-length': Buffer.byteLength(body.text) }),
      },
      signal,
      ca: trusted,
      cert,
      key,
      rejectUnauthorized: skipsVerification !== true,
      ...(serverName && { servername: serverName }),
    })
    outgoing.end(body?.text)
    return response.catch((error: NodeJS.ErrnoException) => {
      // The server may close a keep-alive connection just as it is reused. All methods except POST are safe to resend.
      if (!outgoing.reusedSocket || error.code !== 'ECONNRESET' || method === 'POST') throw error
      return this.#open(kubeRequest, credentials, signal)
    })
  }
}
