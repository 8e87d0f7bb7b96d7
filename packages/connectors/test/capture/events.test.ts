/** Compares the events of a snapshot and a stream with Debezium's, and resumes from every offset. */
import { readFileSync } from 'node:fs'
import type { ConnectRecord, OffsetFields, Struct, StructSchema } from '@samsa/connect/api'
import { createJsonFormatter } from '@samsa/connect/formats'
import { describe, expect, test } from 'vitest'
import { DATABASE, summarize, useRecordings } from '../support/recorded-database.ts'

type Json = Record<string, unknown>

const format = createJsonFormatter('BASE64')
const readFile = (name: string) =>
  readFileSync(new URL(`debezium/${name}`, import.meta.url), 'utf8')
/** Keeps all digits of large integers, and shortens the one long value as the files do. */
const parse = (text: string) =>
  JSON.parse(
    text.replaceAll(/(?<=":)(-?\d{16,})(?=[,}])/g, '"$1"').replace(/x{3000}/, 'x…'),
  ) as Json
const readLines = (name: string) => readFile(`${name}.jsonl`).trim().split('\n').map(parse)
const toJson = ({ value, valueSchema }: ConnectRecord) => parse(format(value, valueSchema))

describe.each(['postgres', 'mysql', 'mariadb'] as const)('%s', (kind) => {
  const create = useRecordings(kind, 'events')
  const family = kind === 'postgres' ? kind : 'mariadb'

  test("types and events are Debezium's, in the snapshot and in the stream", async () => {
    const [before, streamed] = readFile(`${family}.sql`).split(/^-- streamed$/m)
    // Debezium writes -1 for the largest BIGINT UNSIGNED, which fails our task.
    const db = await create(before!, { 'column.exclude.list': `${DATABASE}.kinds.c_big_u` })
    const { records } = await db.run(async (run) => {
      await run.until(() => summarize(run).length > 0)
      await db.sql(...streamed!.trim().split(';\n'))
      await run.until(() => summarize(run).includes('t notes'))
    })
    const kinds = records.filter(({ topic }) => topic.endsWith('.kinds'))
    const rows = kinds.map((record) => toJson(record)['after'] as Json)
    const lines = [...readLines(family), ...(kind === 'mysql' ? readLines(kind) : [])]
    const columns = new Map(lines.map((line) => [line['column'], line]))
    const { fields } = (kinds[1]!.valueSchema as StructSchema).fields[1]!.schema as StructSchema
    expect(fields.map(({ name }) => name)).toEqual(
      [...columns.keys()].filter((name) => name && name !== 'c_big_u'),
    )
    for (const { name, schema } of fields.slice(1)) {
      const {
        read,
        streamed: second = read,
        row3 = null,
        row4 = row3,
        schema: theirs,
      } = columns.get(name)!
      // Debezium writes a column's default for NULL.
      const third = schema.isOptional ? null : row3
      expect(
        rows.map((row) => row[name]),
        name,
      ).toEqual([read, second, third, row4])
      const { type, optional = true, name: logical, parameters } = theirs as Json
      const ours = schema.type.replace('float32', 'float').replace('float64', 'double')
      expect([ours, schema.isOptional, schema.name, schema.parameters], name).toEqual([
        type,
        optional,
        logical,
        parameters,
      ])
    }
    const notes = records.filter(({ topic }) => topic.endsWith('.notes'))
    expect(notes.map((record) => ({ key: record.key, value: toJson(record) }))).toMatchObject(
      lines.filter((line) => 'key' in line),
    )
  })

  test('from every offset, the task continues with exactly the following records', async () => {
    const db = await create('CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE other (id int)', {
      'max.batch.size': '1',
      'provide.transaction.metadata': 'true',
      'table.exclude.list': '.*other',
      ...(kind === 'postgres' && { 'lsn.flush.mode': 'manual' }),
    })
    await db.snapshot()
    // COPY logs all its rows under one LSN.
    const many =
      kind === 'postgres' ? "COPY t FROM PROGRAM 'seq 1 3'" : 'INSERT INTO t VALUES (1), (2), (3)'
    await db.sql(
      `BEGIN; ${many}; INSERT INTO other VALUES (0); UPDATE t SET id = 4 WHERE id = 1; DELETE FROM t WHERE id = 2; COMMIT`,
      'ALTER TABLE t ADD n int',
      'INSERT INTO t VALUES (9, 9)',
    )
    const describeAll = (records: readonly ConnectRecord[]) =>
      records.map(({ key, value }) => {
        const { op, after, transaction, status, event_count: count, ddl } = (value ?? {}) as Struct
        return { key, op, after, transaction, status, count, ddl }
      })
    const stops: [count: number, offset: OffsetFields][] = []
    const whole = await db.run((run) =>
      run.until(({ records, offset }) => {
        if (summarize(run).includes('c t 9,9')) return true
        if (records.length > (stops.at(-1)?.[0] ?? 0)) stops.push([records.length, offset!])
        return false
      }),
    )
    expect(summarize(whole)).toEqual([
      'c t 1',
      'c t 2',
      'c t 3',
      'd t 1',
      'c t 4',
      'd t 2',
      'c t 9,9',
    ])
    expect(stops.length).toBeGreaterThanOrEqual(7)
    const { length } = db.history
    for (const [count, offset] of stops) {
      db.offset = offset
      const rest = await db.run((run) => run.until(() => summarize(run).includes('c t 9,9')))
      expect(describeAll(rest.records), `after ${count} records`).toEqual(
        describeAll(whole.records.slice(count)),
      )
    }
    expect(db.history).toHaveLength(length)
  })

  test('the offset of an interrupted snapshot does not count as complete', async () => {
    const db = await create(
      'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)',
      { 'max.batch.size': '1' },
    )
    await db.run((run) => run.until(() => summarize(run).length > 0))
    expect(summarize(await db.snapshot())).toEqual(['r t 1', 'r t 2', 'r t 3'])
  })
})
