/** Resolves a schema's references to their texts. They come only from the registry, never from the network. */
import { type SchemaFormat, type SchemaImport, withImports } from '@samsa/serde'
import type { KeyedSource, SchemaTask } from '../checks/schema-task.ts'
import { RegistryError } from '../registry-error.ts'
import type { SchemaVersion } from '../state/id-space.ts'
import type { RegistryState } from '../state/registry-state.ts'
import { digestOf, type SchemaContent, type SchemaReference } from '../state/schema-content.ts'
import { contextOf, qualify } from '../state/subject-name.ts'
import type { CheckingView } from './decision.ts'
import { LATEST, pickVersion } from './versions.ts'

export const SCHEMA_FORMATS: readonly string[] = ['AVRO', 'JSON', 'PROTOBUF']

/** Limits on all schemas that one schema references, directly or through others. */
export const REFERENCES_MAX = 1000
const REFERENCE_DEPTH_MAX = 100
const REFERENCED_CHARACTERS_MAX = 16_000_000

export function invalidSchema(problem: string): RegistryError {
  return new RegistryError('invalidSchema', `Invalid schema: ${problem}`)
}

export function findReferenced(
  state: RegistryState,
  context: string,
  { name, subject, version }: SchemaReference,
): SchemaVersion {
  const qualified = qualify(subject, context)
  const found =
    version === LATEST
      ? pickVersion(state.versionsOf(qualified, false), LATEST)
      : state.versionOf(qualified, version)
  if (found !== undefined) return found
  throw invalidSchema(
    `the reference ${name} names version ${version} of subject ${subject}, which does not exist. Register it first.`,
  )
}

/** Throws `RegistryError` for an unknown format, a missing reference, a cycle, or too many references. */
export function resolveSource(
  state: RegistryState,
  context: string,
  content: SchemaContent,
): KeyedSource {
  const { schemaType, schema } = content.fields
  if (!SCHEMA_FORMATS.includes(schemaType))
    throw invalidSchema(`the schema type must be one of ${SCHEMA_FORMATS.join(', ')}.`)
  const found = new Map<string, SchemaImport>()
  const path = new Set<SchemaVersion>()
  const digests = [content.digest]
  let characters = 0
  const visit = (parentContext: string, parent: SchemaContent): SchemaImport[] =>
    parent.fields.references.map((reference) => {
      const target = findReferenced(state, parentContext, reference)
      if (path.has(target))
        throw invalidSchema(`the references form a cycle through subject ${target.subject}.`)
      const { name } = reference
      const { subject, version } = target
      // A `$ref` is relative to the schema that has it, so one name can mean several schemas.
      const identity = schemaType === 'JSON' ? JSON.stringify([name, subject, version]) : name
      const known = found.get(identity)
      if (known !== undefined) return known
      const text = target.content.fields.schema
      const imported = { name, subject, version, text, imports: [] as SchemaImport[] }
      characters += text.length
      ensureWithinLimits(found.set(identity, imported).size, path.size, characters)
      path.add(target)
      imported.imports = visit(contextOf(subject), target.content)
      path.delete(target)
      digests.push(target.content.digest)
      return imported
    })
  const imports = visit(context, content)
  const key = digests.length === 1 ? content.digest : digestOf(digests.join())
  return { ...withImports(schemaType as SchemaFormat, schema, imports), key }
}

function ensureWithinLimits(count: number, depth: number, characters: number): void {
  if (
    count <= REFERENCES_MAX &&
    depth < REFERENCE_DEPTH_MAX &&
    characters <= REFERENCED_CHARACTERS_MAX
  )
    return
  throw invalidSchema(
    `it has too many references. The limits are ${REFERENCES_MAX} schemas, ${REFERENCE_DEPTH_MAX} levels and ${REFERENCED_CHARACTERS_MAX} characters in total.`,
  )
}

/** Runs a task that yields text. Throws `RegistryError`, which ends with `advice`, if the schema is invalid. */
export function textOf({ run }: CheckingView, task: SchemaTask, advice: string = ''): string {
  const { text, problem } = run([task])[0]!
  if (text === undefined) throw invalidSchema(problem! + advice)
  return text
}
