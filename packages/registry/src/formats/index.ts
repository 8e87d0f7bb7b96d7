import type { SchemaFormat } from '@samsa/serde'
import { parseAvro } from './avro/avro-schema.ts'
import { parseJsonSchema } from './json/json-schema.ts'
import type { ParseSchema } from './parsed-schema.ts'
import { parseProtobuf } from './protobuf/protobuf-schema.ts'

export * from './parsed-schema.ts'

const parsers: Readonly<Record<SchemaFormat, ParseSchema>> = {
  AVRO: parseAvro,
  JSON: parseJsonSchema,
  PROTOBUF: parseProtobuf,
}

export const parseSchema: ParseSchema = (source, budget) => parsers[source.format](source, budget)
