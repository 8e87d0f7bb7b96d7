import { Buffer } from 'node:buffer'
import { followAlias } from '@samsa/serde/subject-name'
import { RegistryError } from '../registry-error.ts'
import { readMetadata, readNewRuleSet } from '../state/data-contract.ts'
import { type JsonFields, settingKey, settingRecord } from '../state/records.ts'
import { validateScope, validateSubject } from '../state/subject-name.ts'
import type { Decision, View } from './decision.ts'
import { ensureWritable, scopesOf } from './modes.ts'

export const COMPATIBILITY_LEVELS: readonly string[] = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
]

export type Config = JsonFields & { readonly compatibilityLevel: string }

type ReadField = (value: unknown, field: string) => unknown

function invalid(field: string, expected: string): RegistryError {
  return new RegistryError('invalidCompatibility', `Invalid ${field}. Expected ${expected}.`)
}

function readChoice(choices: readonly string[]): ReadField {
  return (value, field) => {
    const choice = typeof value === 'string' ? value.toUpperCase() : ''
    if (choices.includes(choice)) return choice
    throw invalid(field === 'compatibility' ? 'compatibility level' : field, choices.join(', '))
  }
}

const readFlag: ReadField = (value, field) => {
  if (typeof value === 'boolean') return value
  if (value === 'true' || value === 'false') return value === 'true'
  throw invalid(field, 'true or false')
}

const readText: ReadField = (value, field) => {
  if (typeof value === 'string') return value
  throw invalid(field, 'a string')
}

/** An empty alias removes the alias. */
const readAlias: ReadField = (value, field) => {
  if (typeof value !== 'string') throw invalid(field, 'a string')
  if (value !== '') validateSubject(value)
  return value
}

/** The members of a request to change a config. */
const fieldReaders: Readonly<Record<string, ReadField>> = {
  alias: readAlias,
  normalize: readFlag,
  validateFields: readFlag,
  validateRules: readFlag,
  compatibility: readChoice(COMPATIBILITY_LEVELS),
  compatibilityPolicy: readChoice(['STRICT', 'LENIENT']),
  compatibilityGroup: readText,
  defaultMetadata: readMetadata,
  overrideMetadata: readMetadata,
  defaultRuleSet: readNewRuleSet,
  overrideRuleSet: readNewRuleSet,
}

function storedConfigOf({ state }: View, scope: string): JsonFields {
  const entries = Object.entries(state.configs.get(scope) ?? {})
  const isSetting = (name: string): boolean =>
    name === 'compatibilityLevel' || Object.hasOwn(fieldReaders, name)
  return Object.fromEntries(entries.filter(([name, value]) => value !== null && isSetting(name)))
}

/** Returns the config in effect: each member from the nearest scope that sets it. An alias is not inherited. */
export function configOf(view: View, scope: string): Config {
  const layers = scopesOf(scope).map((each) => storedConfigOf(view, each))
  const merged = Object.assign({}, ...layers.toReversed()) as JsonFields
  const level = merged['compatibilityLevel']
  const compatibilityLevel = typeof level === 'string' ? level : view.policy.compatibilityLevel
  return { ...merged, alias: layers[0]!['alias'], compatibilityLevel }
}

/** Returns the config that a scope sets itself, with the level in effect, because clients expect one. */
export function ownConfigOf(view: View, scope: string): Config {
  if (scope !== '' && !view.state.configs.has(scope)) {
    throw new RegistryError(
      'configNotFound',
      `Subject '${scope}' does not have subject-level compatibility configured`,
    )
  }
  const { compatibilityLevel } = configOf(view, scope)
  return { ...storedConfigOf(view, scope), compatibilityLevel }
}

/** Returns the subject that an alias stands for. An alias of an alias is not followed. */
export function resolveAlias({ state }: Pick<View, 'state'>, subject: string): string {
  return followAlias(subject, state.configs.get(subject)?.['alias'])
}

/** Changes the members that the request has. Null removes a member. */
export function decideSetConfig(view: View, scope: string, request: JsonFields): Decision {
  validateScope(scope)
  const changes = Object.entries(fieldReaders)
    .filter(([name]) => request[name] !== undefined)
    .map(([name, read]) => [name, request[name] === null ? undefined : read(request[name], name)])
  // A client may send back the config that it has read, but one that wants another level must not get a 200.
  const level = request['compatibility'] === undefined ? request['compatibilityLevel'] : undefined
  if (typeof level === 'string' && level !== configOf(view, scope).compatibilityLevel) {
    throw new RegistryError(
      'invalidCompatibility',
      'Only responses have the member compatibilityLevel. To change the level, send it as "compatibility".',
    )
  }
  ensureWritable(view, scope)
  const stored = changes.map(([name, value]) => [
    name === 'compatibility' ? 'compatibilityLevel' : name,
    value,
  ])
  const fields = { ...view.state.configs.get(scope), ...Object.fromEntries(stored) } as JsonFields
  if (changes.length === 0)
    return { records: [], response: { compatibility: configOf(view, scope).compatibilityLevel } }
  const record = settingRecord('CONFIG', scope, fields)
  const [bytes, bytesMax] = [Buffer.byteLength(record.value!), view.policy.schemaBytesMax]
  if (bytes > bytesMax) {
    throw new RegistryError(
      'tooLarge',
      `The config takes ${bytes} bytes, and the limit is ${bytesMax}. Shorten its metadata and rules, or raise samsa.registry.max.schema.bytes.`,
    )
  }
  return { records: [record], response: Object.fromEntries(changes) }
}

export function decideDeleteConfig(view: View, scope: string): Decision {
  const isStored = view.state.configs.has(scope)
  if (!isStored && scope !== '')
    throw new RegistryError('subjectNotFound', `Subject '${scope}' not found, or has no config.`)
  ensureWritable(view, scope)
  const records = isStored ? view.state.tombstonesOf(settingKey('CONFIG', scope)) : []
  return { records, response: ownConfigOf(view, scope) }
}
