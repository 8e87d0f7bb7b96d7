import { PATTERN_LENGTH_MAX, type SchemaPattern, tryRegExp } from './schema-pattern.ts'
import type { StepBudget } from '../schema-limits.ts'

const SAMPLE_LENGTH_MAX = 1000

/** One escape, character class, opening of a group, quantifier or character. */
const TOKEN =
  /\\[pP]\{\w+\}|\\u\w{4}|\\x\w\w|\\.|\[(?:\\.|[^\]\\])*\]|\((?:\?:|\?<\w+>)?|(?:[*+?]|\{\d+,?\d*\})\??|./gsu
const SAMPLE_CHARACTERS = 'aA1bcdefxyzBCDEFXYZ023456789_-.:/@+#$ ,;=!?*%&()[]{}<>|\\^~"\'\n\té'

/** Returns a string that probably matches. Each quantifier repeats `repeats` times, if its limits allow that. */
export function samplePattern(
  { source }: SchemaPattern,
  repeats: number,
  budget: StepBudget,
): string {
  if (source.length > PATTERN_LENGTH_MAX) return ''
  budget.spend(5 * source.length)
  const tokens = (source.match(TOKEN) ?? []).reverse()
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
