// Converts between JSON text and records in the schema registry's wire format, for the CLI and the HTTP bridge. Load
// this module only with a dynamic `import()`, because the build puts it and the schema libraries in a separate script.
import { Buffer } from 'node:buffer'
import { AsyncCache, type Awaitable, whenReady } from './async-cache.ts'
import type { AvroType } from './avro/model.ts'
import { BoundedCache } from './bounded-cache.ts'
import { compactJson, parseAndCompact } from './compact-json.ts'
import { type ExampleOptions, findExample } from './examples/example.ts'
import type { compileFilter } from './filter/record-filter.ts'
import { JsonOutput } from './json-output.ts'
import { type Json, parseJson } from './json.ts'
import { CACHED_SCHEMAS_MAX, RegistryClient } from './registry/client.ts'
import { readRegistrySettings } from './registry/settings.ts'
import {
  describeAmbiguousTypes,
  type SchemaFormat,
  type SchemaImport,
  type SchemaSource,
  withImports,
} from './schema-source.ts'
import { SerdeError, translateErrors } from './serde-error.ts'
import { frame, unframe, unframeHeader } from './wire.ts'

export { findImports } from './imports/find-imports.ts'
export { findSchemaHeader } from './wire.ts'
export type { SubjectError } from './serde-error.ts'
export type { SchemaFormat, SchemaImport, SerdeError }

/** Gives the CLI the record filter from this script, which has re2js already, so that its own script stays small. */
export async function loadFilterCompiler(): Promise<typeof compileFilter> {
  return (await import('./filter/record-filter.ts')).compileFilter
}

export interface EncoderRequest {
  readonly topic: string
  readonly part: 'key' | 'value'
  /** The schema type, which is required with `schemaText`. If it is set, a registered schema must have this type. */
  readonly format: SchemaFormat | undefined
  /** The schema to serialize with. If neither it nor a schema ID is given, the subject's latest schema is used. */
  readonly schemaText?: string | undefined
  /** The schemas that `schemaText` uses. They are registered first, and become its references. */
  readonly imports?: readonly SchemaImport[] | undefined
  readonly schemaId?: number | undefined
  /**
   * The name of the Protobuf message type to encode. It is also the record name from which RecordNameStrategy and
   * TopicRecordNameStrategy derive the subject, unless `schemaText` supplies that name.
   */
  readonly recordName?: string | undefined
}

export interface TextEncoder {
  readonly schemaId: number
  readonly format: SchemaFormat
  readonly recordName: string | undefined
  /** The message types of a Protobuf schema, each of which a request can name. */
  readonly messages: readonly string[]
  encode(json: string): Uint8Array
  /** Returns JSON that `encode` accepts, or undefined if none was found. Its dates and times are `nowMs`. */
  createExample(nowMs: number): string | undefined
}

type OnWarning = (warning: string) => void

interface Codec {
  readonly messages?: readonly string[]
  buildExample(options: ExampleOptions, name: string | undefined): Json | undefined
  readonly avroType?: AvroType
  /** Returns the full name of the Avro record or Protobuf message, or the title of the JSON schema. */
  resolveName(name: string | undefined): string | undefined
  createEncoder(name: string | undefined): (json: string) => Uint8Array
  /** Returns JSON as UTF-8, which may be a view of `payload`. */
  decode(payload: Buffer, onIncomplete: OnWarning | undefined): Buffer
}

/** Decodes a key or value to one line of JSON in UTF-8. See `TextSerde.decode`. */
export type TextDecoder = (bytes: Uint8Array, header?: Uint8Array) => Awaitable<Buffer>

const CACHED_TEXT_LENGTH_MAX = 4 * 1024 * 1024

function parse(text: string): Json {
  return translateErrors('record', 'Invalid JSON', () => parseJson(text))
}

/** Converts between JSON text and the schema registry wire format. Methods throw or reject with `SerdeError`. */
export class TextSerde {
  readonly #registry: RegistryClient
  readonly #isPlain: boolean
  readonly #countsMapEntries: boolean | undefined
  readonly #onWarning: OnWarning | undefined
  readonly #bySchema = new AsyncCache<SchemaSource, Codec>(CACHED_SCHEMAS_MAX)
  readonly #output = new JsonOutput()
  readonly #byText = new BoundedCache<string, Codec>(CACHED_TEXT_LENGTH_MAX)

  /**
   * `avroStyle` selects Avro's JSON encoding, or plain JSON with unwrapped optional values and numeric decimals.
   * Only the plain style checks logical types, because Avro's JSON encoding knows only the underlying ones.
   * `onWarning` is called for each record whose JSON may be incomplete or of the wrong Protobuf message.
   */
  constructor(
    properties: Iterable<readonly [string, string]>,
    avroStyle: 'standard' | 'plain',
    onWarning?: OnWarning,
  ) {
    const settings = readRegistrySettings(properties)
    this.#registry = new RegistryClient(settings)
    this.#countsMapEntries = settings.countsMapEntries
    this.#onWarning = onWarning
    this.#isPlain = avroStyle === 'plain'
  }

  async createEncoder(request: EncoderRequest): Promise<TextEncoder> {
    const { format, schemaText: text, imports = [], schemaId, recordName } = request
    const registry = this.#registry
    const own =
      text === undefined || schemaId !== undefined ? undefined : withImports(format!, text, imports)
    const ownCodec = own && (await this.#compileOnce(own))
    const fullName = ownCodec?.resolveName(recordName) ?? recordName
    const chosen = await (schemaId === undefined
      ? registry.chooseSchema(registry.subjectOf({ ...request, recordName: fullName }), own)
      : registry.checkRules(
          await registry.getById(schemaId, this.findSubject(request.topic, request.part)),
        ))
    if (chosen.format !== (format ?? chosen.format))
      throw new SerdeError('schema', `Schema ${chosen.id} is ${chosen.format}, not ${format}.`)
    const codec = await this.#compileOnce(chosen)
    const encode = codec.createEncoder(recordName)
    return {
      schemaId: chosen.id,
      format: chosen.format,
      recordName: codec.resolveName(recordName),
      messages: codec.messages ?? [],
      encode: (json) => frame(chosen.id, encode(json)),
      createExample: (nowMs) =>
        findExample((options) => codec.buildExample(options, recordName), encode, nowMs),
    }
  }

  findSubject(topic: string, part: 'key' | 'value'): string | undefined {
    return this.#registry.findTopicSubject(topic, part)
  }

  /**
   * Decodes an Avro, Protobuf or JSON Schema key or value to one line of JSON. The schema is named by the prefix of
   * `bytes`, or by `header`, which comes from `findSchemaHeader`. `subject` chooses among the contexts that have the ID.
   * `onIncomplete` is called for each value that the JSON lacks.
   */
  decode(
    bytes: Uint8Array,
    header?: Uint8Array,
    subject?: string,
    onIncomplete: OnWarning | undefined = this.#onWarning,
  ): Awaitable<string> {
    return whenReady(this.createDecoder(subject, onIncomplete)(bytes, header), String)
  }

  /** Like `decode` for many records of one subject. */
  createDecoder(
    subject?: string,
    onIncomplete: OnWarning | undefined = this.#onWarning,
  ): TextDecoder {
    let last: { readonly schemaId: number | string; readonly codec: Codec } | undefined
    return (bytes, header) => {
      const { schemaId, payload } =
        header === undefined ? unframe(bytes) : unframeHeader(header, bytes)
      if (last?.schemaId === schemaId) return last.codec.decode(payload, onIncomplete)
      return whenReady(this.#findCodec(schemaId, subject), (codec) => {
        last = { schemaId, codec }
        return codec.decode(payload, onIncomplete)
      })
    }
  }

  /** Returns the type with which `decode` reads the same arguments, or undefined if their schema is not Avro. */
  findAvroType(
    bytes: Uint8Array,
    header?: Uint8Array,
    subject?: string,
  ): Awaitable<AvroType | undefined> {
    const { schemaId } = header === undefined ? unframe(bytes) : unframeHeader(header, bytes)
    return whenReady(this.#findCodec(schemaId, subject), ({ avroType }) => avroType)
  }

  #findCodec(schemaId: number | string, subject: string | undefined): Awaitable<Codec> {
    const registry = this.#registry
    const found: Awaitable<SchemaSource> =
      typeof schemaId === 'number'
        ? registry.getById(schemaId, subject)
        : registry.getByGuid(schemaId)
    return whenReady(found, (source) => this.#bySchema.get(source, () => this.#compile(source)))
  }

  async #compileOnce(source: SchemaSource): Promise<Codec> {
    const key = [source.format, source.text, ...(source.references ?? [])].join('\0')
    return this.#byText.get(key) ?? this.#byText.set(key, await this.#compile(source), key.length)
  }

  async #compile(source: SchemaSource): Promise<Codec> {
    if (source.format === 'AVRO') {
      const { AvroSchema, avroFromJson, checkLogicalTypes, hasCheckedTypes } =
        await import('./formats/avro.ts')
      const { buildAvroExample } = await import('./examples/avro.ts')
      const schema = new AvroSchema(source)
      const isChecked = this.#isPlain && hasCheckedTypes(schema.root)
      return {
        buildExample: (options) => buildAvroExample(schema.root, options),
        avroType: schema.root,
        resolveName: () => schema.recordName,
        createEncoder: () => (json) =>
          translateErrors('record', 'Invalid value', () => {
            const value = avroFromJson(schema.root, parse(json), this.#isPlain)
            if (isChecked) checkLogicalTypes(schema.root, value)
            return schema.encode(value)
          }),
        decode: (payload, onIncomplete) => {
          if (source.ambiguousType !== undefined)
            onIncomplete?.(describeAmbiguousTypes(source.ambiguousType))
          return schema.toJson(payload, this.#isPlain, this.#output)
        },
      }
    }
    if (source.format === 'PROTOBUF') {
      const { ProtobufSchema, protobufFromJson } = await import('./formats/protobuf.ts')
      const { buildProtobufExample } = await import('./examples/protobuf.ts')
      const schema = new ProtobufSchema(source, {
        countsMapEntries: this.#countsMapEntries,
        onAmbiguity: this.#onWarning,
      })
      const find = (name: string | undefined) => {
        const message = schema.findMessage(name)
        if (message !== undefined) return message
        throw new SerdeError('schema', `The Protobuf schema has no message ${name}.`)
      }
      return {
        messages: schema.messageNames,
        buildExample: (options, name) => buildProtobufExample(find(name), options),
        resolveName: (name) => find(name).fullName,
        createEncoder(name) {
          const message = find(name)
          return (json) => schema.encode(message, protobufFromJson(message, parse(json)))
        },
        decode(payload, onIncomplete) {
          const onMismatch = (field: string): void =>
            onIncomplete?.(
              `A value of field ${field} does not match its record's schema, so it is left out, or its invalid UTF-8 is replaced. Register the schema that the producer uses.`,
            )
          const { message, value } = schema.decode(payload, onMismatch)
          return Buffer.from(schema.toJson(message, value, message.fullName, onMismatch))
        },
      }
    }
    return this.#compileJson(source)
  }

  async #compileJson(source: SchemaSource): Promise<Codec> {
    const { JsonSchema } = await import('./formats/json-schema.ts')
    const { buildJsonExample } = await import('./examples/json-schema.ts')
    const schema = new JsonSchema(source)
    return {
      buildExample: (options) => buildJsonExample(schema.root, options),
      resolveName: () => schema.recordName,
      createEncoder: () => (json) => {
        const { value, compact } = parseAndCompact(json)
        schema.validateValue(value, compact.length)
        return Buffer.from(compact)
      },
      decode: compactJson,
    }
  }
}
