import { ConfigError } from '@samsa/connect/api'
import { RE2JS } from 're2js'
import { cacheByName } from './envelope.ts'

/** Compiles a Java regex and replacement to a function that renames a topic, or returns undefined without a match. */
export function compileRename(
  key: string,
  regex: string,
  replacement: string,
): (name: string) => string | undefined {
  let pattern: RE2JS
  try {
    pattern = RE2JS.compile(regex.replaceAll(/(?<!\\)\(\?<(?=[A-Za-z])/g, '(?P<'))
  } catch (error) {
    throw new ConfigError(
      key,
      `${key} is not a valid regular expression: ${(error as Error).message}`,
    )
  }
  const groups: Readonly<Record<string, number>> = pattern.namedGroups()
  const parts = Array.from(
    replacement.matchAll(/\\(.)|\$\{(\w+)\}|\$(\d)|([^\\$]+)|./gs),
    ([token, escaped, name, digit, text]) => {
      const part = escaped ?? text ?? (name === undefined ? Number(digit) : groups[name])
      if (typeof part === 'string' || (typeof part === 'number' && part <= pattern.groupCount()))
        return part
      throw new ConfigError(key, `${token} in the replacement is not a group of ${key}.`)
    },
  )
  return cacheByName((name) => {
    const matcher = pattern.matcher(name)
    if (!matcher.matches()) return undefined
    // Like Java's `replaceFirst`, this replaces the regex's first match, which can be shorter than the topic name.
    matcher.reset()
    matcher.find()
    return (
      parts
        .map((part) => (typeof part === 'string' ? part : (matcher.group(part) ?? '')))
        .join('') + name.slice(matcher.end())
    )
  })
}
