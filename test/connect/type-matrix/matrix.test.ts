/**
 * Copies the edge values of every column type from each source, through each converter, into each sink. A copy must
 * equal its source, or an error or a warning must name the column and say what to do. The values with such a report are
 * listed in `mayBeReported`, so that rejecting everything cannot pass.
 */
import { hash } from 'node:crypto'
import type { ConnectRecord, Properties } from '@samsa/connect/api'
import {
  converterNames,
  createConverter,
  openSession,
  passThrough,
  type Session,
  startHttpServer,
  startRegistry,
} from '@samsa/connectors/sink-testing'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { type DatabaseName, runSql } from '../../peers/databases.ts'
import { type Database, startPeer } from '../../peers/start-peer.ts'
import { type BinlogWorld, startBinlogWorld } from '../support/binlog-task.ts'
import { createDatabase } from '../support/postgres.ts'
import { readCells, type Reading } from './cells.ts'
import { edges, mayBeReported, POSTGRES_TYPES } from './edges.table.ts'
import {
  type Copy,
  copyToS3,
  copyToSql,
  DEFAULT_ID,
  describeCell,
  describeValue,
  findColumnSchema,
  startHttpCopier,
} from './sinks.ts'
import {
  captureBinlog,
  capturePostgres,
  createTables,
  type Delivery,
  expectRefusedKey,
  hasZeroDateKey,
  pollTable,
} from './sources.ts'

const NAMES = ['postgres', 'mysql', 'mariadb'] as const
const ADVICE = /\b(Set|Use|Give|Rename|Correct|Cast|needs) /
const TEXT_MODES = { 'decimal.handling.mode': 'string', 'time.precision.mode': 'isostring' }
const TEXT_MODE_TYPES = /^(numeric|decimal\(65,30\)|date|time|timestamp|datetime\(6\)|hstore)$/

const databases = new Map<DatabaseName, Database>()
const worlds = new Map<DatabaseName, BinlogWorld>()
/** Snapshots and streams, and most converters, give equal records, which are written to the sinks only once. */
const copiesByInput = new Map<string, Map<string, Copy>>()

beforeAll(async () => {
  databases.set('postgres', await startPeer('postgres', { config: { fsync: 'off' } }))
  await runSql(databases.get('postgres')!, POSTGRES_TYPES)
  for (const name of ['mysql', 'mariadb'] as const) {
    const world = await startBinlogWorld(name)
    worlds.set(name, world)
    databases.set(name, world.database)
    await world.sql(
      'CREATE DATABASE source CHARACTER SET utf8mb4; SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
    )
    // Every copy creates and drops a table, which would otherwise wait for the disk several times.
    await world.sql('SET GLOBAL innodb_file_per_table = 0')
    if (name === 'mysql') await world.sql('ALTER INSTANCE DISABLE INNODB REDO_LOG')
  }
})

afterAll(async () => {
  await databases.get('postgres')?.remove()
  for (const world of worlds.values()) await world.stop()
})

function connectionOf(name: DatabaseName, database: string): Properties {
  const { host, port, user, password } = databases.get(name)!
  const url = `jdbc:${name === 'postgres' ? 'postgresql' : name}://${host}:${port}/${database}`
  return { 'connection.url': url, 'connection.user': user, 'connection.password': password }
}

/** The session stays open when a sink fails or stops, because all sinks of a test share it. */
async function connect(
  name: DatabaseName,
  database = databases.get(name)!.database,
): Promise<Session> {
  const { signal } = new AbortController()
  const properties = connectionOf(name, database)
  const session = await openSession({
    config: {},
    properties,
    signal,
    connectorName: 'test',
    logger: { log() {} },
  })
  onTestFinished(session.close.bind(session))
  session.close = () => session.run('ROLLBACK')
  return session
}

async function readSources(name: DatabaseName): Promise<[Session, Delivery[]]> {
  const world = worlds.get(name)
  const postgres = world
    ? undefined
    : await createDatabase(databases.get(name)!, 'source', POSTGRES_TYPES)
  const session = await connect(name, 'source')
  if (world) await session.run("SET sql_mode = ''")
  const tables = await createTables(session, edges[name])
  for (const table of tables.filter(hasZeroDateKey)) await expectRefusedKey(session, table, world!)
  const deliveries: Delivery[] = []
  for (const [mode, more] of Object.entries({ default: {}, text: TEXT_MODES })) {
    const chosen = tables.filter(
      (table) => !hasZeroDateKey(table) && (mode === 'default' || TEXT_MODE_TYPES.test(table.type)),
    )
    const captured = await (world
      ? captureBinlog(
          session,
          chosen,
          world.configOf(mode, { ...more, 'database.include.list': 'source' }),
          world,
        )
      : capturePostgres(session, chosen, {
          ...postgres!.config,
          ...more,
          'slot.name': `${mode}_slot`,
          'hstore.handling.mode': mode === 'text' ? 'map' : 'json',
        }))
    deliveries.push(...captured.map((each) => ({ ...each, path: `${each.path}-${mode}` })))
  }
  for (const table of tables)
    deliveries.push(
      await pollTable(connectionOf(name, 'source'), world ? 'source' : 'public', table),
    )
  return [session, deliveries]
}

function chooseReading({ table, path, records }: Delivery): Reading {
  const [first] = records.values()
  const schema = findColumnSchema(first!)
  // The SQL source passes on the database's text or bytes for a type that Connect lacks.
  const isVerbatim =
    path === 'poll' && schema.name === undefined && /string|bytes/.test(schema.type)
  const logicalName = (schema.type === 'array' ? schema.items : schema).name ?? ''
  return {
    family: isVerbatim ? 'text' : table.family,
    isArray: schema.type === 'array',
    logicalName,
  }
}

/** The snapshot and the stream of a table share their converters, and with them the compiled schemas. */
function createConverters(registry: Properties) {
  return converterNames.map((name) => {
    const logs: string[] = []
    return { name, logs, converter: createConverter(name, registry, logs) }
  })
}

async function convert(
  delivery: Delivery,
  { name, logs, converter }: ReturnType<typeof createConverters>[number],
): Promise<Delivery> {
  const records = new Map<number, ConnectRecord>()
  const errors = new Map<number, string[]>()
  for (const [id, record] of [...delivery.records].toSorted(([a], [b]) => a - b))
    await passThrough(converter, record).then(
      (passed) => records.set(id, passed),
      (error: Error) => errors.set(id, [error.message]),
    )
  const reportsOf = (id: number) =>
    errors.get(id) ?? [
      ...(delivery.table.values.get(id) === 'NULL' ? logs : []),
      ...delivery.reportsOf(id),
    ]
  return { ...delivery, path: `${delivery.path} ${name}`, records, reportsOf }
}

async function startSinks() {
  const sinks = new Map<string, (delivery: Delivery, reading: Reading) => Promise<Copy>>()
  for (const name of NAMES) {
    const session = await connect(name)
    if (name !== 'postgres') await session.run('SET sql_log_bin = 0')
    for (const flavor of ['debezium', 'confluent'] as const)
      sinks.set(`${name}-${flavor}`, (delivery, reading) =>
        copyToSql(session, flavor, delivery, reading),
      )
  }
  for (const format of ['Json', 'Avro'] as const)
    sinks.set(`s3-${format}`, (delivery) => copyToS3(format, delivery))
  sinks.set('http', await startHttpCopier(await startHttpServer()))
  return async (delivery: Delivery, reading: Reading): Promise<Map<string, Copy>> => {
    const { table, records } = delivery
    const rows = [...records].map(([id, record]) => {
      const schema = findColumnSchema(record)
      const { type, name, isOptional, parameters, defaultValue } = schema
      const shape = [
        type,
        name,
        isOptional,
        parameters,
        defaultValue,
        'items' in schema && [schema.items.type, schema.items.name],
      ]
      return [id, describeValue(shape), describeCell(record.value), record.key === null]
    })
    const input = hash('sha256', JSON.stringify([table.role, table.column, reading, rows]))
    if (copiesByInput.has(input)) return copiesByInput.get(input)!
    const copies = new Map<string, Copy>()
    for (const [name, copy] of sinks)
      copies.set(
        name,
        records.size === 0
          ? { cells: new Map(), reportsOf: () => [] }
          : await copy(delivery, reading),
      )
    copiesByInput.set(input, copies)
    return copies
  }
}

class Results {
  readonly counts = { equal: 0, rejected: 0, warned: 0 }
  /** By the type, the value and what happened to it, the paths on which it did. */
  readonly silent = new Map<string, Set<string>>()
  readonly reported = new Map<string, Set<string>>()

  add(
    { table, path, reportsOf }: Delivery,
    sink: string,
    copy: Copy,
    expected: Copy['cells'],
  ): void {
    for (const id of [
      ...table.values.keys(),
      ...(copy.cells.has(DEFAULT_ID) ? [DEFAULT_ID] : []),
    ]) {
      const sourceId = id === DEFAULT_ID ? table.values.size - 1 : id
      const cell = copy.cells.get(id)
      if (cell !== undefined && cell === expected.get(sourceId)) {
        this.counts.equal++
        continue
      }
      const reports = [...copy.reportsOf(id), ...reportsOf(sourceId)]
      const isReported = reports.some((text) => text.includes(table.column) && ADVICE.test(text))
      const outcome = cell === undefined ? 'rejected' : 'warned'
      const subject = `${table.column === 'edge' ? table.type : `column ${table.column}`} ${table.values.get(sourceId)!.slice(0, 32)}`
      const [lines, line] = isReported
        ? [this.reported, `${subject}: ${outcome}`]
        : [
            this.silent,
            `${subject}${id === DEFAULT_ID ? ' as default' : ''}: ${String(cell).slice(0, 60)} ${reports[0]?.slice(0, 250) ?? ''}`,
          ]
      this.counts[outcome]++
      lines.set(line, (lines.get(line) ?? new Set<string>()).add(`${table.role} ${path} ${sink}`))
    }
  }
}

/** Gives each line its number of paths, and the steps that all of them have in common. */
function summarize(lines: ReadonlyMap<string, ReadonlySet<string>>): string[] {
  return [...lines]
    .map(([line, paths]) => {
      const steps = [...paths].map((path) => path.replace('mariadb', 'mysql').split(/[ -]/))
      const common = steps[0]!.filter((step, index) =>
        steps.every(
          (each) => each.at(index) === step || each.at(index - steps[0]!.length) === step,
        ),
      )
      return `${line} on ${paths.size} paths ${common.join(' ')}`.trim()
    })
    .toSorted()
}

test.for(NAMES)(
  'no value from %s changes in silence',
  { timeout: 1_800_000 },
  async (name, { annotate }) => {
    const [session, deliveries] = await readSources(name)
    const [registry, copyToAll, results] = [
      await startRegistry(),
      await startSinks(),
      new Results(),
    ]
    let converters = createConverters(registry)
    for (const delivery of deliveries) {
      if (!delivery.path.startsWith('stream')) converters = createConverters(registry)
      const reading = chooseReading(delivery)
      const stored = await readCells(session, delivery.table.name, reading)
      for (const converter of converters) {
        const converted = await convert(delivery, converter)
        // The SQL copies show that these records are right, so files and requests are compared with the records.
        const received = new Map(
          [...converted.records].map(([id, { value }]) => [id, describeCell(value)]),
        )
        for (const [sink, copy] of await copyToAll(converted, reading))
          results.add(converted, sink, copy, /^(s3|http)/.test(sink) ? received : stored)
      }
    }
    await annotate(
      `${JSON.stringify(results.counts)}, ${copiesByInput.size} distinct inputs so far`,
    )
    const unexpected = summarize(results.reported).filter(
      (line) => !mayBeReported.some((pattern) => pattern.test(line)),
    )
    const problems = [...summarize(results.silent), ...unexpected]
    expect(problems.length, problems.join('\n')).toBe(0)
  },
)
