/** The SQL sink loses its connection to MySQL or MariaDB, as a user without the TRIGGER privilege. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { RetriableError, type Schema } from '@samsa/connect/api'
import { findSink, place, runSink } from '@samsa/connectors/sink-testing'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { runSql } from '../peers/databases.ts'
import { type Database, startPeer } from '../peers/start-peer.ts'

const schema: Schema = {
  type: 'struct',
  isOptional: false,
  fields: [{ name: 'id', schema: { type: 'int32', isOptional: false } }],
}
const COM_STMT_EXECUTE = 0x17
type Step = 'INSERT' | 'COMMIT'

describe.for(['mysql', 'mariadb'] as const)('%s', (name) => {
  let database: Database
  const sql = async (text: string) => (await runSql(database, text)).replaceAll('\n', ' ')
  beforeAll(async () => {
    // With GTIDs, MySQL can reject a statement that writes to both InnoDB and MyISAM.
    const config = name === 'mysql' ? { 'gtid-mode': 'OFF', 'enforce-gtid-consistency': 'OFF' } : {}
    database = await startPeer(name, { config })
    await sql(
      "CREATE USER sink IDENTIFIED BY 'secret'; GRANT SELECT, INSERT, UPDATE ON peer.* TO sink",
    )
    // After one login with TLS, MySQL accepts the password without TLS, which lets the proxy read the requests.
    await runSql({ ...database, client: [...database.client, '-usink', '-psecret'] }, 'DO 1')
  }, 300_000)
  afterAll(() => database?.remove())

  const create = (table: string, engine = 'InnoDB') =>
    sql(`CREATE TABLE ${table} (id int PRIMARY KEY) ENGINE=${engine}`)
  const addTrigger = (table: string, engine = 'MyISAM') =>
    sql(`CREATE TABLE ${table}_log (id int) ENGINE=${engine};
      CREATE PROCEDURE ${table}(id int) INSERT INTO ${table}_log SELECT id FROM dual WHERE id > 0;
      CREATE TRIGGER ${table} BEFORE INSERT ON ${table} FOR EACH ROW CALL ${table}(NEW.id)`)
  const readLog = (table: string) => sql(`SELECT id FROM ${table}_log ORDER BY id`)

  /** Starts a sink behind a proxy that can close the connection in place of a response, and reject queries. */
  async function startSink(topic: string, unsupported?: RegExp) {
    let losses: Step[] = []
    const proxy = createServer((client) => {
      const server = connect(database.port, database.host)
      let isLost = false
      client.on('data', (request: Buffer) => {
        const step =
          request[3] === 0 && request[4] === COM_STMT_EXECUTE
            ? 'INSERT'
            : request.toString('utf8', 5)
        isLost = step === losses[0]
        if (isLost) losses.shift()
        // Overwriting the query's first letter causes a syntax error.
        if (unsupported?.test(step)) request.write('?', 5)
        server.write(request)
      })
      server.on('data', (response) => (isLost ? client.destroy() : client.write(response)))
      client.on('error', () => {}).on('close', () => server.destroy())
      server.on('error', () => {}).on('close', () => client.destroy())
    }).listen(0, database.host)
    await once(proxy, 'listening')
    onTestFinished(() => void proxy.close())
    const sink = await runSink(findSink('io.debezium.connector.jdbc.JdbcSinkConnector'), {
      'connection.url': `jdbc:mysql://${database.host}:${(proxy.address() as AddressInfo).port}/peer?user=sink&sslMode=DISABLED`,
      'connection.password': 'secret',
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_key',
    })
    /** Retries as the worker does, while the connection is lost `count` times at `step`. */
    const deliver = async (ids: number[], step?: Step, count = 1) => {
      losses = step ? Array.from({ length: count }, () => step) : []
      const records = place(
        ids.map((id) => ({
          topic,
          key: { id },
          keySchema: schema,
          value: { id },
          valueSchema: schema,
        })),
        ids[0],
      )
      for (;;)
        try {
          await sink.write(records)
          expect(losses).toEqual([])
          return
        } catch (error) {
          if (!(error instanceof RetriableError)) throw error
        }
    }
    return { ...sink, deliver }
  }

  test.for(name === 'mysql' ? ['MyISAM'] : ['MyISAM', 'Aria'])(
    'a trigger created later repeats no %s row, and the advice in the error works',
    async (engine) => {
      const table = engine.toLowerCase()
      await create(table)
      const sink = await startSink(table)
      await sink.deliver([0])
      await addTrigger(table, engine)
      for (const id of [1, 0]) await sink.deliver([id])
      await expect(sink.deliver([2, 3], 'INSERT')).rejects.toThrow(
        /t-0 from offset 2.*ENGINE=InnoDB/,
      )
      expect([await readLog(table), sink.isAtomic()]).toEqual(['1 2 3', false])
      await sql(`DELETE FROM ${table}_log WHERE id >= 2; ALTER TABLE ${table}_log ENGINE=InnoDB`)
      const restarted = await startSink(table)
      await restarted.deliver([2, 3], 'INSERT')
      expect([await readLog(table), restarted.logs]).toEqual(['1 2 3', []])
      expect(await sql(`SELECT id FROM ${table} ORDER BY id`)).toBe('0 1 2 3')
    },
  )

  test.for([
    ['lost_commit', [1, 2], 'COMMIT', 1, 'ENGINE=InnoDB', '1 2'],
    ['lost_insert', [1, 2], 'INSERT', 1, 'may have repeated', '1 1 2'],
    ['some_rows', [0, 1], 'INSERT', 1, 'may have repeated', '1 1'],
    ['always_lost', [1, 2], 'INSERT', 9, '5 times', '1 1 1 1 1 2'],
  ] as const)(
    'the task fails in its first write: %s',
    async ([table, ids, step, count, message, log]) => {
      await create(table)
      await addTrigger(table)
      const sink = await startSink(table)
      await expect(sink.deliver([...ids], step, count)).rejects.toThrow(message)
      expect([await readLog(table), sink.isAtomic()]).toEqual([log, false])
    },
  )

  test('a write through a view repeats no trigger row', async () => {
    await create('base')
    await addTrigger('base')
    await sql('CREATE VIEW viewed AS SELECT * FROM base')
    const sink = await startSink('viewed')
    await sink.deliver([1])
    await expect(sink.deliver([2], 'INSERT')).rejects.toThrow('ENGINE=InnoDB')
    expect(await readLog('base')).toBe('1 2')
  })

  test('a visible trigger on a MyISAM table repeats no row', async () => {
    await create('shown', 'MyISAM')
    await addTrigger('shown')
    await sql('GRANT TRIGGER ON shown TO sink')
    await expect((await startSink('shown')).deliver([1], 'INSERT')).rejects.toThrow('ENGINE=InnoDB')
    expect(await readLog('shown')).toBe('1')
  })

  test.for(['InnoDB', 'MyISAM'])(
    'the TRIGGER privilege lifts the retry limit of a plain %s table',
    async (engine) => {
      const table = `plain_${engine.toLowerCase()}`
      await create(table, engine)
      await expect((await startSink(table)).deliver([1], 'INSERT', 9)).rejects.toThrow(
        'TRIGGER privilege',
      )
      await sql(`GRANT TRIGGER ON ${table} TO sink`)
      const sink = await startSink(table)
      await sink.deliver([1], 'INSERT', 9)
      expect(sink.logs).toEqual([])
    },
  )

  test.for([
    ['no_savepoint', /^SAVEPOINT/],
    ['no_rollback_to', /^ROLLBACK TO/],
    ['no_warnings', /^SHOW WARNINGS/],
    ['no_catalog', /information_schema.triggers/],
  ] as const)(
    'a server that rejects the check gets every row: %s',
    async ([table, unsupported]) => {
      await create(table)
      const sink = await startSink(table, unsupported)
      await sink.deliver([1])
      await sink.deliver([2, 3], 'INSERT')
      expect(await sql(`SELECT id FROM ${table} ORDER BY id`)).toBe('1 2 3')
      expect(sink.logs.length).toBe(table === 'no_catalog' ? 0 : 1)
    },
  )

  test('lost commits to InnoDB are retried without a limit or a warning', async () => {
    await create('ordinary')
    const sink = await startSink('ordinary')
    await sink.deliver([1], 'COMMIT', 9)
    expect(sink.logs).toEqual([])
  })
})
