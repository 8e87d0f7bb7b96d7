import { readFile } from 'node:fs/promises'
import { extname } from 'node:path'
import { decodeTextFile, escapeControls, partitionName } from '@samsa/base'
import type { ConsumedRecord, ProducerRecord } from '@samsa/client'
import type {
  EncoderRequest,
  SchemaFormat,
  SerdeError,
  TextEncoder,
  TextSerde,
} from '@samsa/serde/text'
import type { ConnectionArgs } from '../connection/broker-options.ts'
import type { GivenRegistry } from '../connection/find-service.ts'
import { CommandError } from '../frame/command-error.ts'
import { oneOf, type Option, text, valued } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { describeSystemError } from '../frame/system-error.ts'
import type { InputBatch } from './inputs.ts'

const section = 'Schemas'
const PARTS = ['key', 'value'] as const
const FORMAT_NAMES = ['raw', 'auto', 'avro', 'jsonschema', 'protobuf'] as const
const FORMATS: ReadonlyMap<string, SchemaFormat> = new Map([
  ['avro', 'AVRO'],
  ['.avsc', 'AVRO'],
  ['jsonschema', 'JSON'],
  ['.json', 'JSON'],
  ['protobuf', 'PROTOBUF'],
  ['.proto', 'PROTOBUF'],
])

type Part = (typeof PARTS)[number]
type FormatName = (typeof FORMAT_NAMES)[number]

/** Only the flag turns on conversion, so that a shell's variable does not change what a command reads or writes. */
export const schemaOptions: {
  readonly 'schema-registry': Option<GivenRegistry | undefined>
  readonly 'key-format': Option<FormatName | undefined>
  readonly 'value-format': Option<FormatName | undefined>
} = {
  'schema-registry': valued(
    {
      value: 'URL',
      about: 'convert values between JSON and the schemas in this schema registry',
      environment: ['SAMSA_SCHEMA_REGISTRY_URL'],
      without:
        "if a format or schema is given, schema.registry.url from --command-config, else the cluster's own registry",
      section,
    },
    (url, label) => ({ url, isFromFlag: label.startsWith('-') }),
  ),
  'key-format': oneOf(FORMAT_NAMES, {
    value: 'FORMAT',
    about: "the keys' format; auto is that of the registered schema",
    without: 'raw',
    section,
  }),
  'value-format': oneOf(FORMAT_NAMES, {
    value: 'FORMAT',
    about: "the values' format",
    without: 'auto with --schema-registry, else raw',
    section,
  }),
}

export const schemaFileOptions: Readonly<
  Record<`${Part}-${'schema' | 'message'}`, Option<string | undefined>>
> = {
  'key-schema': text({
    value: 'FILE',
    about: 'register this schema and write keys with it',
    completes: 'file',
    section,
  }),
  'value-schema': text({
    value: 'FILE',
    about: 'register this .avsc, .json or .proto schema and write values with it',
    without: "the subject's latest schema",
    completes: 'file',
    section,
  }),
  'key-message': text({ value: 'NAME', about: "the keys' Protobuf message", section }),
  'value-message': text({
    value: 'NAME',
    about: "the values' Protobuf message",
    without: 'the first',
    section,
  }),
}

export type SchemaArgs = ConnectionArgs &
  Readonly<Record<'schema-registry', GivenRegistry | undefined>> &
  Readonly<Record<`${Part}-format`, FormatName | undefined>> &
  Readonly<Partial<Record<keyof typeof schemaFileOptions, string | undefined>>>

function listParts(given: SchemaArgs): Part[] {
  return PARTS.filter((part) => {
    const format = given[`${part}-format`]
    const hasSchema = (given[`${part}-schema`] ?? given[`${part}-message`]) !== undefined
    if (format === 'raw' && hasSchema)
      throw new UsageError(`--${part}-format raw cannot be used with a schema.`)
    if (format !== undefined) return format !== 'raw'
    return hasSchema || (part === 'value' && given['schema-registry']?.isFromFlag === true)
  })
}

/** Tests the name, because the class is in a script that is loaded lazily. */
function explain(error: unknown, where: string): CommandError {
  if (!(error instanceof Error) || error.name !== 'SerdeError') throw error
  const isOfRecord = (error as SerdeError).kind === 'record'
  return new CommandError(
    escapeControls(isOfRecord ? `${where}: ${error.message}` : error.message),
    { cause: error },
  )
}

async function openSerde(given: SchemaArgs): Promise<TextSerde> {
  const { readRegistryConnection } = await import('../connection/find-service.ts')
  const properties = await readRegistryConnection(given)
  const { TextSerde } = await import('@samsa/serde/text')
  try {
    return new TextSerde(properties, 'plain')
  } catch (error) {
    throw explain(error, '')
  }
}

async function readRequest(given: SchemaArgs, part: Part): Promise<Omit<EncoderRequest, 'topic'>> {
  const path = given[`${part}-schema`]
  const format = FORMATS.get(given[`${part}-format`] ?? '') ?? FORMATS.get(extname(path ?? ''))
  const request = { part, format, recordName: given[`${part}-message`] }
  if (path === undefined) return request
  if (format === undefined)
    throw new UsageError(`Set --${part}-format, because the name ${path} does not show the format.`)
  const schemaText = await readFile(path).then(decodeTextFile, (error: unknown) => {
    throw new CommandError(`cannot read ${path}: ${describeSystemError(error, 'no such file')}.`, {
      cause: error,
    })
  })
  const { findImports } = await import('@samsa/serde/text')
  const imports = await findImports({ path, format, text: schemaText }).catch((error: unknown) => {
    throw explain(error, path)
  })
  return { ...request, schemaText, imports }
}

/** Encodes the JSON of keys and values with their schemas, if the options ask for that. */
export async function encodeInput(
  batches: AsyncGenerator<InputBatch, void>,
  given: SchemaArgs,
): Promise<AsyncGenerator<InputBatch, void>> {
  const requests = await Promise.all(listParts(given).map((part) => readRequest(given, part)))
  if (requests.length === 0) return batches
  const serde = await openSerde(given)
  const encoders = new Map<string, TextEncoder>()
  return (async function* () {
    for await (const batch of batches) {
      const records: ProducerRecord[] = []
      for (let record of batch.records) {
        for (const request of requests) {
          const { topic, [request.part]: json } = record
          if (json === null || json === undefined) continue
          try {
            const key = `${request.part} ${topic}`
            if (!encoders.has(key))
              encoders.set(key, await serde.createEncoder({ ...request, topic }))
            const encoded = encoders
              .get(key)!
              .encode(typeof json === 'string' ? json : Buffer.from(json).toString())
            record = { ...record, [request.part]: encoded }
          } catch (error) {
            yield {
              ...batch,
              records,
              error: explain(error, `${batch.nameOf(records.length)}, ${request.part}`),
            }
            return
          }
        }
        records.push(record)
      }
      yield { ...batch, records }
    }
  })()
}

/** Replaces a record's key and value with their JSON. Rejects with `CommandError`. */
export type RecordDecoder = (record: ConsumedRecord) => Promise<ConsumedRecord>

/** Returns undefined if the options ask for raw records. */
export async function createDecoder(given: SchemaArgs): Promise<RecordDecoder | undefined> {
  const parts = listParts(given)
  if (parts.length === 0) return undefined
  const serde = await openSerde(given)
  const { findSchemaHeader } = await import('@samsa/serde/text')
  return async (record) => {
    const { topic, partition, offset } = record
    const decoded = {
      topic,
      partition,
      offset,
      timestamp: record.timestamp,
      exactTimestamp: record.exactTimestamp,
      key: record.key,
      value: record.value,
      headers: record.headers,
      leaderEpoch: record.leaderEpoch,
      highWatermark: record.highWatermark,
    }
    for (const part of parts) {
      const bytes = record[part]
      try {
        if (bytes === null) continue
        const header = findSchemaHeader(record.headers, part)
        decoded[part] = Buffer.from(await serde.decode(bytes, header))
      } catch (error) {
        throw explain(
          error,
          `cannot decode the ${part} at offset ${offset} of ${partitionName(topic, partition)}`,
        )
      }
    }
    return decoded
  }
}
