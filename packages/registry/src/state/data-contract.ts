/** A schema's metadata and rule set. The registry stores and merges them, and only clients run the rules. */
import { isObject } from '@samsa/base'
import { RegistryError } from '../registry-error.ts'

export interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  readonly sensitive?: readonly string[]
}

export type Rule = Readonly<Record<string, unknown>> & { readonly name?: string }

/** The lists of a rule set, in the order in which a GUID covers them, with the modes that their rules may have. */
const ruleModes = {
  migrationRules: ['UPGRADE', 'DOWNGRADE', 'UPDOWN'],
  domainRules: ['WRITE', 'READ', 'WRITEREAD'],
  encodingRules: ['WRITE', 'READ', 'WRITEREAD'],
} as const

type RuleList = keyof typeof ruleModes
export const ruleLists = Object.keys(ruleModes) as readonly RuleList[]

export type RuleSet = { readonly [List in RuleList]?: readonly Rule[] }

type Fields = Readonly<Record<string, unknown>>

const isText = (value: unknown): value is string => typeof value === 'string'
const isScalar = (value: unknown): boolean => value === null || typeof value !== 'object'
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText)
const isMapOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  isObject(value) && Object.values(value).every(isItem)

function sortedEntries<Item>(map: Readonly<Record<string, Item>>): [string, Item][] {
  return Object.entries(map).sort(([one], [other]) => (one < other ? -1 : 1))
}

const sortedSet = (texts: readonly string[]): string[] => [...new Set(texts)].sort()

function mapValues<From, To>(
  map: Readonly<Record<string, From>>,
  convert: (value: From) => To,
): Record<string, To> {
  const entries = sortedEntries(map).filter(([, value]) => value !== null)
  return Object.fromEntries(entries.map(([key, value]) => [key, convert(value)]))
}

/** Leaves out null and empty members, so that equal contracts have equal JSON. */
export function withoutEmpty<Value extends object>(value: Value): Value {
  const isEmpty = (member: unknown): boolean =>
    member === undefined ||
    member === null ||
    (typeof member === 'object' && Object.keys(member).length === 0)
  return Object.fromEntries(Object.entries(value).filter(([, member]) => !isEmpty(member))) as Value
}

/** Validates metadata, and sorts it. `field` names it in errors. */
export function readMetadata(value: unknown, field: string): Metadata | undefined {
  if (value === undefined || value === null) return undefined
  const { tags = {}, properties = {}, sensitive = [] } = withoutEmpty(value as Fields)
  if (
    !isObject(value) ||
    !isMapOf(tags, isTexts) ||
    !isMapOf(properties, isScalar) ||
    !isTexts(sensitive)
  ) {
    throw new RegistryError(
      'invalidSchema',
      `Invalid ${field}: expected an object such as {"properties": {"owner": "shop"}, "tags": {"**.ssn": ["PII"]}, "sensitive": ["owner"]}.`,
    )
  }
  return withoutEmpty({
    tags: mapValues(tags as Record<string, string[]>, sortedSet),
    properties: mapValues(properties as Fields, String),
    sensitive: sortedSet(sensitive as string[]),
  })
}

/** Validates the shape of a rule set, and sorts the members of its rules. `field` names it in errors. */
export function readRuleSet(value: unknown, field: string): RuleSet | undefined {
  if (value === undefined || value === null) return undefined
  if (!isObject(value)) throw invalidRules(field, 'expected an object')
  const lists = ruleLists.map((list) => {
    const given = value[list] ?? []
    if (!Array.isArray(given)) throw invalidRules(`${field}.${list}`, 'expected a list of rules')
    const rules = given.map((rule, at) => readRule(rule, `${field}.${list}[${at}]`))
    return [list, rules]
  })
  return withoutEmpty({ ...value, ...Object.fromEntries(lists) }) as RuleSet
}

function readRule(value: unknown, field: string): Rule {
  if (!isObject(value)) throw invalidRules(field, 'expected an object')
  const { name = '', tags = [], params = {} } = withoutEmpty(value)
  if (!isText(name)) throw invalidRules(field, 'a rule needs a name')
  if (!isTexts(tags) || !isMapOf(params, isScalar))
    throw invalidRules(field, 'tags must be a list of strings, and params a map of strings')
  const rule = {
    ...value,
    tags: sortedSet(tags as string[]),
    params: mapValues(params as Fields, String),
    disabled: value['disabled'] === true,
  }
  return withoutEmpty(Object.fromEntries(sortedEntries<unknown>(rule))) as Rule
}

const RULE_TEXTS = ['doc', 'type', 'expr', 'onSuccess', 'onFailure'] as const

/** Reads a request's rule set. Stored rules are not held to these checks, since a newer registry may allow more. */
export function readNewRuleSet(value: unknown, field: string): RuleSet | undefined {
  const ruleSet = readRuleSet(value, field)
  for (const list of ruleLists) {
    const names = new Set<string>()
    const modes: readonly unknown[] = ruleModes[list]
    for (const [at, rule] of (ruleSet?.[list] ?? []).entries()) {
      const { name, kind = 'TRANSFORM', mode } = rule
      const path = `${field}.${list}[${at}]`
      if (!name || names.has(name)) throw invalidRules(path, 'a rule needs a name of its own')
      if (kind !== 'TRANSFORM' && kind !== 'CONDITION')
        throw invalidRules(path, 'kind must be TRANSFORM or CONDITION')
      if (mode !== undefined && !modes.includes(mode))
        throw invalidRules(path, `mode must be one of ${modes.join(', ')}`)
      const other = RULE_TEXTS.find((member) => !isText(rule[member] ?? ''))
      if (other !== undefined) throw invalidRules(path, `${other} must be a string`)
      names.add(name)
    }
  }
  return ruleSet
}

function invalidRules(field: string, problem: string): RegistryError {
  return new RegistryError('invalidRuleSet', `Invalid ${field}: ${problem}.`)
}

/** Merges layers of metadata. A later property replaces an earlier one, and tags add up. */
export function mergeMetadata(...layers: readonly (Metadata | undefined)[]): Metadata | undefined {
  const given = layers.filter((layer) => layer !== undefined)
  if (given.length === 0) return undefined
  const tags = Map.groupBy(
    given.flatMap((layer) => Object.entries(layer.tags ?? {})),
    ([path]) => path,
  )
  const merged = {
    tags: Object.fromEntries(
      [...tags].map(([path, entries]) => [path, entries.flatMap(([, names]) => names)]),
    ),
    properties: Object.fromEntries(
      given.flatMap((layer) => Object.entries(layer.properties ?? {})),
    ),
    sensitive: given.flatMap((layer) => layer.sensitive ?? []),
  }
  return readMetadata(merged, 'metadata')
}

/** Merges layers of rules. A later rule replaces an earlier one of the same name. */
export function mergeRuleSets(...layers: readonly (RuleSet | undefined)[]): RuleSet | undefined {
  const given = layers.filter((layer) => layer !== undefined)
  if (given.length <= 1) return given[0]
  const lists = ruleLists.map((list) => {
    const rules = given.flatMap((layer) => layer[list] ?? [])
    return [list, [...new Map(rules.map((rule) => [rule.name, rule])).values()]]
  })
  return withoutEmpty(Object.assign({}, ...given, Object.fromEntries(lists)) as RuleSet)
}
