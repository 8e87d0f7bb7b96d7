/** Sends the extreme values of Avro's types through AvroConverter into Parquet and PostgreSQL. */
import { AvroSchema } from '@samsa/serde/avro'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Database, startPeer } from '../peers/start-peer.ts'
import { deliverToSinks, type SerializedCase } from './support/converted-sinks.ts'

let postgres: Database

beforeAll(async () => {
  postgres = await startPeer('postgres', { config: { fsync: 'off' } })
})

afterAll(() => postgres.remove())

const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})

/** Serializes records whose only field is `cell`. */
function serialize(type: unknown, values: readonly unknown[]): SerializedCase {
  const source = { format: 'AVRO', text: JSON.stringify(record('Row', { cell: type })) } as const
  const schema = new AvroSchema(source)
  return { source, payloads: values.map((cell) => schema.encode({ cell })) }
}

test('a value is kept, or the error names its field', async () => {
  const outcomes = await deliverToSinks(
    [
      serialize({ type: 'long', logicalType: 'timestamp-millis' }, [-1e14, -1, 0, 1e15]),
      serialize(record('Inner', { a: 'bytes', b: 'float' }), [{ a: Buffer.of(1), b: NaN }]),
      serialize('string', ['a', '\0']),
    ],
    postgres,
  )
  expect(outcomes.flatMap(({ problems }) => problems)).toEqual([])
  expect(outcomes.flatMap(({ reports }) => reports)).toEqual([
    expect.stringMatching(/^sql 1: .*"cell"/),
  ])
})
