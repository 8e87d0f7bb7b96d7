/** The search thread loads this file too, so it imports nothing of the HTTP server or the Kafka client. */
import type { Awaitable } from '@samsa/serde'
import type { AvroType } from '@samsa/serde/avro-schema'
import type { TextSerde } from '@samsa/serde/text'
import { findSchemaHeader, findSchemaName } from '@samsa/serde/wire'
import type { Problem } from '../frame/types.ts'
import {
  type CoordinatorFormat,
  coordinatorFormats,
  decodeCoordinatorRecord,
} from './coordinator-records.ts'

export type Part = 'key' | 'value'
/** A schema's ID or GUID. */
export type SchemaName = number | string

/** `subject` chooses among the contexts that have an ID. */
export interface SchemaLookup {
  readonly name: SchemaName
  readonly subject: string
}

type OpenSchema = (lookup: SchemaLookup) => Promise<TextSerde>

export interface RecordParts {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[]
}

export type Decoded =
  | {
      readonly json: string
      readonly schemaId: number | undefined
      readonly warning: string | undefined
      readonly problem?: undefined
    }
  | {
      readonly json?: undefined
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

const prefixIdOf = (name: SchemaName, header: Uint8Array | undefined): number | undefined =>
  header === undefined ? (name as number) : undefined

const describeTooLarge = (part: Part): string => `The ${part} is too large to decode in this view.`

/** Takes a `ProblemError`, a `SerdeError` or a `ClientError`. */
export function describeSchemaFailure(error: unknown): SchemaFailure {
  const { kind, message } = (error as { problem?: Problem }).problem ?? (error as SchemaFailure)
  return { kind, message }
}

/** Decodes keys and values to JSON, for one request. */
export class SchemaDecoder {
  readonly #openSchema: OpenSchema | undefined
  readonly #coordinator: CoordinatorFormat | undefined
  readonly #subjects: Readonly<Record<Part, string>>
  readonly #failures = new Map<SchemaName, { count: number; problem: string }>()
  readonly #loaded = new Set<SchemaName>()
  readonly #permitted: Readonly<Record<Part, Map<SchemaName, TextSerde>>> = {
    key: new Map(),
    value: new Map(),
  }
  /** Set once no further schema is requested. */
  #outage: string | undefined

  /** `openSchema` rejects if the user may not see the schema. It is undefined if the console has no registry. */
  constructor(openSchema: OpenSchema | undefined, topic: string) {
    this.#subjects = { key: `${topic}-key`, value: `${topic}-value` }
    this.#openSchema = openSchema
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
  ): Awaitable<Decoded> | undefined {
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
        return { json, schemaId: undefined, warning: undefined }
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
    return this.#decodeWith(name, part, bytes, header)
  }

  /** Returns the Avro type of a part that `decode` has just decoded. */
  async findAvroType(record: RecordParts, part: Part): Promise<AvroType | undefined> {
    const [bytes, header] = [record[part]!, findSchemaHeader(record.headers, part)]
    const serde = this.#permitted[part].get(findSchemaName(bytes, header)!)
    return serde?.findAvroType(bytes, header, this.#subjects[part])
  }

  /** Lets a live tail notice that the registry has recovered, or that the user's ACLs have changed. */
  reset(): void {
    for (const permitted of Object.values(this.#permitted)) permitted.clear()
    this.#failures.clear()
    this.#outage = undefined
  }

  #decodeWith(
    name: SchemaName,
    part: Part,
    bytes: Uint8Array,
    header: Uint8Array | undefined,
  ): Awaitable<Decoded> {
    const [schemaId, subject] = [prefixIdOf(name, header), this.#subjects[part]]
    if (this.#openSchema === undefined) return { schemaId, problem: NO_REGISTRY }
    const failure = this.#failures.get(name)
    // The first failure may be the record's own, so a schema gets a second attempt.
    if (failure !== undefined && failure.count > 1) return { schemaId, problem: failure.problem }
    if (this.#outage !== undefined && !this.#loaded.has(name))
      return { schemaId, problem: this.#outage }
    let warning: string | undefined
    const warn = (text: string): void => void (warning ??= text)
    const succeed = (json: string): Decoded => {
      this.#loaded.add(name)
      return { schemaId, json, warning }
    }
    try {
      const json =
        this.#permitted[part].get(name)?.decode(bytes, header, subject, warn) ??
        this.#openSchema({ name, subject }).then((serde) => {
          this.#permitted[part].set(name, serde)
          return serde.decode(bytes, header, subject, warn)
        })
      if (typeof json === 'string') return succeed(json)
      return json.then(succeed, (error: unknown) => ({
        schemaId,
        problem: this.#recordFailure(name, describeSchemaFailure(error)),
      }))
    } catch (error) {
      return { schemaId, problem: (error as Error).message }
    }
  }

  #recordFailure(name: SchemaName, { kind, message: problem }: SchemaFailure): string {
    this.#failures.set(name, { count: (this.#failures.get(name)?.count ?? 0) + 1, problem })
    if (kind === 'unavailable') this.#outage = problem
    else if (this.#failures.size >= FAILED_SCHEMAS_MAX)
      this.#outage = `The schema was not requested, because ${FAILED_SCHEMAS_MAX} others have failed.`
    return problem
  }
}
