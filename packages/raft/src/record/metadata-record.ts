import {
  type AnyRecordSchema,
  DecodeError,
  decodeFramed,
  encodeFramed,
  metadataRecordSchemas,
  type RecordSchema,
  type Writer,
} from '@samsa/protocol'
import { MetadataRecordError } from '../errors.ts'

/** A record of the metadata log, with its type and encoding version. */
export interface MetadataRecord {
  /** The record type id, as in `record-types`. For example, 2 is TopicRecord. */
  readonly type: number
  readonly version: number
  /** The record's decoded fields, whose shape depends on the record type. */
  readonly message: unknown
}

function typeOf(schema: Pick<AnyRecordSchema, 'name' | 'type'>): number {
  if (schema.type === null)
    throw new MetadataRecordError(`${schema.name} is not a metadata record type`)
  return schema.type
}

/** Creates a record to write. `version` defaults to the schema's latest. */
export function metadataRecord<Message>(
  schema: RecordSchema<Message>,
  message: Message,
  version: number = schema.versionMax,
): MetadataRecord {
  return { type: typeOf(schema), version, message }
}

/** Returns the schema of a metadata record type; undefined if the type is unknown. */
export function metadataRecordSchema(type: number): AnyRecordSchema | undefined {
  return metadataRecordSchemas[type]
}

/** Encodes the record's value: frame and body. */
export function encodeMetadataRecord(writer: Writer, record: MetadataRecord): Uint8Array {
  return encodeFramed(metadataRecordSchema(record.type), record.version, record.message, writer)
}

/**
 * Decodes a record's value. Throws `MetadataRecordError` for an unknown type or version, because skipping a newer
 * release's record would lose metadata. Throws `DecodeError` for malformed data.
 */
export function decodeMetadataRecord(value: Uint8Array): MetadataRecord {
  try {
    return decodeFramed(metadataRecordSchemas, value)
  } catch (error) {
    throw wrapUnsupportedVersion(error)
  }
}

/**
 * Converts an unsupported-version error to `MetadataRecordError`, because it indicates a newer release and not
 * corruption.
 */
export function wrapUnsupportedVersion(error: unknown): unknown {
  const isNewer = error instanceof DecodeError && error.code === 'PROTOCOL_UNSUPPORTED_VERSION'
  return isNewer ? new MetadataRecordError(error.message, { cause: error }) : error
}
