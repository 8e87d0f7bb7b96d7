/** The records of the schemas topic (docs/formats/schemas-topic.md). */
import { withoutEmpty } from './data-contract.ts'
import type { SchemaContent } from './schema-content.ts'
import { prefixOf } from './subject-name.ts'

export type JsonFields = Readonly<Record<string, unknown>>

export interface SchemasRecord {
  readonly key: string | Uint8Array
  /** Null is a tombstone. */
  readonly value: string | null
}

// Compaction compares keys as bytes, so their members must stay in Confluent's order.

export function schemaKey(subject: string, version: number): string {
  return JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 })
}

/** `scope` is a subject, a context's prefix, or '' for the global setting. */
export function settingKey(keytype: 'CONFIG' | 'MODE', scope: string): string {
  return JSON.stringify({ keytype, subject: scope || null, magic: 0 })
}

export function contextKey(context: string): string {
  return JSON.stringify({ keytype: 'CONTEXT', tenant: 'default', context, magic: 0 })
}

export function schemaRecord(
  { subject, version, id }: Readonly<{ subject: string; version: number; id: number }>,
  { guid, fields }: SchemaContent,
): SchemasRecord {
  const schemaType = fields.schemaType === 'AVRO' ? undefined : fields.schemaType
  const value = { subject, version, id, guid, ...fields, schemaType, deleted: false }
  return { key: schemaKey(subject, version), value: JSON.stringify(withoutEmpty(value)) }
}

export function settingRecord(
  keytype: 'CONFIG' | 'MODE',
  scope: string,
  fields: JsonFields,
): SchemasRecord {
  const value = JSON.stringify({ ...(scope !== '' && { subject: scope }), ...fields })
  return { key: settingKey(keytype, scope), value }
}

export function contextRecord(context: string): SchemasRecord {
  return { key: contextKey(context), value: JSON.stringify({ tenant: 'default', context }) }
}

/** What remains of a permanently deleted schema. `RegistryState` computes the digests. */
export interface DeletedSchema {
  readonly digest: string
  readonly guid: string
  readonly resolvedDigest: string
}

/** Keeps an ID and a GUID taken after compaction has removed their schema. */
export function deletedIdRecord(context: string, id: number, schema: DeletedSchema): SchemasRecord {
  return noopRecord(`${prefixOf(context)}samsa.deleted.id.${id}`, { deletedId: id, ...schema })
}

/** Keeps an ID at its schema, whichever of its other records compaction removes. Null removes the record. */
export function pinnedIdRecord(
  context: string,
  id: number,
  content: SchemaContent | null,
): SchemasRecord {
  const fields = content && { pinnedId: id, ...content.describe() }
  return noopRecord(`${prefixOf(context)}samsa.pinned.id.${id}`, fields)
}

/** Keeps all IDs up to `highestId` from being assigned. */
export function highestIdRecord(context: string, highestId: number): SchemasRecord {
  return noopRecord(`${prefixOf(context)}samsa.highest.id`, { highestId })
}

/** Shows that an address is that of an instance, since only those may write to the topic. */
export function writerRecord(address: string): SchemasRecord {
  return noopRecord(`samsa.writer.${address}`, { writer: address })
}

/** Other registries skip a NOOP record, whereas an unknown key type is an error to them. */
function noopRecord(subject: string, fields: JsonFields | null): SchemasRecord {
  const key = JSON.stringify({ keytype: 'NOOP', subject, magic: 0 })
  return { key, value: fields && JSON.stringify(fields) }
}
