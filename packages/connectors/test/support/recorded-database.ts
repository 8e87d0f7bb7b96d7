/**
 * Runs a capture connector, with its real driver, against what a real database once sent for the same test. See
 * ../capture/README.md for how to record again.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import type { OffsetFields, Properties, SourcePlugin, Struct } from '@samsa/connect/api'
import { afterAll, assert, expect } from 'vitest'
import type { HistoryRecord } from '../../src/mysql/history.ts'
import { postgresConnector } from '../../src/postgres/connector.ts'
import { createMySqlSource } from './mysql-source.ts'
import { type Recording, type RecordingServer, startRecordingServer } from './recording-server.ts'
import { SourceRun } from './source-run.ts'
import { mySqlWire, postgresWire } from './wire.ts'

export type Kind = 'postgres' | 'mysql' | 'mariadb'

export const DATABASE = 'samsa_recording'
/** Ends a run that waits for events that the recording does not give. */
const RUN_MS_MAX = 30_000

/** Returns a function with which each test of a file creates its database. `name` tells the files apart. */
export function useRecordings(
  kind: Kind,
  name: string,
): (setup: string, config?: Properties) => Promise<RecordedDatabase> {
  const file = new URL(`../capture/recordings/${kind}-${name}.json.br`, import.meta.url)
  const url = process.env[`SAMSA_RECORD_${kind.toUpperCase()}`]
  const text = url || !existsSync(file) ? '{}' : brotliDecompressSync(readFileSync(file)).toString()
  const tests = JSON.parse(text) as Record<string, Recording[]>
  if (url) afterAll(() => writeFileSync(file, brotliCompressSync(JSON.stringify(tests))))
  return async (setup, config = {}) => {
    const runs = (tests[expect.getState().currentTestName!] ??= [])
    const database = new RecordedDatabase(kind, runs, url ? new URL(url) : undefined, config)
    await database.create(setup)
    return database
  }
}

export class RecordedDatabase {
  readonly history: HistoryRecord[] = []
  /** Where the next run starts. */
  offset: OffsetFields | undefined
  readonly #kind: Kind
  readonly #runs: Recording[]
  readonly #url: URL | undefined
  readonly #config: Properties
  readonly #plugin: SourcePlugin
  #runsCount = 0

  constructor(kind: Kind, runs: Recording[], url: URL | undefined, config: Properties) {
    this.#kind = kind
    this.#runs = runs
    this.#url = url
    this.#config = config
    this.#plugin = kind === 'postgres' ? postgresConnector : createMySqlSource(kind, this.history)
  }

  async create(setup: string): Promise<void> {
    await this.#execute(undefined, [
      `DROP DATABASE IF EXISTS ${DATABASE}`,
      `CREATE DATABASE ${DATABASE}`,
    ])
    await this.sql(setup)
  }

  /** Runs statements while recording, and otherwise does nothing. In PostgreSQL each argument is a transaction. */
  sql(...statements: string[]): Promise<void> {
    return this.#execute(DATABASE, statements)
  }

  async #execute(database: string | undefined, statements: readonly string[]): Promise<void> {
    if (this.#url === undefined) return
    const uri = new URL(database ?? this.#url, this.#url).href
    // After a login over TLS, MySQL also accepts the connector's login without it.
    const tls = this.#kind === 'mysql' && { ssl: { rejectUnauthorized: false } }
    const client: { query(text: string): Promise<unknown>; end(): Promise<void> } =
      this.#kind === 'postgres'
        ? new (await import('pg')).Pool({ connectionString: uri, max: 1 })
        : await (
            await import('mysql2/promise')
          ).createConnection({ uri, multipleStatements: true, ...tls })
    try {
      for (const statement of statements) await client.query(statement)
    } finally {
      await client.end()
    }
  }

  /** Starts the task from the last run's offset, lets `work` take batches, and stops the task. */
  async run(
    work: (run: SourceRun, server: RecordingServer) => Promise<unknown>,
    config: Properties = {},
  ): Promise<SourceRun> {
    const isPostgres = this.#kind === 'postgres'
    const recording = (this.#runs[this.#runsCount++] ??= {})
    const server = await startRecordingServer(
      isPostgres ? postgresWire : mySqlWire,
      recording,
      this.#url,
    )
    const own: Properties = isPostgres
      ? { 'database.dbname': DATABASE, 'database.sslmode': 'disable', 'slot.name': DATABASE }
      : {
          'database.include.list': DATABASE,
          'database.ssl.mode': 'disabled',
          'database.server.id': '7',
          'schema.history.internal.kafka.topic': 'history',
        }
    const properties = {
      'database.hostname': '127.0.0.1',
      'database.port': String(server.port),
      'database.user': this.#url?.username ?? 'any',
      'database.password': this.#url?.password ?? 'any',
      'topic.prefix': 'p',
      'skipped.operations': 'none',
      ...own,
      ...this.#config,
      ...config,
    }
    const run = new SourceRun(this.#plugin, properties, this.offset)
    const timer = setTimeout(() => void run.stop(), RUN_MS_MAX)
    try {
      await work(run, server)
    } finally {
      clearTimeout(timer)
      await run.stop()
      server.close()
      assert.deepEqual(server.unknown, [], 'requests that are not recorded; see capture/README.md')
    }
    this.offset = run.offset
    return run
  }

  /** Runs the task until its snapshot is complete. */
  snapshot(config?: Properties): Promise<SourceRun> {
    return this.run(
      (run) => run.until(({ offset }) => offset !== undefined && !offset['snapshot']),
      config,
    )
  }

  /** Runs the task until it has read the whole log, and checked its tables against the database. */
  catchUp(config?: Properties): Promise<SourceRun> {
    const isChecked = ({ logs }: SourceRun) => logs.some((line) => line.includes('tables checked'))
    return this.run((run) => run.until(isChecked), { 'heartbeat.interval.ms': '1', ...config })
  }
}

/** Returns each change event as its operation, its table and the values of its row, such as `c t 1,x`. */
export function summarize({ records }: Pick<SourceRun, 'records'>): string[] {
  return records.flatMap(({ topic, value }) => {
    const { op, before, after } = (value ?? {}) as { op?: string; before?: Struct; after?: Struct }
    const values = Object.values(after ?? before ?? {}).map(String)
    return op === undefined ? [] : [`${op} ${topic.split('.')[2]} ${values.join()}`.trim()]
  })
}
