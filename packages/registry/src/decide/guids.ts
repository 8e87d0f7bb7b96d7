/**
 * Keeps a GUID from naming two schemas. Confluent's GUID covers only the subjects and version numbers of references,
 * which mean other schemas in another context, or after a permanent deletion.
 */
import type { RegistryState } from '../state/registry-state.ts'
import { deriveGuid, SchemaContent } from '../state/schema-content.ts'

/** Returns a new schema with its usual GUID or, if that names or has named a different one, with a GUID of its own. */
export function withUniqueGuid(
  state: RegistryState,
  context: string,
  content: SchemaContent,
): SchemaContent {
  const { guid, fields } = content
  const digest = state.resolvedDigestOf(context, content)
  const isTaken = state.spaces.entries().some(([name, space]) => {
    const live = space.findByHash(guid).map((entry) => state.resolvedDigestOf(name, entry.content))
    return [...live, space.deletedGuids.get(guid) ?? digest].some((other) => other !== digest)
  })
  return isTaken ? new SchemaContent(fields, deriveGuid(digest)) : content
}
