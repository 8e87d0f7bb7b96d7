/** The SQL sink writes rows around MySQL's and MariaDB's max_allowed_packet. */
import type { Schema } from '@samsa/connect/api'
import { findSink, place, runSink } from '@samsa/connectors/sink-testing'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { runSql } from '../peers/databases.ts'
import { type Database, startPeer } from '../peers/start-peer.ts'

const text: Schema = { type: 'string', isOptional: true }
const valueSchema: Schema = {
  type: 'struct',
  isOptional: false,
  fields: ['id', 'a', 'b'].map((name) => ({ name, schema: text })),
}
const MIB = 1 << 20

describe.for(['mysql', 'mariadb'] as const)('%s', (name) => {
  let database: Database
  beforeAll(async () => void (database = await startPeer(name)), 300_000)
  afterAll(() => database?.remove())

  /** Writes one batch of rows whose two values have the given sizes. Returns the stored sizes and the rejections. */
  async function write(limit: number, sizes: readonly (readonly number[])[], engine = 'InnoDB') {
    await runSql(
      database,
      `SET GLOBAL max_allowed_packet = ${limit}; DROP TABLE IF EXISTS t;
      CREATE TABLE t (id int, a longtext, b longtext) ENGINE=${engine}`,
    )
    const sink = await runSink(findSink('io.debezium.connector.jdbc.JdbcSinkConnector'), {
      'connection.url': `jdbc:mysql://${database.host}:${database.port}/peer?user=${database.user}`,
      'connection.password': database.password,
      'batch.size': '10000',
    })
    const values = sizes.map(([a, b = 0], id) => ({
      id: `${id}`,
      a: 'a'.repeat(a!),
      b: 'b'.repeat(b),
    }))
    const records = place(values.map((value) => ({ value, valueSchema })))
    await sink.write(records)
    const stored = await runSql(database, 'SELECT LENGTH(a) + LENGTH(b) FROM t ORDER BY id')
    return { stored: stored.split('\n').map(Number), rejected: sink.rejected }
  }

  test.for([
    [16_384, [10_000, 10_000], 'InnoDB'],
    [MIB, [MIB + 1], 'InnoDB'],
    [4 * MIB, [5 * MIB], 'InnoDB'],
    [MIB, [2 * MIB], 'MyISAM'],
  ] as const)(
    'a limit of %i rejects only the row of %j bytes in %s',
    async ([limit, row, engine]) => {
      expect(await write(limit, [[1], row, [2]], engine)).toEqual({
        stored: [1, 2],
        rejected: [expect.stringMatching(/^1: Cannot write to `t`.*max_allowed_packet/)],
      })
    },
  )

  test.for([
    [16_384, 5000, [1, 0]],
    [16_384, 3, [16_300, 0]],
    [MIB, 40, [60_000, 0]],
    [MIB, 2, [MIB, MIB]],
    [4 * MIB, 1, [3 * MIB, 3 * MIB]],
  ] as const)('a limit of %i admits %i rows of %j bytes', async ([limit, length, row]) => {
    expect(
      await write(
        limit,
        Array.from({ length }, () => row),
      ),
    ).toEqual({
      stored: Array.from({ length }, () => row[0] + row[1]),
      rejected: [],
    })
  })
})
