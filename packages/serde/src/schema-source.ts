export type SchemaFormat = 'AVRO' | 'JSON' | 'PROTOBUF'

export interface SchemaSource {
  readonly format: SchemaFormat
  readonly text: string
  /** The texts of all schemas that this schema references, by name and with dependencies first. */
  readonly references?: ReadonlyMap<string, string>
}

export interface RegisteredSchema extends SchemaSource {
  readonly id: number
}
