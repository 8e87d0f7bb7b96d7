/** Reads log levels from a `logging` section of type `inline`, whose keys are log4j 1 or log4j 2 properties. */
import { type LogLevel, logLevels, ROOT_LOGGER } from '@samsa/base'
import { loggerNames, loggerRelations } from '@samsa/config'
import type { Container, Labels } from '../kube/objects.ts'
import type { Logging } from '../resources/shared.ts'

export interface LogLevels {
  /** Log levels by logger name. */
  readonly levels: ReadonlyMap<string, LogLevel>
  /** For each ignored logging key, the reason that it has no effect. */
  readonly unused: ReadonlyMap<string, string>
}

/** The reason for ignoring a key whose value is not a level. */
export const INVALID_LEVEL: string = `valid levels are ${logLevels.join(', ')}`
const ROOT_KEY = /^(kafka\.root\.logger\.level|log4j\.rootLogger|rootLogger(\.level)?)$/

/**
 * Maps the log4j 2 logger IDs in Strimzi's default configuration to logger names, so that a manifest can use the
 * IDs without defining them.
 */
const NAMES_OF_IDS: ReadonlyMap<string, string> = new Map([
  ['kafka', 'kafka'],
  ['controller', 'kafka.controller'],
  ['authorizer', 'kafka.authorizer.logger'],
  ['requestlogger', 'kafka.request.logger'],
])

export function nodeLogLevels(loggers: Labels): LogLevels {
  return levelsOf(loggers, [ROOT_LOGGER, ...loggerNames])
}

export function operatorLogLevels(loggers: Labels): LogLevels {
  return levelsOf(loggers, [ROOT_LOGGER])
}

export function connectLogLevels(loggers: Labels): LogLevels {
  // Before log4j 2, Strimzi had a key of its own for Connect's root logger.
  const { 'connect.root.logger.level': root, ...others } = loggers
  const found = operatorLogLevels(others)
  if (root === undefined) return found
  const level = levelOf(root)
  if (level !== undefined)
    return { ...found, levels: new Map([[ROOT_LOGGER, level], ...found.levels]) }
  return { ...found, unused: new Map(found.unused).set('connect.root.logger.level', INVALID_LEVEL) }
}

export function connectLogArguments(logging: Logging | undefined): string[] {
  return argumentsOf(logging, connectLogLevels)
}

/** Builds the logging arguments of `samsa operator start-node`. */
export function nodeLogArguments(logging: Logging | undefined): string[] {
  return argumentsOf(logging, nodeLogLevels)
}

/** Builds the logging arguments of the Topic Operator and the User Operator. */
export function operatorLogArguments(logging: Logging | undefined): string[] {
  return argumentsOf(logging, operatorLogLevels)
}

function argumentsOf(logging: Logging | undefined, read: (loggers: Labels) => LogLevels): string[] {
  if (logging?.type === 'external') return [...(logging.resolvedArguments ?? [])]
  return logArgumentsOf(read(logging?.loggers ?? {}).levels)
}

/** Returns the logging arguments that a container has. */
export function logArgumentsIn(container: Container | undefined): string[] {
  const all = (container?.['args'] ?? []) as readonly string[]
  return all.flatMap((one, at) =>
    one === '--log-level' || one === '--logger' ? all.slice(at, at + 2) : [],
  )
}

export function logArgumentsOf(levels: LogLevels['levels']): string[] {
  return [...levels].flatMap(([name, level]) =>
    name === ROOT_LOGGER ? ['--log-level', level] : ['--logger', `${name}=${level}`],
  )
}

function levelsOf(loggers: Labels, known: readonly string[]): LogLevels {
  const levels = new Map<string, LogLevel>()
  const unused = new Map<string, string>()
  for (const key of Object.keys(loggers).sort()) {
    const name = loggerOf(key, loggers)
    const level = levelOf(String(loggers[key]))
    if (name === undefined) unused.set(key, 'only log levels can be set')
    else if (!known.includes(name)) unused.set(key, `valid loggers are ${known.join(', ')}`)
    else if (key.startsWith('logger.') && key.endsWith('.name')) continue
    else if (level === undefined) unused.set(key, INVALID_LEVEL)
    // As on a running node, the most verbose level applies if several keys name the same logger.
    else if (
      name === ROOT_LOGGER ||
      logLevels.indexOf(level) <= logLevels.indexOf(levels.get(name) ?? level)
    )
      levels.set(name, level)
  }
  return { levels, unused }
}

/** Returns the logger that a key configures; undefined for other keys, such as an appender or a layout. */
function loggerOf(key: string, loggers: Labels): string | undefined {
  if (ROOT_KEY.test(key)) return ROOT_LOGGER
  const id = /^logger\.([^.]+)\.(level|name)$/.exec(key)?.[1]
  const name =
    id === undefined
      ? /^log4j\.logger\.(.+)$/.exec(key)?.[1]
      : (loggers[`logger.${id}.name`] ?? NAMES_OF_IDS.get(id) ?? id)
  return name === undefined ? undefined : (loggerRelations.aliases.get(name) ?? name)
}

/** Parses a log4j level, ignoring any appenders after it, as in `INFO, CONSOLE`. */
function levelOf(value: string): LogLevel | undefined {
  const word = value.split(',')[0]!.trim().toLowerCase()
  const name = word === 'off' ? 'fatal' : word === 'all' ? 'trace' : word
  return logLevels.find((level) => level === name)
}
