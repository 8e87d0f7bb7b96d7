import type { Logger } from '@samsa/base'
import { readSmallFileSync } from '@samsa/base/node'
import { loadStaticConfig, type ConfigSources, type StaticConfig } from '@samsa/broker'
import { CommandError } from '../frame/command-error.ts'

/**
 * Loads and validates the configuration. Throws a `CommandError` with one line per error, followed by a line that
 * mentions the file given with `-c`.
 */
export function loadConfigOrThrow(sources: ConfigSources, file: string | undefined): StaticConfig {
  const secrets = { environment: process.env, readFile: readSmallFileSync }
  const loaded = loadStaticConfig({ ...sources, secrets })
  if (loaded.ok) return loaded.value
  const lines = loaded.failure.map(({ message }) => message)
  if (file !== undefined) {
    lines.push(formatCannotStart(file))
  }
  throw new CommandError(lines.join('\n'))
}

export function formatCannotStart(file: string): string {
  return `a node cannot start with ${file}. See "samsa broker start --help" for a minimal working file.`
}

const KEYS_LISTED_MAX = 12

/** Formats a list of config keys. A long list is grouped by prefix: `ssl.* (14 keys)`. */
export function formatKeyList(keys: readonly string[]): string {
  if (keys.length <= KEYS_LISTED_MAX) return keys.join(', ')
  const families = Map.groupBy(keys, (key) => key.slice(0, key.indexOf('.') + 1))
  const listed = [...families].flatMap(([start, family]) =>
    start === '' || family.length < 3 ? family : [`${start}* (${family.length} keys)`],
  )
  return listed.join(', ')
}

/**
 * Like `loadConfigOrThrow`, but also logs warnings: one line per unknown key, and one line for all Kafka keys that
 * have no effect in Samsa.
 */
export function loadConfigAndWarn(
  sources: ConfigSources,
  file: string | undefined,
  logger: Logger,
): StaticConfig {
  const config = loadConfigOrThrow(sources, file)
  for (const { key, source, message } of config.warnings) {
    logger.log('warn', message, { key, source })
  }
  const { overrides = [] } = sources
  // Without a properties file, Samsa generated the configuration itself, so report only the keys that the user
  // overrode.
  const isSetByUser = (key: string): boolean =>
    file !== undefined || overrides.some((override) => override.startsWith(`${key}=`))
  const unusedKeys = config.unusedKeys.filter(isSetByUser)
  if (unusedKeys.length > 0) {
    const which = unusedKeys.length === 1 ? 'This key has' : 'These keys have'
    logger.log('info', `${which} no effect in Samsa: ${formatKeyList(unusedKeys)}.`)
  }
  return config
}
