import { compilePattern } from '@samsa/base/pattern'
import { BalancerError } from './balancer-error.ts'

export type TopicFilter = (topic: string) => boolean

/** Topic patterns may be long, because Strimzi's Topic Operator joins a whole batch of topic names with `|`. */
const PATTERN_LENGTH_MAX = 32_000
/** Limits a regex's size with counts such as `{100}` expanded, since compiling and matching block the event loop. */
const EXPANDED_LENGTH_MAX = 200_000
const COPIED_INSTRUCTIONS_MAX = 500
/** Limits the `*`, `+` and `?` in a regex, because each can add a matching step per character of a topic name. */
const OPERATORS_MAX = 200

/**
 * Returns an upper bound on the factor by which repetition counts such as `{100}` enlarge a compiled regex. The result
 * is at most 1000, because RE2 rejects nested counts whose product is higher.
 */
function countCopies(pattern: string): number {
  const counts = pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g)
  return counts.reduce(
    (product, [, min, max]) => Math.min(1000, product * (Number(max || min) || 1)),
    1,
  )
}

/** Compiles a regular expression in RE2 syntax that matches whole names. Throws `BalancerError`. */
export function compileTopicRegex(pattern: string, name: string): TopicFilter {
  const invalid = (reason: string): BalancerError =>
    new BalancerError('badRequest', `${name} is not a usable regular expression: ${reason}`)
  if (pattern.length > PATTERN_LENGTH_MAX) throw invalid('it is too long')
  const operators = pattern.match(/[*+?]/g)?.length ?? 0
  if (operators > OPERATORS_MAX || pattern.length * countCopies(pattern) > EXPANDED_LENGTH_MAX)
    throw invalid('it repeats too much')
  const instructionsMax = 2 * pattern.length + COPIED_INSTRUCTIONS_MAX
  const regex = compilePattern(pattern, { instructionsMax })
  if (!regex.ok) throw invalid(regex.failure.reason)
  return (topic) => regex.value.testExact(topic)
}
