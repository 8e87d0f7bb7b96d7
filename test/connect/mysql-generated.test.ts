/**
 * Runs random DDL against MySQL and MariaDB. After every statement and restart, the tracked definitions must equal
 * information_schema, and a new row must arrive as the server shows it. The connector's own comparison with the server
 * must find nothing to correct, or it would hide the parser's mistakes.
 */
import { createMySqlSource } from '@samsa/connectors/test-support'
import { Prng } from '@samsa/testkit'
import { createConnection } from 'mysql2/promise'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Database, startPeer } from '../peers/start-peer.ts'
import { listSeeds } from './support/capture-seeds.ts'
import { CAPTURED, RandomDdl } from './support/random-ddl.ts'
import { SchemaCheck } from './support/schema-check.ts'

const STATEMENTS = 40

describe.each(['mysql', 'mariadb'] as const)('%s', (flavor) => {
  let server: Database
  beforeAll(async () => {
    server = await startPeer(flavor, {
      config: { sync_binlog: 0, innodb_flush_log_at_trx_commit: 0 },
    })
  })
  afterAll(() => server?.remove())

  test.for(listSeeds(30))('the tracked schema follows random DDL, seed %i', async (seed) => {
    const random = new Prng(seed)
    const ddl = new RandomDdl(random, 'd')
    const sql = await createConnection({
      uri: server.url,
      jsonStrings: true,
      multipleStatements: true,
      ...(flavor === 'mysql' && { ssl: { rejectUnauthorized: false } }),
    })
    await sql.query(`DROP DATABASE IF EXISTS d; DROP DATABASE IF EXISTS away; CREATE DATABASE d; CREATE DATABASE away; USE d;
      CREATE TABLE marks (mark int PRIMARY KEY); CREATE TABLE t (id int PRIMARY KEY, a text); CREATE TABLE staging (id int, b int)`)
    const world = new SchemaCheck(sql, createMySqlSource(flavor), {
      'database.hostname': server.host,
      'database.port': String(server.port),
      'database.user': server.user,
      'database.password': server.password,
      'database.server.id': '7',
      'topic.prefix': 'p',
      'table.include.list': [...CAPTURED, 'marks'].map((name) => `d.${name}`).join(),
      'schema.history.internal.kafka.topic': 'history',
      'schema.history.internal.store.only.captured.tables.ddl': String(seed % 2 === 0),
    })
    try {
      await world.restart(0)
      await expect(world.check()).resolves.toBeUndefined()
      for (let count = 0; count < STATEMENTS;)
        for (const statement of ddl.next(await world.listTables())) {
          if (!(await world.attempt(statement))) continue
          count++
          world.script.push(statement.replaceAll(/ +/g, ' '))
          if (random.integer(5) === 0) await world.restart(random.integer(4))
          await world.check()
        }
    } catch (error) {
      throw new Error(`After these statements:\n${world.script.join(';\n')}`, { cause: error })
    }
  })
})
