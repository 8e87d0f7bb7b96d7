import { RE2JS, RE2JSException } from 're2js'
import { failure, type Result, success } from './result.ts'
import { reversePattern, splitPattern } from './reverse-pattern.ts'

export type Pattern = RE2JS

export interface PatternOptions {
  /** RE2 by default. The other two are translated to RE2, which has no lookaround and no backreferences. */
  readonly syntax?: 'java' | 'javascript'
  readonly ignoresCase?: boolean
  readonly lengthMax?: number
  /** Matching takes up to one step per instruction for each character of the text. */
  readonly instructionsMax?: number
}

export interface PatternFailure {
  readonly kind: 'syntax' | 'tooLarge'
  readonly reason: string
}

/**
 * Compiles a regular expression from a user or a client. Unlike `RegExp`, the result never backtracks, so matching
 * takes linear time.
 */
export function compilePattern(
  text: string,
  options: PatternOptions = {},
): Result<Pattern, PatternFailure> {
  const { syntax, ignoresCase, lengthMax = Infinity, instructionsMax = Infinity } = options
  if (text.length > lengthMax) return failure({ kind: 'tooLarge', reason: 'it is too long' })
  try {
    const pattern = RE2JS.compile(translate(text, syntax), ignoresCase ? RE2JS.CASE_INSENSITIVE : 0)
    if (pattern.programSize() <= instructionsMax) return success(pattern)
    return failure({ kind: 'tooLarge', reason: 'it repeats too much' })
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error
    return failure({ kind: 'syntax', reason: error.message })
  }
}

/** Compiles a regular expression in Java's syntax that must match a whole name. It may have lookaheads or lookbehinds. */
export function compileNamePattern(
  text: string,
  { ignoresCase = false }: Pick<PatternOptions, 'ignoresCase'> = {},
): Result<(name: string) => boolean, PatternFailure> {
  const compiled = compileLookaround(text, { syntax: 'java', ignoresCase })
  if (!compiled.ok) return compiled
  const { pattern, orient } = compiled.value
  return success((name) => pattern.matches(orient(name)))
}

export interface LookaroundPattern {
  readonly pattern: Pattern
  /** Prepares a text for `pattern`, which may have been reversed. */
  readonly orient: (text: string) => string
}

/**
 * Compiles a regular expression that may have lookaheads or lookbehinds, and still takes linear time: RE2JS has
 * lookbehinds, and a lookahead is a lookbehind in the text written backwards.
 */
export function compileLookaround(
  text: string,
  options: PatternOptions,
): Result<LookaroundPattern, PatternFailure> {
  const isJavaScript = options.syntax === 'javascript'
  const tokens = isJavaScript
    ? splitPattern(RE2JS.translateRegExp(text)).map(keepJavaScriptMeaning)
    : splitPattern(text)
  const looksAhead = tokens.some((token) => token === '(?=' || token === '(?!')
  const looksBehind = tokens.some((token) => token.startsWith('(?<'))
  const looksAround = looksAhead || looksBehind
  // An error in the reversed pattern would quote text that the user did not write.
  const forward = looksAround
    ? tokens.map((token) => token.replace(/^\(\?<?[=!]$/, '(?:')).join('')
    : text
  const plain = compilePattern(forward, options)
  if (!plain.ok) return plain
  if (!looksAround) return success({ pattern: plain.value, orient: String })
  if (looksAhead && looksBehind)
    return failure({
      kind: 'syntax',
      reason: 'a pattern with a lookahead cannot have a lookbehind',
    })
  const flags = RE2JS.LOOKBEHINDS | (options.ignoresCase ? RE2JS.CASE_INSENSITIVE : 0)
  const pattern = RE2JS.compile(looksAhead ? reversePattern(tokens) : tokens.join(''), flags)
  return success({ pattern, orient: looksAhead ? reverseText : String })
}

function reverseText(text: string): string {
  let reversed = ''
  for (const character of text) reversed = character + reversed
  return reversed
}

const SPACES = String.raw`\t-\r \xa0\x{1680}\x{2000}-\x{200a}\x{2028}\x{2029}\x{202f}\x{205f}\x{3000}\x{feff}`
const NON_SPACES = String.raw`\x00-\x08\x0e-\x1f!-\x9f\xa1-\x{167f}\x{1681}-\x{1fff}\x{200b}-\x{2027}\x{202a}-\x{202e}\x{2030}-\x{205e}\x{2060}-\x{2fff}\x{3001}-\x{fefe}\x{ff00}-\x{10ffff}`

/** RE2 knows fewer spaces and line ends than JavaScript. */
function keepJavaScriptMeaning(token: string): string {
  return token === '.' ? String.raw`[^\n\r\x{2028}\x{2029}]` : keepJavaScriptSpaces(token)
}

function keepJavaScriptSpaces(token: string): string {
  const inClass = token === '\\s' || token === '\\S' ? `[${token}]` : token
  // A hyphen beside `\s` is literal, and must not form a range with the first or the last of the spaces.
  return inClass.replaceAll(/(-?)\\([sS])(-?)|\\./gs, (escape, before, letter, after) =>
    letter === undefined
      ? escape
      : `${before && '\\-'}${letter === 's' ? SPACES : NON_SPACES}${after && '\\-'}`,
  )
}

/**
 * Compiles a replacement in Java's syntax to a function that renames, or returns undefined unless the whole name
 * matches. The failure is the part of the replacement that names no group.
 */
export function compileReplacement(
  pattern: Pattern,
  replacement: string,
): Result<(name: string) => string | undefined, string> {
  const named = new Map(Object.entries<number>(pattern.namedGroups()))
  const parts: (string | number)[] = []
  const tokens = replacement.matchAll(/\\(.)|\$\{(\w+)\}|\$(\d+)|([^\\$]+)|./gs)
  for (const [token, escaped, name = '', digits = '', literal] of tokens) {
    // In a reference such as `$12`, Java takes as many digits as still name a capturing group.
    let { length } = digits
    while (length > 0 && Number(digits.slice(0, length)) > pattern.groupCount()) length--
    const part =
      escaped ?? literal ?? (length > 0 ? Number(digits.slice(0, length)) : named.get(name))
    if (part === undefined) return failure(token)
    parts.push(part, digits.slice(length))
  }
  return success((name) => {
    const matcher = pattern.matcher(name)
    if (!matcher.matches()) return undefined
    // Like Apache's RegexRouter and Debezium, search again and replace the first match. With a lazy pattern such as
    // `(.*?)`, that match is only a prefix, and the rest of the name is kept.
    matcher.reset()
    matcher.find()
    const replaced = parts.map((part) =>
      typeof part === 'string' ? part : (matcher.group(part) ?? ''),
    )
    return replaced.join('') + name.slice(matcher.end())
  })
}

function translate(text: string, syntax: PatternOptions['syntax']): string {
  if (syntax === 'javascript')
    return splitPattern(RE2JS.translateRegExp(text)).map(keepJavaScriptSpaces).join('')
  // RE2 spells a named group with a P.
  return syntax === 'java' ? text.replaceAll(/(?<!\\)\(\?<(?=[A-Za-z])/g, '(?P<') : text
}
