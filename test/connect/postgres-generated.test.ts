/**
 * Runs random changes of publications, partitions and tables under two connectors of one PostgreSQL. For each table,
 * the copy must equal the source, or the task must have failed, or a warning must name the table. Every third seed makes
 * only changes that lose nothing, and then there must be no warning.
 */
import type { Properties, SourcePlugin, Struct } from '@samsa/connect/api'
import { builtInConnectors } from '@samsa/connectors'
import { SourceRun } from '@samsa/connectors/test-support'
import { Prng } from '@samsa/testkit'
import pg from 'pg'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { type Database, startPeer } from '../peers/start-peer.ts'
import { createTimeSkip, listSeeds } from './support/capture-seeds.ts'
import { createDatabase } from './support/postgres.ts'

const plugin = builtInConnectors.find(({ name }) =>
  name.endsWith('.PostgresConnector'),
) as SourcePlugin
const ROUNDS = 5
const COLUMNS = '(id int, k int, n int, PRIMARY KEY (id, k))'
const SETUP = `CREATE SEQUENCE ids; CREATE SCHEMA away; CREATE TABLE a ${COLUMNS}; CREATE TABLE b ${COLUMNS};
  CREATE TABLE p ${COLUMNS} PARTITION BY LIST (k); CREATE TABLE p0 PARTITION OF p FOR VALUES IN (0);
  CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1) PARTITION BY HASH (id);
  CREATE TABLE p1x PARTITION OF p1 FOR VALUES WITH (modulus 2, remainder 0);
  CREATE TABLE p1y PARTITION OF p1 FOR VALUES WITH (modulus 2, remainder 1);
  CREATE TABLE p2 (n int, k int, id int, PRIMARY KEY (id, k))`
/** Each list of patterns, with the tables that it captures whole. */
const LISTS = { 'a,p': 'a,p', 'b,p.*': 'b,p', 'a,b,p,p0': 'a,b,p', 'a,p1': 'a,p1', 'b,p0': 'b,p0' }

let server: Database
beforeAll(async () => {
  server = await startPeer('postgres', { config: { fsync: 'off' } })
})
afterAll(() => server?.remove())

type Pick = <Item>(items: readonly Item[]) => Item

function listWrites(pick: Pick): string[] {
  const tables = ['a', 'b', 'moved', 'away.a', 'p0', 'p1', 'p2', 'p3', 'child']
  return [
    ...tables.map(
      (table) =>
        `INSERT INTO ${table} (id, k, n) VALUES (nextval('ids'), ${Number(table[1]) || 0}, 0)`,
    ),
    `UPDATE ${pick(['a', 'b', 'p'])} SET n = n + 1 WHERE id % 3 = 0`,
    `UPDATE p SET k = ${pick([0, 1])} WHERE id % 7 = 0`,
    `DELETE FROM ${pick(['a', 'b', 'p'])} WHERE id % 5 = 0`,
  ]
}

/** Returns a change, and possibly the statement that undoes it. */
function chooseChange(pick: Pick, isHarmless: boolean): string[] {
  const table = pick(['a', 'b', 'p', 'p0', 'p1'])
  const alter = `ALTER PUBLICATION ${pick(['one', 'one', 'two'])}`
  const k = pick([0, 1, 2])
  const attach = `ALTER TABLE p ATTACH PARTITION p${k} FOR VALUES IN (${k})`
  const drop = `${alter} DROP TABLE ${table}`
  const add = `${alter} ADD TABLE ${table}`
  const harmless = [
    ['CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3)'],
    [
      `CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3); INSERT INTO p VALUES (nextval('ids'), 3, 0)`,
    ],
    [
      'CREATE TABLE p3 (n int, k int NOT NULL, id int NOT NULL); ALTER TABLE p ATTACH PARTITION p3 FOR VALUES IN (3)',
    ],
    [`TRUNCATE ${pick(['a', 'b', 'p'])}`],
    [`VACUUM (FREEZE, ANALYZE) ${table}`],
    [`CREATE INDEX ON ${table} (n); GRANT SELECT ON ${table} TO PUBLIC`],
    [`ALTER TABLE ${table} ADD extra text`, `ALTER TABLE ${table} DROP extra`],
    [`CREATE TABLE unrelated ${COLUMNS}; ${alter} ADD TABLE unrelated`, 'DROP TABLE unrelated'],
  ]
  if (isHarmless) return pick(harmless)
  return pick([
    pick(harmless),
    pick(harmless),
    [drop, add],
    [add, drop],
    [`${drop}; ${add} ${pick(['WHERE (id < 0)', '(id, k)'])}`, `${drop}; ${add}`],
    [
      `${alter} SET (publish = '${pick(['insert', 'update, delete'])}')`,
      `${alter} SET (publish = 'insert, update, delete, truncate')`,
    ],
    [true, false].map((value) => `${alter} SET (publish_via_partition_root = ${value})`),
    ['DROP', 'ADD'].map((verb) => `${alter} ${verb} TABLES IN SCHEMA public`),
    ['DROP PUBLICATION two', 'CREATE PUBLICATION two FOR ALL TABLES'],
    [`ALTER TABLE ${table} SET UNLOGGED`, `ALTER TABLE ${table} SET LOGGED`],
    [`ALTER TABLE ${table} RENAME TO moved`, `ALTER TABLE moved RENAME TO ${table}`],
    ['ALTER TABLE a RENAME TO x; ALTER TABLE b RENAME TO a; ALTER TABLE x RENAME TO b'],
    ['ALTER TABLE a SET SCHEMA away', 'ALTER TABLE away.a SET SCHEMA public'],
    [`ALTER TABLE p DETACH PARTITION p${k}`, attach],
    [attach, `ALTER TABLE p DETACH PARTITION p${k}`],
    [
      `CREATE TABLE p3 ${COLUMNS}; INSERT INTO p3 VALUES (nextval('ids'), 3, 0); ALTER TABLE p ATTACH PARTITION p3 FOR VALUES IN (3)`,
    ],
    [
      `CREATE ${pick(['', 'UNLOGGED'])} TABLE p3 PARTITION OF p FOR VALUES IN (3)`,
      pick(['DROP TABLE p3', 'ALTER TABLE p3 SET LOGGED']),
    ],
    [`TRUNCATE p${k}`],
    [`DROP TABLE p${k}`],
    [`DROP TABLE b; CREATE TABLE b ${COLUMNS}`],
    ['CREATE TABLE child (PRIMARY KEY (id, k)) INHERITS (a)'],
    [`ALTER TABLE ${table} ALTER n TYPE int USING n + 1`],
  ])
}

/** A connector, and the tables that its events build. */
class Copy {
  readonly config: Properties
  readonly tables: readonly string[]
  readonly warnings: string[] = []
  readonly #rows = new Map<string, Map<string, string>>()
  run: SourceRun
  failure: string | undefined

  constructor(config: Properties, tables: readonly string[]) {
    this.config = config
    this.tables = tables
    this.run = new SourceRun(plugin, config)
  }

  async restart(sql: pg.Client): Promise<void> {
    if (this.failure !== undefined) return
    await this.run.stop()
    // The worker would retry until the server has noticed the closed connection.
    const query = `SELECT FROM pg_replication_slots WHERE active AND slot_name = '${this.config['slot.name']}'`
    await vi.waitUntil(async () => (await sql.query(query)).rowCount === 0, 30_000)
    this.run = new SourceRun(plugin, this.config, this.run.offset)
  }

  /** Reads until the connector has checked its tables at or after the LSN. */
  async catchUp(lsn: number, skipTime: () => void): Promise<void> {
    const { run } = this
    if (this.failure !== undefined) return
    await run
      .until(({ logs }) => {
        skipTime()
        return logs.some((line) => Number(/tables checked \D+(\d+)/.exec(line)?.[1]) >= lsn)
      })
      .catch((error: Error) => (this.failure = error.message))
    this.warnings.push(...run.warnings.splice(0))
    for (const { topic, key, value } of run.records.splice(0)) {
      const { op, after } = (value ?? {}) as { op?: string; after: Struct | null }
      if (op === undefined) continue
      const name = topic.split('.')[2]!
      const rows = this.#rows.get(name) ?? new Map<string, string>()
      this.#rows.set(name, rows)
      if (op === 't') rows.clear()
      else if (after === null) rows.delete(JSON.stringify(key, ['id', 'k']))
      else rows.set(JSON.stringify(key, ['id', 'k']), JSON.stringify(after, ['id', 'k', 'n']))
    }
  }

  /** Returns what is wrong with the copy of a table without being reported. */
  async findSilentLoss(sql: pg.Client, table: string): Promise<unknown> {
    const select = (text: string) =>
      sql.query<Record<string, string>>(text).then(
        ({ rows }) => rows,
        () => [],
      )
    const parts = await select(`SELECT relid::text AS name FROM pg_partition_tree('${table}')`)
    const names = [...new Set([table, ...parts.map(({ name }) => name!)])]
    const source = (await select(`SELECT id, k, n FROM ${table}`)).map((row) => JSON.stringify(row))
    const copy = names.flatMap((name) => [...(this.#rows.get(name)?.values() ?? [])])
    const isSummary = (warning: string) => /^Capture is incomplete|no longer apply/.test(warning)
    const status = [
      ...this.warnings.filter((each) => !isSummary(each)),
      this.warnings.findLast(isSummary),
    ].join('\n')
    if (
      new RegExp(`public\\.(${names.join('|')})\\b`).test(status) ||
      source.toSorted().join() === copy.toSorted().join()
    )
      return undefined
    return {
      table,
      status,
      missing: source.filter((row) => !copy.includes(row)),
      extra: copy.filter((row) => !source.includes(row)),
    }
  }
}

function createCopies(pick: Pick, config: Properties, isHarmless: boolean): Copy[] {
  const isViaRoot = pick([true, false])
  const mode = pick(['all_tables', 'filtered', 'filtered'])
  const lists = Object.entries(LISTS).slice(0, isHarmless && isViaRoot ? 3 : undefined)
  return ['one', 'two'].map((name) => {
    const [list, tables] = pick(lists)
    const own = {
      'slot.name': isHarmless ? name : pick([name, name, name, name, name, 'one']),
      'publication.name': pick(['one', name]),
      'publication.autocreate.mode': mode,
      'publish.via.partition.root': String(isViaRoot),
      'table.include.list': list.replaceAll(/[^,]+/g, 'public.$&'),
      'skipped.operations': 'none',
      'heartbeat.interval.ms': '1',
    }
    return new Copy({ ...config, ...own }, tables.split(','))
  })
}

test.for(listSeeds(60))(
  'the copy is complete or the status says otherwise, seed %i',
  async (seed) => {
    const random = new Prng(seed)
    const pick: Pick = (items) => items[random.integer(items.length)]!
    const isHarmless = seed % 3 === 0
    const skipTime = createTimeSkip()
    const database = await createDatabase(server, `db${seed}`, SETUP)
    const sql = new pg.Client(database.url)
    await sql.connect()
    const copies = createCopies(pick, database.config, isHarmless)
    onTestFinished(async () => {
      for (const copy of copies) await copy.run.stop()
      await vi.waitFor(
        () => sql.query('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots'),
        30_000,
      )
      await sql.end()
    })
    const script: string[] = []
    const change = async (text: string) => {
      await sql.query(text).then(
        () => script.push(text),
        () => {},
      )
      for (const write of listWrites(pick)) await sql.query(write).catch(() => {})
    }
    const viaRoot = copies[0]!.config['publish.via.partition.root']
    await change(
      pick([
        '',
        '',
        `CREATE PUBLICATION one FOR TABLES IN SCHEMA public WITH (publish_via_partition_root = ${viaRoot})`,
      ]),
    )
    const undoing: string[] = []
    for (let round = 0; round <= ROUNDS; round++) {
      const { rows } = await sql.query<{ lsn: string }>(
        `SELECT pg_current_wal_flush_lsn() - '0/0' AS lsn`,
      )
      for (const copy of pick([copies, copies.toReversed()])) {
        await copy.catchUp(Number(rows[0]!.lsn), skipTime)
        const story = `${JSON.stringify(copy.config).replace(/.*"slot/, '')}\n${script.join(';\n')}\n`
        if (isHarmless) expect([copy.failure, ...copy.warnings], story).toEqual([undefined])
        if (copy.failure !== undefined)
          expect(copy.failure, story).toMatch(/publication|replication slot/)
        else
          for (const table of copy.tables)
            expect(await copy.findSilentLoss(sql, table), story).toBeUndefined()
      }
      script.push('-- check')
      for (const copy of copies) if (pick([true, false, false])) await copy.restart(sql)
      const [statement, ...undo] = chooseChange(pick, isHarmless)
      await change(statement!)
      undoing.push(...undo)
      if (pick([true, false])) await change(undoing.pop() ?? '')
    }
  },
)
