import type { Logger } from '@samsa/base'
import { readSmallFileSync } from '@samsa/base/node'
import { loadStaticConfig, type ConfigSources, type StaticConfig } from '@samsa/broker'
import { CommandError } from './command-error.ts'

/**
 * The checked configuration. Throws `CommandError` with everything that is wrong, a line each; `file`
 * is what `-c` named, for the last line.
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
  return `${file} starts no node as it is; samsa broker start --help shows a file that does.`
}

const KEYS_TOLD_MAX = 12

/** Keys by name; where they are many, families of them: `ssl.* (14 keys)`. */
export function toldKeys(keys: readonly string[]): string {
  if (keys.length <= KEYS_TOLD_MAX) return keys.join(', ')
  const families = Map.groupBy(keys, (key) => key.slice(0, key.indexOf('.') + 1))
  const told = [...families].flatMap(([start, family]) =>
    start === '' || family.length < 3 ? family : [`${start}* (${family.length} keys)`],
  )
  return told.join(', ')
}

/**
 * As `checkedConfig`, with its warnings logged: one line each for keys that nobody knows, one line in
 * all for keys of Kafka's that this node does not use.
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
  // Without a file the properties are ours: only what was added to them is anybody's business.
  const isTheirs = (key: string): boolean =>
    file !== undefined || overrides.some((override) => override.startsWith(`${key}=`))
  const unusedKeys = config.unusedKeys.filter(isTheirs)
  if (unusedKeys.length > 0) {
    const which = unusedKeys.length === 1 ? 'This key has' : 'These keys have'
    logger.log('info', `${which} no effect here: ${toldKeys(unusedKeys)}.`)
  }
  return config
}
