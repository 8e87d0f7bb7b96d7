import { keysWithTrailingComment, parseProperties } from '@samsa/base'
import { KAFKA_PREFIX } from './client-keys.ts'
import type { ServiceDefinition } from './definition.ts'
import { SettingsError } from './settings-error.ts'

/** The sources of a service's settings. Later ones override earlier ones. */
export interface SettingsSources {
  /** Settings that replace the built-in defaults, such as the address of the broker that `samsa dev` started. */
  readonly defaults?: Readonly<Record<string, string>> | undefined
  /** Settings from environment variables that other programs share, such as `KAFKA_BOOTSTRAP_SERVERS`. */
  readonly inherited?: readonly GivenSetting[] | undefined
  readonly file?: { readonly path: string; readonly text: string } | undefined
  /** The process environment, for settings and for config providers. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined
  /** Settings from command-line flags, or from a program that embeds the service. */
  readonly properties?: readonly GivenSetting[] | undefined
  /** Config overrides given on the command line as `-o key=value`. */
  readonly overrides?: readonly string[] | undefined
  /** Makes an unknown key an error instead of a warning, for settings that come from a program's own code. */
  readonly rejectsUnknownKeys?: boolean | undefined
  /** File access for config providers. If absent, a placeholder that names a file is an error. */
  readonly readFile?: ((path: string) => Uint8Array) | undefined
}

export interface GivenSetting {
  readonly key: string
  readonly value: string
  /** Where the setting came from, for error messages: a file, an environment variable or `-o`. Unset for a default. */
  readonly source?: string | undefined
}

export type SettingsTable = Pick<
  ServiceDefinition,
  'name' | 'keys' | 'suggestKey' | 'passedPrefixes' | 'clientPrefix' | 'clusterPrefix'
>

export function clientPrefixOf({ clientPrefix, passedPrefixes }: SettingsTable): string {
  return clientPrefix ?? (passedPrefixes === undefined ? KAFKA_PREFIX : '')
}

/** Merges settings from defaults, the file, the environment and flags. Throws `SettingsError` on a syntax error. */
export function gatherSettings(
  table: SettingsTable,
  sources: SettingsSources,
): { readonly given: ReadonlyMap<string, GivenSetting>; readonly warnings: readonly string[] } {
  const { defaults = {}, file, environment = {}, properties = [], overrides = [] } = sources
  const settings = [
    ...Object.entries(defaults).map(([key, value]) => ({ key, value })),
    ...(sources.inherited ?? []),
    ...(file === undefined ? [] : readFileSettings(file.path, file.text)),
    ...readEnvironment(table, environment),
    ...properties,
    ...overrides.map(parseOverride),
  ].map((setting) => ({ ...setting, key: setting.key.replace(/^kafka\./, clientPrefixOf(table)) }))
  const warnings = keysWithTrailingComment(file?.text ?? '').map(
    (key) =>
      `The value of ${key} (${file?.path}) includes the # and the text after it. A comment needs a line of its own; if the # is part of the value, write \\#.`,
  )
  return { given: new Map(settings.map((setting) => [setting.key, setting])), warnings }
}

function readFileSettings(path: string, text: string): readonly GivenSetting[] {
  const parsed = parseProperties(text)
  if (!parsed.ok) throw new SettingsError('', `${path}, ${parsed.failure}`)
  // If the lines of a multi-line PEM value lack trailing backslashes, each parses as a config key. Reject the file,
  // because warnings about those unknown config keys could write a private key to the log.
  if (parsed.value.keys().some((key) => /^-----(BEGIN|END)/.test(key))) {
    throw new SettingsError(
      '',
      `${path} has PEM lines that belong to no key. In a multi-line value, end each line but the last with a backslash`,
    )
  }
  if (text.includes('\0') || /^\s*(?:[{<]|---)/.test(text)) {
    throw new SettingsError(
      '',
      `${path} is not a properties file: expected lines such as kafka.bootstrap.servers=localhost:9092`,
    )
  }
  return [...parsed.value].map(([key, value]) => ({ key, value, source: path }))
}

/** Returns the environment variable of a key: `SAMSA_BRIDGE_HTTP_PORT` for the bridge's `http.port`. */
function variableOf(service: string, key: string): string {
  return `samsa.${service}.${key}`.toUpperCase().replaceAll(/[^A-Z0-9]/g, '_')
}

/** Whether Kubernetes injected this environment variable for a Service, as it does `SAMSA_BRIDGE_PORT`. */
function isServiceLink(variable: string, value: string): boolean {
  return (
    /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/.test(variable) ||
    (variable.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value))
  )
}

/**
 * Reads settings from environment variables such as `SAMSA_BRIDGE_HTTP_PORT`. As in Strimzi's bridge, a variable may
 * also be named exactly like the config key, such as `http.port`.
 */
function readEnvironment(
  { name, keys }: SettingsTable,
  environment: NonNullable<SettingsSources['environment']>,
): readonly GivenSetting[] {
  const prefix = variableOf(name, '')
  const keyOf = (variable: string): string | undefined => {
    if (variable.startsWith('kafka.') || keys.some((key) => key.name === variable)) return variable
    if (!variable.startsWith(prefix)) return undefined
    const known = keys.find((key) => variableOf(name, key.name) === variable)
    return known?.name ?? variable.slice(prefix.length).toLowerCase().replaceAll('_', '.')
  }
  return Object.keys(environment)
    .sort()
    .flatMap((variable) => {
      const [key, value] = [keyOf(variable), environment[variable]]
      if (key === undefined || value === undefined || isServiceLink(variable, value)) return []
      return [{ key, value, source: `environment variable ${variable}` }]
    })
}

function parseOverride(override: string): GivenSetting {
  const equals = override.indexOf('=')
  const key = override.slice(0, equals).trim()
  if (equals > 0 && /^[^\s:]+$/.test(key)) {
    return { key, value: override.slice(equals + 1), source: '-o' }
  }
  // The error for a malformed `-o` shows only the key, because a password may follow a mistyped separator.
  const shown = override.replace(/[^\w.-].*/s, '…')
  throw new SettingsError('', `-o ${shown}: expected KEY=VALUE, such as -o kafka.client.id=shop`)
}
