import { isDeepStrictEqual } from 'node:util'
import {
  defineTransform,
  getField,
  isStruct,
  type Schema,
  type TransformPlugin,
} from '@samsa/connect/api'
import { DEBEZIUM_VERSION, optional } from '../cdc/schemas.ts'
import { findField, readChangeEvent } from './envelope.ts'
import { changedStateKeys } from './keys.table.ts'

export const extractChangedRecordState: TransformPlugin = defineTransform({
  name: 'io.debezium.transforms.ExtractChangedRecordState',
  version: DEBEZIUM_VERSION,
  config: changedStateKeys,
  create({ config }) {
    const outputs = (['changed', 'unchanged'] as const).flatMap((list) => {
      const key = config[`header.${list}.name`]
      const schema: Schema = {
        type: 'array',
        items: optional('string'),
        isOptional: true,
        name: key,
      }
      return key ? [{ list, key, schema }] : []
    })
    return (record) => {
      const event = readChangeEvent(record)
      if (event === undefined) return record
      const { before, after } = event.value
      const row = findField(event.schema, 'after')
      const lists = { changed: [] as string[], unchanged: [] as string[] }
      if (isStruct(before) && isStruct(after) && row?.type === 'struct')
        for (const { name } of row.fields) {
          const isSame = isDeepStrictEqual(
            getField(before, name) ?? null,
            getField(after, name) ?? null,
          )
          lists[isSame ? 'unchanged' : 'changed'].push(name)
        }
      const added = outputs.map(({ list, key, schema }) => ({ key, value: lists[list], schema }))
      return { ...record, headers: [...(record.headers ?? []), ...added] }
    }
  },
})
