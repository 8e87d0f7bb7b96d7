import {
  ConfigError,
  type ConfigOf,
  defineTransform,
  getField,
  isStruct,
  setField,
  type TransformPlugin,
} from '@samsa/connect/api'
import { DEBEZIUM_VERSION } from '../cdc/schemas.ts'
import { findField, readChangeEvent } from './envelope.ts'
import { timezoneKeys } from './keys.table.ts'
import { ZoneConversion } from './zone-conversion.ts'

/** The fields that `include.list` or `exclude.list` names, by `topic:NAME`, `source:TABLE` or `any:NAME`. */
type Rules = ReadonlyMap<string, ReadonlySet<string>>

export const timezoneConverter: TransformPlugin = defineTransform({
  name: 'io.debezium.transforms.TimezoneConverter',
  version: DEBEZIUM_VERSION,
  config: timezoneKeys,
  create({ config }) {
    const zone = new ZoneConversion('converted.timezone', config['converted.timezone'])
    const isIncluding = config['include.list'].length > 0
    const rules = parseRules(config, isIncluding ? 'include.list' : 'exclude.list')
    return (record) => {
      const event = readChangeEvent(record)
      if (event === undefined) return record
      const { source } = event.value
      const table = isStruct(source) && typeof source['table'] === 'string' ? source['table'] : ''
      const listed = [
        `topic:${record.topic}`,
        `source:${table}`,
        `any:${record.topic}`,
        `any:${table}`,
      ]
        .map((name) => rules.get(name))
        .find((fields) => fields !== undefined)
      if (isIncluding ? listed === undefined : listed?.size === 0) return record
      const names = [...(listed ?? [])]
      const value = { ...event.value }
      for (const part of ['before', 'after', 'source']) {
        const [struct, schema] = [value[part], findField(event.schema, part)]
        if (!isStruct(struct) || schema?.type !== 'struct') continue
        const isSource = part === 'source'
        if (isSource && !names.some((name) => name.startsWith('source.'))) continue
        const converted = { ...struct }
        for (const field of schema.fields) {
          const isListed =
            names.includes(`${part}.${field.name}`) || (!isSource && names.includes(field.name))
          const old = getField(struct, field.name) ?? null
          if (old === null || (names.length > 0 && isListed !== isIncluding)) continue
          setField(converted, field.name, zone.convert(field, old, isSource))
        }
        value[part] = converted
      }
      return { ...record, value }
    }
  },
})

function parseRules(
  config: ConfigOf<typeof timezoneKeys>,
  key: 'include.list' | 'exclude.list',
): Rules {
  if (key === 'include.list' && config['exclude.list'].length > 0)
    throw new ConfigError('exclude.list', 'Set only one of include.list and exclude.list.')
  const rules = new Map<string, Set<string>>()
  // As in Debezium, an entry without a prefix has that of the entry before it.
  let prefix = 'any'
  for (const [index, entry] of config[key].entries()) {
    const parts = entry.split(':')
    if (parts.length > 1 && /^(source|topic)$/.test(parts[0]!)) prefix = parts.shift()!
    if (parts.length > 2 || parts.includes('') || (index === 0 && !entry.includes(':')))
      throw new ConfigError(
        key,
        `Invalid entry ${entry} in ${key}. Use source:TABLE, topic:TOPIC or NAME:FIELD. The first two may end in :FIELD.`,
      )
    const name = `${prefix}:${parts[0]}`
    rules.set(name, new Set([...(rules.get(name) ?? []), ...parts.slice(1)]))
  }
  return rules
}
