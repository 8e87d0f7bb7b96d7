import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import type { Clock, Timer } from '@samsa/base'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { Credentials, KubeAccess } from './kube-access.ts'
import { ProxyAgent, type TunnelOptions } from './proxy-agent.ts'

export interface KubeRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** The URL path, including the query string. */
  readonly path: string
  readonly body?: { readonly type: string; readonly text: string } | undefined
}

export interface Answer {
  readonly status: number
  readonly text: string
}

/** Receives a successful response incrementally, instead of through `KubeResponse.text`. */
export interface Stream {
  /** Aborts the request, which then rejects. */
  readonly signal: AbortSignal
  readonly silenceMsMax: number
  onText(text: string): void
}

const REQUEST_MS_MAX = 30_000
const ANSWER_CHARACTERS_MAX = 128 * 1024 * 1024
/** Idle connections are closed after this time, which is shorter than typical load balancer idle timeouts. */
const IDLE_MS_MAX = 30_000
/** The same retry limits as client-go. */
const RETRIES_MAX = 10
const RETRY_AFTER_SECONDS_MAX = 10
const UNAUTHORIZED = 401
const TOO_MANY_REQUESTS = 429
const SERVER_ERROR_MIN = 500

interface Response extends Answer {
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
  readonly #agent: Agent
  /** One controller for each request or retry delay in progress. */
  readonly #pending = new Set<AbortController>()
  #isClosed = false

  constructor(access: KubeAccess, clock: Clock) {
    this.#access = access
    this.#clock = clock
    const options = { keepAlive: true, maxFreeSockets: 4, timeout: IDLE_MS_MAX }
    this.#agent = access.proxy ? new ProxyAgent(access.proxy, options) : new Agent(options)
  }

  /**
   * Resolves with the response, whatever its status. Rejects with a `KubeError` of status 0 if there is no
   * response.
   */
  async send(asked: KubeRequest, stream?: Stream): Promise<Answer> {
    try {
      return await this.#sendPatiently(asked, stream)
    } catch (cause) {
      if (cause instanceof KubeError) throw cause
      const { message, code } = cause as NodeJS.ErrnoException
      const what = `${asked.method} ${this.#access.server.origin}${asked.path.split('?')[0]}`
      throw new KubeError(httpStatus.none, `${what} failed: ${message || code}`, { cause })
    }
  }

  /** Fails all requests in flight, and all later ones. */
  close(): void {
    this.#isClosed = true
    for (const one of this.#pending) one.abort(new Error('the client is closed'))
    this.#agent.destroy()
  }

  async #sendPatiently(asked: KubeRequest, stream: Stream | undefined): Promise<Answer> {
    let hasNewCredentials = false
    for (let retries = 0; ; retries++) {
      const answer = await this.#abortable(stream, (ending) =>
        this.#exchange(asked, stream, ending),
      )
      const pauseMs = retryDelayMsOf(answer)
      if (pauseMs !== undefined && retries < RETRIES_MAX) {
        await this.#abortable(stream, ({ signal }) => this.#pause(pauseMs, signal))
      } else if (answer.status === UNAUTHORIZED && !hasNewCredentials) {
        hasNewCredentials = true
        this.#access.credentials.forget?.()
      } else {
        return answer
      }
    }
  }

  async #abortable<Result>(
    stream: Stream | undefined,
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
      throw ending.signal.aborted ? ending.signal.reason : error
    } finally {
      this.#pending.delete(ending)
      stream?.signal.removeEventListener('abort', abort)
    }
  }

  #pause(ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(ms, resolve)
      signal.addEventListener('abort', () => {
        timer.cancel()
        resolve()
      })
    })
  }

  async #exchange(
    asked: KubeRequest,
    stream: Stream | undefined,
    ending: AbortController,
  ): Promise<Response> {
    const credentials = await this.#access.credentials.current()
    const limit = (ms: number): Timer =>
      this.#clock.setTimer(ms, () => ending.abort(new Error(`no response within ${ms} ms`)))
    let timer = limit(REQUEST_MS_MAX)
    try {
      const response = await this.#open(asked, credentials, ending.signal)
      const status = response.statusCode ?? httpStatus.none
      const reader = status === 200 ? stream : undefined
      const heard = (): void => {
        if (reader === undefined) return
        timer.cancel()
        timer = limit(reader.silenceMsMax)
      }
      heard()
      let text = ''
      // The decoder buffers a multi-byte character that is split across chunks.
      for await (const piece of response.setEncoding('utf8') as AsyncIterable<string>) {
        heard()
        if (reader === undefined) text += piece
        else reader.onText(piece)
        if (text.length > ANSWER_CHARACTERS_MAX) throw new Error('the response is too large')
      }
      return { status, text, retryAfter: response.headers['retry-after'] }
    } finally {
      timer.cancel()
    }
  }

  #open(
    asked: KubeRequest,
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const { server, trusted, serverName, skipsVerification } = this.#access
    const { method, path, body } = asked
    const { token, cert, key } = credentials
    const tunnel: TunnelOptions = { tunnelSignal: signal }
    signal.throwIfAborted()
    return new Promise((resolve, reject) => {
      let isAnswered = false
      const sent = request(server.origin, {
        method,
        path: server.pathname.replace(/\/$/, '') + path,
        headers: {
          accept: 'application/json',
          'user-agent': 'samsa-operator',
          ...(token && { authorization: `Bearer ${token}` }),
          ...(body && {
            'content-type': body.type,
            'content-length': Buffer.byteLength(body.text),
          }),
        },
        agent: this.#agent,
        signal,
        ...tunnel,
        ca: trusted,
        cert,
        key,
        rejectUnauthorized: skipsVerification !== true,
        ...(serverName && { servername: serverName }),
      })
      sent.on('response', (response) => {
        isAnswered = true
        resolve(response)
      })
      sent.on('error', (error: NodeJS.ErrnoException) => {
        // The server may close a keep-alive connection just as it is reused. All methods except POST are safe to
        // resend.
        const isStale = !isAnswered && sent.reusedSocket && error.code === 'ECONNRESET'
        if (isStale && method !== 'POST' && !signal.aborted) {
          resolve(this.#open(asked, credentials, signal))
        } else reject(error)
      })
      sent.end(body?.text)
    })
  }
}
