import type { Awaitable } from '@samsa/serde'
import type { SerdeError, TextSerde } from '@samsa/serde/text'
import type { OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { openSubject, requireSchemaAccess } from '../services/registry-access.ts'
import type { Payload } from './types.ts'

export type Part = 'key' | 'value'

export interface RecordParts {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[]
}

export type Decoded =
  | { readonly json: string; readonly schemaId: number | undefined; readonly problem?: undefined }
  | { readonly json?: undefined; readonly schemaId: number | undefined; readonly problem: string }

/** Binary data can look like any number of schema IDs, and each would cost a request to the registry. */
const FAILED_SCHEMAS_MAX = 20
const PREFIX_BYTES = 5
const GUID_PREFIX_BYTES = 17
const headerNames = { key: Buffer.from('__key_schema_id'), value: Buffer.from('__value_schema_id') }

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

/** Returns the ID in the registry's wire format. No schema has the ID 0, with which small binary numbers start. */
function schemaIdOf(bytes: Uint8Array): number | undefined {
  if (bytes.length < PREFIX_BYTES || bytes[0] !== 0) return undefined
  const id = (bytes[1]! << 24) | (bytes[2]! << 16) | (bytes[3]! << 8) | bytes[4]!
  return id > 0 ? id : undefined
}

/** Returns the GUID or the ID in a schema header, as the serde reads it. */
function schemaNameOf(header: Uint8Array): number | string | undefined {
  if (header[0] !== 1 || header.length < GUID_PREFIX_BYTES) return schemaIdOf(header)
  return bufferOf(header)
    .toString('hex', 1, GUID_PREFIX_BYTES)
    .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

function createSerdeSlot(): { serde?: TextSerde; close(): void } {
  return { close: () => {} }
}

/** Returns the user's serde, which keeps the schemas that it has compiled. */
async function openSerde({ config, kafka }: OperationContext): Promise<TextSerde> {
  if (config.urls.registry.length === 0)
    throw new ProblemError(
      'invalid',
      "Set schema.registry.url in the console's config to use schemas.",
    )
  const { TextSerde } = await import('@samsa/serde/text')
  return (kafka.own(createSerdeSlot).serde ??= new TextSerde(
    config.services.registry.properties,
    'plain',
  ))
}

/** Converts keys and values with the schema registry, for one request. */
export class SchemaCodec {
  readonly #context: OperationContext
  readonly #failures = new Map<number | string, { count: number; problem: string }>()
  #serde: TextSerde | undefined
  /** Set once no further schema is requested. */
  #outage: string | undefined
  readonly #loaded = new Set<number | string>()
  readonly #permitted = new Set<number | string>()

  constructor(context: OperationContext) {
    this.#context = context
  }

  /** Returns undefined if the part names no schema. Never throws, and is synchronous once the schema is loaded. */
  decode(record: RecordParts, part: Part): Awaitable<Decoded> | undefined {
    const bytes = part === 'key' ? record.key : record.value
    const headerName = part === 'key' ? headerNames.key : headerNames.value
    if (bytes === null) return undefined
    let header: Uint8Array | undefined
    for (const { key, value } of record.headers)
      if (key.length === headerName.length && headerName.equals(key)) header = value ?? undefined
    const schemaId = header === undefined ? schemaIdOf(bytes) : undefined
    const name = schemaId ?? (header && schemaNameOf(header))
    if (name === undefined) return undefined
    const failure = this.#failures.get(name)
    // The first failure may be the record's own, so a schema gets a second attempt.
    if (failure !== undefined && failure.count > 1) return { schemaId, problem: failure.problem }
    if (this.#outage !== undefined && !this.#loaded.has(name))
      return { schemaId, problem: this.#outage }
    const succeed = (json: string): Decoded => {
      this.#loaded.add(name)
      return { schemaId, json }
    }
    try {
      const json = this.#permitted.has(name)
        ? this.#serde!.decode(bytes, header)
        : this.#openSchema(name).then((serde) => serde.decode(bytes, header))
      if (typeof json === 'string') return succeed(json)
      return json.then(succeed, (error: unknown) => ({
        schemaId,
        problem: this.#recordFailure(name, error),
      }))
    } catch (error) {
      return { schemaId, problem: (error as Error).message }
    }
  }

  /** Lets a live tail notice that the registry has recovered, or that the user's ACLs have changed. */
  reset(): void {
    this.#permitted.clear()
    this.#failures.clear()
    this.#outage = undefined
  }

  /** Rejects with `ProblemError` if the text is invalid in its encoding. */
  async encode(
    topic: string,
    part: Part | 'headers',
    payload: Payload | null,
  ): Promise<Uint8Array | null> {
    if (payload === null) return null
    const { encoding, schemaId, text } = payload
    const invalid = (problem: string) =>
      new ProblemError(
        'invalid',
        `${part === 'headers' ? 'A header' : `The ${part}`} ${problem}`,
        part,
      )
    if (!text.isWellFormed())
      throw invalid('has an unpaired surrogate. Enter binary data as Base64.')
    if (encoding === 'text') return Buffer.from(text)
    if (encoding === 'base64') {
      const bytes = Buffer.from(text, 'base64')
      if (bytes.toString('base64').replaceAll('=', '') === text.replaceAll(/[\s=]/g, ''))
        return bytes
      throw invalid('is not valid Base64.')
    }
    if (part === 'headers') throw invalid('cannot have a schema.')
    try {
      const serde = await (schemaId === undefined ? this.#open() : this.#openSchema(schemaId))
      if (schemaId === undefined) await openSubject(this.#context, `${topic}-${part}`)
      const encoder = await serde.createEncoder({ topic, part, format: undefined, schemaId })
      return encoder.encode(text)
    } catch (error) {
      if ((error as Error).name !== 'SerdeError') throw error
      const { kind, message } = error as SerdeError
      throw kind === 'unavailable'
        ? new ProblemError(kind, message)
        : invalid(`cannot be encoded. ${message}`)
    }
  }

  async #open(): Promise<TextSerde> {
    return (this.#serde ??= await openSerde(this.#context))
  }

  async #openSchema(name: number | string): Promise<TextSerde> {
    const serde = await this.#open()
    await requireSchemaAccess(this.#context, name)
    this.#permitted.add(name)
    return serde
  }

  #recordFailure(name: number | string, error: unknown): string {
    const { kind, message: problem } =
      error instanceof ProblemError ? error.problem : (error as SerdeError)
    this.#failures.set(name, { count: (this.#failures.get(name)?.count ?? 0) + 1, problem })
    if (kind === 'unavailable' || this.#serde === undefined) this.#outage = problem
    else if (this.#failures.size >= FAILED_SCHEMAS_MAX)
      this.#outage = `The schema was not requested, because ${FAILED_SCHEMAS_MAX} others have failed.`
    return problem
  }
}
