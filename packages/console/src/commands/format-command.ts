/** Writes the `samsa` commands that the pages show. They hold names that any client can choose, and are pasted into shells. */
import type { CommandTarget } from '../api/frame/types.ts'

type Word = string | number

export interface Invocation {
  /** Such as `topic delete`. */
  readonly command: string
  readonly words?: readonly Word[]
  /** By their spelling. An array repeats its option, and `false` or undefined leaves it out. */
  readonly options?: Readonly<Record<string, Word | readonly Word[] | boolean | undefined>>
  /** The service that the command needs besides Kafka. */
  readonly uses?: 'registry' | 'connect' | undefined
}

/** A terminal acts on these before the shell sees any quotes, or they make a command look like another one. */
const UNSAFE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/u
const serviceOptions = { registry: '--schema-registry', connect: '--connect' } as const

/** Quotes a word for POSIX shells and for fish, in which a backslash can escape inside single quotes too. */
export function quoteWord(word: Word): string {
  const text = String(word)
  if (/^[\w@+:,./-][\w@%+=:,./-]*$/.test(text)) return text
  return `'${text.replaceAll(/'|\\(?=['\\]|$)/g, "'\\$&'")}'`
}

/** Joins commands with pipes. Returns undefined if one is missing, or is not safe to paste. */
export function joinPipeline(...commands: readonly (string | undefined)[]): string | undefined {
  const isSafe = commands.every((each) => each !== undefined && !UNSAFE.test(each))
  return isSafe ? commands.join(' | ') : undefined
}

/** Returns undefined if the command is not safe to paste. */
export function formatCommand(
  { bootstrap, configFile = 'client.properties', needsConfigFile, urls }: CommandTarget,
  { command, words = [], options, uses }: Invocation,
): string | undefined {
  // Every address is given, because the shell's variables or profile may name another cluster.
  const all: NonNullable<Invocation['options']> = {
    ...options,
    ...(uses && { [serviceOptions[uses]]: urls[uses] ?? undefined }),
    '-b': bootstrap,
    '--command-config': needsConfigFile && configFile,
  }
  const flags = Object.entries(all).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => listOption(name, value)),
  )
  const ordered = words.some(startsWithDash) ? [...flags, '--', ...words] : [...words, ...flags]
  return joinPipeline(['samsa', command, ...ordered.map(quoteWord)].join(' '))
}

function startsWithDash(word: Word): boolean {
  return String(word).startsWith('-')
}

function listOption(name: string, value: Word | boolean | undefined): readonly Word[] {
  if (value === undefined || typeof value === 'boolean') return value ? [name] : []
  if (!startsWithDash(value)) return [name, value]
  return [name.startsWith('--') ? `${name}=${value}` : `${name}${value}`]
}
