import { nearestName } from '@samsa/base'
import { BalancerError } from '../balancer-error.ts'
import { compileTopicRegex, type TopicFilter } from '../pattern.ts'

export const badRequest = (message: string): BalancerError =>
  new BalancerError('badRequest', message)

const INT_MAX = 2 ** 31 - 1

/** The parameters of a request. Names and keywords ignore case, and an empty value counts as absent. */
export class Parameters {
  readonly #values = new Map<string, string>()
  #conflict: string | undefined

  /** Parses and merges URL-encoded parameters from query strings and form bodies. */
  constructor(...texts: readonly string[]) {
    for (const [given, value] of new URLSearchParams(texts.join('&'))) {
      const name = given.toLowerCase()
      if (this.#values.has(name) && this.#values.get(name) !== value.trim()) this.#conflict = name
      this.#values.set(name, value.trim())
    }
  }

  get names(): readonly string[] {
    return [...this.#values.keys()]
  }

  /** The parameters sorted by name, so that a repeated request is recognized whatever their order. */
  get canonicalText(): string {
    return new URLSearchParams(
      this.names.toSorted().map((name): [string, string] => [name, this.#values.get(name)!]),
    ).toString()
  }

  /** Whether the request has `json=true`. It never throws, because the format of error responses depends on it. */
  get wantsJson(): boolean {
    return this.#values.get('json')?.toLowerCase() === 'true'
  }

  /** Throws `BalancerError` if a request parameter is unknown or has two different values. */
  ensureOnly(known: readonly string[]): void {
    if (this.#conflict !== undefined)
      throw badRequest(
        `${this.#conflict} is given twice. Separate the items of a list with commas.`,
      )
    const unknown = this.names.find((name) => !known.includes(name))
    if (unknown === undefined) return
    const near = nearestName(unknown, known)
    throw badRequest(
      `Unrecognized parameter ${unknown}.${near === undefined ? '' : ` Did you mean ${near}?`}`,
    )
  }

  text(name: string): string | undefined {
    return this.#values.get(name) || undefined
  }

  /** Accepts only `true` and `false`. Cruise Control takes other words as false, so its `dryrun=yes` executes. */
  flag(name: string, fallback = false): boolean {
    const text = this.text(name)?.toLowerCase()
    if (text === undefined) return fallback
    if (text !== 'true' && text !== 'false') throw badRequest(`${name} must be true or false.`)
    return text === 'true'
  }

  integer(name: string, min: number, max: number = INT_MAX): number | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : parseInteger(name, text, min, max)
  }

  list(name: string): readonly string[] {
    const items = this.text(name)?.split(',') ?? []
    return [...new Set(items.map((item) => item.trim()).filter((item) => item !== ''))]
  }

  brokerIds(name: string): readonly number[] {
    return [...new Set(this.list(name).map((text) => parseInteger(name, text, 0, INT_MAX)))]
  }

  /** Reads a comma-separated parameter whose items must be among the given choices. By default, case is ignored. */
  choices<Choice extends string>(
    name: string,
    choices: readonly Choice[],
    parse = (text: string): Choice | undefined =>
      choices.find((choice) => choice.toLowerCase() === text.toLowerCase()),
  ): readonly Choice[] {
    return this.list(name).map((text) => {
      const choice = parse(text)
      if (choice !== undefined && choices.includes(choice)) return choice
      throw badRequest(`${name} has ${text}, which is not one of ${choices.join(', ')}.`)
    })
  }

  pattern(name: string): TopicFilter | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : compileTopicRegex(text, name)
  }
}

export function parseInteger(name: string, text: string, min: number, max: number): number {
  if (/^-?\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
  throw badRequest(`${name} must be an integer from ${min} to ${max}, not ${text}.`)
}
