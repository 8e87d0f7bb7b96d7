import { compilePattern } from '@samsa/base/pattern'
import type { TopicPattern } from '@samsa/client'
import { BridgeError } from './bridge-error.ts'

export const PATTERN_LENGTH_MAX = 1000
/** Limits the size of a compiled regex. Matching blocks the event loop for up to this many steps per character. */
const INSTRUCTIONS_MAX = 2000

/**
 * Compiles a regular expression in RE2 syntax that matches whole strings. It never backtracks, so neither the pattern
 * nor the text can stall the bridge. Throws `BridgeError`.
 */
export function compileNamePattern(pattern: string, field: string): TopicPattern {
  const invalid = (reason: string): BridgeError =>
    new BridgeError('invalid', `${field} is not a usable regular expression: ${reason}`, field)
  if (pattern === '') throw invalid('it is empty')
  const regex = compilePattern(pattern, {
    lengthMax: PATTERN_LENGTH_MAX,
    instructionsMax: INSTRUCTIONS_MAX,
  })
  if (!regex.ok) throw invalid(regex.failure.reason)
  return { re2: pattern, matches: (text) => regex.value.testExact(text) }
}
