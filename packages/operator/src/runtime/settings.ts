import type { Address } from '@samsa/base'
import type { Labels } from '../kube/objects.ts'
import { SettingsError } from './settings-error.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** The maximum delay of a timer. */
const TIME_MS_MAX = 2 ** 31 - 1
const KEY = String.raw`\w[\w./-]*`
const VALUE = String.raw`[\w.-]*`
const TERM = String.raw`\s*(!?${KEY}|${KEY}\s*(==?|!=)\s*${VALUE}|${KEY}\s+(in|notin)\s*\([\w\s.,-]*\))\s*`
const SELECTOR = new RegExp(`^${TERM}(,${TERM})*$`)
const LABEL = new RegExp(String.raw`^(${KEY})\s*=\s*(${VALUE})$`)

/**
 * Reads typed settings from environment variables. An empty variable counts as unset. Invalid values throw
 * `SettingsError`.
 */
export class EnvironmentReader {
  readonly #environment: Environment
  // Names of the variables read so far. STRIMZI_LOG_LEVEL is read by the CLI, for its logger.
  readonly #read = new Set(['STRIMZI_LOG_LEVEL'])

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Returns the `STRIMZI_` variables that are set but were never read. */
  unread(): string[] {
    return Object.keys(this.#environment)
      .filter((name) => name.startsWith('STRIMZI_') && !this.#read.has(name))
      .filter((name) => this.#environment[name]?.trim())
      .sort()
  }

  /** Returns a variable's raw value, untrimmed and possibly empty. */
  exact(name: string): string | undefined {
    this.#read.add(name)
    return this.#environment[name]
  }

  text(name: string): string | undefined {
    return this.exact(name)?.trim() || undefined
  }

  reject(name: string, wanted: string): never {
    throw new SettingsError(
      `${name} must be ${wanted}, got ${JSON.stringify(this.text(name) ?? '')}.`,
    )
  }

  flag(name: string, fallback: boolean): boolean {
    const chosen = this.choice(name, ['true', 'false'])
    return chosen === undefined ? fallback : chosen === 'true'
  }

  /** Reads one of `choices`, ignoring letter case. */
  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const text = this.text(name)?.toLowerCase()
    if (text === undefined) return undefined
    const wanted = `${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`
    return choices.find((choice) => choice.toLowerCase() === text) ?? this.reject(name, wanted)
  }

  milliseconds(name: string, fallback: number): number {
    const text = this.text(name)
    if (text === undefined) return fallback
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= TIME_MS_MAX) return Number(text)
    return this.reject(name, `a number of milliseconds from 1 to ${TIME_MS_MAX}`)
  }

  /** Reads a comma-separated list, without duplicates. */
  list(name: string): string[] {
    const items = (this.text(name) ?? '').split(',').map((item) => item.trim())
    return [...new Set(items)].filter((item) => item !== '')
  }

  labels(name: string): Labels | undefined {
    const pairs = this.list(name).map((item) => {
      const [, key = '', value = ''] =
        LABEL.exec(item) ?? this.reject(name, 'labels such as team=data,stage=test')
      return [key, value] as const
    })
    return pairs.length === 0 ? undefined : Object.fromEntries(pairs)
  }

  selector(name: string): string | undefined {
    const text = this.text(name)
    if (text === undefined || SELECTOR.test(text)) return text
    return this.reject(name, 'a label selector such as team=data,stage!=test')
  }

  /** Reads a regular expression that must match the whole string, like Java's `matches`. */
  pattern(name: string): RegExp | undefined {
    const text = this.text(name)
    try {
      return text === undefined ? undefined : new RegExp(`^(?:${new RegExp(text).source})$`)
    } catch {
      return this.reject(name, 'a valid JavaScript regular expression')
    }
  }

  namespace(name: string): string | undefined {
    const text = this.text(name)
    if (text === undefined || isNamespaceName(text)) return text
    return this.reject(name, 'the name of one namespace')
  }

  addresses(name: string): Address[] {
    return this.list(name).map((item) => {
      const [, host, port] = /^(?:\w+:\/\/)?\[?([^\s/]+?)\]?:(\d{1,5})$/.exec(item) ?? []
      if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
      return this.reject(name, 'a comma-separated list of HOST:PORT')
    })
  }
}

export function isNamespaceName(text: string): boolean {
  return /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/.test(text)
}

/** Reads the interval at which unchanged resources are reconciled again. */
export function readResyncMs(variables: EnvironmentReader): number {
  return variables.milliseconds('STRIMZI_FULL_RECONCILIATION_INTERVAL_MS', 120_000)
}
