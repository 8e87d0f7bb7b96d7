import { compilePattern } from '@samsa/base/pattern'
import type { TopicPattern } from '@samsa/client'
import { ConfigError } from '../api/index.ts'

/** Compiles a user's regular expression for whole topic names. Throws `ConfigError`. */
export function compileTopicPattern(key: string, pattern: string): TopicPattern {
  const regex = compilePattern(pattern)
  if (regex.ok) return { re2: pattern, matches: (topic) => regex.value.matches(topic) }
  const message = `Invalid value ${pattern} for configuration ${key}: ${regex.failure.reason}`
  throw new ConfigError(key, message)
}
