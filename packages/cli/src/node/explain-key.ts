import { nearestName } from '@samsa/base'
import { describedKeys, type KeyDescription } from '@samsa/broker'
import { CommandError } from '../frame/command-error.ts'
import { keyText } from './key-text.ts'

/**
 * The result of a config key search: the exact match in each scope (topic, broker and so on) or, if there is none,
 * all keys that contain the search term.
 */
export interface FoundKeys {
  readonly keys: readonly KeyDescription[]
  readonly isExact: boolean
}

/** Searches config keys by name, with prefix matches first. Throws `CommandError` if nothing matches. */
export function findKeys(word: string): FoundKeys {
  const keys = describedKeys()
  // Strip a `listener.name.NAME.` prefix, because such a config key has the same description as the key without it.
  const name = word.replace(/^listener\.name\.[^.]+\./, '')
  const exact = keys.filter((key) => key.name === name)
  if (exact.length > 0) return { keys: exact, isExact: true }
  const beginning = keys.filter((key) => key.name.startsWith(name))
  const others = keys.filter((key) => !key.name.startsWith(name) && key.name.includes(name))
  const found = [...beginning, ...others]
  if (found.length > 0) return { keys: found, isExact: false }
  const near = nearestName(
    name,
    keys.map((key) => key.name),
  )
  const hint =
    near === undefined ? 'run "samsa config explain" to list all keys.' : `did you mean ${near}?`
  throw new CommandError(`unknown config key ${word}: ${hint}`)
}

/** Formats the result of a config key search: the full description of an exact match, or one line per partial match. */
export function formatFoundKeys({ keys, isExact }: FoundKeys): string {
  return isExact ? keys.map(keyText).join('\n') : list(keys)
}

function list(keys: readonly KeyDescription[]): string {
  const width = Math.max(...keys.map(({ name }) => name.length))
  return keys
    .map(({ name, scope, meaning, isUsed }) => {
      const first = (meaning.split(/(?<=\.) |[:;] /)[0] ?? '').replace(/\.$/, '')
      const effect = isUsed ? '' : ' (no effect in Samsa)'
      return `${name.padEnd(width)}  ${scope.padEnd(14)}  ${first}${effect}\n`
    })
    .join('')
}
