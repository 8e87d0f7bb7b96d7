import { SerdeError } from './serde-error.ts'

export type SchemaFormat = 'AVRO' | 'JSON' | 'PROTOBUF'

export interface SchemaSource {
  readonly format: SchemaFormat
  readonly text: string
  /** The texts of all schemas that this schema references, by name and with dependencies first. */
  readonly references?: ReadonlyMap<string, string>
  /** The schemas that this one uses directly. A JSON schema's names are resolved by them, if they are given. */
  readonly imports?: readonly SchemaImport[]
  /** An Avro type that is referenced in several versions. The first is used, as in Java, but a writer may use another. */
  readonly ambiguousType?: string | undefined
}

export interface RegisteredSchema extends SchemaSource {
  readonly id: number
  /** Describes a rule of the schema's data contract that a serializer must run, if there is one. */
  readonly writeRule?: string | undefined
}

/** A schema that another one uses, and that becomes a reference in a registry. */
export interface SchemaImport {
  /** The path of a Protobuf import, the URL of a `$ref`, or the full name of an Avro type. */
  readonly name: string
  readonly subject: string
  /** Undefined if the schema may still have to be registered. */
  readonly version?: number | undefined
  /** The file that the schema was read from, if any. */
  readonly path?: string | undefined
  readonly text: string
  readonly imports: readonly SchemaImport[]
}

/** Returns a schema with the `references` that follow from its imports. Throws `SerdeError` if a name is ambiguous. */
export function withImports(
  format: SchemaFormat,
  text: string,
  imports: readonly SchemaImport[],
): SchemaSource {
  const found = new Map<string, SchemaImport>()
  const visited = new Set<SchemaImport>()
  const visit = (imported: SchemaImport): void => {
    if (visited.has(imported)) return
    visited.add(imported)
    const { name, path } = imported
    const known = found.get(name)
    if (format === 'JSON') {
      // A `$ref` is relative to its file, so names repeat. Caches tell schemas apart by `references`, which has all texts.
      imported.imports.forEach(visit)
      const isTaken = (found.get(name) ?? imported).text !== imported.text
      found.set(isTaken ? `${name} (${found.size})` : name, imported)
    } else if (known === undefined) {
      imported.imports.forEach(visit)
      found.set(name, imported)
    } else if (path !== undefined && known.path !== undefined && known.text !== imported.text) {
      throw new SerdeError(
        'schema',
        `${known.path} and ${path} are both referenced as ${name}, but a registry has one schema for each name. Rename one of them.`,
      )
    }
  }
  imports.forEach(visit)
  const references = new Map(found.values().map((each) => [each.name, each.text]))
  return { format, text, references, imports }
}

export const describeAmbiguousTypes = (names: string): string =>
  `The schema references several versions of ${names}, so those values may be misread. Register one whose references agree.`
