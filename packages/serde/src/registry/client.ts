import { AsyncCache, type Awaitable } from '../async-cache.ts'
import { BoundedCache } from '../bounded-cache.ts'
import { isJsonArray, isJsonObject, type JsonObject } from '../json.ts'
import {
  type RegisteredSchema,
  type SchemaFormat,
  type SchemaImport,
  type SchemaSource,
  withImports,
} from '../schema-source.ts'
import { SerdeError, type SerdeErrorKind, SubjectError } from '../serde-error.ts'
import { RegistryHttp, type RegistryResponse } from './http.ts'
import type { RegistrySettings } from './settings.ts'
import { contextOf, DEFAULT_CONTEXT, qualify } from './subject-name.ts'

export const CACHED_SCHEMAS_MAX = 1000
/** A sink can read thousands of topics, which mostly share their schemas. */
const CACHED_LOOKUPS_MAX = 10_000
const REFERENCES_MAX = 200

type Registration = Pick<RegisteredSchema, 'id' | 'writeRule'>

export interface SubjectParts {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** The full name of the Avro record or Protobuf message, or the title of the JSON schema. */
  readonly recordName: string | undefined
}

/** A client for Confluent's Schema Registry API. It keeps no connection open. Methods reject with `SerdeError`. */
export class RegistryClient {
  readonly settings: RegistrySettings
  readonly #http: RegistryHttp
  readonly #byId = new AsyncCache<string, RegisteredSchema>(CACHED_LOOKUPS_MAX)
  readonly #byGuid = new AsyncCache<string, SchemaSource>(CACHED_SCHEMAS_MAX)
  readonly #distinct = new BoundedCache<string, RegisteredSchema>(CACHED_SCHEMAS_MAX)
  readonly #ids = new AsyncCache<string, Registration>(CACHED_SCHEMAS_MAX)
  readonly #versions = new AsyncCache<string, number>(CACHED_SCHEMAS_MAX)
  readonly #latest: AsyncCache<string, RegisteredSchema>

  constructor(settings: RegistrySettings) {
    this.settings = settings
    this.#http = new RegistryHttp(settings)
    this.#latest = new AsyncCache(CACHED_SCHEMAS_MAX, settings.latestAgeMsMax)
  }

  subjectOf({ topic, part, recordName }: SubjectParts): string {
    const strategy = this.settings.strategies[part]
    if (strategy === 'TopicNameStrategy') return `${topic}-${part}`
    if (recordName === undefined)
      throw new SerdeError('schema', `${strategy} needs a schema that has a record name.`)
    return strategy === 'RecordNameStrategy' ? recordName : `${topic}-${recordName}`
  }

  /** Returns the subject of a topic's keys or values, unless it depends on the record. */
  findTopicSubject(topic: string, part: 'key' | 'value'): string | undefined {
    return this.settings.strategies[part] === 'TopicNameStrategy' ? `${topic}-${part}` : undefined
  }

  /**
   * Each context has its own IDs, and the subject tells the registry which is meant. Subjects that share a schema get
   * the same object, so that it is compiled once.
   */
  getById(id: number, subject: string = ''): Awaitable<RegisteredSchema> {
    return this.#byId.get(`${id} ${subject}`, async () => {
      const path = `/schemas/ids/${id}`
      if (subject === '')
        return this.#resolve(id, await this.#request('record', `find schema ${id}`, path))
      const { status, body } = await this.#http.send(
        `${path}?subject=${encodeURIComponent(subject)}`,
      )
      // Some registries reject a subject that lacks the ID, as that of a dead-letter topic does.
      return status === 200 ? this.#resolve(id, body) : this.getById(id)
    })
  }

  getByGuid(guid: string): Awaitable<SchemaSource> {
    return this.#byGuid.get(guid, async () =>
      this.#resolveSource(
        guid,
        await this.#request('record', `find schema ${guid}`, `/schemas/guids/${guid}`),
      ),
    )
  }

  getLatest(subject: string): Awaitable<RegisteredSchema> {
    return this.#latest.get(subject, async () => {
      const path = `/subjects/${encodeURIComponent(subject)}/versions/latest`
      const response = await this.#http.send(path)
      const { body, status } = response
      if (status !== 200) {
        const problem = describeFailure(`find the latest version of subject ${subject}`, response)
        throw status === 404
          ? new SubjectError(subject, 'missing', problem)
          : new SerdeError('schema', problem)
      }
      return this.#byId.get(`${readId(body)} ${subject}`, () => this.#resolve(readId(body), body))
    })
  }

  /** Registers a schema and its imports or, with `auto.register.schemas=false`, looks them up. */
  #register(subject: string, source: SchemaSource): Awaitable<Registration> {
    const { format, text, references = [] } = source
    return this.#ids.get(JSON.stringify([subject, format, text, ...references]), async () => {
      const body = await this.#describe(source)
      const found = await this.#submit(subject, body, this.settings.registersSchemas)
      return { id: readId(found), writeRule: describeWriteRule(found) }
    })
  }

  /** Picks the schema to serialize with. `use.schema.id` and `use.latest.version` override the producer's own. */
  async chooseSchema(subject: string, own: SchemaSource | undefined): Promise<RegisteredSchema> {
    const { schemaId, usesLatest } = this.settings
    if (schemaId !== undefined) return this.checkRules(await this.getById(schemaId, subject))
    if (own === undefined || usesLatest) return this.checkRules(await this.getLatest(subject))
    const registered = this.checkRules({ ...own, ...(await this.#register(subject, own)) })
    // Consumers decode with the stored text, which may have other message indexes or `optional` labels.
    return own.format === 'PROTOBUF'
      ? this.checkRules(await this.getById(registered.id, subject))
      : registered
  }

  /** Throws if writing with a schema would leave out a rule, such as the encryption of a field. */
  checkRules(schema: RegisteredSchema): RegisteredSchema {
    if (schema.writeRule === undefined || this.settings.skipsRules) return schema
    throw new SerdeError(
      'subject',
      `Schema ${schema.id} has the ${schema.writeRule}, and Samsa runs no rules. Write with a client that does. If the values may be stored unchecked and unencrypted, set schema.registry.samsa.skip.rules=true.`,
    )
  }

  /** Returns the body of a request with a schema. `versions` keeps a schema that several import from being visited again. */
  async #describe(
    { format, text, imports = [] }: SchemaSource,
    versions: Map<SchemaImport, number> = new Map(),
  ): Promise<JsonObject> {
    const references: JsonObject[] = []
    for (const imported of imports) {
      const { name, subject } = imported
      const version =
        imported.version ??
        versions.get(imported) ??
        (await this.#findVersion(subject, await this.#describe({ ...imported, format }, versions)))
      versions.set(imported, version)
      references.push({ name, subject, version })
    }
    return describeSchema(format, text, references)
  }

  /** Older registries respond to a registration with only the ID, so the version takes a lookup. */
  #findVersion(subject: string, body: JsonObject): Awaitable<number> {
    return this.#versions.get(JSON.stringify([subject, body]), async () => {
      if (this.settings.registersSchemas) await this.#submit(subject, body, true)
      return Number((await this.#submit(subject, body, false))['version'])
    })
  }

  async #submit(subject: string, body: JsonObject, registers: boolean): Promise<JsonObject> {
    const path = `/subjects/${encodeURIComponent(subject)}${registers ? '/versions' : ''}`
    const action = `${registers ? 'register' : 'find'} the schema under subject ${subject}`
    const response = await this.#http.send(`${path}?normalize=${this.settings.normalizes}`, body)
    if (response.status === 200) return response.body
    const problem = describeFailure(action, response)
    if (response.status !== (registers ? 409 : 404)) throw new SerdeError('schema', problem)
    if (!registers)
      throw new SerdeError('subject', `${problem} Register it, or set auto.register.schemas=true.`)
    const advice = `If the topic's consumers can read the new schema, send {"compatibility":"NONE"} with PUT /config/${encodeURIComponent(subject)}, try again, and then restore the level. Otherwise write to a new topic.`
    throw new SubjectError(subject, 'incompatible', `${problem} ${advice}`)
  }

  /** A version number also finds a soft-deleted version, because records of the schemas that reference it remain. */
  #getVersion(subject: string, version: number | 'latest'): Promise<JsonObject> {
    const query = version === 'latest' ? '' : '?deleted=true'
    const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}${query}`
    return this.#request('schema', `find version ${version} of subject ${subject}`, path)
  }

  async #resolve(id: number, body: JsonObject): Promise<RegisteredSchema> {
    const source = await this.#resolveSource(id, body)
    const schema = { id, ...source, writeRule: describeWriteRule(body) }
    const key = JSON.stringify([
      id,
      source.format,
      source.text,
      schema.writeRule,
      ...(source.references ?? []),
    ])
    return this.#distinct.get(key) ?? this.#distinct.set(key, schema)
  }

  /**
   * A Protobuf writer is compiled with one copy of each file, so of several referenced versions it had the newest.
   * `newest` has the highest version of each file that has been found.
   */
  async #resolveSource(
    id: number | string,
    body: JsonObject,
    newest: Map<string, number> = new Map(),
  ): Promise<SchemaSource> {
    const format = (body['schemaType'] || 'AVRO') as SchemaFormat
    const found = new Map<string, SchemaImport | undefined>()
    let ambiguous: string | undefined
    const listImports = async ({
      references: listed,
      subject: owner,
    }: JsonObject): Promise<SchemaImport[]> => {
      const context = typeof owner === 'string' ? contextOf(owner) : DEFAULT_CONTEXT
      const imports: SchemaImport[] = []
      for (const each of isJsonArray(listed) ? listed.filter(isJsonObject) : []) {
        const { name, subject: written, version: given } = each
        if (typeof name !== 'string' || typeof written !== 'string') continue
        const subject = written.startsWith(':.') ? written : qualify(written, context)
        const isFixed = typeof given === 'number' && given > 0
        const version = isFixed ? Math.max(given, newest.get(`${name} ${subject}`) ?? 0) : undefined
        if (format === 'PROTOBUF' && version !== undefined)
          newest.set(`${name} ${subject}`, version)
        // A `$ref` is relative to the schema that has it, so one name can mean several schemas.
        const key = format === 'JSON' ? JSON.stringify([name, subject, version]) : name
        if (!found.has(key)) {
          if (found.set(key, undefined).size > REFERENCES_MAX)
            throw new SerdeError(
              'schema',
              `Schema ${id} has more than ${REFERENCES_MAX} references.`,
            )
          const referenced = await this.#getVersion(subject, version ?? 'latest')
          found.set(key, {
            name,
            subject,
            version,
            text: readText(referenced),
            imports: await listImports(referenced),
          })
        }
        const imported = found.get(key)
        if (imported === undefined) continue
        imports.push(imported)
        if (imported.subject === subject && isFixed && (imported.version ?? version) !== version)
          ambiguous = name
      }
      return imports
    }
    const source = withImports(format, readText(body), await listImports(body))
    if (ambiguous === undefined) return source
    return format === 'PROTOBUF'
      ? this.#resolveSource(id, body, newest)
      : { ...source, ambiguousType: ambiguous }
  }

  async #request(kind: SerdeErrorKind, action: string, path: string): Promise<JsonObject> {
    const response = await this.#http.send(path)
    if (response.status === 200) return response.body
    throw new SerdeError(kind, describeFailure(action, response))
  }
}

/** Returns the body of a request that registers, looks up or checks a schema. */
export function describeSchema(
  format: SchemaFormat,
  text: string,
  references: readonly JsonObject[],
): JsonObject {
  return {
    schema: text,
    schemaType: format === 'AVRO' ? undefined : format,
    references: references.length === 0 ? undefined : references,
  }
}

function describeFailure(action: string, { url, body }: RegistryResponse): string {
  const { message, error_code: code } = body
  const reason = `${JSON.stringify(message ?? '').slice(0, 1000)} (error ${Number(code)})`
  return `The schema registry at ${url} cannot ${action}: ${reason}.`
}

function describeWriteRule({ ruleSet }: JsonObject): string | undefined {
  const rules = Object.values(isJsonObject(ruleSet) ? ruleSet : {})
    .filter(isJsonArray)
    .flat()
  for (const { name, type, mode, disabled } of rules.filter(isJsonObject)) {
    if (disabled !== true && (mode === 'WRITE' || mode === 'WRITEREAD'))
      return [type, 'rule', name].filter((word) => typeof word === 'string').join(' ')
  }
  return undefined
}

function readId({ id }: JsonObject): number {
  if (typeof id === 'number' && id === (id | 0)) return id
  throw new SerdeError('unavailable', "The schema registry's response has no ID. Check its URL.")
}

function readText({ schema }: JsonObject): string {
  if (typeof schema === 'string') return schema
  throw new SerdeError(
    'unavailable',
    "The schema registry's response has no schema. Check its URL.",
  )
}
