/** Resolves `$ref` within a schema and its registered references. A URL is only a name here, and is never fetched. */
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  parseJson,
} from '../json.ts'
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'
import type { SchemaImport, SchemaSource } from '../schema-source.ts'
import { shorten } from './schema-node.ts'

/** A document, or a subschema with its own `$id`. References and anchors are relative to it. */
export interface Resource {
  readonly json: Json
  readonly uri: string
  /** 4, 6, 7, 2019 or 2020. Undefined without a known `$schema`: that is draft 7, with draft 4's spellings allowed. */
  readonly draft: number | undefined
  readonly anchors: Map<string, JsonObject>
  /** The subschemas with a `$dynamicAnchor`. `$recursiveAnchor` has the empty name. */
  readonly dynamicAnchors: Map<string, JsonObject>
  /** The resource around this one, unless this is a whole document. */
  readonly outer: Resource | undefined
  readonly document: Document
}

/** One file or registered schema. Each has its own imports, because two can mean different files by one name. */
interface Document {
  /** By URI, beginning with the whole document. */
  readonly resources: Map<string, Resource>
  /** By name, and by the URI of that name. */
  readonly imports: Map<string, Resource>
  /** The references in the document, also those in unused definitions. */
  readonly uses: Use[]
}

/** A reference in `json[keyword]`. `name` is its text without the fragment. */
interface Use {
  readonly name: string
  readonly uri: string
  readonly from: Resource
  readonly json: JsonObject
  readonly keyword: string
}

export interface Resolved {
  readonly json: Json
  readonly resource: Resource
}

/** The base of relative names. */
export const DEFAULT_URI = 'schema://registry/'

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
  readonly #byImport = new Map<string, Resource>()
  readonly #builtIn: ReadonlyMap<string, Json>

  /** `builtIn` has the documents that need no reference, by URI without its scheme. Throws `InvalidSchemaError`. */
  constructor(
    source: SchemaSource,
    budget: StepBudget,
    builtIn: ReadonlyMap<string, Json> = new Map(),
  ) {
    this.#budget = budget
    this.#builtIn = builtIn
    this.root = this.#addDocument(this.#parse(source.text, ''), DEFAULT_URI, undefined)
    const flat = Array.from(source.references ?? [], ([name, text]) => ({
      name,
      subject: name,
      text,
      imports: [],
    }))
    this.#addImports(this.root, source.imports ?? flat)
  }

  /** Returns the URIs of the documents that the root refers to but lacks, by the names under which to import them. */
  listMissing(): ReadonlyMap<string, string> {
    const missing = new Map<string, string>()
    const { uses, resources } = this.root.document
    const folder = this.#resolveUri('.', this.root.uri)
    const isNested = (from: Resource): number => Number(from !== this.root)
    for (const { name, uri } of uses.toSorted((a, b) => isNested(a.from) - isNested(b.from))) {
      const isAboveBase = uri.startsWith(DEFAULT_URI) && name.startsWith('../')
      if (resources.has(uri) && !isAboveBase) continue
      // Below another `$id`, the same name can mean a second document.
      const isTaken = (missing.get(name) ?? uri) !== uri
      missing.set(isTaken ? uri.slice(uri.startsWith(folder) ? folder.length : 0) : name, uri)
    }
    return missing
  }

  /** Returns the resource that a subschema begins, or else the one around it. */
  resourceOf(json: Json, outer: Resource): Resource {
    return (isJsonObject(json) ? this.#byJson.get(json) : undefined) ?? outer
  }

  /** Resolves a reference of the subschema `json`, which is in the resource `from`. */
  resolve(reference: string, json: Json, from: Resource): Resolved | undefined {
    const base = findBase(json, from)
    return this.#resolveIn(reference, base) ?? this.#resolveIn(reference, from)
  }

  #resolveIn(reference: string, from: Resource): Resolved | undefined {
    const hash = reference.includes('#') ? reference.indexOf('#') : reference.length
    const name = reference.slice(0, hash)
    const fragment = decodeFragment(reference.slice(hash + 1))
    const { resources, imports } = from.document
    const [whole] = resources.values()
    // Generators put an `$id` on subschemas, and still mean the whole document by `#/definitions/…`.
    if (name === '') return this.#find(from, fragment) ?? this.#find(whole, fragment)
    const uri = this.#resolveUri(name, from.uri)
    const own = resources.get(uri)
    // A registry does not know a schema's folder, so without an `$id` two names, such as `a` and `../a`, share a URI.
    const candidates = [
      own === whole && uri.startsWith(DEFAULT_URI) ? undefined : own,
      ...(from === whole ? [name, uri] : [uri, name]).map((key) => imports.get(key)),
      this.#byUri.get(uri),
      this.#byName.get(name),
    ]
    const resource = candidates.find((each) => each !== undefined) ?? this.#addBuiltIn(uri)
    return (
      this.#find(resource, fragment) ??
      this.#find(this.#byUri.get(uri), fragment) ??
      this.#find(this.#byName.get(reference), '')
    )
  }

  #addBuiltIn(uri: string): Resource | undefined {
    const json = this.#builtIn.get(uri.replace(/^https?:/, ''))
    return json === undefined
      ? undefined
      : (this.#byJson.get(json) ?? this.#addDocument(json, uri, undefined))
  }

  #addImports(importer: Resource, imports: readonly SchemaImport[]): void {
    const byKey = importer.document.imports
    for (const { name, subject, version, path, text, imports: inner } of imports) {
      this.#budget.spend(text.length >> 8)
      const uri = this.#resolveUri(name, importer.uri)
      const identity = `${path ?? subject}\0${version}\0${text}`
      let resource = this.#byImport.get(identity)
      if (resource === undefined) {
        const json = this.#parse(text, ` in the reference "${shorten(name)}"`)
        resource = this.#addDocument(json, uri, this.root.draft)
        this.#byImport.set(identity, resource)
        this.#addImports(resource, inner)
      }
      for (const key of [name.replace(/#$/, ''), uri]) setFirst(byKey, key, resource)
      // As in Confluent's registry, a document may also use what only another one imports.
      setFirst(this.#byName, name.replace(/#$/, ''), resource)
      for (const key of [uri, this.#resolveUri(name, this.root.uri)])
        setFirst(this.#byUri, key, resource)
    }
  }

  #parse(text: string, where: string): Json {
    this.#budget.spend(text.length >> 3)
    try {
      return parseJson(text, (digits) => new JsonNumber(digits))
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      throw new InvalidSchemaError(`invalid JSON${where}: ${error.message}`)
    }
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
    const resource = this.#addResource(json, uri, draft, undefined)
    this.#index(json, resource)
    return resource
  }

  #addResource(
    json: Json,
    uri: string,
    draft: number | undefined,
    outer: Resource | undefined,
  ): Resource {
    const document = outer?.document ?? { resources: new Map(), imports: new Map(), uses: [] }
    const resource: Resource = {
      json,
      uri,
      draft,
      anchors: new Map(),
      dynamicAnchors: new Map(),
      outer,
      document,
    }
    if (isJsonObject(json) && json['$recursiveAnchor'] === true)
      resource.dynamicAnchors.set('', json)
    setFirst(document.resources, uri, resource)
    setFirst(this.#byUri, uri, resource)
    this.#byJson.set(json, resource)
    return resource
  }

  /** Records every `$id`, anchor and reference, also below unknown keywords such as OpenAPI's `components`. */
  #index(json: Json | undefined, outer: Resource): void {
    this.#budget.spend()
    if (isJsonArray(json)) for (const item of json) this.#index(item, outer)
    if (!isJsonObject(json)) return
    const [name = '', fragment] = readId(json, outer.draft).split('#')
    const uri = name === '' || json === outer.json ? outer.uri : this.#resolveUri(name, outer.uri)
    const resource =
      uri === outer.uri
        ? outer
        : this.#addResource(json, uri, readDraft(json) ?? outer.draft, outer)
    for (const keyword of ['$ref', '$dynamicRef']) {
      const reference = json[keyword]
      const used = typeof reference === 'string' ? reference.split('#')[0] : undefined
      if (!used) continue
      const from = findBase(json, resource)
      outer.document.uses.push({
        name: used,
        uri: this.#resolveUri(used, from.uri),
        from,
        json,
        keyword,
      })
    }
    if (typeof json['$dynamicAnchor'] === 'string')
      resource.dynamicAnchors.set(json['$dynamicAnchor'], json)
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

/** Before draft 2019-09, an `$id` beside a `$ref` does not change what that refers to. */
function findBase(json: Json, resource: Resource): Resource {
  const isIgnored = resource.json === json && resource.draft !== undefined && resource.draft < 2019
  return isIgnored ? (resource.outer ?? resource) : resource
}

function setFirst(map: Map<string, Resource>, key: string, resource: Resource): void {
  if (!map.has(key)) map.set(key, resource)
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
