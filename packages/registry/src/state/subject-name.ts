/** Subjects and contexts. A context's prefix alone names its own config and mode, so '' names the global ones. */
import { contextOf, localNameOf } from '@samsa/serde/subject-name'
import { RegistryError } from '../registry-error.ts'

export {
  contextOf,
  DEFAULT_CONTEXT,
  localNameOf,
  prefixOf,
  qualify,
} from '@samsa/serde/subject-name'

/** Holds no schemas, only the config and mode that all contexts inherit. */
export const GLOBAL_CONTEXT = '.__GLOBAL'
/** In a subject prefix, stands for every context. */
export const ANY_CONTEXT_PREFIX = ':*:'

const SUBJECT_LENGTH_MAX = 1024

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
