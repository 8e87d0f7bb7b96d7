import { failure, success, type Result } from '@samsa/base'
import { type ConfigKey, javaSplit } from '@samsa/config'
import { invalidConfig, invalidRequest } from './errors.ts'
import type { ApiError } from '../../controller/api-error.ts'

/** AlterConfigOp codes (KIP-339). */
export const alterOperation: {
  readonly set: 0
  readonly delete: 1
  readonly append: 2
  readonly subtract: 3
} = { set: 0, delete: 1, append: 2, subtract: 3 }

export interface ConfigChange {
  readonly name: string
  /** An `alterOperation` code. Other values are rejected. */
  readonly configOperation: number
  /** The config value, which may be null only for DELETE. */
  readonly value: string | null
}

/** New config values by name. Null deletes the config. */
export type NewConfigValues = ReadonlyMap<string, string | null>

/** How a resource type handles APPEND and SUBTRACT. */
export interface ListRules {
  readonly keyOf: (name: string) => ConfigKey | undefined
  /** Builds the error for `APPEND` or `SUBTRACT` on a config that is not a list. */
  readonly notListError: (name: string, operation: 'APPEND' | 'SUBTRACT') => ApiError
}

/** Rejects the APPEND and SUBTRACT config operations, for resource types that have no list configs. */
export const noLists: ListRules = {
  keyOf: () => undefined,
  notListError: (name, operation) =>
    invalidConfig(`Can't ${operation} to key ${name} because its type is not LIST.`),
}

/** Splits a list at commas. Whitespace around entries is preserved. */
function entriesOf(text: string): string[] {
  return javaSplit(text, ',').filter((entry) => entry !== '')
}

function appended(current: string, value: string): string {
  const entries = entriesOf(current)
  return [...new Set([...entries, ...javaSplit(value, ',')])].join(',')
}

/** Applies SUBTRACT to a list config. Each value in the request removes the first remaining entry that equals it. */
function subtracted(current: string, value: string): string {
  const counts = new Map<string, number>()
  for (const entry of javaSplit(value, ',')) counts.set(entry, (counts.get(entry) ?? 0) + 1)
  const left = entriesOf(current).filter((entry) => {
    const count = counts.get(entry) ?? 0
    counts.set(entry, count - 1)
    return count <= 0
  })
  return left.join(',')
}

function applyListChange(
  change: ConfigChange,
  current: ReadonlyMap<string, string>,
  rules: ListRules,
): Result<string, ApiError> {
  const { name, configOperation, value } = change
  const isAppend = configOperation === alterOperation.append
  const key = rules.keyOf(name)
  if (key?.type !== 'list')
    return failure(rules.notListError(name, isAppend ? 'APPEND' : 'SUBTRACT'))
  const before = current.get(name) ?? key.defaultText ?? ''
  return success((isAppend ? appended : subtracted)(before, value ?? ''))
}

function computeNewValue(
  change: ConfigChange,
  current: ReadonlyMap<string, string>,
  rules: ListRules,
): Result<string | null, ApiError> {
  switch (change.configOperation) {
    case alterOperation.set:
      return success(change.value)
    case alterOperation.delete:
      return success(null)
    case alterOperation.append:
    case alterOperation.subtract:
      return applyListChange(change, current, rules)
    default:
      return failure(invalidRequest(`Unknown operations type ${change.configOperation}`))
  }
}

/**
 * Computes the new values of the configs in `changes`. An unset list starts from its default. One invalid change or
 * unknown operation rejects all changes.
 */
export function incrementalAlter(
  current: ReadonlyMap<string, string>,
  changes: readonly ConfigChange[],
  rules: ListRules,
): Result<NewConfigValues, ApiError> {
  const values = new Map<string, string | null>()
  for (const change of changes) {
    const value = computeNewValue(change, current, rules)
    if (!value.ok) return value
    values.set(change.name, value.value)
  }
  return success(values)
}

/** Computes new config values from a resource's current ones, before validation. */
export type ConfigAlteration = (
  current: ReadonlyMap<string, string>,
  rules: ListRules,
) => Result<NewConfigValues, ApiError>

/** IncrementalAlterConfigs: configs that the request does not name are kept. */
export function incrementalAlteration(changes: readonly ConfigChange[]): ConfigAlteration {
  return (current, rules) => incrementalAlter(current, changes, rules)
}

/** AlterConfigs: configs that the request does not name revert to their inherited values. */
export function fullAlteration(changes: readonly ConfigChange[]): ConfigAlteration {
  return (current) => {
    const named = new Map(changes.map(({ name, value }) => [name, value]))
    const others = [...current.keys()].filter((name) => !named.has(name))
    return success(new Map([...named, ...others.map((name) => [name, null] as const)]))
  }
}

export function applyChanges(
  current: ReadonlyMap<string, string>,
  changes: NewConfigValues,
): ReadonlyMap<string, string> {
  const after = new Map(current)
  for (const [name, value] of changes) {
    if (value === null) after.delete(name)
    else after.set(name, value)
  }
  return after
}

/** Returns only the changes that differ from the current values. */
export function changedValues(
  current: ReadonlyMap<string, string>,
  changes: NewConfigValues,
): NewConfigValues {
  return new Map([...changes].filter(([name, value]) => (current.get(name) ?? null) !== value))
}

/** Rejects duplicate keys and null values in a list of changes. */
export function validateChanges(changes: readonly ConfigChange[]): ApiError | null {
  if (new Set(changes.map(({ name }) => name)).size < changes.length) {
    return invalidRequest('Error due to duplicate config keys')
  }
  const nulls = changes.filter(
    ({ configOperation, value }) => value === null && configOperation !== alterOperation.delete,
  )
  if (nulls.length === 0) return null
  const names = nulls.map(({ name }) => name).join(', ')
  return invalidRequest(`Null value not supported for : ${names}`)
}
