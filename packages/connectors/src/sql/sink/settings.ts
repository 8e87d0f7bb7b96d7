import {
  ConfigError,
  type ConfigOf,
  DataError,
  getField,
  isStruct,
  type Value,
} from '@samsa/connect/api'
import type { TableName } from '../database/session.ts'
import { TimeZone } from '../database/time.ts'
import type { confluentSinkKeys, debeziumSinkKeys } from './keys.table.ts'

type ConfluentConfig = ConfigOf<typeof confluentSinkKeys>
type DebeziumConfig = ConfigOf<typeof debeziumSinkKeys>

/** The JDBC sink's settings, which are read from the config keys of either Confluent's or Debezium's connector. */
export interface SinkSettings {
  readonly flavor: 'confluent' | 'debezium'
  readonly insertMode: DebeziumConfig['insert.mode']
  readonly keyMode: DebeziumConfig['primary.key.mode']
  readonly keyFields: readonly string[]
  readonly deletes: boolean
  readonly truncates: boolean
  readonly createsTables: boolean
  readonly addsColumns: boolean
  readonly foldsCase: boolean
  readonly replacesNull: boolean
  readonly rowsMax: number
  readonly placeholder: string
  readonly zone: TimeZone
  readonly postgisSchema: string
  /** Whether the target table's name depends on a change event's `source`, as with `${source.table}`. */
  readonly routesBySource: boolean
  /** How error messages name the JDBC sink's settings, whose config keys differ between Confluent and Debezium. */
  readonly names: Readonly<
    Record<'keyMode' | 'keyFields' | 'create' | 'evolve' | 'keepCase', string>
  >
  /** Whether the config names one table for all records. */
  readonly hasFixedTable: boolean
  tableOf(topic: string, source: Value | undefined): TableName
  /**
   * Returns a record's table name without replacing the dots of its topic by underscores. This distinguishes topics
   * such as `a.b` and `a_b`, so that the sink can detect that both would write to one table.
   */
  requestedNameOf(topic: string, source: Value | undefined): TableName
  includesField(topic: string, field: string): boolean
}

function readShared(config: ConfluentConfig | DebeziumConfig) {
  return {
    insertMode: config['insert.mode'],
    deletes: config['delete.enabled'],
    truncates: config['truncate.enabled'],
    rowsMax: Math.max(1, config['batch.size']),
    placeholder: config['unavailable.value.placeholder'],
  }
}

/** Reads the config of Confluent's JDBC sink connector, and throws `ConfigError` if it is invalid. */
export function readConfluentSettings(config: ConfluentConfig): SinkSettings {
  const fields = config['fields.whitelist']
  const format = config['table.name.format']
  const tableOf = (topic: string) => format.replaceAll('${topic}', () => topic).split('.')
  return validate({
    ...readShared(config),
    flavor: 'confluent',
    keyMode: config['pk.mode'],
    keyFields: config['pk.fields'],
    createsTables: config['auto.create'],
    addsColumns: config['auto.evolve'],
    foldsCase: config['quote.sql.identifiers'] === 'never',
    replacesNull: config['replace.null.with.default'],
    zone: new TimeZone('db.timezone', config['db.timezone']),
    postgisSchema: 'public',
    routesBySource: false,
    names: {
      keyMode: 'pk.mode',
      keyFields: 'pk.fields',
      create: 'auto.create=true',
      evolve: 'auto.evolve=true',
      keepCase: 'quote.sql.identifiers=always',
    },
    hasFixedTable: !format.includes('${'),
    tableOf,
    requestedNameOf: tableOf,
    includesField: (_, field) => fields.length === 0 || fields.includes(field),
  })
}

/** Reads the config of Debezium's JDBC sink connector, and throws `ConfigError` if it is invalid. */
export function readDebeziumSettings(config: DebeziumConfig): SinkSettings {
  const { 'field.include.list': included, 'field.exclude.list': excluded } = config
  if (included.length > 0 && excluded.length > 0)
    throw new ConfigError(
      'field.exclude.list',
      'Set field.include.list or field.exclude.list, not both.',
    )
  const evolves = config['schema.evolution'] === 'basic'
  const format = config['collection.name.format']
  // The table name format is split before it is filled in, so that a dot in a record cannot select another schema.
  const parts = format.split(/(?<!\$\{source)\./)
  const lists = (list: readonly string[], topic: string, field: string) =>
    list.includes(field) || list.includes(`${topic}:${field}`)
  const concerns = (topic: string) =>
    included.some((entry) => !entry.includes(':') || entry.startsWith(`${topic}:`))
  return validate({
    ...readShared(config),
    flavor: 'debezium',
    keyMode: config['primary.key.mode'],
    keyFields: config['primary.key.fields'],
    createsTables: evolves,
    addsColumns: evolves,
    foldsCase: !config['quote.identifiers'],
    replacesNull: false,
    zone: new TimeZone('use.time.zone', config['use.time.zone']),
    postgisSchema: config['dialect.postgres.postgis.schema'],
    routesBySource: format.includes('${source.'),
    names: {
      keyMode: 'primary.key.mode',
      keyFields: 'primary.key.fields',
      create: 'schema.evolution=basic',
      evolve: 'schema.evolution=basic',
      keepCase: 'quote.identifiers=true',
    },
    hasFixedTable: !format.includes('${'),
    tableOf: (topic, source) =>
      parts.map((part) => fillName(part, topic.replaceAll('.', '_'), source)),
    requestedNameOf: (topic, source) => parts.map((part) => fillName(part, topic, source)),
    includesField: (topic, field) =>
      concerns(topic) ? lists(included, topic, field) : !lists(excluded, topic, field),
  })
}

function fillName(format: string, topic: string, source: Value | undefined): string {
  return format.replaceAll(/\$\{(?:topic|source\.(\w+))\}/g, (_, field: string | undefined) => {
    if (field === undefined) return topic
    const value = isStruct(source) ? getField(source, field) : undefined
    if (typeof value === 'string') return value
    throw new DataError(`collection.name.format needs source.${field}, which the record lacks.`)
  })
}

function validate(settings: SinkSettings): SinkSettings {
  const { keyMode, insertMode, names } = settings
  if (keyMode === 'none' && insertMode !== 'insert')
    throw new ConfigError(
      names.keyMode,
      `insert.mode=${insertMode} needs a key. Set ${names.keyMode}.`,
    )
  const canDelete =
    keyMode === 'record_key' || (settings.flavor === 'debezium' && keyMode.startsWith('record_'))
  if (settings.deletes && !canDelete)
    throw new ConfigError(names.keyMode, `delete.enabled needs ${names.keyMode}=record_key.`)
  if (keyMode === 'kafka' && ![0, 3].includes(settings.keyFields.length))
    throw new ConfigError(
      names.keyFields,
      `${names.keyFields} must name three columns, for the topic, the partition and the offset.`,
    )
  return settings
}
