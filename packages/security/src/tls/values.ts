import { escapeUnprintable, splitList } from '@samsa/base'
import { SecurityConfigError } from '../security-config-error.ts'
import type { SecurityProperties } from '../security-properties.ts'

export function invalid(
  properties: SecurityProperties,
  key: string,
  problem: string,
): SecurityConfigError {
  return new SecurityConfigError(properties.nameOf(key), escapeUnprintable(problem))
}

/** Returns the value trimmed, as Kafka does; undefined if it is empty. */
export function textOf(properties: SecurityProperties, key: string): string | undefined {
  return properties.get(key)?.trim() || undefined
}

export function listOf(properties: SecurityProperties, key: string): string[] {
  return splitList(properties.get(key))
}

/** Returns the entry of `choices` that matches the value, ignoring case. */
export function choiceOf<Choice extends string>(
  properties: SecurityProperties,
  key: string,
  choices: readonly Choice[],
): Choice | undefined {
  const text = textOf(properties, key)
  const choice = choices.find((each) => each.toLowerCase() === text?.toLowerCase())
  if (text === undefined || choice !== undefined) return choice
  if (/^["']/.test(text)) throw invalid(properties, key, 'remove the quotes around the value')
  throw invalid(
    properties,
    key,
    `"${text}" is not supported: use ${choices.join(', ').replace(/, (?!.*, )/, ' or ')}`,
  )
}
