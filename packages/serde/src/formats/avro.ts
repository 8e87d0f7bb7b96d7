import { AvroBinary } from '../avro/binary.ts'
import type { AvroType } from '../avro/model.ts'
import { parseAvroLeniently } from '../avro/parse.ts'
import { AvroPrinter } from '../avro/print-json.ts'
import { JsonOutput } from '../json-output.ts'
import type { SchemaSource } from '../schema-source.ts'
import { translateErrors } from '../serde-error.ts'

export { checkLogicalTypes, hasCheckedTypes } from '../avro/logical-values.ts'
export { avroFromJson } from '../avro/value-json.ts'

/**
 * A compiled Avro schema. In its values a long is a number or a bigint, bytes are a Buffer, and a union is null or
 * an object whose only key is the name of the branch.
 */
export class AvroSchema {
  readonly root: AvroType
  readonly recordName: string | undefined
  readonly #binary: AvroBinary
  readonly #printers = new Map<boolean, AvroPrinter>()

  constructor(source: SchemaSource) {
    const root = translateErrors('schema', 'Invalid Avro schema', () => parseAvroLeniently(source))
    this.root = root
    const main = root.kind === 'union' ? root.branches.find(({ kind }) => kind !== 'null') : root
    this.recordName = main?.kind === 'record' ? main.name.full : undefined
    this.#binary = translateErrors('schema', 'Invalid Avro schema', () => new AvroBinary(root))
  }

  /** Encodes a value in Avro's standard binary encoding, as used in an Avro container file. */
  encodeDatum(value: unknown): Buffer {
    return translateErrors('record', 'The value does not match its Avro schema', () =>
      this.#binary.encode(value),
    )
  }

  /** Encodes a Kafka key or value in Avro. As in Confluent's serializer, top-level `bytes` get no length prefix. */
  encode(value: unknown): Buffer {
    return this.root.kind === 'bytes' ? (value as Buffer) : this.encodeDatum(value)
  }

  decode(payload: Buffer): unknown {
    if (this.root.kind === 'bytes') return payload
    return translateErrors('record', 'Invalid Avro data', () => this.#binary.decode(payload))
  }

  /** Decodes a Kafka key or value to JSON in UTF-8, in the plain style or in Avro's JSON encoding. */
  toJson(payload: Buffer, isPlain: boolean, output: JsonOutput = new JsonOutput()): Buffer {
    return translateErrors('record', 'Invalid Avro data', () => {
      let printer = this.#printers.get(isPlain)
      if (printer === undefined)
        this.#printers.set(isPlain, (printer = new AvroPrinter(this.root, isPlain)))
      printer.print(payload, output.begin())
      return output.finish()
    })
  }
}
