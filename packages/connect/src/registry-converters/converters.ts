import {
  AsyncCache,
  type Awaitable,
  CACHED_SCHEMAS_MAX,
  frame,
  readRegistrySettings,
  type RegisteredSchema,
  RegistryClient,
  type SchemaFormat,
  SerdeError,
  unframe,
  whenReady,
} from '@samsa/serde'
import {
  ConfigError,
  type Converter,
  type ConverterPlugin,
  DataError,
  defineConverter,
  type Properties,
  type RecordPart,
  RetriableError,
  type Schema,
  type Value,
} from '../api/index.ts'
import { cacheBySchema } from '../converters/values.ts'
import { registryKeys, scrubKeys, unsupportedRegistryKeys as unsupported } from './keys.table.ts'
import { LostValues } from './lost-values.ts'
import type { Mapping } from './mapping.ts'

/** Serializers are cached by a record's Connect schema object. This placeholder is the key for schemaless records. */
const NO_SCHEMA: Schema = { type: 'bytes', isOptional: true }

function rethrow(error: unknown): never {
  if (!(error instanceof SerdeError)) throw error
  if (error.kind === 'config')
    throw new ConfigError(error.key ?? 'schema.registry.url', error.message)
  // A subject that refuses a schema refuses every later record too, so errors.tolerance must not skip them.
  const isRetriable = error.kind === 'unavailable' || error.kind === 'subject'
  throw new (isRetriable ? RetriableError : DataError)(error.message, {
    cause: error,
  })
}

/** Maps schema registry and codec errors to Connect's, which decide whether a task retries, skips or fails. */
function translate<T>(run: () => T): T {
  try {
    const result = run()
    return result instanceof Promise ? (result.catch(rethrow) as T) : result
  } catch (error) {
    return rethrow(error)
  }
}

type Reader = ReturnType<Mapping['createReader']>

/** Creates a schema registry converter. Its Avro, Protobuf or JSON Schema library loads with the first record. */
function createConverter(
  format: SchemaFormat,
  properties: Properties,
  part: RecordPart,
  load: () => Promise<Mapping>,
): Converter {
  const settings = translate(() => readRegistrySettings(Object.entries(properties)))
  if (part === 'header')
    throw new ConfigError(
      'header.converter',
      'A converter with a schema registry cannot convert headers.',
    )
  const registry = new RegistryClient(settings)
  const checkFormat = (source: RegisteredSchema): RegisteredSchema => {
    if (source.format === format) return source
    throw new DataError(
      `Schema ${source.id} is ${source.format}, but the ${part} converter is for ${format}.`,
    )
  }
  const hasGivenSchema = settings.usesLatest || settings.schemaId !== undefined
  const createWriter = async (
    topic: string,
    schema: Schema | undefined,
  ): Promise<(value: Value) => Uint8Array> => {
    if (schema === undefined && !hasGivenSchema)
      throw new DataError(
        `The record's ${part} has no schema to register. Use JsonConverter, or set use.latest.version=true.`,
      )
    const mapping = await load()
    const own = schema === undefined || hasGivenSchema ? undefined : mapping.describe(schema)
    const subject = registry.subjectOf({ topic, part, recordName: own?.recordName ?? schema?.name })
    const source = checkFormat(
      await registry
        .chooseSchema(subject, own && { format, text: own.text })
        .catch((error: unknown) => {
          const isRefused =
            error instanceof SerdeError && ['schema', 'subject'].includes(error.kind)
          const text = isRefused && own ? mapping.describeFallback?.(schema!) : undefined
          if (text === undefined || text === own?.text) throw error
          return registry.chooseSchema(subject, { format, text })
        }),
    )
    const write = mapping.createWriter(source, schema)
    return (value) => frame(source.id, write(value))
  }
  const ageMsMax = settings.usesLatest ? settings.latestAgeMsMax : Infinity
  const writersOf = cacheBySchema(
    () => new AsyncCache<string, (value: Value) => Uint8Array>(CACHED_SCHEMAS_MAX, ageMsMax),
  )
  const readers = new AsyncCache<RegisteredSchema, Reader>(CACHED_SCHEMAS_MAX)
  const readerOf = (id: number, topic: string): Awaitable<Reader> =>
    whenReady(registry.getById(id, registry.findTopicSubject(topic, part)), (source) =>
      readers.get(source, async () => (await load()).createReader(checkFormat(source))),
    )
  return {
    encode(topic, value, schema) {
      if (value === null) return null
      const writer = writersOf(schema ?? NO_SCHEMA).get(topic, () => createWriter(topic, schema))
      return translate(() => whenReady(writer, (write) => write(value)))
    },
    decode(topic, bytes) {
      if (bytes === null) return { value: null }
      return translate(() => {
        const { schemaId, payload } = unframe(bytes)
        return whenReady(readerOf(schemaId, topic), (read) => read(payload))
      })
    },
  }
}

export const avroConverter: ConverterPlugin = defineConverter({
  name: 'io.confluent.connect.avro.AvroConverter',
  config: {
    ...registryKeys,
    ...scrubKeys,
    'connect.meta.data': {
      type: 'boolean',
      default: true,
      about: 'Whether schemas have attributes such as `connect.name`.',
    },
    'enhanced.avro.schema.support': {
      type: 'boolean',
      default: false,
      about: 'Whether enums stay enums, and union fields have full names.',
    },
  },
  unsupported,
  create(context, part) {
    const { config, properties } = context
    const lost = new LostValues(context)
    return createConverter('AVRO', properties, part, async () =>
      (await import('./avro.ts')).createAvroMapping({
        hasMetadata: config['connect.meta.data'],
        isEnhanced: config['enhanced.avro.schema.support'],
        scrubsNames: config['scrub.invalid.names'],
        replacesNull: !config['ignore.default.for.nullables'],
        onLoss: (loss, field) => lost.add(loss, field),
      }),
    )
  },
})

const jsonSchemaConverter = defineConverter({
  name: 'io.confluent.connect.json.JsonSchemaConverter',
  config: {
    ...registryKeys,
    'decimal.format': {
      type: 'string',
      default: 'BASE64',
      oneOf: ['BASE64', 'NUMERIC'],
      about: 'How decimals are written.',
    },
    'object.additional.properties': {
      type: 'boolean',
      default: true,
      about: 'Whether schemas allow other properties.',
    },
    'json.fail.invalid.schema': {
      type: 'boolean',
      default: false,
      about: 'Whether every record is validated.',
    },
  },
  unsupported,
  create(context, part) {
    const { config, properties } = context
    const lost = new LostValues(context)
    return createConverter('JSON', properties, part, async () =>
      (await import('./json-schema.ts')).createJsonSchemaMapping({
        decimalFormat: config['decimal.format'],
        allowsAdditionalProperties: config['object.additional.properties'],
        validates: config['json.fail.invalid.schema'],
        replacesNull: !config['ignore.default.for.nullables'],
        onLoss: (kind, field) => lost.add(kind, field),
      }),
    )
  },
})

/**
 * Decides whether nullable fields get Protobuf's `optional` label. If `optional.for.nullables` is unset, only
 * auto-registered value schemas get it, because Confluent's converter omits it by default. Without auto-registration,
 * the schema must match the one already registered. For keys, a different schema would change the schema ID in the
 * key's bytes, and with it partitioning and compaction.
 */
function chooseNullables(isOptional: boolean | undefined, registers: boolean, part: RecordPart) {
  if (isOptional === undefined && registers && part === 'value') return 'auto'
  return isOptional ? 'optional' : 'none'
}

function refuseNullInKey(field: string): never {
  throw new DataError(
    `A null in the key's field ${field} would be written as zero or empty, so different keys could become the same. Use AvroConverter or JsonConverter for the keys of a new topic. To go on with such keys, set key.converter.optional.for.nullables=false.`,
  )
}

const protobufConverter = defineConverter({
  name: 'io.confluent.connect.protobuf.ProtobufConverter',
  config: {
    ...registryKeys,
    ...scrubKeys,
    'enhanced.protobuf.schema.support': {
      type: 'boolean',
      default: false,
      about: 'Whether names keep their package.',
    },
    'optional.for.nullables': {
      type: 'boolean',
      default: null,
      about:
        'Whether `optional` keeps a null. If unset, it does in the value schemas that the converter registers.',
    },
    'wrapper.for.nullables': {
      type: 'boolean',
      default: false,
      about: 'Whether a wrapper message keeps a null.',
    },
    'protobuf.text.types': {
      type: 'list',
      default: [],
      about: 'Types to read as strings: `uint64`, `fixed64`, or full message names.',
    },
    'schema.registry.protobuf.count.map.entries': {
      type: 'boolean',
      default: null,
      about: 'Whether message indexes count map entries. If unset, the data decides.',
    },
  },
  unsupported,
  create(context, part) {
    const { config, properties } = context
    const lost = new LostValues(context)
    return createConverter('PROTOBUF', properties, part, async () =>
      (await import('./protobuf.ts')).createProtobufMapping({
        nullables: config['wrapper.for.nullables']
          ? 'wrapper'
          : chooseNullables(
              config['optional.for.nullables'],
              config['auto.register.schemas'],
              part,
            ),
        onLostNull:
          part === 'key' && config['optional.for.nullables'] !== false
            ? refuseNullInKey
            : (field) => lost.add('null', field),
        onLostField: (field) => lost.add('field', field),
        onInexact: (field, type) => lost.add('inexact', `${field} (${type})`),
        onMismatch: (field) => lost.add('mismatch', field),
        onRounded: (field) => lost.add('digits', field),
        textTypes: new Set(config['protobuf.text.types']),
        countsMapEntries: config['schema.registry.protobuf.count.map.entries'],
        isEnhanced: config['enhanced.protobuf.schema.support'],
        scrubsNames: config['scrub.invalid.names'],
        replacesNull: !config['ignore.default.for.nullables'],
      }),
    )
  },
})

export const registryConverters: readonly ConverterPlugin[] = [
  avroConverter,
  jsonSchemaConverter,
  protobufConverter,
]
