import { DataError, type Field, type Schema } from '../api/index.ts'

/** Confluent's `scrub.invalid.names`: URL-encodes a name, and replaces what is still invalid with underscores. */
export function scrubName(name: string): string {
  const encoded = new URLSearchParams({ name }).toString().slice('name='.length)
  return encoded.replace(/^\d/, 'x$&').replace(/\W/g, '_')
}

export function scrubFullName(name: string): string {
  return name.split('.').map(scrubName).join('.')
}

/** Throws `DataError` if `scrub.invalid.names` gives two fields of a struct the same name. */
export function requireDistinctScrubbedNames(fields: readonly Field[]): void {
  const originals = new Map<string, string>()
  for (const { name } of fields) {
    const scrubbed = scrubName(name)
    if (originals.has(scrubbed))
      throw new DataError(
        `scrub.invalid.names turns both '${originals.get(scrubbed)}' and '${name}' into ${scrubbed}. Rename one of these fields.`,
      )
    originals.set(scrubbed, name)
  }
}

/** Lists the schemas directly inside a Connect schema: a struct's fields, a map's key and value, or an array's item. */
export function listChildren(schema: Schema): readonly Field[] {
  if (schema.type === 'struct') return schema.fields
  if (schema.type === 'array') return [{ name: 'item', schema: schema.items }]
  if (schema.type !== 'map') return []
  return [
    { name: 'key', schema: schema.keys },
    { name: 'value', schema: schema.values },
  ]
}

/**
 * Chooses the Avro or Protobuf type name for a struct, appending a number if a struct with different fields already has
 * that name. Connect lets different structs share a name. Avro and Protobuf define each name only once, so the second
 * struct would be encoded with the fields of the first.
 */
export function chooseTypeName(
  name: string,
  fields: readonly Field[],
  fieldsOf: (name: string) => readonly Field[] | undefined,
): string {
  for (let count = 1; ; count++) {
    const candidate = count === 1 ? name : name + count
    if (haveSameShape(fieldsOf(candidate) ?? fields, fields, [])) return candidate
  }
}

function haveSameShape(
  a: readonly Field[],
  b: readonly Field[],
  parents: readonly unknown[],
): boolean {
  if (a === b || parents.includes(a)) return true
  const describe = ({ name, schema }: Field) =>
    JSON.stringify([
      name,
      schema.type,
      schema.name,
      schema.isOptional,
      schema.parameters?.['scale'],
    ])
  const matches = (field: Field, index: number) =>
    describe(field) === describe(b[index]!) &&
    haveSameShape(listChildren(field.schema), listChildren(b[index]!.schema), [...parents, a])
  return a.length === b.length && a.every(matches)
}

export function simpleNameOf(fullName: string): string {
  return fullName.slice(fullName.lastIndexOf('.') + 1)
}

/** Lists the symbols of an enum, which Confluent keeps as parameters named `PREFIX.SYMBOL`. */
export function listSymbols(
  parameters: Readonly<Record<string, string>> | undefined,
  prefix: string,
): [symbol: string, value: string][] {
  return Object.entries(parameters ?? {}).flatMap(([key, value]): [string, string][] =>
    key.startsWith(`${prefix}.`) ? [[key.slice(prefix.length + 1), value]] : [],
  )
}

/** The parameter of a Decimal schema that holds its precision. */
export const PRECISION = 'connect.decimal.precision'
