import { Buffer } from 'node:buffer'
import { createHash, type Hash } from 'node:crypto'
import { isObject } from '@samsa/base'
import { RegistryError } from '../registry-error.ts'
import { type Metadata, type Rule, ruleLists, type RuleSet, withoutEmpty } from './data-contract.ts'

export interface SchemaReference {
  /** The name that the schema's text uses: an Avro type, a `$ref` or an imported file. */
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface ContentFields {
  /** AVRO, JSON or PROTOBUF, unless a plug-in of another registry has stored the schema. */
  readonly schemaType: string
  readonly references: readonly SchemaReference[]
  readonly metadata: Metadata | undefined
  readonly ruleSet: RuleSet | undefined
  readonly schema: string
}

/** Everything that an ID names. Hashes are computed at their first use, which keeps the start fast. */
export class SchemaContent {
  readonly fields: ContentFields
  #guid: string | undefined
  #digest: string | undefined

  /** A stored `guid` is kept, because records may already carry it. */
  constructor(fields: ContentFields, guid?: string) {
    this.fields = fields
    this.#guid = guid
  }

  get guid(): string {
    return (this.#guid ??= computeGuid(this.fields))
  }

  /** Equal only for equal contents. A GUID is not: it leaves out the format, and MD5 has known collisions. */
  get digest(): string {
    return (this.#digest ??= digestOf(this.#describeRest() + JSON.stringify(this.fields.schema)))
  }

  equals(other: SchemaContent): boolean {
    return (
      this.fields.schema === other.fields.schema && this.#describeRest() === other.#describeRest()
    )
  }

  /** The members that every response with this schema has. */
  describe(): Readonly<Record<string, unknown>> {
    return { guid: this.guid, ...withoutEmpty(this.fields) }
  }

  #describeRest(): string {
    const { schemaType, references, metadata = {}, ruleSet = {} } = this.fields
    return JSON.stringify([schemaType, references, metadata, ruleSet])
  }
}

export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url')
}

const NO_REFERENCES: readonly SchemaReference[] = []

export function readReferences(given: unknown): readonly SchemaReference[] {
  if (given === undefined || given === null) return NO_REFERENCES
  if (!Array.isArray(given))
    throw new RegistryError('invalidSchema', 'Invalid references: expected a list.')
  return given.map((reference: unknown, at) => {
    const { name, subject, version } = isObject(reference) ? reference : {}
    if (typeof name === 'string' && typeof subject === 'string' && Number.isInteger(version))
      return { name, subject, version: version as number }
    throw new RegistryError(
      'invalidSchema',
      `Invalid references[${at}]: expected an object such as {"name": "com.example.Address", "subject": "address", "version": 1}.`,
    )
  })
}

/** A GUID is the MD5 of the text, the references, the metadata and the rules, without separators. */
function computeGuid({ schema, references, metadata = {}, ruleSet = {} }: ContentFields): string {
  const hash = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(version | 0)
    hash.update(name).update(subject).update(bytes)
  }
  const { tags = {}, properties = {}, sensitive = [] } = metadata
  const rules = ruleLists.flatMap((list) => ruleSet[list] ?? [])
  const texts = [Object.entries(tags), Object.entries(properties), sensitive, rules.map(textsOf)]
  for (const text of (texts as unknown[]).flat(4)) if (typeof text === 'string') hash.update(text)
  return formatGuid(hash)
}

export function deriveGuid(digest: string): string {
  return formatGuid(createHash('md5').update(digest))
}

function formatGuid(hash: Hash): string {
  return hash.digest('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

function textsOf(rule: Rule): readonly unknown[] {
  const { name, doc, kind, mode, type, tags, params, expr, onSuccess, onFailure, disabled } = rule
  const flag = disabled === true ? '\x01' : '\x00'
  const entries = Object.entries(params ?? {})
  return [name, doc, kind, mode, type, tags, entries, expr, onSuccess, onFailure, flag]
}
