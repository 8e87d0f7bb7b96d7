/** Builds the nodes of a schema. Like Confluent's registry, this does not check definitions that nothing refers to. */
import { isJsonObject, type Json } from '@samsa/serde'
import { InvalidSchemaError, SCHEMA_DEPTH_MAX, type StepBudget } from '../parsed-schema.ts'
import { KeywordReader } from './keywords.ts'
import { ReferenceResolver, type Resource } from './references.ts'
import {
  ANYTHING,
  createNode,
  listBranches,
  NOTHING,
  type SchemaNode,
  shorten,
} from './schema-node.ts'
import { constrainUnevaluated, type Unevaluated } from './unevaluated.ts'

interface Pending {
  readonly node: SchemaNode
  readonly resource: Resource
  readonly depth: number
}

export function loadSchema(
  json: Json,
  references: ReadonlyMap<string, Json>,
  budget: StepBudget,
): SchemaNode {
  return new Loader(new ReferenceResolver(json, references, budget), budget).load()
}

class Loader {
  readonly #resolver: ReferenceResolver
  readonly #budget: StepBudget
  /** Grows while it is read, so nodes are read in order of depth and without recursion. */
  readonly #nodes = new Map<Json, Pending>()
  readonly #unevaluated = new Map<SchemaNode, Unevaluated>()
  /** For each flattened node, the length of its longest chain of subschemas that apply to the same value. */
  readonly #heights = new Map<SchemaNode, number | 'pending'>()

  constructor(resolver: ReferenceResolver, budget: StepBudget) {
    this.#resolver = resolver
    this.#budget = budget
  }

  load(): SchemaNode {
    const root = this.#enqueue(this.#resolver.root.json, '#', this.#resolver.root, 1)
    for (const pending of this.#nodes.values()) this.#read(pending)
    this.#flattenAll()
    if (this.#unevaluated.size === 0) return root
    constrainUnevaluated(this.#unevaluated, this.#budget)
    this.#flattenAll()
    return root
  }

  #flattenAll(): void {
    this.#heights.clear()
    this.#heights.set(ANYTHING, 0).set(NOTHING, 0)
    for (const { node } of this.#nodes.values()) this.#flatten(node, 1)
  }

  #enqueue(json: Json, location: string, outer: Resource, depth: number): SchemaNode {
    this.#budget.spend(5)
    if (typeof json === 'boolean') return json ? ANYTHING : NOTHING
    if (!isJsonObject(json))
      throw new InvalidSchemaError(`${location} must be a schema: an object, true or false`)
    const known = this.#nodes.get(json)
    if (known !== undefined) return known.node
    if (depth > SCHEMA_DEPTH_MAX) throw createDepthError(location)
    const node = createNode(json, location)
    this.#nodes.set(json, { node, resource: this.#resolver.resourceOf(json, outer), depth })
    return node
  }

  #read(pending: Pending): void {
    const { node, resource, depth } = pending
    const load = (json: Json, location: string): SchemaNode =>
      this.#enqueue(json, location, resource, depth + 1)
    const hasReference = this.#follow(pending, '$ref')
    if ((resource.draft ?? 7) >= 2019) {
      this.#follow(pending, resource.draft === 2019 ? '$recursiveRef' : '$dynamicRef')
      const [properties, items] = ['unevaluatedProperties', 'unevaluatedItems'].map((keyword) => {
        const json = node.json[keyword]
        return json === undefined ? undefined : load(json, `${node.location}/${keyword}`)
      })
      if (properties ?? items) this.#unevaluated.set(node, { properties, items })
    } else if (hasReference) {
      // Before draft 2019-09, the keywords beside `$ref` have no effect.
      return
    }
    new KeywordReader(node, resource.draft, load, this.#budget).read()
  }

  /** Includes the target of a reference in a node. Returns whether the node has the keyword. */
  #follow({ node, resource, depth }: Pending, keyword: string): boolean {
    const reference = node.json[keyword]
    if (reference === undefined) return false
    if (typeof reference !== 'string')
      throw new InvalidSchemaError(`${node.location}/${keyword} must be a string`)
    const target =
      keyword === '$ref'
        ? this.#resolver.resolve(reference, resource)
        : this.#resolver.resolveDynamic(reference, resource)
    if (target === undefined) {
      const advice = reference.startsWith('#')
        ? 'Add the definition, or correct the reference.'
        : 'The registry fetches no schemas: register that one, and list it under "references" with this name.'
      throw new InvalidSchemaError(
        `${node.location}/${keyword} refers to "${shorten(reference)}", which was not found. ${advice}`,
      )
    }
    const location = shorten(reference.includes('#') ? reference : `${reference}#`)
    const included = this.#enqueue(target.json, location, target.resource, depth + 1)
    if (isJsonObject(target.json)) included.isReferenced = true
    node.included.push(included)
    return true
  }

  /** Sets `node.all`, and rejects a schema that applies itself to the same value, since no validator would finish. */
  #flatten(node: SchemaNode, depth: number): number {
    const known = this.#heights.get(node)
    if (typeof known === 'number') return known
    if (known === 'pending') {
      throw new InvalidSchemaError(
        `${node.location} is part of a reference cycle. A schema may refer to itself only in a property or an item.`,
      )
    }
    if (depth > SCHEMA_DEPTH_MAX) throw createDepthError(node.location)
    this.#heights.set(node, 'pending')
    let height = 1
    for (const child of [...node.included, ...node.own.flatMap(listBranches)])
      height = Math.max(height, 1 + this.#flatten(child, depth + 1))
    if (height > SCHEMA_DEPTH_MAX) throw createDepthError(node.location)
    this.#heights.set(node, height)
    if (node.included.length === 0) return height
    for (const child of node.included) this.#budget.spend(child.all.length)
    node.all = [...new Set([...node.own, ...node.included.flatMap((child) => child.all)])]
    return height
  }
}

function createDepthError(location: string): InvalidSchemaError {
  return new InvalidSchemaError(
    `the schema is nested more than ${SCHEMA_DEPTH_MAX} levels deep, at ${shorten(location)}. Flatten it.`,
  )
}
