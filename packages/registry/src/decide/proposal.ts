/** A schema from a request, and the search for it among stored schemas. */
import { Buffer } from 'node:buffer'
import type { SchemaTask } from '../checks/schema-task.ts'
import { RegistryError } from '../registry-error.ts'
import {
  type Metadata,
  mergeMetadata,
  mergeRuleSets,
  readMetadata,
  readNewRuleSet,
  readRuleSet,
  type RuleSet,
} from '../state/data-contract.ts'
import type { SchemaVersion } from '../state/id-space.ts'
import type { JsonFields } from '../state/records.ts'
import {
  type ContentFields,
  digestOf,
  readReferences,
  SchemaContent,
  type SchemaReference,
} from '../state/schema-content.ts'
import { contextOf, qualify } from '../state/subject-name.ts'
import { configOf } from './configs.ts'
import type { CheckingView, View } from './decision.ts'
import { findReferenced, invalidSchema, REFERENCES_MAX, resolveSource, textOf } from './sources.ts'

/** The metadata property in which clients give the version that they expect, and find the one that was assigned. */
const VERSION_PROPERTY = 'confluent:version'
const GUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/
const REFERENCE_LENGTH_MAX = 4096

type Contract = Metadata | RuleSet | undefined

export interface SchemaRequest extends ContentFields {
  readonly subject: string
  readonly id: number | undefined
  /** An import keeps the GUID that the schema had in the other registry. */
  readonly guid: string | undefined
  readonly version: number | undefined
  /** The `normalize` parameter. The subject's config can turn it on too. */
  readonly normalizes: boolean
}

/** A request's schema with its text as it would be stored, and the metadata and rules of the request alone. */
export interface Proposal extends ContentFields {
  readonly subject: string
  readonly normalizes: boolean
}

export function readSchemaRequest(
  subject: string,
  body: JsonFields,
  normalizes: boolean,
): SchemaRequest {
  const [schema, schemaType] = [body['schema'] ?? '', body['schemaType'] ?? 'AVRO']
  if (typeof schema !== 'string' || typeof schemaType !== 'string')
    throw invalidSchema('schema and schemaType must be strings. Send the schema as a JSON string.')
  const readNumber = (name: string, min: number): number | undefined => {
    const value = body[name] ?? -1
    if (typeof value !== 'number' || (value | 0) !== value)
      throw invalidSchema(`${name} must be an integer below 2^31.`)
    return value < min ? undefined : value
  }
  const references = readReferences(body['references'])
  if (references.length > REFERENCES_MAX)
    throw invalidSchema(`it has too many references. The limit is ${REFERENCES_MAX}.`)
  if (references.some((it) => Math.max(it.name.length, it.subject.length) > REFERENCE_LENGTH_MAX))
    throw invalidSchema(
      `a reference's name and subject may each have ${REFERENCE_LENGTH_MAX} characters. Shorten them.`,
    )
  return {
    subject,
    schemaType: schemaType || 'AVRO',
    references,
    metadata: readMetadata(body['metadata'], 'metadata'),
    ruleSet: readNewRuleSet(body['ruleSet'], 'ruleSet'),
    // A file that was saved on Windows may begin with a byte order mark.
    schema: schema.replace(/^\uFEFF/, ''),
    // Some clients send 0 for a number that they have not set.
    id: readNumber('id', 1),
    version: readNumber('version', 1),
    guid: typeof body['guid'] === 'string' ? GUID.exec(body['guid'])?.[0] : undefined,
    normalizes,
  }
}

export function ensureSmallEnough({ policy }: View, text: string): void {
  const bytes = Buffer.byteLength(text)
  if (bytes <= policy.schemaBytesMax) return
  throw new RegistryError(
    'tooLarge',
    `The schema takes ${bytes} bytes, and the limit is ${policy.schemaBytesMax}. Split it with references, or raise samsa.registry.max.schema.bytes.`,
  )
}

export function propose(view: CheckingView, request: SchemaRequest): Proposal {
  const { state } = view
  const { subject, metadata, ruleSet } = request
  const context = contextOf(subject)
  const normalizes = request.normalizes || configOf(view, subject)['normalize'] === true
  const live = state.versionsOf(subject, false)
  // A request without a schema changes only the metadata or the rules of the latest version.
  const isContractOnly = request.schema.trim() === '' && (metadata ?? ruleSet) !== undefined
  const {
    schemaType,
    schema,
    references: given,
  } = (isContractOnly ? live.at(-1)?.content.fields : undefined) ?? request
  if (schema.trim() === '')
    throw invalidSchema(
      'the request has an empty schema. Send {"schema": "..."}, with the schema as a JSON string.',
    )
  ensureSmallEnough(view, schema)
  const pinned = given.map((reference) => ({
    ...reference,
    version: findReferenced(state, context, reference).version,
  }))
  const references = normalizes ? sortReferences(pinned) : pinned
  const fields = { schemaType, references, metadata, ruleSet, schema }
  const proposed = new SchemaContent(fields)
  // Producers mostly send a registered text, and must not wait for the checks of other schemas.
  if (!normalizes && live.some(({ content }) => content.equals(proposed)))
    return { ...fields, subject, normalizes }
  const source = resolveSource(state, context, proposed)
  const text = textOf(view, { kind: 'parse', source, normalizes }, suggestSchemaType(fields))
  return { ...fields, schema: text, subject, normalizes }
}

/** Returns advice for a text that is read as Avro, but looks like a `.proto` file or a JSON Schema. */
function suggestSchemaType({ schemaType, schema }: ContentFields): string {
  if (schemaType !== 'AVRO') return ''
  const isProtobuf = !/^\s*["[{]/.test(schema) && /\bmessage\s/.test(schema)
  if (!isProtobuf && !/"(?:\$schema|object)"/.test(schema)) return ''
  return ` (Without schemaType, a schema is Avro. Send "schemaType": "${isProtobuf ? 'PROTOBUF' : 'JSON'}".)`
}

function sortReferences(references: readonly SchemaReference[]): readonly SchemaReference[] {
  const byName = new Map(references.toReversed().map((reference) => [reference.name, reference]))
  return [...byName.values()].sort((one, other) => (one.name < other.name ? -1 : 1))
}

/** Returns what a new version would store: the proposal with inherited and configured metadata and rules. */
export function completeContent(view: View, proposal: Proposal, version: number): SchemaContent {
  const { subject, schemaType, references, schema } = proposal
  const config = configOf(view, subject)
  const latest = view.state.versionsOf(subject, false).at(-1)?.content.fields
  const merged = mergeMetadata(
    readMetadata(config['defaultMetadata'], 'defaultMetadata'),
    proposal.metadata ?? latest?.metadata,
    readMetadata(config['overrideMetadata'], 'overrideMetadata'),
  )
  const metadata =
    merged?.properties?.[VERSION_PROPERTY] === undefined
      ? merged
      : mergeMetadata(merged, { properties: { [VERSION_PROPERTY]: String(version) } })
  const ruleSet = mergeRuleSets(
    readRuleSet(config['defaultRuleSet'], 'defaultRuleSet'),
    proposal.ruleSet ?? latest?.ruleSet,
    readRuleSet(config['overrideRuleSet'], 'overrideRuleSet'),
  )
  return new SchemaContent({ schemaType, references, metadata, ruleSet, schema })
}

/**
 * Returns a test for whether metadata or a rule set equals one of `wanted`. An empty one equals none. A request's may
 * be large and meet thousands of versions on the main thread, so it is serialized only once.
 */
function matchContracts(...wanted: readonly Contract[]): (contract: Contract) => boolean {
  const texts = wanted.map((contract) => JSON.stringify(contract ?? {}))
  return (contract) => texts.includes(JSON.stringify(contract ?? {}))
}

/** Returns a test for whether a content has exactly these metadata and rules. */
export function matchContractsOf(wanted: ContentFields): (content: SchemaContent) => boolean {
  const [isMetadata, isRuleSet] = [matchContracts(wanted.metadata), matchContracts(wanted.ruleSet)]
  return ({ fields }) => isMetadata(fields.metadata) && isRuleSet(fields.ruleSet)
}

/**
 * Returns the version that has the proposed schema. Metadata and rules must match if the request has them. Of several
 * versions, the one with exactly the request's metadata and rules wins, then a live one, then the newest.
 */
export function findVersion(
  view: CheckingView,
  proposal: Proposal,
  versions: readonly SchemaVersion[],
): SchemaVersion | undefined {
  const { metadata, ruleSet } = proposal
  const isExact = matchContractsOf(proposal)
  const complete = completeContent(view, proposal, 0).fields
  const expected = Number(metadata?.properties?.[VERSION_PROPERTY])
  const isMetadata = matchContracts(withoutVersion(metadata), withoutVersion(complete.metadata))
  const isRuleSet = matchContracts(ruleSet, complete.ruleSet)
  const fits = ({ version, content: { fields } }: SchemaVersion): boolean =>
    !(expected > 0 && expected !== version) &&
    (metadata === undefined || isMetadata(withoutVersion(fields.metadata))) &&
    (ruleSet === undefined || isRuleSet(fields.ruleSet))
  const candidates = versions.filter(fits)
  const contents = keepSameSchema(
    view,
    proposal,
    candidates.map(({ content }) => content),
  )
  const found = candidates.filter(({ content }) => contents.has(content))
  const live = found.filter(({ isDeleted }) => !isDeleted)
  const best = live.length > 0 ? live : found
  return best.findLast(({ content }) => isExact(content)) ?? best.at(-1)
}

function withoutVersion(metadata: Metadata | undefined): Metadata | undefined {
  if (metadata?.properties?.[VERSION_PROPERTY] === undefined) return metadata
  const { [VERSION_PROPERTY]: _, ...properties } = metadata.properties
  return readMetadata({ ...metadata, properties }, 'metadata')
}

/**
 * Returns the contents that have the proposal's schema and references. If no text is equal, the stored texts are parsed
 * too, because another registry may have written them differently, or they were not normalized.
 */
export function keepSameSchema(
  view: CheckingView,
  proposal: Proposal,
  contents: readonly SchemaContent[],
): ReadonlySet<SchemaContent> {
  const { normalizes, schemaType, schema } = proposal
  const context = contextOf(proposal.subject)
  const describe = (references: readonly SchemaReference[]): string =>
    JSON.stringify(
      (normalizes ? sortReferences(references) : references).map(({ name, subject, version }) => [
        name,
        qualify(subject, context),
        version,
      ]),
    )
  const references = describe(proposal.references)
  const candidates = contents.filter(
    ({ fields }) => fields.schemaType === schemaType && describe(fields.references) === references,
  )
  const equal = candidates.filter(({ fields }) => fields.schema === schema)
  if (equal.length > 0) return new Set(equal)
  const tasks = candidates.map((content): SchemaTask => ({
    kind: 'digest',
    source: resolveSource(view.state, context, content),
    normalizes,
  }))
  const [digest, results] = [digestOf(schema), view.run(tasks)]
  return new Set(candidates.filter((_, at) => results[at]!.text === digest))
}
