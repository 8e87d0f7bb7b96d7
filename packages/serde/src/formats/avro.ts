import type { SchemaSource } from '../schema-source.ts'
import { translateErrors } from '../serde-error.ts'
import { AvroBinary } from './avro-binary.ts'
import { type AvroNode, parseAvroTree } from './avro-tree.ts'

export { avroFromJson, avroToJson } from './avro-json.ts'
export type { AvroField, AvroNode } from './avro-tree.ts'

/**
 * A compiled Avro schema. In its values a long is a number or a bigint, bytes are a Buffer, and a union is null or
 * an object whose only key is the name of the branch.
 */
export class AvroSchema {
  readonly root: AvroNode
  readonly recordName: string | undefined
  readonly #binary: AvroBinary

  constructor(source: SchemaSource) {
    const root = translateErrors('schema', 'Invalid Avro schema', () => parseAvroTree(source))
    this.root = root
    const main = root.type === 'union' ? root.branches.find(({ type }) => type !== 'null') : root
    this.recordName = main?.type === 'record' ? main.name : undefined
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
    return this.root.type === 'bytes' ? (value as Buffer) : this.encodeDatum(value)
  }

  decode(payload: Buffer): unknown {
    if (this.root.type === 'bytes') return payload
    return translateErrors('record', 'Invalid Avro data', () => this.#binary.decode(payload))
  }
}
