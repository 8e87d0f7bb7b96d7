import { commands } from '../commands.table.ts'
import { findCommand, loadCommand } from '../find-command.ts'
import type { Command } from '../frame/command.ts'
import type { Completes, Option, OptionMap } from '../frame/option.ts'
import { wordsAsOptions } from '../frame/parse.ts'
import type { Terminal } from '../frame/terminal.ts'

interface CompletionCandidate {
  readonly value: string
  readonly about: string
}

/** Completions for the cursor position. `file` and `folder` delegate to the shell's own path completion. */
export type Candidates = readonly CompletionCandidate[] | 'file' | 'folder'

/**
 * Finds the shell completions for the arguments typed after `samsa`. The last one ends at the cursor and may be
 * empty.
 */
export async function findCandidates(
  words: readonly string[],
  environment: Terminal['environment'],
): Promise<Candidates> {
  const current = words.at(-1) ?? ''
  const before = words.slice(0, -1)
  const found = findCommand(before)
  const subcommands = matching(commandWords(before), current)
  // A command that has subcommands may take a file too, so they are offered only once the user has begun to type one.
  if (found === undefined || (current !== '' && subcommands.length > 0)) return subcommands
  const command = await loadCommand(found.entry)
  const options = { ...wordsAsOptions(command.words), ...command.options }
  const atCursor = findOptionAtCursor(options, found.rest, current)
  const names = async (completes: Completes | undefined): Promise<Candidates> => {
    if (completes === undefined) return []
    if (completes === 'file' || completes === 'folder') return completes
    if (typeof completes !== 'string') return completes.map(toCandidate)
    const { fetchBrokerNames } = await import('./broker-names.ts')
    return (await fetchBrokerNames(completes, options, found.rest, environment)).map(toCandidate)
  }
  if (atCursor !== undefined) {
    const { option, typed, prefix } = atCursor
    const offered = await names(option.choices ?? option.completes)
    if (typeof offered === 'string') return offered
    return matching(offered, typed).map((it) => ({ ...it, value: `${prefix}${it.value}` }))
  }
  if (current.startsWith('-')) return matching(optionNames(options, found.rest), current)
  const offered = await names(wordAt(command, options, found.rest))
  if (typeof offered === 'string') return offered
  return matching(offered, current).filter(({ value }) => !found.rest.includes(value))
}

function toCandidate(value: string): CompletionCandidate {
  return { value, about: '' }
}

function matching(
  candidates: readonly CompletionCandidate[],
  typed: string,
): readonly CompletionCandidate[] {
  return candidates.filter(({ value }) => value.startsWith(typed))
}

/** Lists the command or subcommand names that can follow the words typed so far. */
function commandWords(before: readonly string[]): readonly CompletionCandidate[] {
  const next = new Map<string, string[]>()
  for (const { words, summary } of commands) {
    const word = words[before.length]
    const hasPrefix = before.every((it, index) => it === words[index])
    if (word === undefined || !hasPrefix) continue
    next.set(word, [...(next.get(word) ?? []), words[before.length + 1] ?? summary])
  }
  return [...next].map(([value, abouts]) => ({ value, about: abouts.join(', ') }))
}

interface OptionAtCursor {
  readonly option: Option<unknown>
  readonly typed: string
  /** Text before the value in the same argument, such as `--topic=`. */
  readonly prefix: string
}

/** Finds the command-line option whose value is being typed at the cursor, for shell completion. */
function findOptionAtCursor(
  options: OptionMap,
  before: readonly string[],
  current: string,
): OptionAtCursor | undefined {
  const [, inline] = /^--([\w.-]+)=/.exec(current) ?? []
  if (inline !== undefined && Object.hasOwn(options, inline)) {
    const prefix = `--${inline}=`
    return { option: options[inline]!, typed: current.slice(prefix.length), prefix }
  }
  const option = optionOf(options, before.at(-1) ?? '')
  return option === undefined || option.kind === 'flag'
    ? undefined
    : { option, typed: current, prefix: '' }
}

/** Looks up the option for `--name` or a single `-n`. */
function optionOf(options: OptionMap, text: string): Option<unknown> | undefined {
  if (text.startsWith('--')) {
    const name = text.slice(2)
    return Object.hasOwn(options, name) ? options[name] : undefined
  }
  const letter = /^-(\w)$/.exec(text)?.[1]
  return letter === undefined
    ? undefined
    : Object.values(options).find(({ short }) => short === letter)
}

/** Lists the options to offer as completions: those that are repeatable or not on the command line yet. */
function optionNames(
  options: OptionMap,
  before: readonly string[],
): readonly CompletionCandidate[] {
  const isGiven = (name: string, { short, kind }: Option<unknown>): boolean =>
    kind !== 'many' && before.some((it) => it === `--${name}` || it === `-${short}`)
  const names = Object.entries(options)
    .filter(([name, option]) => !isGiven(name, option))
    .map(([name, { about }]) => ({ value: `--${name}`, about }))
  return [...names, { value: '--help', about: 'show help' }]
}

/** Determines how to complete the positional argument at the cursor, based on how many arguments precede it. */
function wordAt(
  { words }: Command,
  options: OptionMap,
  before: readonly string[],
): Completes | undefined {
  let count = 0
  let isValue = false
  for (const text of before) {
    const option = optionOf(options, text)
    if (!isValue && !text.startsWith('-')) count++
    isValue = !isValue && option !== undefined && option.kind !== 'flag'
  }
  const declared = Object.values(words)
  return (declared[count] ?? declared.findLast(({ isList }) => isList))?.completes
}
