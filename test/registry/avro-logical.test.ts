import { parseJson } from '@samsa/serde'
import { avroFromJson, AvroSchema } from '@samsa/serde/avro'
import { expect, test } from 'vitest'
import { logicalCases } from '@samsa/serde/logical-cases'
import { runAvroProgram } from './avro-java.ts'

test('Avro for Java converts the values that Samsa allows, and fails on those that it forbids', async () => {
  const cases = logicalCases.flatMap(({ type, allowed, forbidden }) => {
    const schema = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type }] })
    const avro = new AvroSchema({ format: 'AVRO', text: schema })
    return [...allowed, ...forbidden].map((json) => {
      const value = avroFromJson(avro.root, parseJson(`{"a":${json}}`), true)
      const bytes = avro.encodeDatum(value).toString('base64')
      return { schema, bytes, json, type, isAllowed: allowed.includes(json) }
    })
  })
  const converts = await runAvroProgram<boolean>('ConvertAvro.java', cases)
  const differing = cases.filter(({ isAllowed }, index) => isAllowed !== converts[index])
  // Java's UUID.fromString takes groups of any length, which the specification does not allow.
  expect(differing).toMatchObject([{ json: '"1-1-1-1-1"', isAllowed: false }])
})
