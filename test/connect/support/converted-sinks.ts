/**
 * Passes serialized values through a registry converter into Parquet and PostgreSQL, without Kafka, and reads them back.
 * Each sink must store the converter's value or name a field. The caller checks the converter's value itself.
 */
import {
  Decimal,
  type Field,
  type Properties,
  type Schema,
  type SinkRecord,
  type Struct,
  type Value,
} from '@samsa/connect/api'
import {
  createConverter,
  createSqlSink,
  MemoryStore,
  openSession,
  place,
  runS3Sink,
  runSink,
  type Session,
  type SinkRun,
  startHttpServer,
} from '@samsa/connectors/sink-testing'
import {
  frame,
  isJsonArray,
  isJsonObject,
  type Json,
  type JsonObject,
  numberTextOf,
  parseJson,
  type SchemaSource,
} from '@samsa/serde'
import { onTestFinished } from 'vitest'
import type { DatabaseInfo } from '../../peers/databases.ts'
import { describeValue, findTimeType, readField, readParquet } from './parquet-rows.ts'

const CONVERTERS = { AVRO: 'Avro', JSON: 'JsonSchema', PROTOBUF: 'Protobuf' }
const NAMES_FIELD = /\b([Ff]ields?|column|[Pp]roperty) (?!of |to |is |that |for )[^\s.]/

export interface SerializedCase {
  readonly source: SchemaSource
  /** The bytes after the schema ID. Those of Protobuf begin with the message indexes. */
  readonly payloads: readonly Uint8Array[]
  /** More properties of the converter. */
  readonly properties?: Properties
}

export interface SinkOutcome {
  /** What the converter has read. A record's offset is the index of its payload. */
  readonly records: SinkRecord[]
  /** All errors, as in `parquet 3: MESSAGE`, and warnings, as in `sql: MESSAGE` or `converter: MESSAGE`. */
  readonly reports: string[]
  /** The values that a sink has changed or lost without a report, and the errors that name no field. */
  readonly problems: string[]
}

/** Call it inside a test, with many cases at once. Without `postgres`, only Parquet is written. */
export async function deliverToSinks(
  cases: readonly SerializedCase[],
  postgres?: DatabaseInfo,
): Promise<SinkOutcome[]> {
  const url = await serveSchemas(cases.map(({ source }) => source))
  const outcomes: SinkOutcome[] = []
  for (const [index, each] of cases.entries()) outcomes.push(await convert(url, index + 1, each))
  await checkParquet(outcomes)
  if (postgres === undefined) return outcomes
  const session = await connect(postgres)
  for (const outcome of outcomes) {
    const schema = outcome.records[0]?.valueSchema
    if (schema?.type !== 'struct') continue
    // The sink creates no columns for structs, so those go into a second table that has JSON columns.
    for (const [isJson, fields] of Map.groupBy(schema.fields, (field) => hasStruct(field.schema)))
      await checkSql(session, outcome, fields, isJson)
  }
  return outcomes
}

/** A schema's ID is its position from 1. Its references are the versions of a subject with that number. */
async function serveSchemas(sources: readonly SchemaSource[]): Promise<string> {
  const { url } = await startHttpServer(({ path }) => {
    const [, subject, version] = /(\d+)(?:\/versions\/(\d+))?/.exec(path) ?? []
    const source = sources[Number(subject) - 1]
    if (source === undefined) return { status: 404, body: '{"error_code":40403}' }
    const listed = [...(source.references ?? [])]
    const references = listed.map(([name], index) => ({ name, subject, version: index + 1 }))
    const body =
      version === undefined
        ? { schema: source.text, references }
        : { schema: listed[Number(version) - 1]![1] }
    return { body: JSON.stringify({ schemaType: source.format, ...body }) }
  })
  return url
}

function addError({ reports, problems }: SinkOutcome, report: string): void {
  reports.push(report)
  if (!NAMES_FIELD.test(report)) problems.push(`no field is named by ${report}`)
}

async function convert(
  url: string,
  id: number,
  { source, payloads, properties }: SerializedCase,
): Promise<SinkOutcome> {
  const outcome: SinkOutcome = { records: [], reports: [], problems: [] }
  const warnings: string[] = []
  const converter = createConverter(
    CONVERTERS[source.format],
    { 'schema.registry.url': url, ...properties },
    warnings,
  )
  for (const [index, payload] of payloads.entries()) {
    try {
      const { value, schema } = await converter.decode('t', frame(id, payload))
      outcome.records.push(...place([{ value, valueSchema: schema }], index))
    } catch (error) {
      addError(outcome, `converter ${index}: ${(error as Error).message}`)
    }
  }
  outcome.reports.push(...warnings.map((warning) => `converter: ${warning}`))
  return outcome
}

/** Returns the records that the sink has accepted. */
async function write(
  name: string,
  sink: SinkRun,
  records: readonly SinkRecord[],
  outcome: SinkOutcome,
): Promise<SinkRecord[]> {
  try {
    await sink.write(records)
  } catch (error) {
    addError(outcome, `${name} task: ${(error as Error).message}`)
    return []
  }
  for (const message of sink.rejected) addError(outcome, `${name} ${message}`)
  outcome.reports.push(...sink.logs.map((warning) => `${name}: ${warning}`))
  const rejected = new Set(sink.rejected.map((message) => Number.parseInt(message)))
  return records.filter(({ origin }) => !rejected.has(origin.offset))
}

async function checkParquet(outcomes: readonly SinkOutcome[]): Promise<void> {
  const written = []
  for (const outcome of outcomes) {
    const store = new MemoryStore()
    const sink = await runS3Sink(store, 'Parquet', { 'flush.size': '1000000' })
    const records = await write('parquet', sink, outcome.records, outcome)
    // A repeated offset makes the sink upload its open object.
    await sink.write(records.slice(0, 1))
    written.push({ outcome, records, files: store.list() })
  }
  const tables = await readParquet(
    'pyarrow',
    written.flatMap(({ files }) => files),
  )
  for (const { outcome, records, files } of written) {
    const rows = tables.splice(0, files.length).flat()
    for (const [index, { value, valueSchema, origin }] of records.entries()) {
      const expected = describeValue(value, valueSchema!)
      if (!isInParquet(rows[index], value, valueSchema!))
        outcome.problems.push(
          `parquet ${origin.offset}: ${JSON.stringify(expected)} became ${JSON.stringify(rows[index])}`,
        )
    }
  }
}

/** Parquet holds recursive and empty structs as JSON text. */
function isInParquet(cell: unknown, value: Value, schema: Schema): boolean {
  if (value === null || !['struct', 'array', 'map'].includes(schema.type))
    return cell === describeValue(value, schema)
  if (typeof cell === 'string') return isStored(parseJson(cell), value, schema)
  const matchesAll = <Item>(
    items: readonly Item[],
    matches: (part: unknown[], item: Item) => boolean,
  ) =>
    Array.isArray(cell) &&
    cell.length === items.length &&
    items.every((item, index) => matches(cell[index] as unknown[], item))
  if (schema.type === 'struct')
    return matchesAll(
      schema.fields,
      ([name, part], field) =>
        name === field.name && isInParquet(part, readField(value as Struct, field), field.schema),
    )
  if (schema.type === 'map')
    return matchesAll(
      [...(value as Map<Value, Value>)],
      (pair, [key, item]) =>
        isInParquet(pair[0], key, schema.keys) && isInParquet(pair[1], item, schema.values),
    )
  return (
    schema.type === 'array' &&
    matchesAll(value as Value[], (part, item) => isInParquet(part, item, schema.items))
  )
}

/** Opens a session that stays open when a sink stops, because all sinks of a test share it. */
async function connect({ host, port, database, user, password }: DatabaseInfo): Promise<Session> {
  const session = await openSession({
    config: {},
    properties: {
      'connection.url': `jdbc:postgresql://${host}:${port}/${database}`,
      'connection.user': user,
      'connection.password': password,
    },
    signal: new AbortController().signal,
    connectorName: 'test',
    logger: { log() {} },
  })
  onTestFinished(session.close.bind(session))
  session.close = () => session.run('ROLLBACK')
  return session
}

function hasStruct(schema: Schema): boolean {
  return schema.type === 'array' ? hasStruct(schema.items) : schema.type === 'struct'
}

async function checkSql(
  session: Session,
  outcome: SinkOutcome,
  fields: readonly Field[],
  isJson: boolean,
): Promise<void> {
  await session.run('DROP TABLE IF EXISTS t')
  const columns = fields.map(({ name }) => `${session.quote(name)} json`).join()
  if (isJson)
    await session.run(
      `CREATE TABLE t (__connect_topic text, __connect_partition int, __connect_offset bigint, ${columns})`,
    )
  const sink = await runSink(createSqlSink(session, 'confluent'), {
    'connection.url': 'unused',
    'auto.create': 'true',
    'pk.mode': 'kafka',
  })
  const valueSchema: Schema = { type: 'struct', isOptional: false, fields }
  const records = await write(
    'sql',
    sink,
    outcome.records.map((record) => ({ ...record, valueSchema })),
    outcome,
  )
  if (records.length === 0) return
  const query = 'SELECT row_to_json(t.*)::text FROM t ORDER BY __connect_offset'
  await session.run('BEGIN')
  const rows = (
    await Array.fromAsync(session.read(query, await session.describeQuery(query), 1000))
  ).flat(2)
  await session.run('COMMIT')
  for (const [index, { value, origin }] of records.entries()) {
    const row = parseJson(rows[index] ?? '{}') as JsonObject
    for (const field of fields) {
      const expected = readField(value as Struct, field)
      if (isStored(row[field.name], expected, field.schema)) continue
      if (sink.logs.some((warning) => warning.includes(`field ${field.name} `))) continue
      outcome.problems.push(
        `sql ${origin.offset}: ${field.name} is not ${JSON.stringify(describeValue(expected, field.schema))} in ${rows[index]}`,
      )
    }
  }
}

/** Whether a cell in PostgreSQL's JSON, or a part of a JSON column, has a value. */
function isStored(cell: Json | undefined, value: Value, schema: Schema): boolean {
  if (value === null) return (cell ?? null) === null
  if (schema.type === 'struct')
    return (
      isJsonObject(cell) &&
      schema.fields.every((field) =>
        isStored(cell[field.name], readField(value as Struct, field), field.schema),
      )
    )
  if (schema.type === 'array') {
    const items = value as Value[]
    return (
      isJsonArray(cell) &&
      cell.length === items.length &&
      items.every((item, index) => isStored(cell[index], item, schema.items))
    )
  }
  if (schema.type === 'map') {
    const entries = [...(value as Map<string, Value>)]
    return (
      isJsonObject(cell) &&
      Object.keys(cell).length === entries.length &&
      entries.every(([key, item]) => isStored(cell[key], item, schema.values))
    )
  }
  if (value instanceof Uint8Array) {
    const bytes = Buffer.from(value)
    return cell === `\\x${bytes.toString('hex')}` || cell === bytes.toString('base64')
  }
  if (typeof value === 'string' || typeof value === 'boolean') return cell === value
  const text = typeof cell === 'string' ? cell : numberTextOf(cell)
  if (text === undefined) return false
  if (value instanceof Decimal) {
    const stored = Decimal.parse(text)
    const scale = Math.max(stored.scale, value.scale)
    return stored.withScale(scale).unscaled === value.withScale(scale).unscaled
  }
  const number = value as number
  if (schema.type === 'float32')
    return String(Math.fround(Number(text))) === String(Math.fround(number))
  if (schema.type === 'float64') return String(Number(text)) === String(number)
  const time = typeof cell === 'string' ? findTimeType(schema) : undefined
  return time === undefined
    ? text === String(number)
    : parseTime(text) === BigInt(number) * time.factor
}

/** Returns the days of a date, or the nanoseconds of a time or a timestamp. */
function parseTime(text: string): bigint {
  const [, written = 1970, month = 1, day = 1] =
    /^(\d+)-(\d\d)-(\d\d)/.exec(text)?.map(Number) ?? []
  const year = text.endsWith('BC') ? 1 - written : written
  // The calendar repeats after 400 years, or 146,097 days, and JavaScript's dates end before PostgreSQL's.
  const days =
    Date.UTC(2000 + (year % 400), month - 1, day) / 86_400_000 +
    (Math.trunc(year / 400) - 5) * 146_097
  const [, hours, minutes, seconds] = /(\d\d):(\d\d):([\d.]+)/.exec(text)?.map(Number) ?? []
  if (hours === undefined) return BigInt(days)
  return (
    BigInt((days * 24 + hours) * 60 + minutes!) * 60_000_000_000n +
    BigInt(Math.round(seconds! * 1e9))
  )
}
