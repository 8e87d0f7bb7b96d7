import {
  compileLookaround,
  compilePattern,
  type LookaroundPattern,
  type Pattern,
} from '@samsa/base/pattern'
import type { StepBudget } from '../schema-limits.ts'

export const PATTERN_LENGTH_MAX = 1000
const OPTIONS = { syntax: 'javascript', instructionsMax: 5000 } as const
/** Backreferences and halves of surrogate pairs. The translation to RE2 would give some of them another meaning. */
const UNTRANSLATABLE = /(?<!\\)(?:\\\\)*\\(?:[1-9]|k<|u[dD][89a-fA-F])/
/** Flags, which do not survive the translation of a pattern with lookarounds. */
const FLAGS = /(?<!\\)(?:\\\\)*\(\?[-ims]/

/** A regular expression of `pattern` or `patternProperties`. Matching takes linear time. */
export class SchemaPattern {
  readonly source: string
  #compiled: Pattern | 'unsupported' | undefined
  #lookaround: LookaroundPattern | 'unsupported' | undefined

  constructor(source: string) {
    this.source = source
  }

  /** Whether the syntax is JavaScript's or Java's, which Confluent's registry uses. The pattern is not run. */
  isValid(): boolean {
    const withoutJavaSyntax = this.source
      .replaceAll(/\\Q.*?(?:\\E|$)|\\./gs, 'x')
      .replaceAll(/\(\?[idmsuxU-]+\)/g, '')
      .replaceAll(/\(\?(?:>|[idmsuxU-]+:)/g, '(?:')
      .replaceAll(/([*+?}])\+/g, '$1')
    return (
      tryRegExp(this.source, '') !== undefined ||
      tryRegExp(this.source, 'u') !== undefined ||
      tryRegExp(withoutJavaSyntax.replaceAll(/x-|-x/g, 'x'), '') !== undefined
    )
  }

  /** Returns undefined for a pattern that is very large or needs backtracking, such as one with a lookahead. */
  matches(text: string, budget: StepBudget): boolean | undefined {
    this.#compiled ??= this.#compile(budget)
    if (this.#compiled === 'unsupported') return undefined
    return search(this.#compiled, text, budget)
  }

  /** Like `matches`, but also runs a pattern with lookaheads or with lookbehinds, in linear time. */
  matchesWithLookaround(text: string, budget: StepBudget): boolean | undefined {
    this.#lookaround ??= this.#compileLookaround()
    // Two lone surrogates could become a pair in the reversed text.
    if (this.#lookaround === 'unsupported' || !text.isWellFormed()) return undefined
    return search(this.#lookaround.pattern, this.#lookaround.orient(text), budget)
  }

  #compileLookaround(): LookaroundPattern | 'unsupported' {
    const { source } = this
    if (!isTranslatable(source) || FLAGS.test(source)) return 'unsupported'
    const result = compileLookaround(source, OPTIONS)
    return result.ok ? result.value : 'unsupported'
  }

  #compile(budget: StepBudget): Pattern | 'unsupported' {
    if (!isTranslatable(this.source)) return 'unsupported'
    const result = compilePattern(this.source, OPTIONS)
    if (result.ok) budget.spend(100 + 5 * result.value.programSize())
    else budget.spend(result.failure.kind === 'tooLarge' ? 700 * this.source.length : 100)
    return result.ok ? result.value : 'unsupported'
  }

  /** Whether the two patterns begin with different literal text, so that no string matches both. */
  excludes(other: SchemaPattern): boolean {
    const a = findLiteralPrefix(this.source)
    const b = findLiteralPrefix(other.source)
    return !a.startsWith(b) && !b.startsWith(a)
  }
}

function isTranslatable(source: string): boolean {
  return source.length <= PATTERN_LENGTH_MAX && !UNTRANSLATABLE.test(source)
}

function search(pattern: Pattern, text: string, budget: StepBudget): boolean {
  budget.spend(2 + Math.ceil((text.length * pattern.programSize()) / 20))
  return pattern.matcher(text).find()
}

export function tryRegExp(source: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(source, flags)
  } catch {
    return undefined
  }
}

function findLiteralPrefix(source: string): string {
  if (source.length > PATTERN_LENGTH_MAX || source.includes('|')) return ''
  return /^\^((?:[\w:/@-](?![*?{]))*)/.exec(source)?.[1] ?? ''
}
