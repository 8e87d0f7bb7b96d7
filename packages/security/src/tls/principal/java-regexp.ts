/**
 * Translates a Java regular expression for JavaScript's `u` flag. Constructs that would match differently throw
 * SyntaxError, here or on compilation, because a changed mapping rule could give a client another user's
 * permissions.
 */

const LINE_END = String.raw`\n\r\x85\u2028\u2029`
const END = String.raw`(?=(?:\r\n|[${LINE_END}])?$)`

/**
 * Java's character classes, as the content of a JavaScript `[…]`. Java's shorthand and POSIX classes are ASCII
 * only.
 */
const classes: Readonly<Record<string, string>> = {
  '\\d': '\\d',
  '\\D': '\\D',
  '\\w': '\\w',
  '\\W': '\\W',
  '\\s': '\\t-\\r ',
  '\\S': '\\x00-\\x08\\x0e-\\x1f!-\\u{10ffff}',
  '\\p{Lower}': 'a-z',
  '\\p{Upper}': 'A-Z',
  '\\p{Alpha}': 'a-zA-Z',
  '\\p{Digit}': '0-9',
  '\\p{Alnum}': 'a-zA-Z0-9',
  '\\p{XDigit}': 'a-fA-F0-9',
  '\\p{Space}': '\\t-\\r ',
  '\\p{Punct}': '!-/:-@\\[-`{-~',
  '\\p{L}': '\\p{L}',
  '\\p{N}': '\\p{N}',
}
const specials: Readonly<Record<string, string>> = {
  '.': `[^${LINE_END}]`,
  '^': '^',
  '\\A': '^',
  $: END,
  '\\Z': END,
  '\\z': '$',
}

const ATOM = String.raw`\\[pP]\{\w+\}|\\x\w\w|\\u\w{4}|\\?[^]`
const OPERATOR = String.raw`\((?:\?(?:[:=!]|<[=!]|<\w+>))?(?!\?)|[)|*+?]|\{\d+(?:,\d*)?\}`
const TOKEN = String.raw`(${OPERATOR})|\[(\^?)(\]?(?:\\[^]|[^\]\\])*)\]|\(\?.|${ATOM}`

export function translateJavaRegExp(pattern: string): string {
  const unflagged = pattern.replace(/^(\^?)\(\?i\)/, '$1')
  const widen = unflagged === pattern ? (inside: string): string => inside : withBothCases
  const unquoted = unflagged.replace(
    /\\Q([^]*?)(?:\\E|$)|\\[^]/g,
    (all, quoted?: string) => quoted?.replace(/\W/gu, '\\$&') ?? all,
  )
  return unquoted.replace(
    new RegExp(TOKEN, 'gu'),
    (token, operator?: string, not?: string, inside?: string) => {
      if (operator !== undefined) return operator
      if (inside === undefined) {
        if (/^[({]/.test(token)) throw unsupported(token)
        return specials[token] ?? `[${widen(atom(token))}]`
      }
      if (inside === '' || inside.includes('&&')) throw unsupported(token)
      return `[${not}${widen(classInside(inside))}]`
    },
  )
}

function classInside(text: string): string {
  const atoms = [...(text.match(new RegExp(ATOM, 'gu')) ?? [])]
  let inside = ''
  for (let first = atoms.shift(); first !== undefined; first = atoms.shift()) {
    inside += atom(first)
    const [dash, last] = atoms
    // Only a dash between two characters is a range. After a character class, as in `[\w-.]`, it is a literal dash.
    if (dash !== '-' || last === undefined || first in classes) continue
    if (last in classes) throw unsupported(`${first}-${last}`)
    inside += `-${atom(last)}`
    atoms.splice(0, 2)
  }
  return inside
}

/** Translates one character or named class to the content of a `[…]`. */
function atom(token: string): string {
  const named = classes[token]
  if (named !== undefined) return named
  if (/^\\[tnrfxu]/.test(token)) return token
  if (/^(\\[a-zA-Z\d]|\\$|\[)/.test(token)) throw unsupported(token)
  return `\\u{${token.codePointAt(token.startsWith('\\') ? 1 : 0)?.toString(16)}}`
}

/**
 * Adds the other case of each ASCII letter to a character class, to emulate Java's `(?i)`. JavaScript's `i` flag
 * cannot be used, because it is not limited to ASCII and would match the Kelvin sign as K.
 */
function withBothCases(inside: string): string {
  const lower = 'abcdefghijklmnopqrstuvwxyz'
  const letters =
    (lower + lower.toUpperCase()).match(new RegExp(`[${inside}]`, 'gu'))?.join('') ?? ''
  return inside + letters.toLowerCase() + letters.toUpperCase()
}

function unsupported(token: string): SyntaxError {
  return new SyntaxError(`${token} is incomplete or not supported`)
}
