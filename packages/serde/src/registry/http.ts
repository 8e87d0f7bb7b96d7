import { setTimeout as sleep } from 'node:timers/promises'
import { backoffMs, type TlsSettings, tryParseObject } from '@samsa/base'
import { fetchHttp, readSmallFile } from '@samsa/base/node'
import { readTlsSettings } from '@samsa/security'
import type { JsonObject } from '../json.ts'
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
  readonly body: JsonObject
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
  async send(path: string, body?: JsonObject): Promise<RegistryResponse> {
    const { urls, retriesMax, retryWaitMs } = this.#settings
    const failures = new Map<string, string>()
    for (let round = 0; round <= retriesMax; round++) {
      if (round > 0) await sleep(backoffMs(round, retryWaitMs, RETRY_WAIT_MS_MAX))
      const first = this.#current
      for (let step = 0; step < urls.length; step++) {
        const index = (first + step) % urls.length
        try {
          const response = await this.#sendTo(urls[index]!, path, body)
          this.#current = index
          return response
        } catch (error) {
          const { message, code } = error as NodeJS.ErrnoException
          failures.set(urls[index]!, message || (code ?? 'the request failed'))
        }
      }
    }
    const reasons = [...failures].map(([url, reason]) => `${url} (${reason})`)
    throw new SerdeError(
      'unavailable',
      `The schema registry is unavailable: ${reasons.join(', ')}.`,
    )
  }

  async #sendTo(url: string, path: string, body?: JsonObject): Promise<RegistryResponse> {
    const { status, text } = await fetchHttp({
      url: url + path,
      headers: { ...this.#settings.headers, accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE },
      ...(body && { body: JSON.stringify(body) }),
      tls: url.startsWith('https:') ? await this.#readTls() : undefined,
      timeMsMax: this.#settings.requestMsMax,
      responseBytesMax: RESPONSE_BYTES_MAX,
    })
    if (status === 401 || status === 403)
      throw new Error(`HTTP ${status}: check basic.auth.user.info or bearer.auth.token`)
    if (status >= 500 || UNAVAILABLE_STATUSES.includes(status)) throw new Error(`HTTP ${status}`)
    const json = tryParseObject(text) as JsonObject | undefined
    // A schema registry reports a missing subject or schema with a specific `error_code`, such as 40403. An HTTP 404
    // without such a code means that the configured registry URL is wrong.
    const isOwnError =
      status >= 400 && json?.['error_code'] !== undefined && json['error_code'] !== 404
    if (json === undefined || (status !== 200 && !isOwnError))
      throw new Error(`HTTP ${status} is not a registry's response: check the URL`)
    return { url, status, body: json }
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
