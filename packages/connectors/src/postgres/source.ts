import type { ConnectRecord, Struct, StructSchema } from '@samsa/connect/api'
import type { ChangeEvents } from '../cdc/events.ts'
import { createNameFilter } from '../cdc/filters.ts'
import { mapBinary } from '../cdc/modes.ts'
import { buildSourceSchema, DEBEZIUM_VERSION, optional, required, struct } from '../cdc/schemas.ts'
import type { TableId } from '../cdc/table.ts'
import { transactionBlockSchema } from '../cdc/transactions.ts'
import type { PostgresConfig } from './keys.table.ts'

export const sourceSchema: StructSchema = buildSourceSchema('postgresql', {
  schema: required('string'),
  table: required('string'),
  txId: optional('int64'),
  lsn: optional('int64'),
  xmin: optional('int64'),
  origin: optional('string'),
  origin_lsn: optional('int64'),
})

/** Builds Debezium's `source` field for the change events of one transaction or snapshot. */
export class SourceBuilder {
  /** The replication origin, if the transaction was replicated from another server. */
  origin: { readonly name: string; readonly lsn: number } | undefined
  readonly #config: PostgresConfig
  readonly #micros: number
  readonly #nanos: bigint
  readonly #txId: number | null
  readonly #sequenceStart: string

  constructor(
    config: PostgresConfig,
    micros: number,
    txId: number | null,
    commitLsn: number | null,
  ) {
    this.#config = config
    this.#micros = micros
    this.#nanos = BigInt(micros) * 1000n
    this.#txId = txId
    this.#sequenceStart = commitLsn === null ? '[null,"' : `["${commitLsn}","`
  }

  build(table: TableId, lsn: number, snapshot: string): Struct {
    return {
      version: DEBEZIUM_VERSION,
      connector: 'postgresql',
      name: this.#config['topic.prefix'],
      ts_ms: Math.floor(this.#micros / 1000),
      snapshot,
      db: this.#config['database.dbname'],
      sequence: `${this.#sequenceStart}${lsn}"]`,
      ts_us: this.#micros,
      ts_ns: this.#nanos,
      schema: table.namespace,
      table: table.name,
      txId: this.#txId,
      lsn,
      xmin: null,
      origin: this.origin?.name ?? null,
      origin_lsn: this.origin?.lsn ?? null,
    }
  }
}

export type AddMessage = (
  out: ConnectRecord[],
  prefix: string,
  content: Buffer,
  source: Struct,
) => void

/** Builds the events of `pg_logical_emit_message`. Throws `ConfigError`. */
export function createMessageEvents(config: PostgresConfig, events: ChangeEvents): AddMessage {
  const isIncluded = createNameFilter(
    'message.prefix',
    config['message.prefix.include.list'],
    config['message.prefix.exclude.list'],
  )
  const binary = mapBinary(config['binary.handling.mode'])
  const name = 'io.debezium.connector.postgresql.Message'
  const keySchema = struct(`${name}Key`, { prefix: optional('string') }, 1)
  const message = struct(
    name,
    { prefix: optional('string'), content: { ...binary.schema, isOptional: true } },
    1,
  )
  const fields = {
    op: required('string'),
    ts_ms: optional('int64'),
    source: sourceSchema,
    transaction: transactionBlockSchema,
    message,
  }
  const valueSchema = struct(`${name}Value`, fields, 1)
  const topic = `${config['topic.prefix']}.message`
  return (out, prefix, content, source) => {
    if (!isIncluded(prefix)) return
    const transaction = events.transactions.count('LOGICAL_DECODING_MESSAGE')
    const value = {
      op: 'm',
      ts_ms: Date.now(),
      source,
      transaction,
      message: { prefix, content: binary.convert(content) },
    }
    out.push({ topic, key: { prefix }, keySchema, value, valueSchema })
  }
}
