import { BrokerError } from '@samsa/base'
import { readSmallFileSync } from '@samsa/base/node'
import { ConfigError, loadStaticConfig, type StaticConfig } from '@samsa/broker'
import type { Configs } from '../types/index.d.ts'

/** `key=value` each. */
export function overridesOf(configs: Configs): readonly string[] {
  return Object.entries(configs).map(([key, value]) => `${key}=${value}`)
}

/**
 * The checked configuration. Throws one error for all that is wrong; a key in `configs` that nobody knows is
 * wrong, too: whoever writes a program can correct it.
 */
export function checkedConfig(propertiesText: string, configs: Configs): StaticConfig {
  const secrets = { environment: process.env, readFile: readSmallFileSync }
  const loaded = loadStaticConfig({ propertiesText, overrides: overridesOf(configs), secrets })
  if (!loaded.ok) throw oneOf(loaded.failure)
  const unknown = loaded.value.warnings.filter(({ key }) => Object.hasOwn(configs, key))
  if (unknown.length > 0) {
    throw oneOf(
      unknown.map(({ key, message }) => {
        const [, hint = ''] = / is ignored\.( .*)?$/.exec(message) ?? []
        return new ConfigError('CONFIG_INVALID', key, `configs: there is no key ${key}.${hint}`)
      }),
    )
  }
  return loaded.value
}

/** Several complaints as lines of one. */
function oneOf(errors: readonly BrokerError[]): BrokerError {
  const text = errors.map(({ message }) => message.replaceAll(' (-o)', ' (configs)')).join('\n')
  const [first] = errors
  const key = first instanceof ConfigError ? first.key : ''
  return new ConfigError('CONFIG_INVALID', key, text)
}
