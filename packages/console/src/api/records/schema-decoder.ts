/** The search thread loads this file too, so it imports nothing of the HTTP server or the Kafka client. */
import { type Awaitable, whenReady } from '@samsa/serde'
import type { TextSerde } from '@samsa/serde/text'
import { findSchemaHeader, findSchemaName } from '@samsa/serde/wire'
import type { Problem } from '../frame/types.ts'
import {
  type CoordinatorFormat,
  coordinatorFormats,
  decodeCoordinatorRecord,
} from './coordinator-records.ts'
import { describeAvroType, describeCoordinatorType, type ValueType } from './logical-types.ts'

export type Part = 'key' | 'value'
/** A schema's ID or GUID. */
export type SchemaName = number | string

/** `subject` chooses among the contexts that have an ID. */
export interface SchemaLookup {
  readonly name: SchemaName
  readonly subject: string
}

/** The ID at the start of a key or a value that has the size of a Long or a UUID. */
export interface PrefixLookup extends SchemaLookup {
  readonly sizeBytes: number
  /** Whether this is a key, and its record's value names a schema. */
  readonly hasValueSchema: boolean
}

/**
 * What such an ID is.
 *
 * - `schema`: the topic has a subject, so a failure to decode is reported.
 * - `either`: the topic may use that schema. Bytes that do not match it are binary data.
 * - `binary`: the start of a number or a UUID.
 */
export type PrefixMeaning = 'schema' | 'either' | 'binary'

/** The methods never reject. */
export interface SchemaChecks {
  /** Resolves with undefined if the user may see the schema. */
  authorize(lookup: SchemaLookup): Promise<SchemaFailure | undefined>
  classify(lookup: PrefixLookup): Promise<PrefixMeaning>
}

export interface SchemaRegistry extends SchemaChecks {
  openSerde(): Promise<TextSerde>
}

interface OpenedSchema {
  readonly serde: TextSerde
  readonly type: ValueType | undefined
}

export interface RecordParts {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[]
}

export type Decoded =
  | {
      readonly json: string
      /** Undefined if the JSON has no logical type to convert. */
      readonly type: ValueType | undefined
      readonly schemaId: number | undefined
      readonly warning: string | undefined
      readonly problem?: undefined
    }
  | {
      readonly json?: undefined
      readonly type?: undefined
      readonly schemaId: number | undefined
      readonly warning?: undefined
      readonly problem: string
    }

export interface SchemaFailure {
  readonly kind: string | undefined
  readonly message: string
}

export const NO_REGISTRY = "Set schema.registry.url in the console's config to use schemas."
/** Binary data can look like any number of schema IDs, and each would cost a request to the registry. */
const FAILED_SCHEMAS_MAX = 20
/** A Long below 2^56, and one binary UUID in 256, starts with a zero byte like a schema's ID. */
export const LONG_BYTES = 8
const UUID_BYTES = 16

const prefixIdOf = (name: SchemaName, header: Uint8Array | undefined): number | undefined =>
  header === undefined ? (name as number) : undefined

const isAmbiguous = ({ length }: Uint8Array, header: Uint8Array | undefined): boolean =>
  header === undefined && (length === LONG_BYTES || length === UUID_BYTES)

function namesValueSchema({ value, headers }: RecordParts): boolean {
  if (value === null) return false
  const header = findSchemaHeader(headers, 'value')
  return !isAmbiguous(value, header) && findSchemaName(value, header) !== undefined
}

const describeTooLarge = (part: Part): string => `The ${part} is too large to decode in this view.`

/** Takes a `ProblemError`, a `SerdeError` or a `ClientError`. */
export function describeSchemaFailure(error: unknown): SchemaFailure {
  const { kind, message } = (error as { problem?: Problem }).problem ?? (error as SchemaFailure)
  return { kind, message }
}

/** Decodes keys and values to JSON, for one request. */
export class SchemaDecoder {
  readonly #registry: SchemaRegistry | undefined
  readonly #coordinator: CoordinatorFormat | undefined
  readonly #subjects: Readonly<Record<Part, string>>
  readonly #failures = new Map<SchemaName, { count: number; problem: string }>()
  readonly #loaded = new Set<SchemaName>()
  readonly #permitted: Readonly<Record<Part, Map<SchemaName, OpenedSchema>>> = {
    key: new Map(),
    value: new Map(),
  }
  /** By part and lookup. */
  readonly #meanings = new Map<string, PrefixMeaning>()
  readonly #binaryPrefixes: Record<Part, number> = { key: 0, value: 0 }
  /** Set once no further schema is requested. */
  #outage: string | undefined

  constructor(registry: SchemaRegistry | undefined, topic: string) {
    this.#subjects = { key: `${topic}-key`, value: `${topic}-value` }
    this.#registry = registry
    this.#coordinator = coordinatorFormats.get(topic)
  }

  get isCoordinatorTopic(): boolean {
    return this.#coordinator !== undefined
  }

  /** Returns undefined if the part names no schema. Never throws, and is synchronous once the schema is loaded. */
  decode(
    record: RecordParts,
    part: Part,
    bytesMax: number = Infinity,
  ): Awaitable<Decoded | undefined> {
    const bytes = part === 'key' ? record.key : record.value
    if (bytes === null) return undefined
    if (this.#coordinator !== undefined) {
      if (bytes.length > bytesMax) return { schemaId: undefined, problem: describeTooLarge(part) }
      try {
        const json = decodeCoordinatorRecord(
          this.#coordinator,
          record.key,
          part === 'value' ? bytes : undefined,
        )
        return { json, type: describeCoordinatorType(), schemaId: undefined, warning: undefined }
      } catch (error) {
        return { schemaId: undefined, problem: (error as Error).message }
      }
    }
    const header = findSchemaHeader(record.headers, part)
    const name = findSchemaName(bytes, header)
    // No schema has the ID 0, with which small binary numbers start.
    if (name === undefined || (typeof name === 'number' && name <= 0)) return undefined
    if (bytes.length > bytesMax)
      return {
        schemaId: prefixIdOf(name, header),
        problem: describeTooLarge(part),
      }
    return isAmbiguous(bytes, header)
      ? this.#decodeAmbiguous(name, part, bytes, part === 'key' && namesValueSchema(record))
      : this.#decodeWith(name, part, bytes, header)
  }

  /** Lets a live tail notice that the registry has recovered, or that the user's ACLs have changed. */
  reset(): void {
    for (const permitted of Object.values(this.#permitted)) permitted.clear()
    this.#failures.clear()
    this.#meanings.clear()
    this.#binaryPrefixes.key = this.#binaryPrefixes.value = 0
    this.#outage = undefined
  }

  #decodeAmbiguous(
    name: SchemaName,
    part: Part,
    bytes: Uint8Array,
    hasValueSchema: boolean,
  ): Awaitable<Decoded | undefined> {
    const lookup = { name, subject: this.#subjects[part], sizeBytes: bytes.length, hasValueSchema }
    return whenReady(this.#classify(part, lookup), (meaning) => {
      if (meaning === 'binary') return undefined
      return whenReady(this.#decodeWith(name, part, bytes, undefined), (decoded) =>
        meaning === 'schema' || (decoded.problem ?? decoded.warning) === undefined
          ? decoded
          : undefined,
      )
    })
  }

  #classify(part: Part, lookup: PrefixLookup): Awaitable<PrefixMeaning> {
    if (this.#registry === undefined) return 'binary'
    const key = `${part} ${lookup.sizeBytes} ${lookup.name} ${lookup.hasValueSchema}`
    const known = this.#meanings.get(key)
    if (known !== undefined) return known
    if (this.#binaryPrefixes[part] >= FAILED_SCHEMAS_MAX) return 'binary'
    if (this.#outage !== undefined) return 'schema'
    return this.#registry.classify(lookup).then((meaning) => {
      this.#meanings.set(key, meaning)
      if (meaning === 'binary') this.#binaryPrefixes[part]++
      return meaning
    })
  }

  #decodeWith(
    name: SchemaName,
    part: Part,
    bytes: Uint8Array,
    header: Uint8Array | undefined,
  ): Awaitable<Decoded> {
    const [schemaId, subject] = [prefixIdOf(name, header), this.#subjects[part]]
    if (this.#registry === undefined) return { schemaId, problem: NO_REGISTRY }
    const failure = this.#failures.get(name)
    // The first failure may be the record's own, so a schema gets a second attempt.
    if (failure !== undefined && failure.count > 1) return { schemaId, problem: failure.problem }
    if (this.#outage !== undefined && !this.#loaded.has(name))
      return { schemaId, problem: this.#outage }
    let warning: string | undefined
    const warn = (text: string): void => void (warning ??= text)
    const decode = ({ serde, type }: OpenedSchema): Awaitable<Decoded> =>
      whenReady(serde.decode(bytes, header, subject, warn), (json) => {
        this.#loaded.add(name)
        return { schemaId, json, type, warning }
      })
    try {
      const opened = this.#permitted[part].get(name) ?? this.#open(name, part, bytes, header)
      const decoded = whenReady(opened, decode)
      if (!(decoded instanceof Promise)) return decoded
      return decoded.catch((error: unknown) => ({
        schemaId,
        problem: this.#recordFailure(name, describeSchemaFailure(error)),
      }))
    } catch (error) {
      return { schemaId, problem: (error as Error).message }
    }
  }

  /** Rejects if the user may not see the schema, or if it cannot be loaded. */
  async #open(
    name: SchemaName,
    part: Part,
    bytes: Uint8Array,
    header: Uint8Array | undefined,
  ): Promise<OpenedSchema> {
    const subject = this.#subjects[part]
    const failure = await this.#registry!.authorize({ name, subject })
    if (failure !== undefined) throw Object.assign(new Error(), failure)
    const serde = await this.#registry!.openSerde()
    const type = describeAvroType(await serde.findAvroType(bytes, header, subject))
    this.#permitted[part].set(name, { serde, type })
    return { serde, type }
  }

  #recordFailure(name: SchemaName, { kind, message: problem }: SchemaFailure): string {
    this.#failures.set(name, { count: (this.#failures.get(name)?.count ?? 0) + 1, problem })
    if (kind === 'unavailable') this.#outage = problem
    else if (this.#failures.size >= FAILED_SCHEMAS_MAX)
      this.#outage = `The schema was not requested, because ${FAILED_SCHEMAS_MAX} others have failed.`
    return problem
  }
}
