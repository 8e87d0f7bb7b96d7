import { type Clock, type Logger, LogThrottle } from '@samsa/base'
import type { ConsumedRecord, ProducerRecord } from '@samsa/client'
import type { SchemaFormat, SerdeError, TextSerde } from '@samsa/serde/text'
import { type ServiceContext, SettingsError } from '@samsa/service'
import { BridgeError } from '../bridge-error.ts'
import { registryKeys } from '../keys.table.ts'
import type { SchemaEmbeddedFormat } from './embedded-format.ts'

const LOG_INTERVAL_MS = 60_000
/** A schema can make each record slow to validate, so a request lets others run after this long. */
const TURN_MS_MAX = 20

const REGISTRY_FORMATS: Readonly<Record<SchemaEmbeddedFormat, SchemaFormat>> = {
  avro: 'AVRO',
  jsonschema: 'JSON',
  protobuf: 'PROTOBUF',
}

/** The fields of a send request that give the key and value schemas, as in Confluent's REST Proxy. */
export interface PostedSchemas {
  readonly key_schema?: string
  readonly key_schema_id?: number
  readonly value_schema?: string
  readonly value_schema_id?: number
}

export interface EncodedRecords {
  readonly records: readonly ProducerRecord[]
  readonly ids: Readonly<Record<'key_schema_id' | 'value_schema_id', number | null>>
}

/** Recognizes a `SerdeError` by name, as its class loads lazily. Throws for other errors and registry outages. */
function requireSerdeError(error: unknown): SerdeError {
  if (!(error instanceof Error) || error.name !== 'SerdeError') throw error
  const { kind, message } = error as SerdeError
  if (kind === 'unavailable') throw new BridgeError('unavailable', message)
  return error as SerdeError
}

/** Sets up the schema registry formats, if a registry is configured. Each format's library loads at first use. */
export async function openSchemaRecords({
  doors,
  logger,
  settings,
}: ServiceContext): Promise<SchemaRecords | undefined> {
  if (!settings.text('schema.registry.url')) return undefined
  const properties = registryKeys.flatMap(({ name }): [string, string][] => {
    const text = settings.text(name)
    return text === undefined ? [] : [[name, text]]
  })
  const { TextSerde } = await import('@samsa/serde/text')
  try {
    return new SchemaRecords(new TextSerde(properties, 'standard'), doors.clock, logger)
  } catch (error) {
    const { key = 'schema.registry.url', message } = requireSerdeError(error)
    throw new SettingsError(key, message.slice(key.length + 1, -1), { cause: error })
  }
}

/** Converts records between JSON and the wire format of a schema registry. */
export class SchemaRecords {
  readonly #serde: TextSerde
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #throttle: LogThrottle

  constructor(serde: TextSerde, clock: Clock, logger: Logger) {
    this.#serde = serde
    this.#clock = clock
    this.#logger = logger
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  /** Encodes records whose keys and values are JSON text. A key without a schema must be a string, and is sent as text. */
  async encode(
    posted: readonly ProducerRecord[],
    format: SchemaEmbeddedFormat,
    schemas: PostedSchemas,
  ): Promise<EncodedRecords> {
    const records = posted.map((record) => ({ ...record }))
    const ids: Record<keyof EncodedRecords['ids'], number | null> = {
      key_schema_id: null,
      value_schema_id: null,
    }
    let turnStartMs = this.#clock.monotonicMs()
    for (const part of ['key', 'value'] as const) {
      const { [`${part}_schema` as const]: schemaText, [`${part}_schema_id` as const]: schemaId } =
        schemas
      const isText = part === 'key' && (schemaText ?? schemaId) === undefined
      let encode: ((json: string) => Uint8Array | string) | undefined = isText
        ? readTextKey
        : undefined
      let field = `${part}_schema`
      try {
        for (const [index, record] of records.entries()) {
          const json = record[part]
          if (typeof json !== 'string') continue
          if (encode === undefined) {
            const request = {
              topic: record.topic,
              part,
              format: REGISTRY_FORMATS[format],
              schemaText,
              schemaId,
            }
            const encoder = await this.#serde.createEncoder(request)
            ids[`${part}_schema_id`] = encoder.schemaId
            encode = (text) => encoder.encode(text)
          }
          field = `records[${index}].${part}`
          record[part] = encode(json)
          if (this.#clock.monotonicMs() - turnStartMs < TURN_MS_MAX) continue
          await new Promise<void>((resolve) => this.#clock.afterIo(resolve))
          turnStartMs = this.#clock.monotonicMs()
        }
      } catch (error) {
        throw new BridgeError('invalid', requireSerdeError(error).message, field)
      }
    }
    return { records, ids }
  }

  /**
   * Decodes keys and values to JSON, stopping at the first undecodable value or the size limit. An undecodable key
   * becomes a string. Rejects if the schema registry is unavailable, so that an outage skips no records.
   */
  async decode(
    records: readonly ConsumedRecord[],
    bytesMax: number,
  ): Promise<{ decoded: ConsumedRecord[]; problem?: string }> {
    const decoded: ConsumedRecord[] = []
    const toJson = async (
      record: ConsumedRecord,
      part: 'key' | 'value',
    ): Promise<Buffer | null> => {
      const [bytes, subject] = [record[part], this.#serde.findSubject(record.topic, part)]
      const warn = (reason: string): void => {
        if (this.#throttle.take(record.topic))
          this.#logger.log('warn', 'a decoded record is incomplete', {
            topic: record.topic,
            reason,
          })
      }
      return bytes && this.#serde.createDecoder(subject, warn)(bytes)
    }
    let sizeBytes = 0
    for (const record of records) {
      if (sizeBytes > bytesMax) break
      const {
        topic,
        partition,
        offset,
        timestamp,
        exactTimestamp,
        headers,
        leaderEpoch,
        highWatermark,
      } = record
      const key = await toJson(record, 'key').catch((error: unknown) => {
        requireSerdeError(error)
        return Buffer.from(JSON.stringify(Buffer.from(record.key!).toString()))
      })
      const value = await toJson(record, 'value').catch(requireSerdeError)
      if (value instanceof Error) return { decoded, problem: value.message }
      sizeBytes += (key?.length ?? 0) + (value?.length ?? 0)
      decoded.push({
        topic,
        partition,
        offset,
        timestamp,
        exactTimestamp,
        key,
        value,
        headers,
        leaderEpoch,
        highWatermark,
      })
    }
    return { decoded }
  }
}

function readTextKey(json: string): string {
  const key: unknown = JSON.parse(json)
  if (typeof key === 'string') return key
  throw new BridgeError(
    'invalid',
    'A key that is not a string needs key_schema or key_schema_id.',
    'key_schema',
  )
}
