import { compilePattern, type Pattern } from '@samsa/base/pattern'
import type { StepBudget } from '../parsed-schema.ts'

const PATTERN_LENGTH_MAX = 1000
const INSTRUCTIONS_MAX = 5000
const SAMPLE_LENGTH_MAX = 1000

/** One escape, character class, opening of a group, quantifier or character. */
const TOKEN =
  /\\[pP]\{\w+\}|\\u\w{4}|\\x\w\w|\\.|\[(?:\\.|[^\]\\])*\]|\((?:\?:|\?<\w+>)?|(?:[*+?]|\{\d+,?\d*\})\??|./gsu
const SAMPLE_CHARACTERS = 'aA1bcdefxyzBCDEFXYZ023456789_-.:/@+#$ ,;=!?*%&()[]{}<>|\\^~"\'\n\té'

/** A regular expression of `pattern` or `patternProperties`. Matching takes linear time. */
export class SchemaPattern {
  readonly source: string
  #compiled: Pattern | 'unsupported' | undefined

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
    budget.spend(2 + Math.ceil((text.length * this.#compiled.programSize()) / 20))
    return this.#compiled.matcher(text).find()
  }

  #compile(budget: StepBudget): Pattern | 'unsupported' {
    if (this.source.length > PATTERN_LENGTH_MAX) return 'unsupported'
    const result = compilePattern(this.source, {
      syntax: 'javascript',
      instructionsMax: INSTRUCTIONS_MAX,
    })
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

  /** Returns a string that probably matches. Each quantifier repeats `repeats` times, if its limits allow that. */
  sample(repeats: number, budget: StepBudget): string {
    if (this.source.length > PATTERN_LENGTH_MAX) return ''
    budget.spend(5 * this.source.length)
    const tokens = (this.source.match(TOKEN) ?? []).reverse()
    const readGroup = (): string => {
      const alternatives: string[][] = [[]]
      for (let token = tokens.pop(); token !== undefined && token !== ')'; token = tokens.pop()) {
        const parts = alternatives.at(-1)!
        const range = readQuantifier(token)
        if (token === '|') alternatives.push([])
        else if (range === undefined)
          parts.push(token.startsWith('(') ? readGroup() : sampleCharacter(token))
        else {
          const count = Math.min(Math.max(repeats, range.min), range.max, SAMPLE_LENGTH_MAX)
          parts.push((parts.pop() ?? '').repeat(count).slice(0, SAMPLE_LENGTH_MAX))
        }
      }
      return alternatives[repeats % alternatives.length]!.join('').slice(0, SAMPLE_LENGTH_MAX)
    }
    return readGroup()
  }
}

function tryRegExp(source: string, flags: string): RegExp | undefined {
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

function readQuantifier(token: string): { min: number; max: number } | undefined {
  if (token.startsWith('*')) return { min: 0, max: Infinity }
  if (token.startsWith('+')) return { min: 1, max: Infinity }
  if (token.startsWith('?')) return { min: 0, max: 1 }
  const [, min, comma, max] = /^\{(\d+)(,?)(\d*)\}/.exec(token) ?? []
  if (min === undefined) return undefined
  return { min: Number(min), max: comma === '' ? Number(min) : Number(max || Infinity) }
}

/** The token matches at most one character, so `RegExp` cannot backtrack on it. */
function sampleCharacter(token: string): string {
  if (token === '^' || token === '$' || token === '\\b') return ''
  if (!/^[\\[.]/.test(token)) return token
  const regex = tryRegExp(token, 'u') ?? tryRegExp(token, '')
  return regex?.exec(SAMPLE_CHARACTERS)?.[0] ?? token.charAt(1)
}
