/**
 * Subjects and contexts. A subject of the context `.eu` is named `:.eu:orders-value`, and one of the default context
 * `.` has no prefix. The prefix alone names the context's own config and mode, so '' names the global ones.
 */
import { RegistryError } from '../registry-error.ts'

export const DEFAULT_CONTEXT = '.'
/** Holds no schemas, only the config and mode that all contexts inherit. */
export const GLOBAL_CONTEXT = '.__GLOBAL'
/** In a subject prefix, stands for every context. */
export const ANY_CONTEXT_PREFIX = ':*:'

const SUBJECT_LENGTH_MAX = 1024

export function contextOf(subject: string): string {
  if (!subject.startsWith(':.')) return DEFAULT_CONTEXT
  const end = subject.indexOf(':', 1)
  return end < 0 ? subject.slice(1) : subject.slice(1, end)
}

export function prefixOf(context: string): string {
  return context === DEFAULT_CONTEXT ? '' : `:${context}:`
}

/** Returns a subject's name within its context. */
export function localNameOf(subject: string): string {
  return subject.startsWith(':.') ? subject.slice(contextOf(subject).length + 2) : subject
}

/**
 * Returns the full name of a subject that is in `context`, unless it names its own. Replay qualifies that name again,
 * and must arrive at the subject that was authorized and checked. So every prefix of the default context is removed.
 */
export function qualify(subject: string, context: string): string {
  if (!subject.startsWith(':.')) return prefixOf(context) + subject
  let name = subject
  while (name.startsWith(':.') && contextOf(name) === DEFAULT_CONTEXT) name = localNameOf(name)
  return prefixOf(contextOf(name)) + localNameOf(name)
}

/** Reads a context as it appears in a URL, where the dot and the colons are optional. */
export function parseContext(text: string): string {
  const name = text.replace(/^:|:$/g, '')
  const context = name.startsWith('.') ? name : `.${name}`
  if (context.length <= 255 && /^[\w.-]+$/.test(context)) return context
  throw new RegistryError(
    'invalidSubject',
    `Invalid context name ${JSON.stringify(text.slice(0, 100))}. Use at most 255 letters, digits, dots, hyphens and underscores.`,
  )
}

/** Throws unless the name can be given a config or a mode. Names from an existing topic are read without this check. */
export function validateScope(scope: string): void {
  if (scope.length > SUBJECT_LENGTH_MAX || /\p{Cc}/u.test(scope)) {
    throw new RegistryError(
      'invalidSubject',
      `Invalid subject name. Use at most ${SUBJECT_LENGTH_MAX} characters, and no control characters.`,
    )
  }
  parseContext(contextOf(scope))
}

/** Throws unless schemas can be registered under the name. */
export function validateSubject(subject: string): void {
  validateScope(subject)
  const isReserved =
    ['', '__GLOBAL', '__EMPTY'].includes(localNameOf(subject)) ||
    contextOf(subject) === GLOBAL_CONTEXT ||
    subject.startsWith(ANY_CONTEXT_PREFIX)
  if (!isReserved) return
  throw new RegistryError(
    'invalidSubject',
    `The subject name '${subject}' is reserved. Choose another one.`,
  )
}
