/** Resolves a schema's references to their texts. They come only from the registry, never from the network. */
import type { SchemaFormat } from '@samsa/serde'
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
  const references = new Map<string, string>()
  const names = new Set<string>()
  const path = new Set<SchemaVersion>()
  const digests = [content.digest]
  let characters = 0
  const visit = (parentContext: string, parent: SchemaContent): void => {
    for (const reference of parent.fields.references) {
      const target = findReferenced(state, parentContext, reference)
      if (path.has(target))
        throw invalidSchema(`the references form a cycle through subject ${target.subject}.`)
      if (names.has(reference.name)) continue
      names.add(reference.name)
      characters += target.content.fields.schema.length
      ensureWithinLimits(names.size, path.size, characters)
      path.add(target)
      visit(contextOf(target.subject), target.content)
      path.delete(target)
      references.set(reference.name, target.content.fields.schema)
      digests.push(target.content.digest)
    }
  }
  visit(context, content)
  const key = digests.length === 1 ? content.digest : digestOf(digests.join())
  return { format: schemaType as SchemaFormat, text: schema, references, key }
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
