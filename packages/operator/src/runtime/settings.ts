import type { Address } from '@samsa/base'
import type { Labels } from '../kube/objects.ts'
import { SettingsError } from './settings-error.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** The longest that a timer can wait. */
const TIME_MS_MAX = 2 ** 31 - 1
const KEY = String.raw`\w[\w./-]*`
const VALUE = String.raw`[\w.-]*`
const TERM = String.raw`\s*(!?${KEY}|${KEY}\s*(==?|!=)\s*${VALUE}|${KEY}\s+(in|notin)\s*\([\w\s.,-]*\))\s*`
const SELECTOR = new RegExp(`^${TERM}(,${TERM})*$`)
const LABEL = new RegExp(String.raw`^(${KEY})\s*=\s*(${VALUE})$`)

/** Reads an environment, in which an empty variable counts as not set. Bad values throw `SettingsError`. */
export class Variables {
  readonly #environment: Environment
  // The command reads this one, for its logger.
  readonly #read = new Set(['STRIMZI_LOG_LEVEL'])

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Strimzi's variables that are set, and that nobody has asked for. */
  unread(): string[] {
    return Object.keys(this.#environment)
      .filter((name) => name.startsWith('STRIMZI_') && !this.#read.has(name))
      .filter((name) => this.#environment[name]?.trim())
      .sort()
  }

  /** Untrimmed, and also where it is empty. */
  exact(name: string): string | undefined {
    this.#read.add(name)
    return this.#environment[name]
  }

  text(name: string): string | undefined {
    return this.exact(name)?.trim() || undefined
  }

  refuse(name: string, wanted: string): never {
    throw new SettingsError(
      `${name} wants ${wanted}, got ${JSON.stringify(this.text(name) ?? '')}.`,
    )
  }

  flag(name: string, fallback: boolean): boolean {
    const chosen = this.choice(name, ['true', 'false'])
    return chosen === undefined ? fallback : chosen === 'true'
  }

  /** In any case of letters. */
  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const text = this.text(name)?.toLowerCase()
    if (text === undefined) return undefined
    const wanted = `${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`
    return choices.find((choice) => choice.toLowerCase() === text) ?? this.refuse(name, wanted)
  }

  milliseconds(name: string, fallback: number): number {
    const text = this.text(name)
    if (text === undefined) return fallback
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= TIME_MS_MAX) return Number(text)
    return this.refuse(name, `milliseconds from 1 to ${TIME_MS_MAX}`)
  }

  /** Between commas, each once. */
  list(name: string): string[] {
    const items = (this.text(name) ?? '').split(',').map((item) => item.trim())
    return [...new Set(items)].filter((item) => item !== '')
  }

  labels(name: string): Labels | undefined {
    const pairs = this.list(name).map((item) => {
      const [, key = '', value = ''] =
        LABEL.exec(item) ?? this.refuse(name, 'labels such as team=data,stage=test')
      return [key, value] as const
    })
    return pairs.length === 0 ? undefined : Object.fromEntries(pairs)
  }

  selector(name: string): string | undefined {
    const text = this.text(name)
    if (text === undefined || SELECTOR.test(text)) return text
    return this.refuse(name, 'a label selector such as team=data,stage!=test')
  }

  /** Matches whole texts, as Java's `matches` does. */
  pattern(name: string): RegExp | undefined {
    const text = this.text(name)
    try {
      return text === undefined ? undefined : new RegExp(`^(?:${new RegExp(text).source})$`)
    } catch {
      return this.refuse(name, 'a regular expression as JavaScript reads it')
    }
  }

  namespace(name: string): string | undefined {
    const text = this.text(name)
    if (text === undefined || isNamespaceName(text)) return text
    return this.refuse(name, 'the name of one namespace')
  }

  addresses(name: string): Address[] {
    return this.list(name).map((item) => {
      const [, host, port] = /^(?:\w+:\/\/)?\[?([^\s/]+?)\]?:(\d{1,5})$/.exec(item) ?? []
      if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
      return this.refuse(name, 'HOST:PORT, or several with commas')
    })
  }
}

export function isNamespaceName(text: string): boolean {
  return /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/.test(text)
}

/** The time after which a resource is looked at again, though nothing has changed. */
export function readResyncMs(variables: Variables): number {
  return variables.milliseconds('STRIMZI_FULL_RECONCILIATION_INTERVAL_MS', 120_000)
}
