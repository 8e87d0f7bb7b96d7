import type { Logger } from '@samsa/base'
import { readSmallFileSync } from '@samsa/base/node'
import { loadStaticConfig, type ConfigSources, type StaticConfig } from '@samsa/broker'
import { CommandError } from './command-error.ts'

/**
 * Loads and validates the configuration. Throws a `CommandError` with one line per error. `file` is the path given
 * with `-c`, which the last line mentions.
 */
export function checkedConfig(sources: ConfigSources, file: string | undefined): StaticConfig {
  const secrets = { environment: process.env, readFile: readSmallFileSync }
  const loaded = loadStaticConfig({ ...sources, secrets })
  if (loaded.ok) return loaded.value
  const lines = loaded.failure.map(({ message }) => message)
  if (file !== undefined) {
    lines.push(noStartText(file))
  }
  throw new CommandError(lines.join('\n'))
}

export function noStartText(file: string): string {
  return `a node cannot start with ${file}; samsa broker start --help shows a minimal working file.`
}

const KEYS_TOLD_MAX = 12

/** Formats a list of config keys. A long list is grouped by prefix: `ssl.* (14 keys)`. */
export function toldKeys(keys: readonly string[]): string {
  if (keys.length <= KEYS_TOLD_MAX) return keys.join(', ')
  const families = Map.groupBy(keys, (key) => key.slice(0, key.indexOf('.') + 1))
  const told = [...families].flatMap(([start, family]) =>
    start === '' || family.length < 3 ? family : [`${start}* (${family.length} keys)`],
  )
  return told.join(', ')
}

/**
 * Like `loadConfigOrThrow`, but also logs warnings: one line per unknown key, and one line for all Kafka keys that
 * have no effect in Samsa.
 */
export function configOf(
  sources: ConfigSources,
  file: string | undefined,
  logger: Logger,
): StaticConfig {
  const config = checkedConfig(sources, file)
  for (const { key, source, message } of config.warnings) {
    logger.log('warn', message, { key, source })
  }
  const { overrides = [] } = sources
  // Without a file the properties are generated, so report only the keys that the user overrode.
  const isTheirs = (key: string): boolean =>
    file !== undefined || overrides.some((override) => override.startsWith(`${key}=`))
  const unusedKeys = config.unusedKeys.filter(isTheirs)
  if (unusedKeys.length > 0) {
    const which = unusedKeys.length === 1 ? 'This key has' : 'These keys have'
    logger.log('info', `${which} no effect in Samsa: ${toldKeys(unusedKeys)}.`)
  }
  return config
}
