/** The checks of `validateFields`, on the field names in the metadata property `confluent:reserved`. */
import { isObject, splitList, tryParseObject } from '@samsa/base'
import type { Incompatibility } from '../formats/parsed-schema.ts'
import type { SchemaContent } from '../state/schema-content.ts'

const RESERVED_PROPERTY = 'confluent:reserved'

export function checkReservedFields(
  content: SchemaContent,
  previous: SchemaContent | undefined,
): readonly Incompatibility[] {
  const reserved = reservedFieldsOf(content)
  const removed = [...reservedFieldsOf(previous).difference(reserved)].map((field) => ({
    type: 'RESERVED_FIELD_REMOVED',
    field,
    description: `The new schema has reserved field ${field} removed from its metadata.`,
    fix: `Keep ${field} in the property ${RESERVED_PROPERTY}.`,
  }))
  const used = (reserved.size === 0 ? [] : listTopLevelFields(content))
    .filter((field) => reserved.has(field))
    .map((field) => ({
      type: 'FIELD_CONFLICTS_WITH_RESERVED_FIELD',
      field,
      description: `The new schema has a field that conflicts with the reserved field ${field}.`,
      fix: `Give the field ${field} another name.`,
    }))
  return [...removed, ...used].map((found) => ({ ...found, path: '/', example: undefined }))
}

function reservedFieldsOf(content: SchemaContent | undefined): ReadonlySet<string> {
  const names = splitList(content?.fields.metadata?.properties?.[RESERVED_PROPERTY] ?? '')
  return new Set(names.filter((name) => name !== ''))
}

/** Reads a text in its stored form, in which Protobuf has one field on a line and two spaces for each level. */
function listTopLevelFields({ fields: { schemaType, schema } }: SchemaContent): readonly string[] {
  if (schemaType === 'PROTOBUF') {
    const declarations = schema.matchAll(/^ {2}(?!option )\S[^=\n]* (\w+) = \d/gm)
    return [...declarations].map(([, name]) => name!)
  }
  const { fields, properties } = tryParseObject(schema) ?? {}
  if (schemaType === 'JSON') return isObject(properties) ? Object.keys(properties) : []
  return Array.isArray(fields) ? fields.map(({ name }: { name: string }) => name) : []
}
