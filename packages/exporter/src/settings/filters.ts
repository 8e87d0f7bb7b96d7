import { compilePattern } from '@samsa/base/pattern'
import { type ServiceSettings, SettingsError } from '@samsa/service'

/** Builds the include and exclude filter for the topics or groups to export. Throws `SettingsError`. */
export function readFilter(
  settings: ServiceSettings,
  subject: 'group' | 'topic',
): (name: string) => boolean {
  const isIncluded = compile(settings, `${subject}.filter`)
  const isExcluded = compile(settings, `${subject}.exclude`)
  return (name) => isIncluded(name) && !isExcluded(name)
}

/** Compiles a topic or group filter. As in kafka_exporter, the regular expression may match anywhere in the name. */
function compile(settings: ServiceSettings, key: string): (name: string) => boolean {
  const pattern = settings.text(key) ?? ''
  // A quoted filter is rejected: no shell strips quotes in a properties file or container args, so it would not match.
  if (/^(["']).*\1$/s.test(pattern))
    throw new SettingsError(key, 'the quotes would be part of the expression. Remove them')
  // The default filters bypass the regular expression engine, whose cost adds up over thousands of groups.
  if (pattern === '.*') return () => true
  if (pattern === '^$') return (name) => name === ''
  const regex = compilePattern(pattern)
  if (regex.ok) return (name) => regex.value.matcher(name).find()
  throw new SettingsError(
    key,
    `expected a regular expression in RE2 syntax: ${regex.failure.reason}`,
  )
}
