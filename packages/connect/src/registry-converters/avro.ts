// Encodes and decodes Connect values as Avro. Sinks that write Avro files import it as `@samsa/connect/avro`, with
// `import()`, so that other sinks do not load it.
import { AvroSchema } from '@samsa/serde/avro'
import type { Schema, Value } from '../api/index.ts'
import { type AvroMappingOptions, fromAvroSchema, toAvroSchema } from './avro-schemas.ts'
import { compileAvroWriter, type OnAvroLoss, readAvroValue } from './avro-values.ts'
import type { Mapping } from './mapping.ts'

export type { AvroMappingOptions }

export interface AvroOptions extends AvroMappingOptions {
  readonly replacesNull: boolean
  readonly onLoss?: OnAvroLoss
}

export interface AvroEncoder {
  /** The Avro schema as JSON, for the `avro.schema` header of a container file. */
  readonly schemaText: string
  /** Returns Avro's binary encoding, without a schema ID. */
  encode(value: Value): Uint8Array
}

/** Maps a Connect schema to Avro as Confluent's converter and S3 sink do. */
export function createAvroEncoder(schema: Schema, options: AvroOptions): AvroEncoder {
  const schemaText = toAvroSchema(schema, options)
  const avro = new AvroSchema({ format: 'AVRO', text: schemaText })
  const write = compileAvroWriter(avro.root, schema, options.replacesNull)
  return { schemaText, encode: (value) => avro.encodeDatum(write(value)) }
}

export function createAvroMapping(options: AvroOptions): Mapping {
  return {
    describe(schema) {
      const text = toAvroSchema(schema, options)
      return { text, recordName: new AvroSchema({ format: 'AVRO', text }).recordName }
    },
    createWriter(source, schema) {
      const avro = new AvroSchema(source)
      const write = compileAvroWriter(avro.root, schema, options.replacesNull, options.onLoss)
      return (value) => avro.encode(write(value))
    },
    createReader(source) {
      if (source.ambiguousType !== undefined) options.onLoss?.('versions', source.ambiguousType)
      const avro = new AvroSchema(source)
      const schema = fromAvroSchema(avro.root, options)
      return (payload) => ({
        value: readAvroValue(avro.root, schema, avro.decode(payload)),
        schema,
      })
    },
  }
}
