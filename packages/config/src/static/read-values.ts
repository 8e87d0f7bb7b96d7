import { assert } from '@samsa/base'
import { allowedNumbers, type ConfigValue, defaultValue, parseValue } from '@samsa/base/settings'
import { isProviderKey } from '@samsa/security'
import { findBrokerKey, listenerBaseName, staticKeys, synonymsOf } from '../keys/key-tables.ts'
import { TIERING_KEY } from '../topics/tiering.ts'
import { ConfigError } from './config-error.ts'
import type { GivenValue } from './given-values.ts'
import { prefixWarning } from './listener-prefixes.ts'
import type { ConfigWarning } from './static-config.ts'
import { unknownKeyHint } from './unknown-key.ts'

const connectionKeys: readonly string[] = ['max.connections', 'max.connection.creation.rate']

export interface ReadValues {
  readonly parsed: ReadonlyMap<string, ConfigValue>
  readonly errors: readonly ConfigError[]
  readonly warnings: readonly ConfigWarning[]
  readonly unusedKeys: readonly string[]
}

function missingKeys(given: ReadonlyMap<string, GivenValue>): ConfigError[] {
  return [...staticKeys.values()]
    .filter(({ name, isRequired }) => isRequired && !given.has(name))
    .map(({ name }) => {
      const message = `Missing required configuration "${name}" which has no default value.`
      return new ConfigError('CONFIG_MISSING', name, message)
    })
}

/**
 * Whether Samsa applies a config key. A key with a listener prefix is applied only if it is a security setting or a
 * connection limit.
 */
function takesEffect(name: string): boolean {
  const base = listenerBaseName(name)
  // As in Kafka, `sasl.jaas.config` takes effect only with a mechanism prefix.
  if (/^(listener\.name\.[^.]*\.)?sasl\.jaas\.config$/.test(name)) return false
  if (/^(sasl|ssl)\./.test(base ?? '') || base === 'connections.max.reauth.ms') return true
  return base === undefined || connectionKeys.includes(base)
}

const authorizerKeys: readonly string[] = [
  'allow.everyone.if.no.acl.found',
  'early.start.listeners',
  'super.users',
]

function lacksAuthorizer(name: string, given: ReadonlyMap<string, GivenValue>): boolean {
  return (
    authorizerKeys.includes(name) && (given.get('authorizer.class.name')?.value.trim() ?? '') === ''
  )
}

/** Whether a key belongs to tiered storage's store or metadata topic, which check their own keys. Values may be secret. */
export function isTieringPluginKey(name: string, given: ReadonlyMap<string, GivenValue>): boolean {
  return ['storage', 'metadata'].some((part) => {
    const key = `remote.log.${part}.manager.impl.prefix`
    return name.startsWith(given.get(key)?.value.trim() || staticKeys.get(key)!.defaultText!)
  })
}

/** Parses each value by its key's type. Unknown and unused keys are not errors. */
export function readValues(given: ReadonlyMap<string, GivenValue>): ReadValues {
  const parsed = new Map<string, ConfigValue>()
  const errors = missingKeys(given)
  const warnings: ConfigWarning[] = []
  const unusedKeys: string[] = []
  for (const [name, { value, source }] of given) {
    if (isProviderKey(name)) continue
    const mistyped = prefixWarning(name, source, given)
    if (mistyped !== undefined) {
      warnings.push(mistyped)
      continue
    }
    const key = findBrokerKey(name)
    if (key === undefined && isTieringPluginKey(name, given)) {
      if (given.get(TIERING_KEY)?.value.trim().toLowerCase() !== 'true') unusedKeys.push(name)
      continue
    }
    if (key === undefined) {
      const message = `Unknown key ${name} (${source}) is ignored.${unknownKeyHint(name)}`
      warnings.push({ key: name, source, message })
      continue
    }
    if (key.about === null || !takesEffect(name)) unusedKeys.push(name)
    else if (lacksAuthorizer(name, given)) unusedKeys.push(name)
    const result = parseValue({ ...key, name }, value)
    if (result.ok) parsed.set(name, result.value)
    else {
      const message = `${result.failure}${allowedNumbers(key, value)} (${source})`
      errors.push(new ConfigError('CONFIG_INVALID', name, message))
    }
  }
  return { parsed, errors, warnings, unusedKeys: unusedKeys.sort() }
}

/** A known key's configured value, otherwise its default; null if it has neither. */
export function valueOrDefault(
  parsed: ReadonlyMap<string, ConfigValue>,
  name: string,
): ConfigValue | null {
  const key = staticKeys.get(name)
  assert(key !== undefined, `${name} is not a known broker config`)
  return parsed.get(name) ?? defaultValue(key)
}

/**
 * Returns a numeric config in the unit of the given key, converting from a synonym if needed: `log.retention.ms` is
 * minutes × 60,000 if only `log.retention.minutes` is set.
 */
export function scaledNumber(
  parsed: ReadonlyMap<string, ConfigValue>,
  name: string,
): number | null {
  for (const synonym of synonymsOf(name)) {
    const value = valueOrDefault(parsed, synonym.name)
    if (value !== null) return value.number * synonym.times
  }
  return null
}

/** The value of `log.dirs`, or of `log.dir` if that is not set. */
export function logDirectories(parsed: ReadonlyMap<string, ConfigValue>): readonly string[] {
  return (valueOrDefault(parsed, 'log.dirs') ?? valueOrDefault(parsed, 'log.dir'))?.list ?? []
}
