import { compilePattern, type Pattern } from '@samsa/base/pattern'
import { ConfigError, type ConfigOf } from '@samsa/connect/api'
import type { topicKeys } from './keys.table.ts'

export type NameFilter = (name: string) => boolean

/** Builds a name filter from a pair of configs such as `topics` and `topics.exclude`. Throws `ConfigError`. */
export function compileFilter(
  key: string,
  include: readonly string[],
  exclude: readonly string[],
): NameFilter {
  const isIncluded = compilePatterns(key, include)
  const isExcluded = compilePatterns(`${key}.exclude`, exclude)
  return (name) => isIncluded(name) && !isExcluded(name)
}

/** Builds the filter of `topics` and `topics.exclude`, with no check for internal topics. Throws `ConfigError`. */
export function compileTopicFilter(
  config: Pick<ConfigOf<typeof topicKeys>, 'topics' | 'topics.exclude'>,
): NameFilter {
  return compileFilter('topics', config.topics, config['topics.exclude'])
}

/**
 * Builds a filter for the names that fully match one of the regular expressions. RE2 matches in linear time but has no
 * look-ahead, so the common exclusions `(?!foo).*` and `((?!foo).)*` are emulated. Throws `ConfigError`.
 */
export function compilePatterns(key: string, patterns: readonly string[]): NameFilter {
  if (patterns.length === 0) return () => false
  // Apache's MirrorMaker also joins a list of patterns with `|`, so `(a,b)` means `(a|b)`.
  const joined = patterns.join('|')
  const compile = (pattern: string): Pattern => compileRegex(key, joined, pattern)
  const plain: string[] = []
  const filters: NameFilter[] = []
  for (const branch of splitBranches(joined)) {
    const filter = compileLookAhead(branch, compile)
    if (filter === undefined) plain.push(branch)
    else filters.push(filter)
  }
  if (plain.length > 0) {
    const regex = compile(plain.join('|'))
    filters.push((name) => regex.matches(name))
  }
  return (name) => filters.some((filter) => filter(name))
}

function compileLookAhead(
  branch: string,
  compile: (pattern: string) => Pattern,
): NameFilter | undefined {
  let rest = branch.replace(/^\^/, '')
  const repeated = /^\((?:\?:)?(?=\(\?!)/.exec(rest)?.[0]
  if (repeated !== undefined) {
    // `((?!foo).)*` accepts the names that do not contain `foo`.
    const [forbidden, after] = splitLookAhead(rest.slice(repeated.length))
    if (!/^\.\)[*+]\$?$/.test(after)) return undefined
    const regex = compile(`(?:${forbidden})`)
    return (name) => !regex.matcher(name).find()
  }
  const prefixes: Pattern[] = []
  while (rest.startsWith('(?!')) {
    const [forbidden, after] = splitLookAhead(rest)
    if (after === rest) return undefined
    prefixes.push(compile(forbidden))
    rest = after
  }
  if (prefixes.length === 0) return undefined
  const regex = compile(rest)
  return (name) => regex.matches(name) && !prefixes.some((each) => each.matcher(name).lookingAt())
}

/** Splits `(?!a)b` into `a` and `b`. If the parenthesis is not closed, the second part is the whole pattern. */
function splitLookAhead(pattern: string): [string, string] {
  for (const { at, depth } of operatorsOf(pattern))
    if (depth === 0) return [pattern.slice('(?!'.length, at), pattern.slice(at + 1)]
  return ['', pattern]
}

function splitBranches(pattern: string): string[] {
  const bars = [...operatorsOf(pattern)].filter(
    ({ at, depth }) => depth === 0 && pattern[at] === '|',
  )
  const ends = [...bars.map(({ at }) => at), pattern.length]
  return ends.map((end, index) => pattern.slice((ends[index - 1] ?? -1) + 1, end))
}

/** Finds a regex's parentheses and bars outside quotes and character classes, with the nesting depth after each. */
function* operatorsOf(pattern: string): Generator<{ at: number; depth: number }> {
  let depth = 0
  const tokens = /\\Q.*?(?:\\E|$)|\\.|\[\^?\]?(?:\\.|[^\\\]])*\]?|[()|]/gs
  for (const { 0: token, index: at } of pattern.matchAll(tokens)) {
    if (token === '(') depth++
    if (token === ')') depth--
    if (token.length === 1) yield { at, depth }
  }
}

function compileRegex(key: string, whole: string, pattern: string): Pattern {
  const invalid = (problem: string): ConfigError =>
    new ConfigError(key, `Invalid regular expression ${whole} in ${key}: ${problem}`)
  // Java's unions and intersections of character classes are rejected, because RE2 would read them as literals.
  if (/(?<!\\)\[(?:\\.|[^\\\]])*?(?:\[|&&)/.test(pattern))
    throw invalid('Samsa does not support [ or && in a character class. List the characters.')
  const regex = compilePattern(pattern)
  if (regex.ok) return regex.value
  if (/(^|\|)\*/.test(pattern)) throw invalid('Write .* instead of * to match any text.')
  if (!/\(\?<?[=!]/.test(pattern)) throw invalid(`${regex.failure.reason}.`)
  const other = key.endsWith('.exclude') ? 'a narrower pattern' : `${key}.exclude`
  throw invalid(
    `Samsa supports lookaround only as (?!…) at the start of a pattern, or as ((?!…).)*. Use ${other} instead.`,
  )
}
