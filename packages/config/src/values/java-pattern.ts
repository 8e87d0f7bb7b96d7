/** The kind of a regular expression token: a group's start or end, a quantifier, or a repeatable item. */
type Piece = 'open' | 'close' | 'repeat' | 'bounds' | 'item' | 'nothing'

/** Token patterns; the first match wins. Text that matches none is an invalid regular expression. */
const pieces: readonly (readonly [begins: RegExp, piece: Piece])[] = [
  [/^\\Q[^]*?(?:\\E|$)/, 'item'],
  [/^\\(?:[^a-zA-Z]|[abcdefhknprstuvwxzABDGHNPRSVWXZ])/, 'item'],
  [/^\(\?[idmsuxU]*(?:-[idmsuxU]*)?\)/, 'nothing'],
  [/^\((?:\?(?:[=!>]|<[=!]|<[a-zA-Z][a-zA-Z0-9]*>|[idmsuxU]*(?:-[idmsuxU]*)?:)|(?!\?))/, 'open'],
  [/^\)/, 'close'],
  [/^[*+?][?+]?/, 'repeat'],
  [/^\{\d+(?:,\d*)?\}[?+]?/, 'bounds'],
  [/^\|/, 'nothing'],
  [/^[^\\({[]/, 'item'],
]

/**
 * Whether Java would compile the text as a regular expression. Only the structure is checked: balanced brackets,
 * quantifiers with an operand, and known escapes.
 */
export function isJavaPattern(text: string): boolean {
  let depth = 0
  let canRepeat = false
  for (let at = 0; at < text.length;) {
    const rest = text.slice(at)
    const [length, piece] = rest.startsWith('[') ? [classLength(rest), 'item'] : pieceOf(rest)
    if (length === 0) return false
    if (piece === 'repeat' && !canRepeat) return false
    if (piece === 'open') depth++
    if (piece === 'close' && --depth < 0) return false
    canRepeat = piece === 'item' || piece === 'close'
    at += length
  }
  return depth === 0
}

function pieceOf(rest: string): readonly [length: number, piece: Piece] {
  for (const [begins, piece] of pieces) {
    const length = begins.exec(rest)?.[0].length
    if (length !== undefined) return [length, piece]
  }
  return [0, 'nothing']
}

/**
 * Length of the character class at the start of `text`, including nested classes; 0 if it is invalid or
 * unterminated.
 */
function classLength(text: string): number {
  let depth = 0
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at)
    if (character === '\\') at++
    else if (character === '[') {
      depth++
      // A `]` at the start of a class is a literal character.
      if (text.charAt(at + 1) === '^') at++
      if (text.charAt(at + 1) === ']') at++
    } else if (character === ']') {
      if (--depth === 0) return at + 1
    } else if (isBackwards(text, at)) return 0
  }
  return 0
}

/** Whether a reversed character range, such as `z-a`, starts at this position. */
function isBackwards(text: string, at: number): boolean {
  const end = text.charAt(at + 2)
  return text.charAt(at + 1) === '-' && !'[]\\'.includes(end) && end < text.charAt(at)
}
