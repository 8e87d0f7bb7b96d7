/** The requests of `samsa schema`. They use only Confluent's API, so they work with other registries too. */
import { nearestName } from '@samsa/base'
import {
  isJsonArray,
  isJsonObject,
  type Json,
  type JsonObject,
  readRegistrySettings,
  RegistryHttp,
  type RegistryResponse,
  type RequestOptions,
  type SchemaFormat,
  type SchemaImport,
} from '@samsa/serde'
import { readRegistryConnection } from '../connection/find-service.ts'
import { CommandError } from '../frame/command-error.ts'
import type { RegistryArgs, SubjectVersion } from './options.ts'

const LIST_BYTES_MAX = 256 * 1024 * 1024
const REFERENCES_MAX = 1000
const FORMATS: readonly SchemaFormat[] = ['AVRO', 'JSON', 'PROTOBUF']

export type Reference = {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface StoredSchema {
  readonly format: SchemaFormat
  readonly text: string
  readonly references: readonly Reference[]
}

export interface StoredVersion extends StoredSchema {
  readonly subject: string
  readonly version: number
  readonly id: number
}

export interface Rules {
  readonly level: string
  readonly policy: 'STRICT' | 'LENIENT'
}

/** Returns the full name of a subject that is referenced from `owner`, and so is in its context by default. */
export function qualifySubject(subject: string, owner: string): string {
  return subject.startsWith(':.') ? subject : (/^:\.[^:]*:/.exec(owner)?.[0] ?? '') + subject
}

const pathOf = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`

function configPathOf(subject: string | undefined): string {
  return subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}`
}

function describeConfig(subject: string | undefined): string {
  return subject === undefined
    ? 'the global compatibility level'
    : `the compatibility level of subject ${subject}`
}

/** Methods reject with `CommandError` or `SerdeError`. */
export class SchemaRegistry {
  readonly #given: RegistryArgs
  #http: Promise<RegistryHttp> | undefined

  constructor(given: RegistryArgs) {
    this.#given = given
  }

  async listSubjects(includesDeleted: boolean): Promise<readonly string[]> {
    const response = await this.#send(`/subjects?deleted=${includesDeleted}`)
    return readList(expectOk(response, 'list the subjects')).filter((it) => typeof it === 'string')
  }

  /** Returns the latest versions of as many subjects as the registry gives in one response, which may be none. */
  async listLatest(): Promise<readonly StoredVersion[]> {
    const options = { isOptional: true, responseBytesMax: LIST_BYTES_MAX }
    const response = await this.#send('/schemas?latestOnly=true', undefined, options)
    return response.status === 200 ? readList(response).filter(isJsonObject).map(readVersion) : []
  }

  /** Returns a subject's version numbers in ascending order; none if the subject does not exist. */
  async listVersions(subject: string, includesDeleted: boolean): Promise<readonly number[]> {
    const response = await this.#send(`${pathOf(subject)}/versions?deleted=${includesDeleted}`)
    if (response.status === 404) return []
    const versions = readList(expectOk(response, `list the versions of subject ${subject}`))
    return versions.map(Number).sort((one, other) => one - other)
  }

  /** A version number also finds a soft-deleted version. */
  async getVersion({ subject, version }: SubjectVersion): Promise<StoredVersion> {
    const path = `${pathOf(subject)}/versions/${version}?deleted=${version !== 'latest'}`
    const response = await this.#send(path)
    if (response.status === 404) throw await this.explainMissing({ subject, version })
    return { ...readVersion(expectOk(response, `read subject ${subject}`).body), subject }
  }

  async getById(id: number): Promise<StoredSchema> {
    const response = await this.#send(`/schemas/ids/${id}`)
    if (response.status === 404) throw new CommandError(`no schema has the ID ${id}.`)
    return readSchema(expectOk(response, `read schema ${id}`).body)
  }

  /** Lists the versions that have an ID, including soft-deleted ones. `subject` selects the ID's context. */
  async listUses(id: number, subject: string = ''): Promise<readonly Omit<Reference, 'name'>[]> {
    const context = encodeURIComponent(qualifySubject('', subject))
    const path = `/schemas/ids/${id}/versions?deleted=true${context && `&subject=${context}`}`
    const response = await this.#send(path, undefined, { isOptional: true })
    return (response.status === 200 ? readList(response) : [])
      .filter(isJsonObject)
      .map((use) => ({ subject: readText(use['subject']), version: Number(use['version']) }))
  }

  /** Lists the IDs of the schemas that reference a version. */
  async listReferrers({ subject, version }: SubjectVersion): Promise<readonly number[]> {
    const path = `${pathOf(subject)}/versions/${version}/referencedby`
    const response = await this.#send(path, undefined, { isOptional: true })
    return response.status === 200 ? readList(response).map(Number) : []
  }

  /** Returns the rules in effect. Here and below, a config without a subject is the global one. */
  async getRules(subject: string | undefined): Promise<Rules> {
    const own = await this.#send(`${configPathOf(subject)}?defaultToGlobal=true`)
    const response = own.status === 404 ? await this.#send('/config') : own
    const { body } = expectOk(response, `read ${describeConfig(subject)}`)
    return {
      level: readText(body['compatibilityLevel']) || 'BACKWARD',
      policy: body['compatibilityPolicy'] === 'LENIENT' ? 'LENIENT' : 'STRICT',
    }
  }

  /** Returns undefined if the subject has no config of its own. */
  async getOwnConfig(subject: string | undefined): Promise<JsonObject | undefined> {
    const response = await this.#send(configPathOf(subject))
    if (response.status === 404) return undefined
    return expectOk(response, `read ${describeConfig(subject)}`).body
  }

  async setRules(
    subject: string | undefined,
    { level, policy }: { readonly [Name in keyof Rules]: Rules[Name] | undefined },
  ): Promise<void> {
    const body = {
      ...(level && { compatibility: level }),
      ...(policy && { compatibilityPolicy: policy }),
    }
    const response = await this.#send(configPathOf(subject), body, { method: 'PUT' })
    expectOk(response, `change ${describeConfig(subject)}`)
  }

  async deleteConfig(subject: string | undefined): Promise<void> {
    const response = await this.#send(configPathOf(subject), undefined, { method: 'DELETE' })
    expectOk(response, `reset ${describeConfig(subject)}`)
  }

  /** Reads the schemas of references, and those that they reference. `owner` is the subject that has the references. */
  async resolveReferences(
    references: readonly (SubjectVersion & { readonly name: string })[],
    owner: string,
    found: Map<string, SchemaImport | 'pending'> = new Map(),
  ): Promise<readonly SchemaImport[]> {
    const imports: SchemaImport[] = []
    for (const { name, subject, version } of references) {
      const qualified = qualifySubject(subject, owner)
      const key = JSON.stringify([name, qualified, version])
      let known = found.get(key)
      if (known === 'pending' || found.size > REFERENCES_MAX)
        throw new CommandError(
          `the references to subject ${qualified} form a cycle, or are more than ${REFERENCES_MAX}.`,
        )
      if (known === undefined) {
        found.set(key, 'pending')
        const wanted = version === -1 ? 'latest' : version
        const stored = await this.getVersion({ subject: qualified, version: wanted })
        const inner = await this.resolveReferences(stored.references, qualified, found)
        known = { name, subject, version: stored.version, text: stored.text, imports: inner }
        found.set(key, known)
      }
      imports.push(known)
    }
    return imports
  }

  /** Returns the subject's version that has this schema, if there is one. */
  async lookUp(
    subject: string,
    body: JsonObject,
    normalizes: boolean,
  ): Promise<StoredVersion | undefined> {
    const response = await this.#send(`${pathOf(subject)}?normalize=${normalizes}`, body)
    if (response.status === 404) return undefined
    return readVersion(expectOk(response, `find the schema in subject ${subject}`).body)
  }

  /** Returns the registry's reasons to reject a schema: none if it is compatible, undefined if it has no such check. */
  async listObjections(subject: string, body: JsonObject): Promise<readonly string[] | undefined> {
    const path = `/compatibility${pathOf(subject)}/versions?verbose=true`
    const response = await this.#send(path, body, { isOptional: true })
    if (response.status === 404 || response.status === 405) return undefined
    const { is_compatible: isCompatible, messages } = expectOk(response, 'check the schema').body
    if (isCompatible === true) return []
    const reasons = isJsonArray(messages) ? messages.map(readText) : []
    return reasons.length > 0 ? reasons : ['The registry gives no reason.']
  }

  async register(subject: string, body: JsonObject, normalizes: boolean): Promise<StoredVersion> {
    const action = `register the schema under subject ${subject}`
    const path = `${pathOf(subject)}/versions?normalize=${normalizes}`
    const { body: result } = expectOk(await this.#send(path, body), action)
    // Older registries respond with only the ID.
    const stored =
      'version' in result ? readVersion(result) : await this.lookUp(subject, body, normalizes)
    if (stored !== undefined) return stored
    throw new CommandError(
      `the schema was registered, but subject ${subject} does not have it now.`,
    )
  }

  /** Deletes one version, or all. A permanent deletion needs a soft one before it. */
  async delete(subject: string, version: number | undefined, isPermanent: boolean): Promise<void> {
    const path = pathOf(subject) + (version === undefined ? '' : `/versions/${version}`)
    const response = await this.#send(`${path}?permanent=${isPermanent}`, undefined, {
      method: 'DELETE',
    })
    expectOk(
      response,
      `delete ${version === undefined ? '' : `version ${version} of `}subject ${subject}`,
    )
  }

  /** Returns the error for a subject or a version that was not found. */
  async explainMissing({ subject, version }: SubjectVersion): Promise<CommandError> {
    const versions = await this.listVersions(subject, true)
    if (versions.length === 0) {
      const advice =
        (await this.suggestSubject(subject)) ?? 'Run "samsa schema list" to see all subjects.'
      return new CommandError(`subject ${subject} does not exist. ${advice}`)
    }
    return new CommandError(
      version === 'latest'
        ? `subject ${subject} is soft-deleted. Name a version to read it, such as ${subject}:${versions.at(-1)}.`
        : `subject ${subject} has no version ${version}. It has ${versions.join(', ')}.`,
    )
  }

  async suggestSubject(subject: string): Promise<string | undefined> {
    // A user may be allowed to use one subject but not to list them.
    const subjects = await this.listSubjects(false).catch((): string[] => [])
    const near = subjects.includes(`${subject}-value`)
      ? `${subject}-value`
      : nearestName(subject, subjects)
    return near === undefined ? undefined : `Did you mean ${near}?`
  }

  async #send(
    path: string,
    body?: JsonObject,
    options?: RequestOptions,
  ): Promise<RegistryResponse> {
    this.#http ??= readRegistryConnection(this.#given).then((properties) => {
      const timeout = ['http.read.timeout.ms', String(Math.max(1, this.#given.timeout))] as const
      return new RegistryHttp(readRegistrySettings([timeout, ...properties]))
    })
    return (await this.#http).send(path, body, options)
  }
}

function expectOk(response: RegistryResponse, action: string): RegistryResponse {
  if (response.status === 200) return response
  const { message, error_code: code } = response.body
  const reason = readText(message).slice(0, 2000).replace(/\.$/, '')
  throw new CommandError(`cannot ${action}: ${reason} (error ${Number(code)}).`)
}

function readList({ json, url }: RegistryResponse): readonly Json[] {
  if (isJsonArray(json)) return json
  throw new CommandError(`${url} does not respond like a schema registry. Check the URL.`)
}

function readText(value: Json | undefined): string {
  return typeof value === 'string' ? value : ''
}

function readSchema({ schema, schemaType, references }: JsonObject): StoredSchema {
  const format = FORMATS.find((each) => each === (schemaType || 'AVRO'))
  if (typeof schema !== 'string' || format === undefined)
    throw new CommandError(
      "the registry's response has no Avro, JSON or Protobuf schema. Check the URL.",
    )
  return {
    format,
    text: schema,
    references: (isJsonArray(references) ? references : []).filter(isJsonObject).map((each) => ({
      name: readText(each['name']),
      subject: readText(each['subject']),
      version: Number(each['version']),
    })),
  }
}

function readVersion(body: JsonObject): StoredVersion {
  const { subject, version, id } = body
  return {
    ...readSchema(body),
    subject: readText(subject),
    version: Number(version),
    id: Number(id),
  }
}
