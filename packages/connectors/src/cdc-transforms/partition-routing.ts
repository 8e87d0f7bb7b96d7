import { isDeepStrictEqual } from 'node:util'
import {
  ConfigError,
  DataError,
  defineTransform,
  getField,
  isStruct,
  type Schema,
  type TransformPlugin,
  type Value,
} from '@samsa/connect/api'
import { DEBEZIUM_VERSION } from '../cdc/schemas.ts'
import { type ChangeEvent, findField, readChangeEvent } from './envelope.ts'
import { hashAsJava, hashWithMurmur } from './java-hash.ts'
import { partitionRoutingKeys } from './keys.table.ts'

const FIELDS_KEY = 'partition.payload.fields'
const INT_MAX = 0x7fffffff

export const partitionRouting: TransformPlugin = defineTransform({
  name: 'io.debezium.transforms.partitions.PartitionRouting',
  version: DEBEZIUM_VERSION,
  config: partitionRoutingKeys,
  create({ config }) {
    const paths = config[FIELDS_KEY].map((field) => field.split('.').map((name) => name.trim()))
    if (paths.length === 0 || paths.flat().includes(''))
      throw new ConfigError(FIELDS_KEY, `${FIELDS_KEY} must list fields such as change.id.`)
    const hash = config['partition.hash.function'] === 'murmur' ? hashWithMurmur : hashAsJava
    let lastDelete: { topic: string; key: Value | undefined; partition: number } | undefined
    return (record) => {
      const { topic, key } = record
      // A tombstone has no fields to hash, and comes directly after its delete. In its key's partition, it would not
      // compact the row away, and a sink could apply it after the row's next insert.
      if (
        record.value === null &&
        lastDelete?.topic === topic &&
        isDeepStrictEqual(lastDelete.key, key)
      )
        return { ...record, partition: lastDelete.partition }
      const event = readChangeEvent(record)
      lastDelete = undefined
      // Truncate events and logical decoding messages have no row.
      if (event === undefined || event.value['op'] === 't' || event.value['op'] === 'm')
        return record
      let sum: number | undefined
      for (const path of paths) {
        const found = findValue(event, path)
        if (found === undefined) continue
        const part = hash(found.value, found.schema)
        if (part === undefined)
          throw new DataError(
            `PartitionRouting cannot hash the struct in ${path.join('.')}. Name one of its fields in ${FIELDS_KEY}.`,
          )
        sum = ((sum ?? 0) + part) | 0
      }
      if (sum === undefined) return record
      const partition = ((sum & INT_MAX) % INT_MAX) % config['partition.topic.num']
      if (event.value['op'] === 'd') lastDelete = { topic, key, partition }
      return { ...record, partition }
    }
  },
})

/** Returns undefined for a field that is null or not in the schema. As in Debezium, a null has the field's default. */
function findValue(
  event: ChangeEvent,
  path: readonly string[],
): { readonly value: Value; readonly schema: Schema } | undefined {
  const row = event.value['op'] === 'd' ? 'before' : 'after'
  let value: Value = event.value
  let schema: Schema = event.schema
  for (const [index, given] of path.entries()) {
    const name = given === 'change' && index < path.length - 1 ? row : given
    const field = findField(schema, name)
    if (field === undefined) return undefined
    // Skipping the field would put a row's delete into another partition than its insert.
    if (!isStruct(value))
      throw new DataError(
        `PartitionRouting needs ${path.join('.')}, but ${path[index - 1]} is null in this event. Use change instead of before or after in ${FIELDS_KEY}.`,
      )
    value = getField(value, name) ?? field.defaultValue ?? null
    schema = field
  }
  return value === null ? undefined : { value, schema }
}
