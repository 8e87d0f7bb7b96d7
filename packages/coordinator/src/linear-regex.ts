import { compilePattern } from '@samsa/base/pattern'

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
  const regex = compilePattern(pattern, {
    lengthMax: PATTERN_LENGTH_MAX,
    instructionsMax: INSTRUCTIONS_MAX,
  })
  if (regex.ok) return { kind: 'valid', matches: (text) => regex.value.testExact(text) }
  const { kind, reason } = regex.failure
  return { kind: 'invalid', reason: kind === 'tooLarge' ? 'expression too large' : reason }
}
