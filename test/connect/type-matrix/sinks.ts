// Writes the rows of a table with each sink, and reads back what the sink has stored.
import type { ConnectRecord, Schema, Struct, StructSchema, Value } from '@samsa/connect/api'
import {
  createConverter,
  createSqlSink,
  findSink,
  MemoryStore,
  place,
  readAvroObject,
  type Received,
  runS3Sink,
  runSink,
  type Session,
  type SinkRun,
} from '@samsa/connectors/sink-testing'
import { readCells, type Reading } from './cells.ts'
import type { Delivery } from './sources.ts'

/** The ID of a row that is inserted into the copy to read the column's default. */
export const DEFAULT_ID = 99

export interface Copy {
  readonly cells: ReadonlyMap<number, string | null>
  readonly reportsOf: Delivery['reportsOf']
}

/** The schema of the column under test, in a change event or a plain row. */
export function findColumnSchema(record: ConnectRecord): Schema {
  const { fields } = record.valueSchema as StructSchema
  const after = fields.find(({ name }) => name === 'after')?.schema as StructSchema | undefined
  return (after?.fields ?? fields)[1]!.schema
}

/** Returns a text that is equal only for equal values. */
export function describeValue(value: unknown): string {
  if (value instanceof Uint8Array) return `0x${Buffer.from(value).toString('hex')}`
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value !== 'object' || value === null) return String(value)
  const items = Array.isArray(value) || value instanceof Map ? [...value] : Object.entries(value)
  return `[${items.map(describeValue).join()}]`
}

export function describeCell(value: Value): string {
  return describeValue(Object.values((value as Struct)['after'] ?? (value as Struct))[1])
}

/** Writes each record at the offset of its ID. */
async function write(
  sink: SinkRun,
  records: Delivery['records'],
  change: Partial<ConnectRecord> = {},
): Promise<Copy['reportsOf']> {
  const placed = [...records].flatMap(([id, record]) => place([{ ...record, ...change }], id))
  const failure = await sink.write(placed).then(
    () => [],
    (error: Error) => [error.message],
  )
  return (id) => [
    ...sink.rejected.filter((text) => text.startsWith(`${id}: `)),
    ...failure,
    ...sink.logs,
  ]
}

export async function copyToSql(
  session: Session,
  flavor: 'debezium' | 'confluent',
  { table, path, records }: Delivery,
  reading: Reading,
): Promise<Copy> {
  await session.run('DROP TABLE IF EXISTS copy')
  const hasKeys = !path.startsWith('poll')
  const [first] = records.values()
  const keyMode = hasKeys ? 'record_key' : 'record_value'
  const keyFields = hasKeys
    ? ''
    : (first!.valueSchema as StructSchema).fields[table.role === 'key' ? 1 : 0]!.name
  const sink = await runSink(createSqlSink(session, flavor), {
    'connection.url': 'unused',
    'table.name.format': 'copy',
    'insert.mode': 'upsert',
    'delete.enabled': String(hasKeys),
    ...(flavor === 'debezium'
      ? {
          'schema.evolution': 'basic',
          'primary.key.mode': keyMode,
          'primary.key.fields': keyFields,
        }
      : { 'auto.create': 'true', 'pk.mode': keyMode, 'pk.fields': keyFields }),
  })
  const reportsOf = await write(sink, records)
  // The insert fails if the sink has left the default out, except that MySQL then takes an enum's first member.
  if (
    table.role === 'default' &&
    table.type !== 'comma_mood' &&
    findColumnSchema(first!).defaultValue !== undefined
  )
    await session.run(`INSERT INTO copy (id) VALUES (${DEFAULT_ID})`).catch(() => {})
  const cells = await readCells(session, 'copy', reading)
  if (table.role === 'key' && hasKeys) {
    await write(sink, records, { value: null })
    for (const id of (await readCells(session, 'copy', reading)).keys())
      cells.set(id, 'a row that its tombstone does not delete')
  }
  return { cells, reportsOf }
}

async function readJson(text: string, { value, valueSchema }: ConnectRecord): Promise<Value> {
  const converter = createConverter('Json', {})
  const envelope = String(await converter.encode('t', value, valueSchema))
  return (
    await converter.decode(
      't',
      Buffer.from(envelope.replace(/,"payload":.*/s, () => `,"payload":${text}}`)),
    )
  ).value
}

export async function copyToS3(format: 'Json' | 'Avro', { records }: Delivery): Promise<Copy> {
  const store = new MemoryStore()
  const reportsOf = await write(await runS3Sink(store, format, { 'flush.size': '1' }), records)
  const cells = new Map<number, string>()
  for (const [key, bytes] of store.objects) {
    const id = Number(/(\d+)\.\w+$/.exec(key)![1])
    cells.set(
      id,
      describeCell(
        format === 'Avro' ? readAvroObject(bytes) : await readJson(String(bytes), records.get(id)!),
      ),
    )
  }
  return { cells, reportsOf }
}

export async function startHttpCopier(server: {
  url: string
  requests: readonly Received[]
}): Promise<(delivery: Delivery) => Promise<Copy>> {
  const sink = await runSink(findSink('io.confluent.connect.http.HttpSinkConnector'), {
    'http.api.url': server.url,
    'request.body.format': 'json',
  })
  return async ({ records }) => {
    const cells = new Map<number, string>()
    for (const [id, record] of records) {
      await sink.write(place([record]))
      cells.set(
        id,
        describeCell(await readJson(server.requests.at(-1)!.body.replace(/^\[|\]$/g, ''), record)),
      )
    }
    return { cells, reportsOf: () => [] }
  }
}
