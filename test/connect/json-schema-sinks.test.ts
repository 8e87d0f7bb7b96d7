/** Sends the valid values of generated JSON schemas through JsonSchemaConverter into Parquet and PostgreSQL. */
import type { Schema, Struct, Value } from '@samsa/connect/api'
import { isJsonArray, isJsonObject, type Json, parseJson, stringifyJson } from '@samsa/serde'
import { JsonSchema } from '@samsa/serde/json-schema'
import { toValueKey } from '@samsa/serde/json-schema-parser'
import { expect, onTestFinished, test } from 'vitest'
import { startPeer } from '../peers/start-peer.ts'
import { type GeneratedSchema, generateSchemas, UNDECLARED } from '../registry/json-schemas.ts'
import { deliverToSinks } from './support/converted-sinks.ts'

const SCHEMAS = 120

/** Lists the scalars of a value as `.a.0=VALUE`. A null is left out, because Connect does not tell it from a missing value. */
function listJson(json: Json | undefined, path: string): string[] {
  if (json === null || json === undefined) return []
  if (!isJsonArray(json) && !isJsonObject(json)) return [`${path}=${toValueKey(json)}`]
  return Object.entries(json).flatMap(([key, member]) => listJson(member, `${path}.${key}`))
}

/** Lists the scalars of a Connect value under the paths that they had in JSON. */
function listConverted(value: Value, schema: Schema, path: string): string[] {
  if (value === null) return []
  if (schema.name === 'io.debezium.data.Json') return listJson(parseJson(value as string), path)
  if (schema.type === 'array')
    return (value as Value[]).flatMap((item, index) =>
      listConverted(item, schema.items, `${path}.${index}`),
    )
  if (schema.type === 'map')
    return [...(value as Map<string, Value>)].flatMap(([key, item]) =>
      listConverted(item, schema.values, `${path}.${key}`),
    )
  if (schema.type !== 'struct') return listJson(value as Json, path)
  return schema.fields.flatMap(({ name, schema: member }) =>
    listConverted(
      (value as Struct)[name]!,
      member,
      /OneOf|^additionalProperties$/.test(name) ? path : `${path}.${name}`,
    ),
  )
}

/** A report has `*` for an index, and `value` for the key of a map. */
function generalize(path: string): string {
  return path.replaceAll(/\.\d+/g, '.*').replaceAll('.k', '.value')
}

function selectValid({ source, values }: GeneratedSchema): Json[] {
  const schema = new JsonSchema(source)
  return values.filter((value) => {
    try {
      schema.validate(stringifyJson(value))
      return true
    } catch {
      return false
    }
  })
}

test('each value is kept, or a report names its field', async () => {
  const postgres = await startPeer('postgres', { config: { fsync: 'off' } })
  onTestFinished(() => postgres.remove())
  const cases = (await generateSchemas(SCHEMAS, 0))
    // The registry of `deliverToSinks` has one list of references, so it cannot serve two files of one name.
    .filter(({ source }) => !source.references!.keys().some((name) => name.includes(' ')))
    .map((each) => ({ ...each, values: selectValid(each) }))
  const outcomes = await deliverToSinks(
    cases.map(({ source, values }) => ({
      source,
      payloads: values.map((value) => Buffer.from(stringifyJson(value))),
    })),
    postgres,
  )
  let whole = 0
  for (const [index, { records, reports, problems }] of outcomes.entries()) {
    const { seed, values } = cases[index]!
    expect(
      [...problems, ...reports.filter((report) => report.startsWith('parquet'))],
      `seed ${seed}`,
    ).toEqual([])
    const lists = reports.join().match(/(?<=(?:declare|rounded in): ).*?(?=\. )/g) ?? []
    const named = lists.flatMap((list) => list.split(', ')).map((field) => generalize(`.${field}.`))
    for (const { value, valueSchema, origin } of records) {
      const sent = new Set(listJson(values[origin.offset], ''))
      const changed = [...sent.symmetricDifference(new Set(listConverted(value, valueSchema!, '')))]
      const silent = changed.filter(
        (scalar) => !named.some((field) => generalize(scalar.replace('=', '.')).startsWith(field)),
      )
      expect(silent, `seed ${seed}: ${reports.join(' ')}`).toEqual([])
      if (changed.every((scalar) => scalar.includes(UNDECLARED))) whole++
    }
  }
  // The others have a number that no Connect type holds, or a property of a branch that they do not match.
  const count = cases.flatMap(({ values }) => values).length
  expect(whole).toBeGreaterThan(Math.max(SCHEMAS, 0.95 * count))
})
