import { ClientError } from '../errors.ts'

/** An escape, a character class, the start of a special group, a counted repetition, or one other character. */
const TOKEN = /\\.|\[(?:\\.|[^\]\\])*\]|\(\?(?:<\w+>|<?.)|\{\d+(?:,\d*)?\}|./gs
/** The escapes that mean the same in both dialects, also in a character class: class shorthands and punctuation. */
const COMMON_ESCAPE = /^\\[dDsSwW\W]$/

/**
 * Translates a pattern for the group coordinator, which uses RE2 and matches whole topic names. The result matches
 * the names in which the pattern finds a match. Throws CLIENT_UNSUPPORTED for syntax that RE2 lacks or reads
 * differently. Topic names are one line of ASCII, so the flags d, g, m, s and u change nothing.
 */
export function translatePattern(pattern: RegExp): string {
  const reject = (what: string): never => {
    throw new ClientError(
      'CLIENT_UNSUPPORTED',
      `cannot subscribe to ${String(pattern)}: the group coordinator matches patterns with RE2, in which ${what} ` +
        "is missing or has another meaning. Rewrite the pattern, or use groupProtocol 'classic'.",
    )
  }
  if (pattern.flags.includes('v')) reject('the v flag')
  // RE2 folds the case of some non-ASCII letters to ASCII ones.
  if (/[^ -~]/.test(pattern.source)) reject('a character outside printable ASCII')
  const source = pattern.source.replace(TOKEN, (token) => translateToken(token) ?? reject(token))
  return `${pattern.ignoreCase ? '(?i)' : ''}${pattern.sticky ? '' : '.*'}(?:${source}).*`
}

function translateToken(token: string): string | undefined {
  if (token.startsWith('\\')) {
    return COMMON_ESCAPE.test(token) || token === '\\b' || token === '\\B' ? token : undefined
  }
  if (token.startsWith('(?')) return token === '(?:' || token.endsWith('>') ? '(?:' : undefined
  // RE2 reads a count with a leading zero as plain text.
  if (token.startsWith('{')) return token.replace(/\b0+(?=\d)/g, '')
  return token.startsWith('[') ? translateClass(token) : token
}

function translateClass(token: string): string | undefined {
  const escapes = token.match(/\\./g) ?? []
  if (!escapes.every((escape) => COMMON_ESCAPE.test(escape))) return undefined
  // RE2 has no empty classes, and can take a hyphen after a class shorthand for the start of a range.
  if (token === '[]' || token === '[^]' || token.includes('--')) return undefined
  // In RE2, an unescaped bracket can open a POSIX class such as [:alpha:].
  return `[${token.slice(1).replace(/\\.|\[/g, (part) => (part === '[' ? '\\[' : part))}`
}
