import { RE2JS, RE2JSException } from 're2js'

const PATTERN_LENGTH_MAX = 32_767
/**
 * Size limit for a compiled regular expression. Matching runs on the event loop, and takes up to one step per
 * instruction for each character.
 */
const INSTRUCTIONS_MAX = 20_000

export type CompiledRegex =
  | { readonly kind: 'valid'; matches(text: string): boolean }
  | { readonly kind: 'invalid'; readonly reason: string }

/**
 * Compiles a client's regular expression, in RE2 syntax, to match whole strings. Unlike `RegExp`, it does not
 * backtrack, so no pattern can stall the node.
 */
export function compileRegex(pattern: string): CompiledRegex {
  const tooLarge = { kind: 'invalid', reason: 'expression too large' } as const
  if (pattern.length > PATTERN_LENGTH_MAX) return tooLarge
  try {
    const regex = RE2JS.compile(pattern)
    if (regex.programSize() > INSTRUCTIONS_MAX) return tooLarge
    return { kind: 'valid', matches: (text) => regex.testExact(text) }
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error
    return { kind: 'invalid', reason: error.message }
  }
}
