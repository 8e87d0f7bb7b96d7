import { compilePattern } from '@samsa/base/pattern'
import { ConfigError } from '@samsa/connect/api'
import { cacheByName } from './envelope.ts'

/** Compiles a Java regex and replacement to a function that renames a topic, or returns undefined without a match. */
export function compileRename(
  key: string,
  regex: string,
  replacement: string,
): (name: string) => string | undefined {
  const compiled = compilePattern(regex, { syntax: 'java' })
  if (!compiled.ok)
    throw new ConfigError(
      key,
      `${key} is not a valid regular expression: ${compiled.failure.reason}`,
    )
  const pattern = compiled.value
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
