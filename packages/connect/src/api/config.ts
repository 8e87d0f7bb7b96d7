/** An unparsed config, in which every value is a string. */
export type Properties = Readonly<Record<string, string>>

interface ValueTypes {
  string: string
  /** A string that the REST API and the logs mask. */
  password: string
  boolean: boolean
  int: number
  long: number
  double: number
  /** A config value that is written as a comma-separated list. */
  list: readonly string[]
}

export interface ConfigKey {
  readonly type: keyof ValueTypes
  /** A config key without a default is required. With a default of null, it is optional. */
  readonly default?: ValueTypes[keyof ValueTypes] | null
  /** The values that the config key allows, or the allowed entries if it is a list. Case is ignored. */
  readonly oneOf?: readonly string[]
  readonly min?: number
  readonly max?: number
  /** Other names of the config key, such as those of older versions. */
  readonly aliases?: readonly string[]
  readonly about: string
}

export type ConfigKeys = Readonly<Record<string, ConfigKey>>

type ValueOf<Key extends ConfigKey> = Key extends { readonly oneOf: readonly (infer Choice)[] }
  ? Key['type'] extends 'list'
    ? readonly Choice[]
    : Choice
  : ValueTypes[Key['type']]

/** The type of a parsed config, inferred from the definitions of its keys. */
export type ConfigOf<Keys extends ConfigKeys> = {
  readonly [Name in keyof Keys]: Keys[Name] extends { readonly default: null }
    ? ValueOf<Keys[Name]> | undefined
    : ValueOf<Keys[Name]>
}

/** An option of a Java plug-in that would change the result, and that this plug-in lacks. */
export interface UnsupportedKey {
  /** The unsupported config key, in which `*` matches any text. */
  readonly key: string
  /** The values of an unsupported key that are accepted, because they describe what the plug-in does anyway. */
  readonly unless?: readonly string[]
  /** A sentence for the validation error that says what to use instead of the unsupported key. */
  readonly advice?: string
}

export interface ConfigProblem {
  readonly key: string
  readonly message: string
}

export interface ParsedConfig<Keys extends ConfigKeys> {
  /** The parsed config values. Some are missing if validation has found problems. */
  readonly config: ConfigOf<Keys>
  readonly problems: readonly ConfigProblem[]
}

/** Parses and validates a plug-in's config. Undeclared keys are ignored, because they may be the worker's. */
export function parseConfig<Keys extends ConfigKeys>(
  keys: Keys,
  properties: Properties,
  unsupported: readonly UnsupportedKey[] = [],
): ParsedConfig<Keys> {
  const problems = findUnsupported(unsupported, properties)
  const config: Record<string, unknown> = {}
  for (const [name, key] of Object.entries(keys)) {
    const given = [name, ...(key.aliases ?? [])].find((each) => Object.hasOwn(properties, each))
    const text = given === undefined ? undefined : properties[given]!
    if (text === undefined) {
      config[name] = key.default ?? undefined
      if (key.default !== undefined) continue
      const message = `Missing required configuration "${name}" which has no default value.`
      problems.push({ key: name, message })
      continue
    }
    const parsed = parseValue(key, text.trim())
    if ('value' in parsed) config[name] = parsed.value
    else {
      const shown = key.type === 'password' ? '[hidden]' : text
      const message = `Invalid value ${shown} for configuration ${given}: ${parsed.problem}`
      problems.push({ key: name, message })
    }
  }
  return { config: config as ConfigOf<Keys>, problems }
}

type Parsed = { readonly value: unknown } | { readonly problem: string }

function parseValue(key: ConfigKey, text: string): Parsed {
  switch (key.type) {
    case 'string':
    case 'password':
      return choose(key, text)
    case 'boolean':
      return /^(true|false)$/i.test(text)
        ? { value: text.toLowerCase() === 'true' }
        : { problem: 'Expected value to be either true or false' }
    case 'int':
    case 'long':
    case 'double':
      return parseNumber(key, text)
    case 'list': {
      const entries = text === '' ? [] : text.split(',').map((entry) => choose(key, entry.trim()))
      const values = entries.flatMap((entry) => ('value' in entry ? [entry.value] : []))
      return entries.find((entry) => 'problem' in entry) ?? { value: values }
    }
  }
}

function choose({ oneOf }: ConfigKey, text: string): Parsed {
  if (oneOf === undefined) return { value: text }
  const value = oneOf.find((choice) => choice.toLowerCase() === text.toLowerCase())
  return value === undefined ? { problem: `String must be one of: ${oneOf.join(', ')}` } : { value }
}

function parseNumber({ type, min = -Infinity, max = Infinity }: ConfigKey, text: string): Parsed {
  const value = text === '' ? NaN : Number(text)
  const isValid =
    type === 'double'
      ? Number.isFinite(value)
      : /^[+-]?\d+$/.test(text) && Math.abs(value) <= (type === 'int' ? 2 ** 31 - 1 : 2 ** 63)
  if (!isValid) return { problem: `Not a number of type ${type.toUpperCase()}` }
  if (value < min) return { problem: `Value must be at least ${min}` }
  return value > max ? { problem: `Value must be no more than ${max}` } : { value }
}

function findUnsupported(
  unsupported: readonly UnsupportedKey[],
  properties: Properties,
): ConfigProblem[] {
  return Object.entries(properties).flatMap(([key, text]) => {
    const rule = unsupported.find((each) => matchesKey(each.key, key))
    const value = text.trim().toLowerCase()
    if (rule === undefined || value === '') return []
    if (rule.unless?.some((accepted) => accepted.toLowerCase() === value)) return []
    const other = rule.unless === undefined ? '' : ` other than ${rule.unless.join(' or ')}`
    const advice = rule.advice ?? 'Remove it if you can do without its effect.'
    return [{ key, message: `Samsa does not support ${key}${other}. ${advice}` }]
  })
}

function matchesKey(pattern: string, key: string): boolean {
  const [start = '', end] = pattern.split('*')
  if (end === undefined) return key === start
  return key.length >= start.length + end.length && key.startsWith(start) && key.endsWith(end)
}
