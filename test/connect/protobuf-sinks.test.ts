/** Sends generated messages, and every built-in type, through ProtobufConverter into Parquet and PostgreSQL. */
import { deepStrictEqual } from 'node:assert'
import { createConverter, startHttpServer } from '@samsa/connectors/sink-testing'
import { type Json, StepBudget, unframe } from '@samsa/serde'
import { KNOWN_FILES } from '@samsa/serde/known-files'
import { protobufFromJson, ProtobufSchema } from '@samsa/serde/protobuf'
import { loadFile } from '@samsa/serde/protobuf-parser'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Database, startPeer } from '../peers/start-peer.ts'
import { compileCases, listGeneratedCases, toPayload } from '../registry/protobuf-peer.ts'
import { deliverToSinks, type SerializedCase } from './support/converted-sinks.ts'

let postgres: Database

beforeAll(async () => {
  postgres = await startPeer('postgres', { config: { fsync: 'off' } })
})

afterAll(() => postgres.remove())

const declareRow = (file: string, type: string): string =>
  `syntax = "proto3"; import "${file}"; message Root { ${type} cell = 1; }`

function listBuiltInCases(): ReturnType<typeof listGeneratedCases> {
  // protoc has its own files for google/protobuf.
  const others = Object.fromEntries(
    [...KNOWN_FILES].filter(([name]) => !name.startsWith('google/protobuf/')),
  )
  return [...KNOWN_FILES]
    .filter(([name]) => !/descriptor|_features/.test(name))
    .flatMap(([name, text]) => {
      const { messages, enums } = loadFile(text, new Map(), new StepBudget()).file
      return [...messages, ...enums].map(({ fullName }) => ({
        seed: 1,
        root: 'root.proto',
        files: {
          ...(name in others && { [name]: text }),
          'root.proto': declareRow(name, fullName),
        },
      }))
    })
}

/** Returns a converter that writes with a given schema. */
async function createWriter({ source: { text, references = new Map() } }: SerializedCase) {
  const { url } = await startHttpServer(({ path }) => {
    const imported = references.get(decodeURIComponent(path.split('/')[2]!))
    const listed = imported
      ? []
      : [...references.keys()].map((name) => ({ name, subject: name, version: 1 }))
    return {
      body: JSON.stringify({
        schemaType: 'PROTOBUF',
        schema: imported ?? text,
        references: listed,
      }),
    }
  })
  return createConverter('Protobuf', {
    'schema.registry.url': url,
    'auto.register.schemas': 'false',
    'use.schema.id': '1',
  })
}

test("Python's values reach the sinks and can be written back, or a report names their field", async () => {
  const cases = (await compileCases([...listBuiltInCases(), ...listGeneratedCases(40)])).map(
    ({ source, values }) => ({
      source,
      payloads: values
        .filter(({ name }) => name.endsWith('Root'))
        .map((each) => toPayload(each, each.written)),
    }),
  )
  const outcomes = await deliverToSinks(cases, postgres)
  for (const [index, { records, reports }] of outcomes.entries()) {
    const each = cases[index]!
    const [schema, writer] = [new ProtobufSchema(each.source), await createWriter(each)]
    const isTruncated = reports.some((report) => /\(google\.\w+\.Time/.test(report))
    const parse = (payload: Buffer): unknown => {
      const { message, value } = schema.decode(payload)
      const json = schema.toJson(message, value)
      const rounded = isTruncated
        ? json.replaceAll(/(\.\d{3})\d+Z/g, '$1Z').replaceAll('.000Z', 'Z')
        : json
      // A decimal's bytes and precision have many spellings, so the next test compares decimals.
      return each.source.text.includes('confluent.type.Decimal') ? {} : JSON.parse(rounded)
    }
    for (const { value, valueSchema, origin } of records) {
      const { payload } = unframe((await writer.encode('t', value, valueSchema))!)
      deepStrictEqual(parse(payload), parse(each.payloads[origin.offset]!))
    }
  }
  expect(outcomes.flatMap(({ problems }) => problems)).toEqual([])
})

test("the extremes of Connect's logical types are kept or reported, and are all kept as text", async () => {
  const extremes: [file: string, type: string, cells: Json[]][] = [
    [
      'google/protobuf/timestamp',
      'google.protobuf.Timestamp',
      ['0001-01-01T00:00:00Z', '9999-12-31T23:59:59.999999999Z'],
    ],
    [
      'google/type/date',
      'google.type.Date',
      [{ year: 1, month: 1, day: 1 }, { year: 9999, month: 12, day: 31 }, {}],
    ],
    ['google/type/timeofday', 'google.type.TimeOfDay', [{}, { hours: 24 }, { nanos: 999_999_999 }]],
    ['google/protobuf/empty', 'uint64', [2n ** 63n - 1n, 2n ** 64n - 1n]],
    [
      'confluent/type/decimal',
      'confluent.type.Decimal',
      [{}, { value: '+y4=', scale: 2 }, { value: 'AQ==', scale: -3 }],
    ],
  ]
  const cases = extremes.map(([file, type, cells]) => {
    const source = { format: 'PROTOBUF', text: declareRow(`${file}.proto`, type) } as const
    const schema = new ProtobufSchema(source)
    const root = schema.findMessage()!
    return {
      source,
      payloads: cells.map((cell) => schema.encode(root, protobufFromJson(root, { cell }))),
    }
  })
  const plain = await deliverToSinks(cases, postgres)
  expect(plain.flatMap(({ problems }) => problems)).toEqual([])
  for (const { reports } of plain) expect(reports.join()).toContain('cell')
  const properties = { 'protobuf.text.types': extremes.map(([, type]) => type).join() }
  const exact = await deliverToSinks(
    cases.map((each) => ({ ...each, properties })),
    postgres,
  )
  expect(exact.flatMap(({ problems, reports }) => [...problems, ...reports])).toEqual([])
  expect(exact.at(-1)!.records.map(({ value }) => value)).toEqual([
    { cell: '0' },
    { cell: '-12.34' },
    { cell: '1000' },
  ])
})
