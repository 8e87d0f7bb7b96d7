import type { Schema } from '@samsa/connect/api'

/** An optional schema. */
export function of(type: Schema['type'], name?: string, more?: object): Schema {
  return { type, name, isOptional: true, ...more } as Schema
}

export function struct(fields: Record<string, Schema>, name?: string): Schema {
  return of('struct', name, {
    fields: Object.entries(fields).map(([field, schema]) => ({ name: field, schema })),
  })
}
