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

/** Lists the fields of a struct, of a map's entry, or an array's item as a field. */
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
 * Returns the name, with a number appended if it is taken by a type with other fields. Connect allows such types to
 * share a name. In Avro and Protobuf, the second would be written as the first, and lose its fields.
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
