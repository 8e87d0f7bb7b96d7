import { type Json, messageToJson, storedSchemas } from '@samsa/protocol/schema'

/** Converts a stored message to JSON as Apache Kafka's tools print it. */
export function messageJson(name: string, message: unknown, version: number): Json {
  const schema = storedSchemas.find((it) => it.message.name === name)
  return schema === undefined ? null : messageToJson(schema.message, message as object, version)
}
