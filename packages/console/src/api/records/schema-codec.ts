import type { SerdeError, TextEncoder, TextSerde } from '@samsa/serde/text'
import type { OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { openSubject, requireSchemaAccess } from '../services/registry-access.ts'
import { createSchemaChecks } from './schema-checks.ts'
import { NO_REGISTRY, type Part, SchemaDecoder } from './schema-decoder.ts'
import type { Payload, SchemaChoice } from './types.ts'

function createSerdeSlot(): { serde?: TextSerde; close(): void } {
  return { close: () => {} }
}

/** Returns the user's serde, which keeps the schemas that it has compiled. */
async function openSerde({ config, kafka }: OperationContext): Promise<TextSerde> {
  if (config.urls.registry.length === 0) throw new ProblemError('invalid', NO_REGISTRY)
  const { TextSerde } = await import('@samsa/serde/text')
  return (kafka.own(createSerdeSlot).serde ??= new TextSerde(
    // A version that the user has just registered must apply at once.
    [['latest.cache.ttl.sec', '0'], ...config.services.registry.properties],
    'plain',
  ))
}

/** Converts a topic's keys and values with the schema registry, for one request. */
export class SchemaCodec extends SchemaDecoder {
  readonly #context: OperationContext
  readonly #topic: string

  constructor(context: OperationContext, topic: string) {
    const registry = { ...createSchemaChecks(context), openSerde: () => openSerde(context) }
    super(context.config.urls.registry.length > 0 ? registry : undefined, topic)
    this.#context = context
    this.#topic = topic
  }

  /** Rejects with `ProblemError` if the text is invalid in its encoding. */
  async encode(part: Part | 'headers', payload: Payload | null): Promise<Uint8Array | null> {
    if (payload === null) return null
    const { encoding, text } = payload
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
    return this.withEncoder(part, payload, (encoder) => encoder.encode(text))
  }

  /** Rejects with `ProblemError` if the user may not see the schema, or if it cannot encode. */
  async withEncoder<Value>(
    part: Part,
    { schemaId, message: recordName }: SchemaChoice,
    use: (encoder: TextEncoder) => Value,
  ): Promise<Value> {
    const topic = this.#topic
    try {
      const serde = await openSerde(this.#context)
      if (schemaId === undefined) await openSubject(this.#context, `${topic}-${part}`)
      else await requireSchemaAccess(this.#context, schemaId, serde.findSubject(topic, part) ?? '')
      return use(
        await serde.createEncoder({ topic, part, format: undefined, schemaId, recordName }),
      )
    } catch (error) {
      if ((error as Error).name !== 'SerdeError') throw error
      const { kind, message } = error as SerdeError
      throw kind === 'unavailable'
        ? new ProblemError(kind, message)
        : new ProblemError('invalid', `The ${part} cannot be encoded. ${message}`, part)
    }
  }
}
