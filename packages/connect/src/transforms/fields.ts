// The transforms that add, mask, drop and rename the fields of a key or value, or rename its schema.
import {
  ConfigError,
  type ConnectRecord,
  DataError,
  Decimal,
  getField,
  isStruct,
  logicalTypes,
  type Schema,
  setField,
  type SinkRecord,
  type TransformPlugin,
  type Value,
} from '../api/index.ts'
import {
  cacheBySchema,
  describeType,
  isList,
  isMap,
  replaceNullKeys,
  timeMsOf,
} from '../converters/values.ts'
import { type CastType, castValue } from './cast.ts'
import {
  copyFields,
  defineForBothParts,
  deriveStruct,
  readField,
  requireEntries,
  requireStruct,
  requireStructSchema,
} from './record-part.ts'

function readOffset(record: ConnectRecord): number {
  const offset = (record as Partial<SinkRecord>).origin?.offset
  if (offset !== undefined) return offset
  throw new DataError('offset.field of InsertField works only in a sink connector.')
}

const insertField = defineForBothParts(
  'InsertField',
  {
    'topic.field': {
      type: 'string',
      default: null,
      about: 'The field for the topic. End any of these names with `!` for a required field.',
    },
    'partition.field': { type: 'string', default: null, about: 'The field for the partition.' },
    'offset.field': { type: 'string', default: null, about: 'The field for the offset, in sinks.' },
    'timestamp.field': { type: 'string', default: null, about: 'The field for the timestamp.' },
    'static.field': { type: 'string', default: null, about: 'The field for `static.value`.' },
    'static.value': { type: 'string', default: null, about: 'The text of `static.field`.' },
    ...replaceNullKeys,
  },
  (config) => {
    const insert = (
      spec: string | undefined,
      type: { readonly type: CastType; readonly name?: string; readonly version?: number },
      read: (record: ConnectRecord) => Value | undefined,
    ) => {
      if (spec === undefined) return []
      const schema: Schema = { ...type, isOptional: !spec.endsWith('!') }
      return [{ field: { name: spec.replace(/[?!]$/, ''), schema }, read }]
    }
    const timestamp = { type: 'int64', name: logicalTypes.timestamp, version: 1 } as const
    const insertions = [
      ...insert(config['topic.field'], { type: 'string' }, (record) => record.topic),
      ...insert(config['partition.field'], { type: 'int32' }, (record) => record.partition),
      ...insert(config['offset.field'], { type: 'int64' }, readOffset),
      ...insert(config['timestamp.field'], timestamp, (record) => record.timestamp),
      ...insert(config['static.field'], { type: 'string' }, () => config['static.value']),
    ]
    if (insertions.length === 0)
      throw new ConfigError('static.field', 'InsertField needs at least one field to insert.')
    if (config['static.field'] !== undefined && config['static.value'] === undefined)
      throw new ConfigError('static.value', 'static.field needs a static.value.')
    const planOf = cacheBySchema((schema: Schema) => {
      const { fields } = requireStructSchema(schema, 'InsertField')
      const added = insertions.map(({ field }) => field)
      return { fields, schema: deriveStruct(schema, [...fields, ...added]) }
    })
    return (value, schema, record) => {
      if (value === null) return undefined
      const plan = schema && planOf(schema)
      const struct = requireStruct(value, 'InsertField')
      const copy = copyFields(struct, plan?.fields, config['replace.null.with.default'])
      for (const { field, read } of insertions) {
        const inserted = read(record)
        if (inserted !== undefined || plan !== undefined)
          setField(copy, field.name, inserted ?? null)
      }
      return { value: copy, schema: plan?.schema }
    }
  },
)

function maskWithEmpty(value: Value, schema: Schema | undefined): Value | undefined {
  if (typeof value === 'boolean') return false
  if (typeof value === 'string') return ''
  if (typeof value === 'number' || typeof value === 'bigint') return 0
  if (value instanceof Decimal) return new Decimal(0n, value.scale)
  if (value instanceof Date) return new Date(0)
  if (isList(value)) return []
  if (isMap(value)) return new Map()
  return schema?.type !== 'struct' && isStruct(value) ? {} : undefined
}

function maskWithText(
  value: Value,
  schema: Schema | undefined,
  text: string,
  field: string,
): Value | undefined {
  if (typeof value === 'string') return text
  if (value instanceof Decimal)
    return /^[+-]?\d+(\.\d+)?$/.test(text) ? Decimal.parse(text) : undefined
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  if (!isNumber || timeMsOf(value, schema) !== undefined) return undefined
  const type =
    (schema?.type as CastType | undefined) ?? (/^-?\d+$/.test(text) ? 'int64' : 'float64')
  return castValue(text, undefined, type, `${field}'s replacement`)
}

const maskField = defineForBothParts(
  'MaskField',
  {
    fields: { type: 'list', about: 'The fields that become 0, false or empty.' },
    replacement: {
      type: 'string',
      default: null,
      about: 'What string and number fields become instead.',
    },
    ...replaceNullKeys,
  },
  (config) => {
    const { replacement } = config
    const names = requireEntries('fields', config.fields)
    if (replacement === '') throw new ConfigError('replacement', 'replacement must not be empty.')
    const mask = (value: Value, name: string, schema: Schema | undefined): Value => {
      if (value === null) return null
      const masked =
        replacement === undefined
          ? maskWithEmpty(value, schema)
          : maskWithText(value, schema, replacement, name)
      if (masked !== undefined) return masked
      const how = replacement === undefined ? '' : ', with this replacement'
      throw new DataError(`MaskField cannot mask ${name}, which is ${describeType(value)}${how}.`)
    }
    const schemaless = names.map((name) => ({ name, schema: undefined }))
    const planOf = cacheBySchema((schema: Schema) => {
      const { fields } = requireStructSchema(schema, 'MaskField')
      return { fields, masked: fields.filter((field) => names.includes(field.name)) }
    })
    return (value, schema) => {
      if (value === null) return undefined
      const plan = schema && planOf(schema)
      const struct = requireStruct(value, 'MaskField')
      const copy = copyFields(struct, plan?.fields, config['replace.null.with.default'])
      for (const field of plan?.masked ?? schemaless)
        setField(
          copy,
          field.name,
          mask(getField(copy, field.name) ?? null, field.name, field.schema),
        )
      return { value: copy, schema }
    }
  },
)

const replaceField = defineForBothParts(
  'ReplaceField',
  {
    // Kafka 4 ignores `blacklist` and `whitelist`. They work here, or fields meant to be dropped would get through.
    exclude: { type: 'list', default: [], aliases: ['blacklist'], about: 'The fields to drop.' },
    include: {
      type: 'list',
      default: [],
      aliases: ['whitelist'],
      about: 'If set, all other fields are dropped.',
    },
    renames: { type: 'list', default: [], about: 'Pairs such as `old:new`.' },
    ...replaceNullKeys,
  },
  (config) => {
    const pairs = config.renames.map((pair) => pair.split(':'))
    if (pairs.some((pair) => pair.length !== 2 || pair[1] === ''))
      throw new ConfigError('renames', 'renames must be pairs such as old:new.')
    const renames = new Map(pairs as [string, string][])
    const rename = (name: string): string => renames.get(name) ?? name
    const isKept = (name: string): boolean =>
      !config.exclude.includes(name) &&
      (config.include.length === 0 || config.include.includes(name))
    const planOf = cacheBySchema((schema: Schema) => {
      const { fields } = requireStructSchema(schema, 'ReplaceField')
      const kept = fields.filter((field) => isKept(field.name))
      const renamed = kept.map((field) => ({ ...field, name: rename(field.name) }))
      return { kept, schema: deriveStruct(schema, renamed) }
    })
    return (value, schema) => {
      if (value === null) return undefined
      const plan = schema && planOf(schema)
      const struct = requireStruct(value, 'ReplaceField')
      const copy: Record<string, Value> = {}
      if (plan === undefined) {
        for (const [name, member = null] of Object.entries(struct))
          if (isKept(name)) setField(copy, rename(name), member)
      }
      for (const field of plan?.kept ?? []) {
        const member = readField(struct, field, config['replace.null.with.default'])
        setField(copy, rename(field.name), member)
      }
      return { value: copy, schema: plan?.schema }
    }
  },
)

const setSchemaMetadata = defineForBothParts(
  'SetSchemaMetadata',
  {
    'schema.name': { type: 'string', default: null, about: 'The new name of the schema.' },
    'schema.version': { type: 'int', default: null, about: 'The new version of the schema.' },
    ...replaceNullKeys,
  },
  ({ 'schema.name': name, 'schema.version': version, 'replace.null.with.default': replaces }) => {
    if (name === undefined && version === undefined)
      throw new ConfigError('schema.name', 'SetSchemaMetadata needs schema.name or schema.version.')
    const schemaOf = cacheBySchema((schema: Schema): Schema => ({
      ...schema,
      name: name ?? schema.name,
      version: version ?? schema.version,
    }))
    return (value, schema) => {
      if (schema === undefined && value === null) return undefined
      if (schema === undefined)
        throw new DataError('SetSchemaMetadata needs a schema. Use a converter that has schemas.')
      const copies = replaces && schema.type === 'struct' && isStruct(value)
      return {
        value: copies ? copyFields(value, schema.fields, true) : value,
        schema: schemaOf(schema),
      }
    }
  },
)

export const fieldTransforms: readonly TransformPlugin[] = [
  ...insertField,
  ...maskField,
  ...replaceField,
  ...setSchemaMetadata,
]
