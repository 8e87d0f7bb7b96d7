// Avro schemas without the binary encoding, and so without the avsc library.
export * from './logical-time.ts'
export * from './model.ts'
export * from './parse.ts'
export * from './schema-json.ts'
export * from './value-json.ts'
