// Rules out a whole batch of records with the engine's own regular expressions, which are many times faster than
// comparing each record. Every expression here describes bytes that a matching record must contain. They are built
// from runs of plain characters, which JSON has no short escape for, and they cannot backtrack more than a few steps.
import { isDecimal, splitDecimal } from './bytes.ts'
import { listBinaryKeys } from './conditions.ts'
import type { FilterCondition, FilterNode } from './syntax.ts'

/** Takes bytes as Latin-1 text. Returns false only if no record within them can match. */
export type Prefilter = (text: string) => boolean

/** One of the sources matches, and each needs at least `length` characters. */
interface Requirement {
  readonly sources: readonly string[]
  readonly length: number
}

const NOTHING: Requirement = { sources: [''], length: 0 }
const RUN_LENGTH_MAX = 32
const PLAIN_RUN = /[\w .,:@-]+/g
const PLAIN_PREFIX = /^[\w .,:@-]{0,32}/
/** A plain character as a JSON escape, or as one of the two other letters that equal k and s if case is ignored. */
const ESCAPED_PLAIN = /\\u(?:00(?:2[0c-e]|3[\da]|[4-7])|212a|017f)/i
const [KELVIN_SIGN, LONG_S] = ['\xe2\x84\xaa', '\xc5\xbf']
/** One element of an RE2 expression, with its repetition. Whatever this leaves out disables the prefilter. */
const ELEMENT =
  /(\((?:\?:)?|\)|\||\\[dDwWsSbBnrt]|\\[ -/:-@[-`{-~]|\[(?!\^?\])\^?(?:[^\\[\]]|\\[dws.-])+\]|[^\\[{*+?])(?:([*+?]|\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\})\??)?/g
const PLAIN_ELEMENT =
  /^(?:[\w ,:@-]|\\[dw .,:@-]|\[(?:a-[b-z]|A-[B-Z]|\d-\d|[\w .,:@](?!-[^\]])|\\[dw.-](?!-[^\]]))+-?\])$/

/** Returns undefined if the filter can match a record that contains no particular text. */
export function compilePrefilter(root: FilterNode): Prefilter | undefined {
  const test = compileNode(root)
  return test && ((text) => test(text) || hasDisguisedCharacter(text))
}

function hasDisguisedCharacter(text: string): boolean {
  if (text.includes(KELVIN_SIGN) || text.includes(LONG_S)) return true
  return text.includes('\\u') && ESCAPED_PLAIN.test(text)
}

function compileNode(node: FilterNode): Prefilter | undefined {
  if (node.kind === 'not') return undefined
  if (node.kind === 'condition') {
    const { sources, length } = findRequirement(node)
    const binary = listBinaryKeys(node).map((key) => key.toString('hex').replaceAll(/../g, '\\x$&'))
    const pattern = new RegExp([...sources, ...binary].join('|'), node.operator === '=' ? '' : 'i')
    return length === 0 ? undefined : (text) => pattern.test(text)
  }
  const tests = node.operands.flatMap((operand) => compileNode(operand) ?? [])
  if (node.kind === 'and')
    return tests.length === 0 ? undefined : (text) => tests.every((test) => test(text))
  return tests.length < node.operands.length
    ? undefined
    : (text) => tests.some((test) => test(text))
}

function findRequirement({ field, operator, literal }: FilterCondition): Requirement {
  const { text, isQuoted } = literal
  if (!['any', 'key', 'value', 'header'].includes(field.name)) return NOTHING
  if (operator === '~') return readPattern(text)
  if (operator === 'contains') return requireText(text)
  if (operator !== '=' || (text === 'null' && !isQuoted)) return NOTHING
  const name = 'path' in field ? field.path.at(-1) : undefined
  if (name === undefined) return requireText(text)
  const isNumber = !isQuoted && isDecimal(text)
  if (typeof name !== 'string' || PLAIN_PREFIX.exec(name)![0] !== name)
    return isNumber ? NOTHING : requireText(text)
  const prefix = PLAIN_PREFIX.exec(text)![0]
  const string = `"${escape(prefix)}${prefix === text ? '"' : ''}`
  // A number is equal in any notation, so its point may be anywhere, and an exponent may follow.
  const digits = isNumber ? splitDecimal(text).digits.split('').join('\\.?') : ''
  const word = isNumber ? `[-+0.]*${digits && `${digits}(?![1-9])`}` : escape(prefix)
  return {
    sources: [`"${escape(name)}"[\\0- ]*:[\\0- ]*(?:\\[|${string}|${word})`],
    length: name.length + 3,
  }
}

function escape(plain: string): string {
  return plain.replaceAll('.', '\\.')
}

function pickLonger(one: Requirement, other: Requirement): Requirement {
  return other.length > one.length ? other : one
}

function requireText(text: string): Requirement {
  return (text.match(PLAIN_RUN) ?? [])
    .map((run) => run.slice(0, RUN_LENGTH_MAX))
    .map((run): Requirement => ({ sources: [escape(run)], length: run.length }))
    .reduce(pickLonger, NOTHING)
}

/** Finds the longest run of plain characters in each alternative of a valid RE2 expression. */
function readPattern(written: string): Requirement {
  const pattern = written.replace(/^\(\?[ims]+\)/, '')
  const elements = [...pattern.matchAll(ELEMENT)]
  if (elements.map(([all]) => all).join('') !== pattern) return NOTHING
  // A repetition of nothing, as in `(?i)` or `(?P<name>`, is other syntax.
  if (elements.some(([, atom, repetition]) => repetition && /^[(|]/.test(atom!))) return NOTHING
  let at = 0
  const readAlternatives = (): Requirement => {
    const alternatives = [readSequence()]
    while (elements[at]?.[1] === '|') {
      at++
      alternatives.push(readSequence())
    }
    return {
      sources: alternatives.flatMap(({ sources }) => sources),
      length: Math.min(...alternatives.map(({ length }) => length)),
    }
  }
  const readSequence = (): Requirement => {
    let [best, run] = [NOTHING, [] as string[]]
    for (; at < elements.length && !/^[|)]/.test(elements[at]![1]!); at++) {
      const atom = elements[at]![1]!
      const isGroup = atom.startsWith('(')
      if (isGroup) at++
      const group = isGroup ? readAlternatives() : NOTHING
      // After a group, this is its closing parenthesis.
      const repetition = elements[at]![2] ?? '{1}'
      const countMin = repetition === '+' ? 1 : Number(/\d+/.exec(repetition) ?? 0)
      if (countMin > 0) best = pickLonger(best, group)
      const isPlain = PLAIN_ELEMENT.test(atom)
      if (isPlain) run = [...run, ...Array<string>(countMin).fill(atom)].slice(0, RUN_LENGTH_MAX)
      best = pickLonger(best, { sources: [run.join('')], length: run.length })
      if (!isPlain || !/^\{\d+\}$/.test(repetition)) run = []
    }
    return best
  }
  return readAlternatives()
}
