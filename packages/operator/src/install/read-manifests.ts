import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
} from 'yaml'
import type { KubeObject } from '../kube/objects.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { type FieldPath, isFields } from './field-path.ts'
import { kubectlScalars } from './kubectl-scalars.ts'

/** Maximum number of characters that YAML aliases may expand to in one document. */
const ALIASED_CHARACTERS_MAX = 1024 * 1024

export interface Manifest {
  readonly object: KubeObject
  /**
   * Returns a field's location, such as `kafka.yaml:12`. If the field is absent, returns that of its nearest
   * ancestor.
   */
  placeOf(path: FieldPath): string
}

type PlaceAt = (offset: number) => string

/**
 * Parses YAML or JSON manifests as kubectl does. `source` names the input in error messages. Throws
 * `RefusedResourceError`.
 */
export function readManifests(text: string, source: string): KubeObject[] {
  return readPlacedManifests(text, source).map(({ object }) => object)
}

export function readPlacedManifests(text: string, source: string): Manifest[] {
  const lineCounter = new LineCounter()
  const placeAt: PlaceAt = (offset) => `${source}:${lineCounter.linePos(offset).line}`
  const documents = parseAllDocuments(text.replace(/^\uFEFF/, ''), {
    schema: 'failsafe',
    customTags: [...kubectlScalars],
    merge: true,
    uniqueKeys: false,
    // Pretty errors would quote the input, which may contain a Secret.
    prettyErrors: false,
    logLevel: 'error',
    lineCounter,
  })
  return documents.flatMap((document) => {
    const value = valueOf(document, placeAt)
    const placeOf = (path: FieldPath): string => placeAt(offsetOf(document.contents, path))
    return value === null ? [] : manifestsIn(value, placeOf)
  })
}

function valueOf(document: Document.Parsed, placeAt: PlaceAt): unknown {
  const [error] = document.errors
  if (error !== undefined) {
    throw new RefusedResourceError(`${placeAt(error.pos[0])}: invalid YAML: ${error.message}.`)
  }
  checkAliases(document, placeAt)
  try {
    return document.toJS({ maxAliasCount: -1 })
  } catch (cause) {
    const place = placeAt(document.range[0])
    throw new RefusedResourceError(`${place}: invalid YAML: ${(cause as Error).message}.`)
  }
}

function checkAliases(document: Document.Parsed, placeAt: PlaceAt): void {
  const sizes = new Map<string, number>()
  let aliased = 0
  const sizeOf = (node: unknown): number => {
    if (isPair(node)) return sizeOf(node.key) + sizeOf(node.value)
    if (isAlias(node)) {
      const size = sizes.get(node.source)
      aliased += size ?? 0
      if (size !== undefined && aliased <= ALIASED_CHARACTERS_MAX) return size
      const fault =
        size === undefined
          ? `alias *${node.source} does not refer to a complete anchor earlier in the document.`
          : `aliases expand this document by more than ${ALIASED_CHARACTERS_MAX} characters. Use fewer aliases.`
      throw new RefusedResourceError(`${placeAt(node.range?.[0] ?? 0)}: ${fault}`)
    }
    if (!isScalar(node) && !isCollection(node)) return 0
    if (node.anchor !== undefined) sizes.delete(node.anchor)
    const inside = isScalar(node) ? [node.source?.length ?? 0] : node.items.map(sizeOf)
    const size = inside.reduce((sum, one) => sum + one, 1)
    if (node.anchor !== undefined) sizes.set(node.anchor, size)
    return size
  }
  sizeOf(document.contents)
}

function manifestsIn(value: unknown, placeOf: Manifest['placeOf']): Manifest[] {
  const refuse = (fault: string): never => {
    throw new RefusedResourceError(`${placeOf([])}: ${fault}.`)
  }
  if (!isFields(value)) return refuse('a manifest must be a map with apiVersion, kind and metadata')
  const { apiVersion, kind, metadata, items } = value
  if (typeof kind !== 'string') return refuse('this manifest has no kind')
  if (kind.endsWith('List') && (Array.isArray(items) || items === null)) {
    return (items ?? []).flatMap((item, at) =>
      manifestsIn(item, (path) => placeOf(['items', at, ...path])),
    )
  }
  if (typeof apiVersion !== 'string') return refuse(`this ${kind} has no apiVersion`)
  if (!isFields(metadata) || typeof metadata['name'] !== 'string') {
    return refuse(`metadata.name of this ${kind} must be a string`)
  }
  return [{ object: value as KubeObject, placeOf }]
}

function offsetOf(root: unknown, path: FieldPath): number {
  let [node, written] = [root, root]
  for (const step of path) {
    const pair = isMap(node)
      ? node.items.findLast(({ key }) => isScalar(key) && String(key.value) === step)
      : undefined
    node = isSeq(node) ? node.items[Number(step)] : pair?.value
    written = pair?.key ?? node ?? written
  }
  return isNode(written) ? (written.range?.[0] ?? 0) : 0
}
