/** Reads log levels from a log4j 1 or log4j 2 properties file. Its appenders, layouts and filters are ignored. */
import { failure, parseProperties, type Result, success } from '@samsa/base'
import type { Labels } from '../kube/objects.ts'

export interface Log4jFile {
  /** The keys that name loggers and set their levels, as `logging` of type `inline` would have them. */
  readonly loggers: Labels
  /** The environment variables that the levels refer to. Only the pod knows them, so their defaults apply. */
  readonly variables: readonly string[]
}

const ROOT_KEY = /^(log4j\.rootLogger|rootLogger(\.level)?)$/
const ROOT_VARIABLE = /^(kafka|connect)\.root\.logger\.level$/
const LOGGER_KEY = /^(log4j\.logger\..+|logger\.[^.]+\.(level|name))$/
const VARIABLE = /\$\{([^${}]*)\}/g
/** These limits end the substitution of variables that refer to themselves. */
const DEPTH_MAX = 10
const VALUE_LENGTH_MAX = 300
/** Substituting the variables of a whole ConfigMap of loggers would block the operator for seconds. */
const LOGGER_KEYS_MAX = 1000

export function readLog4jFile(text: string): Result<Log4jFile, string> {
  const parsed = parseProperties(text)
  if (!parsed.ok) return parsed
  const variables = new Set<string>()
  // Strimzi's documentation has files with only the variable that its default files use for the root level.
  const hasRoot = parsed.value.keys().some((key) => ROOT_KEY.test(usualKeyOf(key)))
  const given = [...parsed.value]
    .map(
      ([key, value]) =>
        [!hasRoot && ROOT_VARIABLE.test(key) ? 'rootLogger' : usualKeyOf(key), value] as const,
    )
    .filter(([key]) => ROOT_KEY.test(key) || LOGGER_KEY.test(key))
  if (given.length > LOGGER_KEYS_MAX)
    return failure(`it has ${given.length} keys for loggers, but the limit is ${LOGGER_KEYS_MAX}`)
  const entries = given
    .map(([key, value]) => [key, substitute(value, parsed.value, variables)] as const)
    // A log4j 1 logger with only appenders, as in `, FILE`, inherits its level.
    .filter(([, value]) => !/^(,|$|(inherited|null)\b)/i.test(value))
  if (entries.length === 0) return failure('it configures no logger in the properties format')
  return success({ loggers: Object.fromEntries(entries), variables: [...variables].sort() })
}

/** Rewrites log4j 1's older `category` keys, and log4j 2's short form `logger.id = LEVEL, appender`. */
function usualKeyOf(key: string): string {
  return key
    .replace(/^log4j\.rootCategory$/, 'log4j.rootLogger')
    .replace(/^log4j\.category\./, 'log4j.logger.')
    .replace(/^logger\.[^.]+$/, '$&.level')
}

/** Replaces `${name}` and `${name:-default}`. A variable without a value stays, and is then an invalid level. */
function substitute(
  value: string,
  properties: ReadonlyMap<string, string>,
  variables: Set<string>,
): string {
  const resolve = (whole: string, inner: string): string => {
    const [name = '', ...fallback] = inner.split(':-')
    if (name.startsWith('env:')) variables.add(name.slice('env:'.length))
    const own = name.replace(/^(env|sys):/, '')
    const found = properties.get(`property.${own}`) ?? properties.get(own)
    return found?.slice(0, VALUE_LENGTH_MAX) ?? (fallback.length > 0 ? fallback.join(':-') : whole)
  }
  let text = value
  for (let depth = 0; depth < DEPTH_MAX; depth++)
    text = text.slice(0, VALUE_LENGTH_MAX).replaceAll(VARIABLE, resolve)
  return text.slice(0, VALUE_LENGTH_MAX).replaceAll('"', '').trim()
}
