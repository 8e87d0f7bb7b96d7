import { listAvroNames } from '../avro/parse.ts'
import { DEFAULT_URI, ReferenceResolver } from '../json-schema/references.ts'
import { outlineProtobuf } from '../protobuf/outline.ts'
import { StepBudget } from '../schema-limits.ts'
import type { SchemaFormat } from '../schema-source.ts'

/** The names by which a schema is tied to others. */
export interface Outline {
  /** Avro's outermost type, the URI of a JSON schema's `$id`, or a Protobuf package. */
  readonly name: string | undefined
  /** The Avro types, the `$ref` documents or the Protobuf files that the schema uses but does not contain. */
  readonly uses: readonly string[]
  /** The URI that each `$ref` of `uses` means. */
  readonly uris?: ReadonlyMap<string, string>
}

const EMPTY: Outline = { name: undefined, uses: [] }

/** An invalid schema has an empty or partial outline, because its parser reports the error better. */
export function outlineSchema(format: SchemaFormat, text: string): Outline {
  if (format === 'PROTOBUF') return outlineProtobuf(text)
  try {
    if (format === 'JSON') return outlineJsonSchema(text)
    const { defined, missing } = listAvroNames(text)
    return { name: defined[0], uses: missing }
  } catch {
    return EMPTY
  }
}

function outlineJsonSchema(text: string): Outline {
  const resolver = new ReferenceResolver({ format: 'JSON', text }, new StepBudget())
  const uris = resolver.listMissing()
  const { uri } = resolver.root
  return { name: uri === DEFAULT_URI ? undefined : uri, uses: [...uris.keys()], uris }
}
