import { assert, escapeUnprintable, nearestName } from '@samsa/base'
import { type ConfigValue, parseValue, validValuesOf } from '@samsa/base/settings'
import { classifyProperty } from '@samsa/client/properties'
import { clientKinds, KAFKA_PREFIX, splitClientKey } from './client-keys.ts'
import {
  clientPrefixOf,
  gatherSettings,
  type GivenSetting,
  type SettingsSources,
  type SettingsTable,
} from './given-settings.ts'
import type { ServiceKey } from './keys.ts'
import { isProviderDeclaration, resolveSetting } from './placeholders.ts'
import { SettingsError } from './settings-error.ts'
import type { ServiceSettings } from './settings.ts'

/** A service's settings plus the details needed at startup, such as warnings and Kafka client properties. */
export interface LoadedSettings extends ServiceSettings {
  readonly service: string
  /** The warnings to log at startup, one for each setting that is probably a mistake. */
  readonly warnings: readonly string[]
  /** The config keys that the user has set and that are accepted, but have no effect in Samsa. */
  readonly unusedKeys: readonly string[]
  /** False if the service logs in to Kafka only with its callers' credentials. */
  readonly hasKafkaLogin: boolean
  /** The prefix of client properties: `kafka.`, the service's own, or none. */
  readonly clientPrefix: string
  /** The Kafka client properties, without the `kafka.` prefix. */
  readonly clientProperties: ReadonlyMap<string, string>
  /** Returns the file, environment variable or flag that set a config key; undefined if the user did not set it. */
  sourceOf(name: string): string | undefined
}

function cannotReadFiles(): never {
  throw new Error('the settings were loaded without file access')
}

/** Merges and validates a service's settings. Throws `SettingsError`. */
export function readSettings(table: SettingsTable, sources: SettingsSources): LoadedSettings {
  const { given, warnings } = gatherSettings(table, sources)
  const secrets = {
    environment: sources.environment ?? {},
    readFile: sources.readFile ?? cannotReadFiles,
  }
  const review = reviewKeys(given, table, sources.rejectsUnknownKeys === true)
  // Do not resolve config provider placeholders in default values or in the values of unknown keys. An unknown key may
  // be meant for another program, and use a config provider that this service does not have.
  const resolved = new Map(
    given.values().map((setting) => {
      const isKept =
        setting.source === undefined ||
        review.unknownKeys.has(setting.key) ||
        isProviderDeclaration(setting.key)
      return [setting.key, isKept ? setting.value : resolveSetting(setting, given, secrets)]
    }),
  )
  const values = new Map(
    table.keys.map((key) => {
      const text = resolved.get(key.name) ?? key.defaultText
      return [key.name, text === null ? null : parseSetting(key, text, given.get(key.name))]
    }),
  )
  const valueOf = (name: string): ConfigValue | null => {
    const value = values.get(name)
    assert(value !== undefined, `${name} is not a key of the ${table.name}`)
    return value
  }
  const clientPrefix = clientPrefixOf(table)
  const clientProperties = new Map(
    resolved
      .entries()
      .filter(([key]) => key.startsWith(clientPrefix) && !values.has(key) && !isPassed(table, key))
      .map(([key, value]) => [key.slice(clientPrefix.length), value]),
  )
  return {
    service: table.name,
    secrets,
    clientPrefix,
    clientProperties,
    warnings: [...warnings, ...review.unknownKeys.values()].map(escapeUnprintable),
    unusedKeys: review.unusedKeys,
    hasKafkaLogin: !table.keys.some((key) => key.replacesKafkaLogin && valueOf(key.name)?.text),
    sourceOf: (name) => given.get(name)?.source,
    text: (name) => valueOf(name)?.text,
    number: (name) => valueOf(name)?.number ?? Number.NaN,
    boolean: (name) => valueOf(name)?.flag ?? false,
    list: (name) => valueOf(name)?.list ?? [],
    isSet: (name) => given.has(name),
    withPrefix: (prefix) =>
      new Map(
        resolved
          .entries()
          .filter(([key]) => key.startsWith(prefix))
          .map(([key, value]) => [key.slice(prefix.length), value]),
      ),
  }
}

function isPassed({ clusterPrefix, passedPrefixes = [] }: SettingsTable, key: string): boolean {
  if (clusterPrefix !== undefined && key.startsWith(clusterPrefix)) return true
  return passedPrefixes.some((prefix) => key.startsWith(prefix))
}

function parseSetting(
  key: ServiceKey,
  text: string,
  setting: GivenSetting | undefined,
): ConfigValue {
  const typed = {
    ...key,
    constraint: key.constraint ?? { kind: 'any' as const },
    isSensitive: false,
  }
  const parsed = parseValue(typed, text)
  if (parsed.ok) return parsed.value
  assert(setting !== undefined, `the default of ${key.name} is invalid: ${text}`)
  // The error shows the value before placeholders are resolved, because a config provider may return a secret.
  const got = key.type === 'password' ? '' : `, got ${JSON.stringify(setting.value)}`
  throw new SettingsError(key.name, `expected ${validValuesOf(typed)}${got}`, setting)
}

/** Finds the unknown config keys, with a warning for each, and the keys that are accepted but have no effect. */
function reviewKeys(
  given: ReadonlyMap<string, GivenSetting>,
  table: SettingsTable,
  rejectsUnknownKeys: boolean,
): { readonly unknownKeys: ReadonlyMap<string, string>; readonly unusedKeys: readonly string[] } {
  const keys = new Map(table.keys.map((key) => [key.name, key]))
  const unknownKeys = new Map<string, string>()
  const unusedKeys: string[] = []
  for (const { key, value, source = 'default' } of given.values()) {
    if (isProviderDeclaration(key) || (isPassed(table, key) && !keys.has(key))) continue
    const use = classifyKey(key, keys, clientPrefixOf(table))
    if (use.kind === 'ignored') unusedKeys.push(key)
    if (use.kind !== 'unknown') continue
    const suggestion = table.suggestKey?.(key) ?? use.suggestion
    const hint = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`
    if (rejectsUnknownKeys) throw new SettingsError(key, `unknown key.${hint}`, { source })
    // A wrapped line in a properties file parses as a key and may be part of a password, so it is not logged.
    const isStrayText = suggestion === undefined && (value === '' || !/^[\w.-]+$/.test(key))
    unknownKeys.set(
      key,
      isStrayText
        ? `Text that is not a known KEY=VALUE (${source}) is ignored, and not shown because it may be a secret. To continue a value on the next line, end the line with a backslash.`
        : `Unknown key ${key} (${source}) is ignored.${hint}`,
    )
  }
  return { unknownKeys, unusedKeys: unusedKeys.sort() }
}

function classifyKey(
  key: string,
  keys: ReadonlyMap<string, ServiceKey>,
  clientPrefix: string,
): ReturnType<typeof classifyProperty> {
  const own = keys.get(key)
  if (own !== undefined) return { kind: own.about === null ? 'ignored' : 'applied' }
  const isPrefixed = clientPrefix !== '' && key.startsWith(clientPrefix)
  const client = isPrefixed
    ? splitClientKey(KAFKA_PREFIX + key.slice(clientPrefix.length))
    : undefined
  if (client !== undefined) {
    const use = classifyProperty(client.property, client.kinds)
    if (use.kind !== 'unknown' || use.suggestion === undefined) return use
    return {
      ...use,
      suggestion: client.prefix.replace(KAFKA_PREFIX, clientPrefix) + use.suggestion,
    }
  }
  const plain = classifyProperty(key, clientKinds)
  if (plain.kind !== 'unknown') {
    return clientPrefix === '' ? plain : { kind: 'unknown', suggestion: clientPrefix + key }
  }
  const lowerCase = new Map(keys.keys().map((name) => [name.toLowerCase(), name]))
  const nearest = nearestName(key.toLowerCase(), lowerCase.keys())
  return { kind: 'unknown', suggestion: lowerCase.get(nearest ?? '') }
}
