import { RE2JS, RE2JSException } from 're2js'
import { BalancerError } from './balancer-error.ts'

export type TopicFilter = (topic: string) => boolean

/** Strimzi's Topic Operator joins the names of a batch of topics with `|`. */
const PATTERN_LENGTH_MAX = 32_000
/** Matching runs on the event loop, and takes up to one step per instruction for each character. */
const INSTRUCTIONS_MAX = 50_000

/** Compiles a regular expression in RE2 syntax that matches whole names. Throws `BalancerError`. */
export function compilePattern(pattern: string, name: string): TopicFilter {
  const invalid = (reason: string): BalancerError =>
    new BalancerError('badRequest', `${name} is not a usable regular expression: ${reason}`)
  if (pattern.length > PATTERN_LENGTH_MAX) throw invalid('it is too long')
  try {
    const regex = RE2JS.compile(pattern)
    if (regex.programSize() > INSTRUCTIONS_MAX) throw invalid('it repeats too much')
    return (topic) => regex.testExact(topic)
  } catch (error) {
    throw error instanceof RE2JSException ? invalid(error.message) : error
  }
}
