/** Resolves `$ref` within a schema and its registered references. A URL is only a name here, and is never fetched. */
import { getMember, isJsonArray, isJsonObject, type Json, type JsonObject } from '@samsa/serde'
import type { StepBudget } from '../parsed-schema.ts'

/** A document, or a subschema with its own `$id`. References and anchors are relative to it. */
export interface Resource {
  readonly json: Json
  readonly uri: string
  /** 4, 6, 7, 2019 or 2020. Undefined without a known `$schema`: that is draft 7, with draft 4's spellings allowed. */
  readonly draft: number | undefined
  readonly anchors: Map<string, JsonObject>
  /** The resource of the whole document, unless this is it. */
  readonly document: Resource | undefined
}

export interface Resolved {
  readonly json: Json
  readonly resource: Resource
}

/** The base of relative names. */
const DEFAULT_URI = 'schema://registry/'

const DATA_KEYWORDS: ReadonlySet<string> = new Set(['const', 'default', 'enum', 'examples'])

/** The keywords that map names to subschemas. Such a name, like `enum`, must not be taken for a keyword. */
const SCHEMAS_BY_NAME: ReadonlySet<string> = new Set([
  '$defs',
  'definitions',
  'dependencies',
  'dependentSchemas',
  'patternProperties',
  'properties',
])

export class ReferenceResolver {
  readonly root: Resource
  readonly #budget: StepBudget
  readonly #byUri = new Map<string, Resource>()
  readonly #byName = new Map<string, Resource>()
  readonly #byJson = new Map<Json, Resource>()

  constructor(root: Json, references: ReadonlyMap<string, Json>, budget: StepBudget) {
    this.#budget = budget
    this.root = this.#addDocument(root, DEFAULT_URI, undefined)
    for (const [name, json] of references) {
      const uri = this.#resolveUri(name, this.root.uri)
      const resource = this.#addDocument(json, uri, this.root.draft)
      this.#byName.set(name.replace(/#$/, ''), resource)
      if (!this.#byUri.has(uri)) this.#byUri.set(uri, resource)
    }
  }

  /** Returns the resource that a subschema begins, or else the one around it. */
  resourceOf(json: Json, outer: Resource): Resource {
    return (isJsonObject(json) ? this.#byJson.get(json) : undefined) ?? outer
  }

  resolve(reference: string, from: Resource): Resolved | undefined {
    const hash = reference.includes('#') ? reference.indexOf('#') : reference.length
    const name = reference.slice(0, hash)
    const fragment = decodeFragment(reference.slice(hash + 1))
    // Generators put an `$id` on subschemas, and still mean the whole document by `#/definitions/…`.
    if (name === '') return this.#find(from, fragment) ?? this.#find(from.document, fragment)
    const resource = this.#byUri.get(this.#resolveUri(name, from.uri)) ?? this.#byName.get(name)
    return this.#find(resource, fragment) ?? this.#find(this.#byName.get(reference), '')
  }

  /** Resolves `$dynamicRef` or `$recursiveRef`. Only the root schema can override the anchor, not one in between. */
  resolveDynamic(reference: string, from: Resource): Resolved | undefined {
    const target = this.resolve(reference, from)
    const anchor = reference.split('#')[1] ?? ''
    const override = this.#find(this.root, anchor)
    const isDynamic = (json: Json | undefined): boolean =>
      isJsonObject(json) &&
      (anchor === '' ? json['$recursiveAnchor'] === true : json['$dynamicAnchor'] === anchor)
    return isDynamic(target?.json) && isDynamic(override?.json) ? override : target
  }

  #find(start: Resource | undefined, fragment: string): Resolved | undefined {
    if (start === undefined) return undefined
    let resource = start
    if (fragment !== '' && !fragment.startsWith('/')) {
      const json = resource.anchors.get(fragment)
      return json && { json, resource }
    }
    let json = resource.json
    for (const token of fragment.split('/').slice(1)) {
      this.#budget.spend()
      const child = getChild(json, token.replaceAll('~1', '/').replaceAll('~0', '~'))
      if (child === undefined) return undefined
      json = child
      resource = this.resourceOf(json, resource)
    }
    return { json, resource }
  }

  #addDocument(json: Json, base: string, rootDraft: number | undefined): Resource {
    const draft = readDraft(json) ?? rootDraft
    const id = readId(json, draft).split('#')[0]!
    const uri = id === '' ? base : this.#resolveUri(id, base)
    const resource = this.#addResource({
      json,
      uri,
      draft,
      anchors: new Map(),
      document: undefined,
    })
    this.#index(json, resource)
    return resource
  }

  #addResource(resource: Resource): Resource {
    if (!this.#byUri.has(resource.uri)) this.#byUri.set(resource.uri, resource)
    this.#byJson.set(resource.json, resource)
    return resource
  }

  /** Records every `$id` and anchor, also below unknown keywords such as OpenAPI's `components`. */
  #index(json: Json | undefined, outer: Resource): void {
    this.#budget.spend()
    if (isJsonArray(json)) for (const item of json) this.#index(item, outer)
    if (!isJsonObject(json)) return
    const [name = '', fragment] = readId(json, outer.draft).split('#')
    const uri = name === '' || json === outer.json ? outer.uri : this.#resolveUri(name, outer.uri)
    const resource =
      uri === outer.uri
        ? outer
        : this.#addResource({
            json,
            uri,
            draft: readDraft(json) ?? outer.draft,
            anchors: new Map(),
            document: outer.document ?? outer,
          })
    for (const anchor of [fragment, json['$anchor'], json['$dynamicAnchor']])
      if (typeof anchor === 'string') resource.anchors.set(anchor, json)
    for (const [keyword, child] of Object.entries(json)) {
      if (DATA_KEYWORDS.has(keyword)) continue
      const hasNames = SCHEMAS_BY_NAME.has(keyword) && isJsonObject(child)
      this.#index(hasNames ? (Object.values(child) as Json[]) : child, resource)
    }
  }

  /** Returns the name itself if it cannot be resolved, as against a URN. */
  #resolveUri(name: string, base: string): string {
    this.#budget.spend(5 + ((name.length + base.length) >> 4))
    if (URL.canParse(name, base)) return new URL(name, base).href.replace(/#$/, '')
    return name
  }
}

function readDraft(json: Json): number | undefined {
  const uri = isJsonObject(json) ? json['$schema'] : undefined
  const match = typeof uri === 'string' ? /draft(?:-0([467])|\/(2019|2020)-)/.exec(uri) : null
  return match === null ? undefined : Number(match[1] ?? match[2])
}

function readId(json: Json, draft: number = 4): string {
  if (!isJsonObject(json)) return ''
  const id = json['$id'] ?? (draft === 4 ? json['id'] : undefined)
  return typeof id === 'string' ? id : ''
}

function getChild(json: Json, name: string): Json | undefined {
  if (isJsonArray(json)) return /^\d+$/.test(name) ? json[Number(name)] : undefined
  return isJsonObject(json) ? getMember(json, name) : undefined
}

function decodeFragment(fragment: string): string {
  try {
    return decodeURIComponent(fragment)
  } catch {
    // Names with a bare percent sign occur in references that were written by hand.
    return fragment
  }
}
