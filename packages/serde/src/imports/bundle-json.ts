/**
 * JSON Schema files may refer to each other in a cycle, but a registry takes only references to schemas that it already
 * has. So the reference that closes a cycle leads to a bundle: a copy of its file with all that the file uses embedded.
 */
import { ReferenceResolver } from '../json-schema/references.ts'
import { isJsonObject, type Json, stringifyJson } from '../json.ts'
import { StepBudget } from '../schema-limits.ts'

export interface BundledFile {
  readonly text: string
  /** The position in the bundle of each file that this one uses, by the name in its outline. */
  readonly targets: ReadonlyMap<string, number>
}

/** Returns the text of the first file, with the others among its definitions. */
export function bundleJsonSchemas(name: string, files: readonly BundledFile[]): string {
  const base = `https://bundle.invalid/${encodeURIComponent(name)}/`
  const [first, ...others] = files.map((file, position) => relocate(file, position, base))
  const keyword = first!['$defs'] === undefined ? 'definitions' : '$defs'
  const own = first![keyword]
  const embedded = Object.fromEntries(others.map((json, index) => [`bundled-${index + 1}`, json]))
  return stringifyJson({ ...first, [keyword]: { ...(isJsonObject(own) && own), ...embedded } })
}

/** Gives each resource of a file a new `$id`, because the original is registered too, and corrects the references. */
function relocate(
  { text, targets }: BundledFile,
  position: number,
  base: string,
): Record<string, Json> {
  const resolver = new ReferenceResolver({ format: 'JSON', text }, new StepBudget())
  const { root } = resolver
  const toId = (file: number, resource: number = 0): string => `${base}${file}/${resource}`
  if (!isJsonObject(root.json)) return { $id: toId(position), allOf: [root.json] }
  const ids = new Map<string, string>()
  for (const { json, uri, draft } of root.document.resources.values()) {
    ids.set(uri, toId(position, ids.size))
    const members = json as Record<string, Json>
    members[draft === 4 && members['$id'] === undefined ? 'id' : '$id'] = ids.get(uri)!
  }
  const missing = resolver.listMissing()
  for (const [name, target] of targets)
    if (!ids.has(missing.get(name)!)) ids.set(missing.get(name)!, toId(target))
  for (const { name, uri, json, keyword } of root.document.uses) {
    const target = missing.get(name) === uri ? targets.get(name) : undefined
    const id = target === undefined ? (ids.get(uri) ?? name) : toId(target)
    Object.assign(json, { [keyword]: id + (json[keyword] as string).slice(name.length) })
  }
  const members = root.json as Record<string, Json>
  // Before draft 2019-09, a `$ref` ignores the `$id` beside it, and would look for its target in the first file.
  if (typeof members['$ref'] === 'string')
    members['$ref'] = members['$ref'].replace(/^#/, `${toId(position)}#`)
  return members
}
