import { expect, test } from 'vitest'
import { JsonSchema } from '../src/formats/json-schema.ts'

function validate(schema: object, value: unknown): void {
  new JsonSchema({ format: 'JSON', text: JSON.stringify(schema) }).validate(JSON.stringify(value))
}

const data = { id: 'a', exclusiveMinimum: false }

test.each([{ enum: [data] }, { const: data }])(
  'the values in %j are not read as keywords',
  (schema) => {
    expect(() => validate(schema, data)).not.toThrow()
    expect(() => validate(schema, { $id: 'a' })).toThrow('must be equal')
  },
)

test("a property that is named like a keyword still has draft 4's limits", () => {
  const schema = { properties: { enum: { allOf: [{ minimum: 1, exclusiveMinimum: true }] } } }
  expect(() => validate(schema, { enum: 2 })).not.toThrow()
  expect(() => validate(schema, { enum: 1 })).toThrow('Field enum must be > 1')
})
