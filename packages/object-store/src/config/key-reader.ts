import { BrokerError, nearestName } from '@samsa/base'

export const DEFAULT_KEY_PREFIX = 'rsm.config.'
export const INT32_MAX: number = 2 ** 31 - 1
/** Keys of Aiven's plug-in that tune what Samsa does in another way. */
const UNUSED =
  /^(fetch\.|metrics\.|encryption\.|compression\.heuristic|iceberg\.|structure\.provider|storage\.(overwrite\.enabled|aws\.checksum\.check|s3\.legacy\.md5))/

export class StoreConfigError extends BrokerError {
  override readonly name = 'StoreConfigError'
  readonly code = 'REMOTE_STORE_CONFIG'
}

/** Whether a bucket, region or account can be part of a URL as it is. */
export function isName(text: string): boolean {
  return /^\w[\w.-]*$/.test(text)
}

export function isEndpoint(text: string): boolean {
  return /^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text)
}

/** Reads the keys under the plug-in's prefix. Its messages name keys and never values, which may be secret. */
export class KeyReader {
  readonly prefix: string
  readonly #properties: ReadonlyMap<string, string>
  readonly #readKeys = new Set<string>()

  constructor(properties: ReadonlyMap<string, string>) {
    this.prefix =
      properties.get('remote.log.storage.manager.impl.prefix')?.trim() || DEFAULT_KEY_PREFIX
    this.#properties = properties
  }

  text(key: string): string | undefined {
    this.#readKeys.add(key)
    return this.#properties.get(this.prefix + key)?.trim() || undefined
  }

  required(key: string): string {
    return this.text(key) ?? this.reject(key, 'must be set')
  }

  name(key: string): string | undefined {
    const text = this.text(key)
    if (text === undefined || isName(text)) return text
    return this.reject(key, 'must consist of letters, digits, dots and hyphens')
  }

  requiredName(key: string): string {
    return this.name(key) ?? this.required(key)
  }

  endpoint(key: string): string | undefined {
    const text = this.text(key)
    if (text === undefined || isEndpoint(text)) return text
    return this.reject(key, 'must be an http or https URL without a login or a query')
  }

  boolean(key: string): boolean | undefined {
    const text = this.text(key)?.toLowerCase()
    if (text === undefined) return undefined
    return text === 'true' || (text !== 'false' && this.reject(key, 'must be true or false'))
  }

  integer(key: string, min: number, max: number): number | undefined {
    const text = this.text(key)
    if (text === undefined) return undefined
    const value = /^\d+$/.test(text) ? Number(text) : NaN
    return value >= min && value <= max ? value : this.reject(key, `must be from ${min} to ${max}`)
  }

  /** A timer cannot run longer than 2^31−1 ms. */
  milliseconds(key: string): number | undefined {
    const value = this.integer(key, 1, 2 ** 63)
    return value && Math.min(value, INT32_MAX)
  }

  reject(key: string, problem: string): never {
    throw new StoreConfigError(`${this.prefix}${key} ${problem}.`)
  }

  describeUnread(): string[] {
    return [...this.#properties.keys()].flatMap((name) => {
      const key = name.slice(this.prefix.length)
      if (!name.startsWith(this.prefix) || this.#readKeys.has(key)) return []
      if (UNUSED.test(key)) return [`${name} has no effect in Samsa.`]
      const moved = [`storage.${key}`, key.replace(/^storage\./, '')]
      const nearest =
        moved.find((one) => this.#readKeys.has(one)) ?? nearestName(key, [...this.#readKeys])
      return [`${name} is unknown.${nearest ? ` Did you mean ${this.prefix}${nearest}?` : ''}`]
    })
  }
}
