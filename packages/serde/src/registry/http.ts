import { setTimeout as sleep } from 'node:timers/promises'
import { backoffMs, isObject, type TlsSettings, tryParseJson } from '@samsa/base'
import { readSmallFile, sendHttp } from '@samsa/base/node'
import { readTlsSettings } from '@samsa/security'
import type { Json, JsonObject } from '../json.ts'
import { SerdeError } from '../serde-error.ts'
import type { RegistrySettings } from './settings.ts'

const RESPONSE_BYTES_MAX = 8 * 1024 * 1024
const RETRY_WAIT_MS_MAX = 20_000
const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Like 5xx, these HTTP statuses mean that the registry is unavailable, not that a schema is missing or invalid. */
const UNAVAILABLE_STATUSES: readonly number[] = [401, 403, 408, 429]

export interface RegistryResponse {
  readonly url: string
  readonly status: number
  /** The response if it is a JSON object, and otherwise an empty object. */
  readonly body: JsonObject
  readonly json: Json
}

export interface RequestOptions {
  /** Without a method, a request with a body is a POST. */
  readonly method?: 'DELETE' | 'PUT'
  /** Whether some registries lack the route. Their 404 or 405 is then returned, instead of meaning a wrong URL. */
  readonly isOptional?: boolean
  readonly responseBytesMax?: number
}

/** Sends HTTP requests to a schema registry, with retries and failover between its URLs. */
export class RegistryHttp {
  readonly #settings: RegistrySettings
  #current = 0

  constructor(settings: RegistrySettings) {
    this.#settings = settings
  }

  /**
   * Sends a request to the schema registry, and resolves with its response, even if that is an API error such as
   * "subject not found". Network, authentication and server errors are retried, and then reject with a `SerdeError` of
   * the kind `unavailable`.
   */
  async send(
    path: string,
    body?: JsonObject,
    options: RequestOptions = {},
  ): Promise<RegistryResponse> {
    const { urls, retriesMax, retryWaitMs } = this.#settings
    const failures = new Map<string, string>()
    for (let round = 0; round <= retriesMax; round++) {
      if (round > 0) await sleep(backoffMs(round, retryWaitMs, RETRY_WAIT_MS_MAX))
      const first = this.#current
      for (let step = 0; step < urls.length; step++) {
        const index = (first + step) % urls.length
        try {
          const response = await this.#sendTo(urls[index]!, path, body, options)
          this.#current = index
          return response
        } catch (error) {
          const { message, code } = error as NodeJS.ErrnoException
          failures.set(urls[index]!, message || (code ?? 'the request failed'))
        }
      }
    }
    const reasons = [...failures].map(([url, reason]) => `${url} (${reason.replace(/\.$/, '')})`)
    const isDenied = failures.values().every((reason) => /^HTTP 40[13]\b/.test(reason))
    const problem = isDenied ? 'has denied access' : 'is unavailable'
    throw new SerdeError('unavailable', `The schema registry ${problem}: ${reasons.join(', ')}.`)
  }

  async #sendTo(
    url: string,
    path: string,
    body: JsonObject | undefined,
    { method, isOptional = false, responseBytesMax = RESPONSE_BYTES_MAX }: RequestOptions,
  ): Promise<RegistryResponse> {
    const { status, text } = await sendHttp({
      method,
      url: url + path,
      headers: { ...this.#settings.headers, accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE },
      ...(body && { body: JSON.stringify(body) }),
      tls: url.startsWith('https:') ? await this.#readTls() : undefined,
      timeMsMax: this.#settings.requestMsMax,
      responseBytesMax,
    })
    const json = tryParseJson(text) as Json | undefined
    const fields = (isObject(json) ? json : {}) as JsonObject
    const { message, error_code: code } = fields
    const reason = typeof message === 'string' ? message.slice(0, 300) : undefined
    if (status === 401 || (status === 403 && reason === undefined))
      throw new Error(`HTTP ${status}: check basic.auth.user.info or bearer.auth.token`)
    if (status >= 500 || UNAVAILABLE_STATUSES.includes(status))
      throw new Error(`HTTP ${status}${reason === undefined ? '' : `: ${reason}`}`)
    // A schema registry reports a missing subject or schema with a specific `error_code`, such as 40403. An HTTP 404
    // without such a code means that the configured registry URL is wrong.
    const isOwnError = status >= 400 && code !== undefined && code !== 404
    // Only a deletion of a version responds with a number.
    const isResult = status === 200 && (typeof json === 'object' || method === 'DELETE')
    if (!isResult && !isOwnError && !(isOptional && (status === 404 || status === 405)))
      throw new Error(`HTTP ${status} is not a registry's response: check the URL`)
    return { url, status, body: fields, json: json ?? null }
  }

  /** Rereads the keystore and truststore for each of the rare registry requests, to pick up renewed certificates. */
  #readTls(): Promise<TlsSettings> {
    const { ssl } = this.#settings
    return readTlsSettings(
      { get: (key) => ssl.get(key), nameOf: (key) => `schema.registry.${key}` },
      'client',
      { readFile: readSmallFile, nowMs: Date.now() },
    )
  }
}
