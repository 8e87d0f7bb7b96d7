import { compilePattern } from '@samsa/base/pattern'
import { type ServiceSettings, SettingsError } from '@samsa/service'

/** Returns the test for the topics or groups to report. Throws `SettingsError`. */
export function readFilter(
  settings: ServiceSettings,
  subject: 'group' | 'topic',
): (name: string) => boolean {
  const isIncluded = compile(settings, `${subject}.filter`)
  const isExcluded = compile(settings, `${subject}.exclude`)
  return (name) => isIncluded(name) && !isExcluded(name)
}

/** As in Go, the expression may match anywhere in the name. */
function compile(settings: ServiceSettings, key: string): (name: string) => boolean {
  const pattern = settings.text(key) ?? ''
  // No shell removes the quotes in a properties file or a container's arguments, and the filter would match nothing.
  if (/^(["']).*\1$/s.test(pattern))
    throw new SettingsError(key, 'the quotes would be part of the expression. Remove them')
  // The defaults need no regular expression engine, which is slow enough to matter for thousands of groups.
  if (pattern === '.*') return () => true
  if (pattern === '^$') return (name) => name === ''
  const regex = compilePattern(pattern)
  if (regex.ok) return (name) => regex.value.matcher(name).find()
  throw new SettingsError(
    key,
    `expected a regular expression in RE2 syntax: ${regex.failure.reason}`,
  )
}
