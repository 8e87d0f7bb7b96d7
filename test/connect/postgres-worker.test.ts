/** The PostgreSQL connector in a real worker: TLS, validation, signals from Kafka, and exactly-once delivery. */
import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Producer } from '@samsa/client'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startPeer, type Database } from '../peers/start-peer.ts'
import { ConnectStack, type Config, type TextRecord } from './support/connect-stack.ts'
import { createDatabase } from './support/postgres.ts'

const PLAIN_JSON = {
  'key.converter.schemas.enable': 'false',
  'value.converter.schemas.enable': 'false',
}

let server: Database
let stack: ConnectStack

beforeAll(async () => {
  server = await startPeer('postgres')
  stack = await ConnectStack.start('samsa', {
    ...PLAIN_JSON,
    'exactly.once.source.support': 'enabled',
    'offset.flush.interval.ms': '100',
    'scheduled.rebalance.max.delay.ms': '0',
    'session.timeout.ms': '6000',
    'heartbeat.interval.ms': '1000',
  })
}, 300_000)
afterAll(async () => {
  await stack?.dispose()
  await server?.remove()
})

const idsOf = (records: readonly TextRecord[]) =>
  records.map(({ key }) => (JSON.parse(key!) as { id: number }).id)

async function validate(config: Config): Promise<string> {
  const path = '/connector-plugins/PostgresConnector/config/validate'
  const { configs } = await stack.call<{ configs: { value: { errors: string[] } }[] }>(
    'PUT',
    path,
    { name: 'validated', ...config },
  )
  return configs.flatMap(({ value }) => value.errors).join('\n')
}

test('exactly-once delivers each row of one large transaction once and in order, though the worker and the database are killed', async () => {
  const { config, sql } = await createDatabase(
    server,
    'once',
    'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0)',
  )
  const count = 150_000
  const waitForProgress = (after: number) =>
    stack.waitFor('once', 'a later offset is stored', async () => {
      const { offsets } = await stack.call<{
        offsets: { offset: { lsn: number; messageType: string } }[]
      }>('GET', '/connectors/once/offsets')
      const offset = offsets[0]?.offset
      return offset?.messageType === 'INSERT' && offset.lsn > after ? offset.lsn : undefined
    })
  await stack.create('once', {
    ...config,
    'exactly.once.support': 'required',
    'extended.headers.enabled': 'false',
  })
  await stack.waitForRecords('once', 'once.public.t', 1)
  await sql(`INSERT INTO t SELECT generate_series(1, ${count})`)
  await waitForProgress(0)
  await server.kill()
  await stack.restartWorker()
  await server.start()
  await sql(`INSERT INTO t VALUES (${count + 1})`)
  const ids = idsOf(await stack.waitForRecords('once', 'once.public.t', count + 2))
  expect(ids.findIndex((id, index) => id !== index)).toBe(-1)
  await stack.stop('once')
})

test('a signal from Kafka starts an incremental snapshot, and is not run again after a restart', async () => {
  const { config, sql } = await createDatabase(
    server,
    'signalled',
    'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2); CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)',
  )
  const producer = new Producer(stack.clientOptions)
  const send = (key: string, table: string) => {
    const value = JSON.stringify({
      type: 'execute-snapshot',
      data: { 'data-collections': [table] },
    })
    return producer.send({
      topic: 'signalled-signal',
      partition: 0,
      key: Buffer.from(key),
      value: Buffer.from(value),
    })
  }
  await send('another connector', 'public.t')
  await send('signalled', 'public.t')
  await stack.create('signalled', {
    ...config,
    'snapshot.mode': 'no_data',
    'signal.enabled.channels': 'kafka',
  })
  await stack.waitForRecords('signalled', 'signalled.public.t', 2)
  await stack.stop('signalled')
  await stack.call('PUT', '/connectors/signalled/resume')
  await send('signalled', 'public.missing')
  await send('signalled', 'public.u')
  await producer.close()
  await stack.waitForRecords('signalled', 'signalled.public.u', 1)
  await sql('INSERT INTO t VALUES (3)')
  expect(idsOf(await stack.waitForRecords('signalled', 'signalled.public.t', 3))).toEqual([1, 2, 3])
  const warnings = await stack.waitFor('signalled', 'its status has a warning', async () => {
    const path = '/connectors/signalled/tasks/0/status'
    return (await stack.call<{ warnings?: string[] }>('GET', path)).warnings
  })
  expect(warnings).toEqual([expect.stringMatching(/rejected: .* matches no captured table/)])
  await stack.stop('signalled')
})

test('TLS verifies the server and presents a client certificate, and validation names what is wrong', async () => {
  const { config, sql } = await createDatabase(
    server,
    'secure',
    'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)',
  )
  expect(await validate({ ...config, 'database.sslmode': 'require' })).toMatch(
    /does not support SSL/,
  )
  expect(await validate({ ...config, converters: 'mine' })).toMatch(/does not support converters/)
  expect(await validate({ ...config, 'table.include.list': '(' })).toMatch(
    /table\.include\.list has an invalid regular expression/,
  )
  const data = join(server.directory, 'data')
  const { uid, gid } = statSync(data)
  const openssl = (words: string) =>
    execFileSync('openssl', words.split(' '), { cwd: data, stdio: 'ignore' })
  for (const [file, name] of [
    ['server', 'database.invalid'],
    ['client', server.user],
  ]) {
    openssl(
      `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${file}.key -out ${file}.crt`,
    )
    chownSync(join(data, `${file}.key`), uid, gid)
    chmodSync(join(data, `${file}.key`), 0o600)
  }
  openssl('pkcs8 -topk8 -in client.key -outform DER -passout pass:phrase -out client.pk8')
  writeFileSync(join(data, 'pg_hba.conf'), 'hostssl all all 127.0.0.1/32 scram-sha-256')
  await server.stop()
  await server.start({ ssl: 'on', ssl_ca_file: 'client.crt' })
  const trusting = { ...config, 'database.sslrootcert': join(data, 'server.crt') }
  expect(await validate({ ...config, 'database.sslmode': 'allow' })).toBe('')
  expect(await validate({ ...config, 'database.sslmode': 'disable' })).toMatch(
    /no pg_hba\.conf entry/,
  )
  expect(await validate({ ...config, 'database.sslmode': 'verify-ca' })).toMatch(
    /self-signed certificate/,
  )
  expect(await validate({ ...trusting, 'database.sslmode': 'verify-full' })).toMatch(
    /does not match certificate/,
  )
  const client = {
    'database.sslcert': join(data, 'client.crt'),
    'database.sslkey': join(data, 'client.pk8'),
    'database.sslpassword': 'phrase',
  }
  await stack.create('secure', { ...trusting, ...client, 'database.sslmode': 'verify-ca' })
  await stack.waitForRecords('secure', 'secure.public.t', 1)
  await sql('INSERT INTO t VALUES (2)')
  await stack.waitForRecords('secure', 'secure.public.t', 2)
  expect(await sql('SELECT client_dn FROM pg_stat_ssl JOIN pg_stat_replication USING (pid)')).toBe(
    `/CN=${server.user}`,
  )
})
