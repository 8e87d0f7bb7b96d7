import { ClientError } from '../errors.ts'

/**
 * Matches one token of a regular expression: an escape, a character class, a group opening with `(?`, a repetition
 * such as `{2,3}`, or any other character.
 */
const TOKEN = /\\.|\[(?:\\.|[^\]\\])*\]|\(\?(?:<\w+>|<?.)|\{\d+(?:,\d*)?\}|./gs
/**
 * The escapes that mean the same in JavaScript and RE2 regular expressions: shorthands such as `\d`, and
 * punctuation.
 */
const COMMON_ESCAPE = /^\\[dDsSwW\W]$/

/**
 * Translates a JavaScript regular expression into RE2 syntax for the group coordinator. The coordinator matches
 * whole topic names, so the result also allows any text around the match. Throws CLIENT_UNSUPPORTED for syntax that
 * RE2 lacks or reads differently. Topic names are one line of ASCII, so the flags d, g, m, s and u change nothing.
 */
export function translatePattern(pattern: RegExp): string {
  const reject = (what: string): never => {
    throw new ClientError(
      'CLIENT_UNSUPPORTED',
      `cannot subscribe to ${String(pattern)}: the group coordinator uses RE2 regular expressions, where ${what} ` +
        "is unsupported or means something else. Rewrite the pattern, or use groupProtocol 'classic'.",
    )
  }
  if (pattern.flags.includes('v')) reject('the v flag')
  // Reject non-ASCII patterns: in case-insensitive mode, RE2 matches some non-ASCII letters with ASCII ones.
  if (/[^ -~]/.test(pattern.source)) reject('a character outside printable ASCII')
  const source = pattern.source.replace(TOKEN, (token) => translateToken(token) ?? reject(token))
  return `${pattern.ignoreCase ? '(?i)' : ''}${pattern.sticky ? '' : '.*'}(?:${source}).*`
}

function translateToken(token: string): string | undefined {
  if (token.startsWith('\\')) {
    return COMMON_ESCAPE.test(token) || token === '\\b' || token === '\\B' ? token : undefined
  }
  if (token.startsWith('(?')) return token === '(?:' || token.endsWith('>') ? '(?:' : undefined
  // Remove leading zeros from a repetition such as `{02}`, because RE2 would read it as plain text.
  if (token.startsWith('{')) return token.replace(/\b0+(?=\d)/g, '')
  return token.startsWith('[') ? translateClass(token) : token
}

function translateClass(token: string): string | undefined {
  const escapes = token.match(/\\./g) ?? []
  if (!escapes.every((escape) => COMMON_ESCAPE.test(escape))) return undefined
  // RE2 has no empty character classes, and may read a hyphen after a shorthand such as `\d` as the start of a
  // range.
  if (token === '[]' || token === '[^]' || token.includes('--')) return undefined
  // In RE2, an unescaped bracket can open a POSIX class such as [:alpha:].
  return `[${token.slice(1).replace(/\\.|\[/g, (part) => (part === '[' ? '\\[' : part))}`
}
